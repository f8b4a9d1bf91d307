/** What the tests of mounted disks share. */
import { readFileSync } from 'node:fs';
import { Prng } from '../../../src/base/prng.ts';
import { bundleOnce } from '../../../src/harness/support/bundles.ts';
import { drawFates } from '../../../src/harness/world/disk/crash-model.ts';
import { whyNoMount } from '../../../src/harness/world/fuse/mount.ts';

const obstacle = whyNoMount();
if (obstacle !== undefined) console.warn(`Mounted disks are not tested: ${obstacle}`);
export const cannotMount = obstacle !== undefined;

/** The seed of a power loss that takes everything that was not flushed. */
export const TOTAL_LOSS = Array.from({ length: 100 }).findIndex(
  (_, seed) => drawFates(new Prng(seed), { lostPerMille: 0, tornPerMille: 0 }).isTotal,
);

/** It starts faster than the sources. */
export async function bundledDisk(): Promise<readonly string[]> {
  return [await bundleOnce({ name: 'disk', entryPoint: 'src/harness/world/fuse/disk-main.ts' })];
}

export function mountsBelow(folder: string): string[] {
  return readFileSync('/proc/mounts', 'utf8')
    .split('\n')
    .filter((line) => line.includes(folder));
}
