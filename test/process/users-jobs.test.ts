/** A user's test file and a node of Maelstrom get what ZooKeeper gets: workers, shards, campaigns and a checked replay. */
import { spawn, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { startRedis } from '../support/cli/campaign.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { commandLineArguments } from '../support/cli/programs.ts';
import { sized } from '../support/setup/size.ts';

const root = mkdtempSync(join(tmpdir(), 'umpire-users-jobs-'));
afterAll(() => rmSync(root, { recursive: true, force: true }));
const hasRedis = spawnSync('redis-server', ['--version']).status === 0;
if (!hasRedis) console.warn('campaigns are not tested: redis-server is missing');

const node = (reply) => `import { defineNode } from 'umpire/node';
import { more } from './more.mjs';
export const node = defineNode((self) => self.on('echo', ({ echo }) => (${reply})));`;

/** Each folder stands for a machine with a copy of the user's project. */
function project(name) {
  const folder = join(root, name);
  mkdirSync(folder);
  cpSync(join(projectRoot, 'examples/key-value-store'), folder, { recursive: true });
  writeFileSync(join(folder, 'node.mjs'), node('{ echo, more }'));
  writeFileSync(join(folder, 'more.mjs'), 'export const more = 1;');
  return folder;
}
const [here, there] = [project('here'), project('there')];

async function umpire(folder, line, exitCode = 0, hasAllCores = sized(false, true)) {
  const ended = await runUmpire(folder, line.split(' '), {}, hasAllCores);
  expect(ended.exitCode, ended.output).toBe(exitCode);
  return ended.output;
}

const tracesIn = (out) =>
  JSON.parse(readFileSync(join(here, out, 'latest/result.json'), 'utf8')).runs.map(
    ({ seed, planHash, traceHash }) => ({ seed, planHash, traceHash }),
  );

function startWorker(url, ...file) {
  const argv = [...commandLineArguments, 'worker', ...file, '--redis', url];
  const child = spawn(process.execPath, argv, { cwd: there });
  onTestFinished(() => void child.kill('SIGKILL'));
  const worker = { output: '' };
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (text) => (worker.output += text));
  return worker;
}

const FILE = 'umpire.ts --nemesis kill --time-limit 1s --concurrency 2 --seed 5eed --runs 2';
const NODE = '-w echo --bin node.mjs --time-limit 2 --test-count 4';

test('a test file gives the same traces on all cores and as two shards', async () => {
  const line = `test ${FILE} --world simulation`;
  await umpire(here, `${line} --out whole`, 0, true);
  await umpire(here, `${line} --shard 1/2 --out shards/1`);
  await umpire(there, `${line} --shard 2/2 --out ../here/shards/2`);
  // Shards that were copied from elsewhere may name any file.
  cpSync(join(here, 'shards'), join(here, 'copied'), { recursive: true });
  expect(await umpire(here, 'merge copied', 64)).toContain('--trust');
  await umpire(here, 'merge copied --trust --out merged');
  expect(tracesIn('whole')).toHaveLength(2);
  expect(tracesIn('merged')).toEqual(tracesIn('whole'));
});

test.skipIf(!hasRedis)(
  'campaigns give those traces too, on workers that name the file',
  async () => {
    const { url, child } = await startRedis(root);
    onTestFinished(() => void child.kill('SIGKILL'));
    const [unprepared, other] = [startWorker(url), startWorker(url, 'node.mjs')];
    for (let count = 0; count < sized(1, 2); count++) startWorker(url, 'umpire.ts');
    await umpire(here, `campaign ${FILE} --redis ${url} --batch 1 --out campaign`);
    expect(tracesIn('campaign')).toEqual(tracesIn('whole'));
    expect(unprepared.output).toContain('not taking part, because it tests umpire.ts');
    expect(other.output).toContain('not taking part, because node.mjs exports no workload');

    // The campaign draws its seed once, and its workers use that one.
    const campaign = `${NODE} --seed random --redis ${url}`;
    await umpire(here, `maelstrom campaign ${campaign} --out node-campaign`);
    const { seed } = JSON.parse(readFileSync(join(here, 'node-campaign/latest/result.json')));
    const shard = `${NODE} --seed ${seed} --world simulation --shard 1/1`;
    await umpire(here, `maelstrom test ${shard} --out node-shard`);
    await umpire(here, 'merge node-shard --out node-merged');
    expect(tracesIn('node-campaign')).toHaveLength(4);
    expect(tracesIn('node-merged')).toEqual(tracesIn('node-campaign'));
  },
);

test('a test file is refused if one of its workloads would not run', async () => {
  const text = `import { workload } from './umpire.ts';
export const workloads = [workload, { ...workload, name: 'second' }];`;
  writeFileSync(join(here, 'two.mjs'), text);
  const output = await umpire(here, 'test two.mjs --world simulation --runs 1', 5);
  expect(output).toContain('the workload second would not run');
});

test('a fault that a simulated test file cannot have is refused with its reason', async () => {
  const output = await umpire(here, 'test umpire.ts --world simulation --nemesis client-pause', 5);
  expect(output).toContain('the clients of a test file run in the test itself');
});

test('the replay of a node tells a changed file from a second trace of the same code', async () => {
  const folder = project('replayed');
  const line = 'maelstrom test -w echo --bin node.mjs --world simulation --time-limit 1';
  expect(await umpire(folder, `${line} --log-net-send --out first`)).toMatch(/^send .*"echo_ok"/m);
  writeFileSync(join(folder, 'more.mjs'), 'export const more = process.pid;');
  expect(await umpire(folder, 'replay first/latest --out second')).toMatch(/program files changed/);
  expect(await umpire(folder, 'replay second/latest', 4)).toContain('one plan gave two traces');
});

test.each([
  ['test failing.mjs --world simulation --nemesis kill --time-limit 1s --runs 2', 'failing.mjs'],
  [
    'maelstrom test -w echo --bin wrong.mjs --world simulation --time-limit 1 --test-count 2',
    'wrong.mjs',
  ],
])('a failure of `%s` is repeated by its command on another machine', async (line, file) => {
  const failing = `import { workload as good } from './umpire.ts';
const anomalies = [{ kind: 'wrong', message: 'it is wrong', entries: [] }];
const check = () => [{ checker: 'own', verdict: 'violation', looked: 1, items: 'runs', summary: '', anomalies }];
export const workload = { ...good, checkers: [{ name: 'own', promise: 'it is right', check }] };`;
  for (const folder of [here, there])
    writeFileSync(join(folder, file), file === 'wrong.mjs' ? node('{ echo: 1 }') : failing);
  const output = await umpire(here, `${line} --shrink-budget 0 --json --out red`, 1);
  const [, words] = /npm run replay -- (\S+@.*?)(?: {2}#.*)?$/m.exec(output);
  expect(await umpire(there, `replay ${words} --out again`, 1)).not.toContain(
    'This code generates',
  );
  const stored = (folder, out) => JSON.parse(readFileSync(join(folder, out, 'latest/result.json')));
  const first = stored(here, 'red');
  expect(stored(there, 'again').traceHash).toBe((first.runs?.[0] ?? first).traceHash);
});
