/** The verdicts of the main job can fail. `test/long` has a bug for each of them, in both worlds. */
import { expect, test } from 'vitest';
import { runMainJob } from '../support/cli/main-job.ts';

test('half as a quorum refutes all three claims', async () => {
  const job = await runMainJob('--from-model --runs 1 --zoo half-is-enough --world simulation');
  expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('violation'));
  expect(job.output).toMatch(/VIOLATION {2}CP: .*\n.*No split brain: .*\n.*2n−1 ≡ 2n: /);
  expect(job.result.coverage).toContainEqual(
    expect.objectContaining({ world: 'simulation', family: 'partition' }),
  );
  expect(job.exitCode).toBe(1);
});

test.each([
  ['--from-model --nemesis none --world simulation', 3],
  ['--workload register --nemesis none --runs 2', 0],
])('without faults no claim is green: %s', async (options, exitCode) => {
  const job = await runMainJob(options);
  expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('not-exercised'));
  expect(job.exitCode).toBe(exitCode);
});

test('a budget that is too small names what it left out', async () => {
  const job = await runMainJob('--from-model --world simulation --budget 1ms');
  expect(job.output).toContain('left out. simulation: model plans (20 of 20), tolerance');
  expect(job.exitCode).toBe(3);
});

test('an option that the job would ignore is refused', async () => {
  const job = await runMainJob('--job --nodes 5');
  expect(job.output).toContain('--job does not take --nodes');
  expect(job.exitCode).toBe(64);
});
