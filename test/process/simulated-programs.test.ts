/** `umpire test --world simulation` and `replay`, on the example of a store with a crash planted in it. */
import { appendFileSync, cpSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { written } from '../support/programs/written.ts';

test('a crash is a violation with its stack, and its replay says that a file has changed', async () => {
  const folder = dirname(written('{ "type": "module" }', 'package.json'));
  const server = join(folder, 'kv-server.mjs');
  cpSync(join(import.meta.dirname, '../../examples/key-value-store'), folder, { recursive: true });
  appendFileSync(
    server,
    "if (host.endsWith('3')) setTimeout(() => { throw new Error('planted'); }, 900);\n",
  );
  const options =
    '--world simulation --nemesis none --time-limit 2s --concurrency 1 --seed 1 --shrink-budget 0';
  const run = await runUmpire(folder, ['test', ...options.split(' ')]);
  expect(run.output).toMatch(/Crash: node 3 crashed.*planted.*kv-server.mjs:\d+/s);
  expect(run.exitCode).toBe(1);
  appendFileSync(server, '// changed\n');
  const { output } = await runUmpire(folder, ['replay', 'store/latest']);
  expect(output).toContain('not as in the stored run: program files');
  expect(output).toContain('REPLAYED bit by bit');
});
