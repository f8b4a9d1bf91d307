/** The verdicts of the main job can fail. */

import { readdirSync, readFileSync, realpathSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { sourcesSeed } from '../../src/build/umpire-version.ts';
import { runUmpire } from '../support/cli/command-line.ts';
import { runMainJob } from '../support/cli/main-job.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { sized } from '../support/setup/size.ts';

// The whole job takes minutes. Its plans from the models are a small part of it.
const JOB = sized('--from-model --runs 1', '--full');

test('half as a quorum refutes all three claims', async () => {
  const options = '--from-model --runs 1 --zoo half-is-enough --world simulation';
  const job = await runMainJob(options + sized(' --nemesis partition-datacenters', ''));
  expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('violation'));
  expect(job.output).toContain('CP: violation · No split brain: violation · 2n−1 ≡ 2n: violation');
  expect(job.result.coverage).toContainEqual(
    expect.objectContaining({ world: 'simulation', family: 'partition' }),
  );
  expect(job.exitCode).toBe(1);
});

test.each([
  [`${JOB} --nemesis none --world simulation`, 3],
  [`${JOB} --nemesis none --world process`, 3],
  ['--workload register --nemesis none --runs 2', 0],
])('without faults no claim is green: %s', async (options, exitCode) => {
  const job = await runMainJob(options);
  expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('not-exercised'));
  expect(job.exitCode).toBe(exitCode);
});

test('a budget that is too small names what it left out', async () => {
  const job = await runMainJob('--from-model --world simulation --budget 1ms');
  expect(job.output).toContain(
    'by part: simulation: model plans (4 of 4), behaviours in lockstep (126 of 126), tolerance',
  );
  expect(job.exitCode).toBe(3);
});

test('--fail-fast ends the job in its first turns, and the printed seed replays in both sizes', async () => {
  const job = await runMainJob('--job --zoo half-is-enough --world simulation --fail-fast');
  expect([job.exitCode, job.result.runs.length < 20], job.output).toEqual([1, true]);
  const [, command] = /npm run replay -- (.*?) {2}#/.exec(job.output);
  const again = await runUmpire(job.folder, ['replay', ...command.split(' '), '--full']);
  expect(again.exitCode, again.output).toBe(1);
});

test('a budget that is too small begins with the random plans, and the short job names the full one', async () => {
  const job = await runMainJob('--job --world simulation --budget 1ms');
  expect(job.output).toMatch(/by part: simulation: random plans \((\d+) of \1\), .* self-check\./);
  expect(job.result.name).toBe('short main job');
  expect(job.result.job.fullAdds).toContain('--full adds');
  expect(job.exitCode).toBe(3);
});

test('the short job has the seed of the sources until that seed has a verdict in the store', async () => {
  const folder = scratchFolder();
  const seedOf = async (options: string, why: string, exitCode = 3): Promise<string> => {
    const job = await runUmpire(folder, `run --world simulation ${options}`.split(' '));
    const { seed } = JSON.parse(readFileSync(join(folder, 'store/latest/result.json'), 'utf8'));
    expect(job.output.split('\n')[0]).toContain(`; seed ${seed} (${why}`);
    expect(job.exitCode, job.output).toBe(exitCode);
    return seed;
  };
  const own = sourcesSeed();
  expect(await seedOf('--job --budget 1ms --seed random', 'new')).not.toBe(own);
  expect(await seedOf('--full --budget 1ms', 'new')).not.toBe(own);
  expect(await seedOf('--job --budget 1ms', 'from the sources')).toBe(own);
  const failing = '--job --zoo ack-before-flush --fail-fast --shrink-budget 0';
  expect(await seedOf(failing, 'from the sources', 1)).toBe(own);
  expect(await seedOf('--job --budget 1ms', 'from the sources')).toBe(own);
  expect(await seedOf('--job --budget 1ms --zoo ack-before-flush', 'new')).not.toBe(own);
});

// The patch of this bug moves no line.
test('a crash of a simulated server names a line of its source', async () => {
  const options =
    '--world simulation --workload counter --seed 1 --runs 20 --zoo commit-overtakes --fail-fast --shrink-budget 0';
  const folder = scratchFolder();
  await runUmpire(folder, `run ${options}`.split(' '));
  const runs = join(folder, 'store/latest/runs');
  const result = readFileSync(join(runs, readdirSync(runs)[0], 'result.json'), 'utf8');
  const [, line] = /without a gap .*? \(leader\.ts:(\d+)\)/.exec(result) ?? [];
  const source = readFileSync('src/server/core/zab/leader.ts', 'utf8').split('\n');
  expect(source[line - 1]).toContain('without a gap');
});

test('a difference from the model fails the job, and refutes no claim', async () => {
  const job = await runMainJob(
    '--from-model --runs 4 --zoo empty-window-is-up-to-date --world simulation',
  );
  expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('pass'));
  expect(job.result.failures.map(({ property }) => property)).toEqual(['Differs from the model']);
  const [zab, paxos] = job.result.driven;
  expect(zab).toMatchObject({ model: 'zab', world: 'simulation', behaviours: 20 });
  expect(zab.followed).toBeLessThan(zab.steps);
  expect(paxos).toMatchObject({ model: 'paxos', behaviours: 10, followed: paxos.steps });
  expect(job.output).toMatch(
    /ZAB and Paxos drove 30 behaviours; the servers followed \S+ of \S+ steps/,
  );
  expect(job.exitCode).toBe(1);
});

test('an option that the job would ignore is refused', async () => {
  const job = await runMainJob('--job --nodes 5');
  expect(job.output).toContain('--job does not take --nodes');
  expect(job.exitCode).toBe(64);
});

const refutations = ['process', 'simulation'].flatMap((world) => [
  ['leader-commits-alone', 'cp', world],
  ['half-is-enough', 'no-split-brain', world],
  ['quorum-rounded-up', 'quorum-tolerance', world],
]);

test.each(refutations.slice(0, sized(1, 6)))(
  '%s refutes %s in the world %s',
  async (bug, claim, world) => {
    const faults = sized(' --nemesis partition-datacenters', '');
    const job = await runMainJob(`${JOB}${faults} --zoo ${bug} --world ${world}`);
    expect(job.verdicts[claim], job.output).toBe('violation');
    expect(job.exitCode).toBe(1);
  },
);

const ROUNDED_UP = '--from-model --zoo quorum-rounded-up --world simulation';

test('a majority that does not serve during a cut breaks the rule of progress', async () => {
  const job = await runMainJob(`${ROUNDED_UP} --nemesis partition`);
  expect(JSON.stringify(job.result.job.modelRuns)).toContain('not during the cut');
  const [{ sentence, detail }] = job.result.failures;
  expect(`${sentence} ${detail}`).toContain('although a quorum of healthy servers was running');
});

test('no run that passed answers for a job whose violation is in a pattern', async () => {
  const job = await runMainJob(`${ROUNDED_UP} --nemesis crash`);
  expect(job.verdicts['quorum-tolerance'], job.output).toBe('violation');
  expect(job.result.failures[0].circumstance).toMatch(
    /(overlapped|affected by) pattern|pattern.* affected /,
  );
  const faults = job.result.failures[0].circumstance.match(/\(.*?\)/g);
  expect(faults).toEqual([...new Set(faults)]);
  const expectAnswer = async (text, exitCode) => {
    for (const command of ['check', 'replay']) {
      const again = await runUmpire(job.folder, [command, directory]);
      expect([again.exitCode, again.output]).toEqual([exitCode, expect.stringContaining(text)]);
    }
  };
  const directory = realpathSync(join(job.folder, 'store/latest'));
  await expectAnswer('where the model says that it serves', 1);
  // In a job of an earlier release, the runs of the patterns did not fail by themselves.
  for (const run of readdirSync(join(directory, 'runs'))) {
    const file = join(directory, 'runs', run, 'result.json');
    writeFileSync(file, JSON.stringify({ ...JSON.parse(readFileSync(file)), verdict: 'pass' }));
  }
  await expectAnswer('is in none of its stored runs', 64);
});
