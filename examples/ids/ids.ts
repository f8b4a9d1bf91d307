// Each node runs this module. It hands out ids that must never repeat. Replace it by calls of your own code.
import { appendFileSync, fstatSync, fsyncSync, openSync } from 'node:fs';
import type { ModuleStart } from 'umpire/harness';

const isHasty = process.env.HASTY === 'true';
// The size of this file is the number of ids so far. The folder `data` outlives a crash.
const file = openSync('data/ids', 'a');
let node = 0;
let count = fstatSync(file).size;

function save(): void {
  appendFileSync(file, '.'.repeat(count - fstatSync(file).size));
  fsyncSync(file);
}

// Umpire calls this at each start of a node, also after a crash.
export function start({ id }: ModuleStart): void {
  node = id;
  // The name of a new file is durable only after a flush of its directory. Windows has no such flush.
  if (process.platform !== 'win32') fsyncSync(openSync('data', 'r'));
  // The bug: an id is handed out now, and reaches the file up to three seconds later.
  if (isHasty) setInterval(save, 3000);
}

// Each other exported function is an operation.
export function generate(): string {
  count += 1;
  if (!isHasty) save();
  return `${node}-${count}`;
}
