/**
 * Flushed appends through a mounted disk, beside those to the plain temporary folder: `npx tsx tools/bench/harness/disk.ts`.
 * Exit 1 below a third of the plain rate. Needs root. TMPDIR must lie on a disk, because a flush of tmpfs does nothing.
 */
import { closeSync, fdatasyncSync, mkdirSync, openSync, rmSync, writeSync } from 'node:fs';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { makeTemporaryFolder } from '../../../src/harness/support/temporary-folder.ts';
import { whyNoMount } from '../../../src/harness/world/fuse/mount.ts';
import { MountedDisk } from '../../../src/harness/world/fuse/mounted-disk.ts';
import { isFullScale, scaled } from '../scale.ts';

const GOAL = 1 / 3;
const TURNS = scaled(5);
const TURN_MS = scaled(400, 20);

function appendsPerSecond(directory: string, bytes: Uint8Array): number {
  const file = openSync(join(directory, 'log'), 'w');
  const startMs = performance.now();
  let count = 0;
  for (; performance.now() - startMs < TURN_MS; count++) {
    writeSync(file, bytes);
    fdatasyncSync(file);
  }
  const rate = (count * 1000) / (performance.now() - startMs);
  closeSync(file);
  return Math.round(rate);
}

const obstacle = whyNoMount();
if (obstacle !== undefined) throw new Error(obstacle);
const folder = makeTemporaryFolder('umpire-bench-');
mkdirSync(join(folder, 'data'));
const disk = await MountedDisk.open(join(folder, 'data'), 'ordered');
console.log(`load ${loadavg()[0]?.toFixed(1)}; flushed appends a second, median of ${TURNS}`);
for (const sizeBytes of [100, 4096]) {
  const bytes = Buffer.alloc(sizeBytes, 1);
  const turns = Array.from({ length: TURNS }, () => ({
    plain: appendsPerSecond(folder, bytes),
    mounted: appendsPerSecond(disk.directory, bytes),
  }));
  const [plain = 0, mounted = 0] = (['plain', 'mounted'] as const).map(
    (name) => turns.map((turn) => turn[name]).sort((a, b) => a - b)[Math.floor(TURNS / 2)],
  );
  console.log(
    `${sizeBytes} bytes: plain ${plain}, mounted ${mounted}, ratio ${(mounted / plain).toFixed(2)}`,
  );
  if (isFullScale && mounted < GOAL * plain) process.exitCode = 1;
}
await disk.close();
rmSync(folder, { recursive: true });
