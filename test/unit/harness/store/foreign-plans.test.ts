/** Plans from elsewhere need consent, and mistakes in edited plans are refused before a run. */

import { cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runProgram } from '../../../../src/cli/program.ts';
import { generatePlan } from '../../../../src/harness/generate/generator.ts';
import { checkRunnable } from '../../../../src/harness/run/plan-mistakes.ts';
import { readPlan } from '../../../../src/harness/store/plan-file.ts';
import { isOwnPlan } from '../../../../src/harness/store/plan-origin.ts';
import { RunDirectory } from '../../../../src/harness/store/store.ts';
import { workloads } from '../../../../workloads/index.ts';
import { scratchFolder, setFields, umpire, unpack } from '../../../support/cli/releases.ts';

const planOf = (run: string): string => unpack('ca8249e8', `runs/${run}/plan.json`);

test.each([
  [
    { running: { nodes: ['127.0.0.1:1'], commands: { kill: 'echo a\r\necho b' } } },
    '"echo a\\r\\necho b" (--kill)',
  ],
  [{ system: 'apache', systemFolder: 'my-jars' }, 'my-jars'],
  [
    { system: 'maelstrom', workloadParams: { bin: 'echo', args: '["a"]' } },
    '"echo" with the arguments ["a"]',
  ],
])('a plan with %j is shown and not run', async (fields, shown) => {
  const [plan, store] = [planOf('lock'), scratchFolder()];
  setFields(plan, fields);
  const write = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  await expect(runProgram(['replay', plan, '--quiet', '--out', store])).rejects.toThrow(
    'needs your consent',
  );
  expect(write.mock.calls.join()).toContain(shown);
  expect(readdirSync(store)).toEqual([]);
});

// Windows refuses to run this plan of real processes before it looks for the file.
test.each(process.platform === 'win32' ? ['check'] : ['replay', 'shrink', 'check'])(
  '%s looks for the test file only with --trust',
  async (command) => {
    const run = unpack('ca8249e8', 'runs/process');
    setFields(join(run, 'plan.json'), { file: join(run, 'absent.ts') });
    await expect(umpire(command, run)).rejects.toMatchObject({ code: 'plan-untrusted' });
    await expect(umpire(command, run, '--trust')).rejects.toMatchObject({ code: 'no-system-file' });
  },
);

test('a plan is your own only where it was stored, and as it was stored', () => {
  const [original, store] = [scratchFolder(), scratchFolder()];
  const plan = new RunDirectory(original).writePlan({ ...readPlan(planOf('lock')), file: 'a.ts' });
  expect(isOwnPlan(plan)).toBe(true);
  const copy = join(store, 'lock/2026-01-02T030405.000');
  cpSync(original, copy, { recursive: true, preserveTimestamps: true });
  expect(isOwnPlan(join(copy, 'plan.json'))).toBe(false);
  setFields(plan, { file: 'b.ts' });
  expect(isOwnPlan(plan)).toBe(false);
});

test("a signature needs the user's secret", () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('XDG_CACHE_HOME', scratchFolder());
  const directory = new RunDirectory(scratchFolder());
  const plan = directory.writePlan({ ...readPlan(planOf('lock')), file: 'a.ts' });
  vi.stubEnv('XDG_CACHE_HOME', scratchFolder());
  expect(isOwnPlan(plan)).toBe(false);
});

test('merge does not bring a plan with a file into the store', async () => {
  const shard = unpack('ca8249e8', 'shard');
  for (const run of readdirSync(join(shard, 'runs')))
    setFields(join(shard, 'runs', run, 'plan.json'), { file: 'a.ts' });
  await expect(umpire('merge', shard)).rejects.toThrow('names commands or files');
});

test.each(['utf8', 'utf16le'] as const)('a plan in %s may have a byte order mark', (encoding) => {
  const file = planOf('lock');
  const plan = readPlan(file);
  writeFileSync(file, `\uFEFF${readFileSync(file)}`, encoding);
  expect(readPlan(file)).toEqual(plan);
});

const fault = { id: 'f', kind: 'kill', target: { nodes: [1] }, params: {}, heal: 'final' };
const doing = (f: string, value?: string) => ({
  clients: [{ id: 0, ops: [{ id: 'x', f, value }] }],
});

test.each([
  ['operation x of client 0', 'lock', doing('aquire')],
  ['operation x of client 0', 'maelstrom', doing('raed')],
  ['fault f', 'lock', { faults: [{ ...fault, kind: 'kil' }] }],
  ['fault f', 'lock', { faults: [{ ...fault, target: { nodes: [9] } }] }],
  ['workloadParams.args', 'maelstrom', { workloadParams: { bin: 'a', args: '[' } }],
  [
    'limit is 1024 levels',
    'lock',
    doing('acquire', `RAW${'['.repeat(20_000)}${']'.repeat(20_000)}`),
  ],
  ['would be rounded', 'lock', doing('acquire', 'RAW1700000000123456789')],
])('an edited plan is refused: %s (%s)', async (words, run, fields) => {
  const file = planOf(run);
  setFields(file, fields);
  writeFileSync(file, readFileSync(file, 'utf8').replace(/"RAW([^"]+)"/, '$1'));
  await expect(umpire('replay', file, '--trust')).rejects.toThrow(words);
});

test.each([...workloads.values()])('a drawn plan of $name has no mistake', (workload) => {
  const plan = generatePlan({
    seed: '5eed',
    workload,
    nemesis: ['kill'],
    world: 'simulation',
    nodes: 3,
    timeLimitMs: 2000,
  });
  expect(() => checkRunnable(plan, workload)).not.toThrow();
});
