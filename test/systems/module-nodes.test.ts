/** Modules as real nodes, and the files of assertions. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../support/programs/modules/umpire.mjs');
const ONE = '--world process --nodes 1 --concurrency 1';

test('a real module gets its calls and keeps its errors, also after a kill and SIGTERM', async () => {
  const { output, verified } = await runStack(
    FILE,
    `${ONE} --workload plain --nemesis kill,sigterm --time-limit 5s`,
  );
  expect(output).toContain('✓ PASS');
  expect(verified().map(({ kind }) => kind)).toEqual(expect.arrayContaining(['kill', 'sigterm']));
  expect(output).toContain('never reached: "the list is huge"');
});

test('the crash of a real node comes with its line, and a debugger is refused', async () => {
  const { folder, run, output } = await runStack(FILE, `${ONE} --workload crash --nemesis none`);
  expect(output).toContain('Crash: ');
  expect(run.readResult().sources).toMatchObject([{ line: 26, first: 23 }]);
  const refused = await runUmpire(folder, [
    'replay',
    '--trust',
    '--inspect',
    '--inspect-port',
    '0',
  ]);
  expect(refused).toMatchObject({
    exitCode: 64,
    output: expect.stringContaining('--world simulation'),
  });
});

test('an assertion counts although the next start empties its file', async () => {
  const file = join(newFolder(), 'umpire.mjs');
  writeFileSync(
    file,
    `import { defineSystem, defineWorkload } from 'umpire/harness';
    const line = { antithesis_assert: { hit: true, must_hit: true, assert_type: 'always', condition: false, message: 'it holds' } };
    const code = \`const path = process.env.ANTITHESIS_SDK_LOCAL_OUTPUT;
      fs.writeFileSync(path, '');
      net.createServer((socket) => socket.on('error', () => {})).listen(process.argv[1]);
      process.on('SIGTERM', () => (fs.writeFileSync(path, process.argv[2]), process.exit()));\`;
    const system = defineSystem({
      name: 'sdk', ports: { client: 7000 }, open() {},
      program: ({ ports }) => ({ command: ['node', '-e', code, '' + ports.client, JSON.stringify(line) + '\\n'] }),
    });
    export const workload = defineWorkload(system, {
      name: 'idle', draw: () => ({ f: 'idle' }), operations: { idle() {} }, check() {},
      script: [{ fault: 'sigterm', target: 1, afterMs: 200, forMs: 1 }],
    });`,
  );
  const { output } = await runStack(file, ONE);
  expect(output).toContain('Assertion broken: always("it holds") is false on node 1');
});
