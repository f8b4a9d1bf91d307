/** The exports of a test file, and assertions that a real run could lose. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { newFolder } from '../support/stacks/run.ts';

const HEAD = `import { always, sometimes } from 'umpire/assert';
import { defineFault, defineSystem, defineWorkload } from 'umpire/harness';
const make = (name, members, ofSystem) => defineWorkload(defineSystem({ module: './app.mjs', ...ofSystem }), {
  name, draw: () => ({ f: 'ping' }), check() {}, ...members,
});
`;
const SHORT = '--seed 1 --concurrency 1 --nemesis none --time-limit 1s';

function run(text: string, { app = '', world = 'process', nodes = 1 } = {}) {
  const folder = newFolder();
  writeFileSync(join(folder, 'umpire.mjs'), HEAD + text);
  writeFileSync(join(folder, 'app.mjs'), `export const ping = () => 1;\n${app}`);
  return runUmpire(folder, [
    'test',
    'umpire.mjs',
    '--world',
    world,
    `--nodes=${nodes}`,
    ...SHORT.split(' '),
  ]);
}

const ONE = "export const workload = make('a');";

test.each([
  ["export const workloads = [make('a'), make('a')];", 'has two workloads called a'],
  [
    `${ONE} export const workloads = [make('b')];`,
    'the workload a in `workload`, where it would never run',
  ],
  [`${ONE} export default [make('b')];`, 'the workload b in `default`'],
  [`${ONE} export const options = () => ({ nodes: 5 });`, 'are not an object'],
  [`${ONE} export const option = { nodes: 5 };`, 'exports `option`, which the run would ignore'],
  [`${ONE} export const runs = 3;`, 'exports `runs`, which the run would ignore'],
  [
    `${ONE} export const unlisted = defineFault({ name: 'y', start() {}, verify: () => true });`,
    'Add the fault to `faults` of the system',
  ],
  ["export const workload = make('a', { catchUpMs: 9 });", 'has no effect without `final`'],
  [`${ONE} always(false, 'it loads');`, 'always("it loads") is false (umpire.mjs:6)'],
])('%s is refused', async (text, sentence) => {
  expect(await run(text)).toEqual({ exitCode: 64, output: expect.stringContaining(sentence) });
});

test('a workload may be exported twice, and a simulated check reaches its goal', async () => {
  const { exitCode, output } = await run(
    `export const listed = defineFault({ name: 'x', start() {}, verify: () => true });
    export const workload = make('a', { check: () => sometimes(true, 'seen'), mustReach: ['seen'] }, { faults: [listed] });
    export const workloads = [{ ...workload, name: 'b' }];
    export const helper = { nodes: 5, port: 1 };`,
    { world: 'simulation' },
  );
  expect(exitCode, output).toBe(0);
});

test('a warning during a simulated run does not change its trace', async () => {
  const app =
    'let calls = 0; export function flaky() { if (++calls % 9 === 0) throw new Error(); }';
  const text =
    "export const workload = make('a', { draw: () => ({ f: 'flaky' }) }, { isRefusal: async () => false });";
  const { exitCode, output } = await run(text, { app, world: 'simulation' });
  expect([exitCode, output]).toEqual([0, expect.stringContaining('not true or false')]);
});

test('a `linkProbe` that could verify no cut is refused', async () => {
  const system = "{ ports: { client: 1, peer: 2 }, linkProbe: { port: 'peers', text: '' } }";
  const { exitCode, output } = await run(`export const workload = make('a', {}, ${system});`, {
    nodes: 2,
  });
  expect(output).toContain('`linkProbe` names the port "peers"');
  expect(exitCode).toBe(5);
});

test('an assertion counts before the first client is open', async () => {
  const system = "{ bootstrap: () => always(false, 'it starts') }";
  const { output } = await run(`export const workload = make('a', {}, ${system});`);
  expect(output).toContain('Assertion broken: always("it starts") is false in the test file');
});

const lineOf = (condition: boolean) =>
  JSON.stringify({
    antithesis_assert: {
      hit: true,
      must_hit: true,
      assert_type: 'always',
      condition,
      message: 'm',
    },
  });

test('a line that is still in the buffer of stdio keeps the run from passing', async () => {
  // awk writes through stdio, as the SDK for C++ does, and then waits for its input.
  const program = 'BEGIN { file = ENVIRON["ANTITHESIS_SDK_LOCAL_OUTPUT"]; print line > file } { }';
  const app = `import { spawn } from 'node:child_process';
    import { existsSync } from 'node:fs';
    import { setTimeout } from 'node:timers/promises';
    export async function start() {
      spawn('awk', ${JSON.stringify(['-v', `line=${lineOf(false)}`, program])});
      while (!existsSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT)) await setTimeout(10);
    }`;
  const { exitCode, output } = await run(ONE, { app });
  expect(output).toContain('on node 1 was opened and stayed empty, so a broken one may be lost');
  expect(exitCode).toBe(2);
});

test('a file that was overwritten keeps the run from passing', async () => {
  const app = `import { writeFileSync } from 'node:fs';
    let count = 0;
    const write = () => writeFileSync(process.env.ANTITHESIS_SDK_LOCAL_OUTPUT,
      '{"antithesis_sdk":{"language":{"name":"Go"},"life":' + count++ + '}}\\n');
    export const start = () => void (write(), setInterval(write, 50));`;
  const { exitCode, output } = await run(ONE, { app });
  expect(output).toContain('on node 1 was emptied or overwritten, so a broken one may be lost');
  expect(exitCode).toBe(2);
});
