/** For each claim of the main job, a planted bug refutes it in simulation and on real servers. */
import { describe, expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { runMainJob } from '../support/cli/main-job.ts';

describe.each(['simulation', 'process'])('in the world %s', (world) => {
  test.each([
    ['leader-commits-alone', 'cp'],
    ['half-is-enough', 'no-split-brain'],
    ['quorum-rounded-up', 'quorum-tolerance'],
  ])('%s refutes %s', async (bug, claim) => {
    const job = await runMainJob(`--job --zoo ${bug} --world ${world}`);
    expect(job.verdicts[claim], job.output).toBe('violation');
    expect(job.exitCode).toBe(1);
  });

  test('no claim is green without faults', async () => {
    const job = await runMainJob(`--job --nemesis none --world ${world}`);
    expect(Object.values(job.verdicts), job.output).toEqual(Array(3).fill('not-exercised'));
    expect(job.exitCode).toBe(3);
  });
});

test('no run that passed answers for a job whose violation is in a pattern', async () => {
  const job = await runMainJob('--from-model --runs 1 --zoo quorum-rounded-up --world simulation');
  expect(job.verdicts['quorum-tolerance'], job.output).toBe('violation');
  expect(JSON.stringify(job.result.job.modelRuns)).toContain('not during the cut');
  for (const command of ['check', 'replay']) {
    const again = await runUmpire(job.folder, [command, 'store/latest']);
    expect(again.output).toContain('is in none of its stored runs');
    expect(again.exitCode).toBe(64);
  }
});
