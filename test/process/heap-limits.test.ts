/** The limit for new objects rests on a flag of V8, which another version of Node.js may ignore. */
import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';

const limits = new URL('../../src/server/runtime/heap-limits.ts', import.meta.url);

/** Runs a process in which many new objects survive. Returns the most megabytes that V8 had for new objects. */
function newObjectsMb({ isLimited }: { readonly isLimited: boolean }): number {
  const program = `
    import { setImmediate } from 'node:timers/promises';
    import { getHeapSpaceStatistics } from 'node:v8';
    import { limitHeap } from '${limits.href}';
    if (${isLimited}) limitHeap();
    const kept = [];
    let mostBytes = 0;
    for (let turn = 0; turn < 2000; turn++) {
      kept[turn % 200] = Array.from({ length: 2000 }, (_, index) => ({ turn, index }));
      await setImmediate();
      const space = getHeapSpaceStatistics().find((one) => one.space_name === 'new_space');
      mostBytes = Math.max(mostBytes, space.space_size);
    }
    process.stdout.write(String(mostBytes / 2 ** 20));`;
  const flags = ['--max-semi-space-size=64', '--import=tsx', '--input-type=module'];
  return Number(execFileSync(process.execPath, [...flags, '-e', program], { encoding: 'utf8' }));
}

test('the memory for new objects stops growing at 24 MB', () => {
  expect(newObjectsMb({ isLimited: false })).toBeGreaterThan(32);
  expect(newObjectsMb({ isLimited: true })).toBeLessThanOrEqual(24);
});
