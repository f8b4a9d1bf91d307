/** The command that a run prints draws the plan of that run again. No plan runs here. */

import { chmodSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Command } from 'commander';
import { afterAll, expect, test } from 'vitest';
import { builtInJob } from '../../../../../src/cli/shared/jobs/built-in-job.ts';
import { maelstromJob } from '../../../../../src/cli/shared/jobs/maelstrom-job.ts';
import { jobRequest, mainJobArguments } from '../../../../../src/cli/shared/jobs/main-job.ts';
import { parseRunOptions } from '../../../../../src/cli/shared/run-options.ts';
import { Shell } from '../../../../../src/cli/shared/shell.ts';
import { addSeedOptions } from '../../../../../src/cli/shared/stored/seed-options.ts';
import { planNamed } from '../../../../../src/cli/shared/stored/stored-plan.ts';
import { planHash } from '../../../../../src/harness/plan/plan-hash.ts';
import { nameOfPlan, parsePrintedSeed } from '../../../../../src/harness/plan/printed-seed.ts';
import { seriesOf } from '../../../../../src/jobs/plans/series.ts';
import { withTestbed } from '../../../../../src/jobs/tasks/job-context.ts';
import { SimulatedList } from '../../../../../src/main-job/list/default-plans.ts';
import { aimedRuns, jobEnsembles } from '../../../../../src/main-job/list/job-list.ts';
import { engine } from '../../../../../src/main-job/testbeds/engine.ts';
import { tolerancePlan } from '../../../../../src/main-job/tolerance/ensembles.ts';
import { scratchFolder } from '../../../../support/cli/releases.ts';

const shell = new Shell({ out: 'store', json: false, quiet: true });
afterAll(() => shell.close());

async function drawnBy(line) {
  const command = new Command().argument('[words...]').exitOverride();
  addSeedOptions(command);
  const [seed, ...words] = command.parse(line.split(' '), { from: 'user' }).args;
  return await planNamed(seed, words, command.opts(), shell);
}

async function expectRepeated(argumentsFor, plan, world = 'simulation') {
  const line = argumentsFor(nameOfPlan(plan, world));
  // The bare seed has to work too.
  for (const form of [line, line.replace(/@\w+/, '')]) {
    const { plan: again, drawn } = await drawnBy(form);
    expect([planHash(again), drawn.mismatch], form).toEqual([planHash(plan), undefined]);
  }
  return line;
}

test.each([
  [{ full: true }, ''],
  [
    { job: true, zoo: 'half-is-enough', nemesis: 'kill,partition', concurrency: '2' },
    ' --nemesis kill,partition --concurrency 2 --zoo half-is-enough',
  ],
])('each kind of run of the main job with %j', async (given, printed) => {
  const options = { ...given, seed: '5eed', budget: '1m' };
  const request = jobRequest(options, parseRunOptions(options));
  const draw = { seed: '5eed', zoo: request.zoo, workloads: engine.workloads, world: 'simulation' };
  const real = { ...draw, world: 'process' };
  const list = new SimulatedList(request, engine.workloads);
  const argumentsFor = mainJobArguments(options);
  const [short, rest] = [list.short.slice(0, 18), list.rest().slice(0, 12)];
  for (const { plan } of [...short, ...rest].map((run) => run.draw())) {
    const hash = planHash(plan).slice(0, 6);
    expect(await expectRepeated(argumentsFor, plan)).toBe(`${plan.seed}@${hash}${printed}`);
  }
  const patterns = [true, false].map((isShort) =>
    tolerancePlan(jobEnsembles({ ...request, isShort }, 'container')[0], real),
  );
  expect(patterns[0].seed).not.toBe(patterns[1].seed);
  for (const plan of [aimedRuns(request, real)[0].plan, ...patterns])
    expect(await expectRepeated(argumentsFor, plan, 'container')).toContain('--world container');
});

test.each([
  { world: 'simulation' },
  { runs: '9', seed: '5eed-7' },
  { workload: 'lock', budget: '1m' },
  { workload: 'lock,queue', nemesis: 'crash', nodes: '5', timeLimit: '2s' },
  { workload: 'lock,queue', nemesis: 'kill', world: 'process' },
])('the runs of %j', async (given) => {
  const options = { seed: '5eed', ...given };
  const job = builtInJob(options, parseRunOptions(options));
  const { planAt, coverage } = await seriesOf(
    job.request,
    job.world,
    withTestbed(shell, job.testbed),
  );
  for (const index of new Set([1, Math.max(0, coverage - 1), coverage + 4]))
    await expectRepeated(job.argumentsFor, await planAt(index), job.world);
});

test('a Maelstrom node has the same printed seed in another folder, and keeps its arguments', async () => {
  const lines = [];
  for (const folder of [scratchFolder(), scratchFolder()]) {
    const bin = join(folder, 'node');
    writeFileSync(bin, '');
    chmodSync(bin, 0o755);
    const options = { bin, workload: 'echo', seed: '5eed', testCount: '3', rate: '7' };
    const job = await maelstromJob(options, ['-v'], shell);
    const { planAt } = await seriesOf(job.request, job.world, withTestbed(shell, job.testbed));
    const line = await expectRepeated(job.argumentsFor, await planAt(2), job.world);
    lines.push(line.replace(bin, 'BIN'));
  }
  expect(lines[0]).toMatch(/^5eed-20@\w{6} --workload echo --bin BIN --rate 7 -- -v$/);
  expect(lines[1]).toBe(lines[0]);
});

test.each([
  ['5eed', 'unknown-seed'],
  ['5eed-00fff', 'unknown-seed'],
  ['5eed-1', 'unknown-seed'],
  ['5eed-002o --zoo half-is-enough', 'run-missing'],
  ['5eed-00a0 --nodes 5', 'not-for-job'],
  ['5eed-00a0 --rate 5', 'options-apart'],
  ['5eed-00a0 umpire.ts --zoo half-is-enough', 'options-apart'],
  ['5eed-006300 --tolerance 3 --nodes 3', 'options-apart'],
  ['store/latest --zoo half-is-enough', 'options-apart'],
  ['5eed --system apache', 'workload-needed'],
])('%s is refused', async (line, code) => {
  await expect(drawnBy(line)).rejects.toMatchObject({ code });
});

test('a seed is told from a path', () => {
  expect(parsePrintedSeed('0x5EED-7-3f@AB12CD')).toEqual({
    ...{ seed: '5eed-7-3f', root: '5eed-7', id: '3f', hash: 'ab12cd' },
  });
  for (const text of ['store/latest', '5eed.json', '5eed@xyz', '5eed-', ''])
    expect(parsePrintedSeed(text)).toBeUndefined();
});
