/** The server sets flags of V8 while it runs. Another version of Node.js may not know them. */
import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { INLINING_FLAGS } from '../../src/server/runtime/inlining.ts';

const startsWith = (flag: string): boolean =>
  spawnSync(process.execPath, [flag, '-e', '0']).status === 0;

test('this version of Node.js knows the flags for inlining', () => {
  expect(INLINING_FLAGS.filter((flag) => !startsWith(flag))).toEqual([]);
  expect(startsWith('--max-inlined-nothing=800')).toBe(false);
});
