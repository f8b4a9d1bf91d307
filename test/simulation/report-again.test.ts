/** `report` writes the same reports as the command that stored the results, also after a move. */
import { readdirSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { filesIn, scratchFolder, umpire } from '../support/cli/releases.ts';
import { sized } from '../support/setup/size.ts';

const isReport = (name: string): boolean => /(report\.html|junit\.xml|summary\.md)$/.test(name);
const reportsIn = (folder: string) =>
  Object.fromEntries(Object.entries(filesIn(folder)).filter(([name]) => isReport(name)));

const SMALL = '--world simulation --seed 5eed --workload lock --nodes 1 --time-limit 1s';
const RED = `${SMALL} --nemesis none --concurrency 3 --zoo lock-ignores-predecessor`;
const GREEN = `${SMALL} --nemesis kill --concurrency 2`;

/** Runs the commands. Returns the directory of the last result, after `report` has written all its reports again. */
async function writtenAgain(...commands: string[]): Promise<string> {
  const out = realpathSync(scratchFolder());
  const cwd = scratchFolder();
  for (const command of commands) {
    const words = command.replace('OUT', out).split(' ');
    const { exitCode, output } = await runUmpire(cwd, [...words, '--out', out]);
    expect([0, 1, 3], output).toContain(exitCode);
  }
  const job = realpathSync(join(out, 'latest'));
  const first = reportsIn(job);
  expect(Object.keys(first).length).toBeGreaterThan(2);
  for (const name of Object.keys(first)) rmSync(join(job, name));
  expect((await umpire('report', join(out, 'latest'))).exitCode).toBe(0);
  const again = reportsIn(job);
  expect(Object.keys(again)).toEqual(Object.keys(first));
  expect(Object.keys(first).filter((name) => again[name] !== first[name])).toEqual([]);
  return job;
}

test.each([
  ['a run that was shrunk and checked', `run ${RED} --shrink-budget 1s`, 'check OUT/latest'],
  ['merged shards', `run ${GREEN} --runs 2 --shard 1/1`, 'merge OUT/latest'],
  ['a job with three verdicts', 'run --from-model --runs 1 --world simulation --seed 5eed'],
  ['tolerance', 'tolerance --sizes 2 --world simulation --seed 5eed'],
  ['compare', 'compare --world simulation --time-limit 10s --seed 5eed'],
  ['zoo run', 'zoo run lock-ignores-predecessor'],
  // These are stored by the same code as merged shards.
  ...sized(
    [],
    [
      ['a shard', `run ${GREEN} --runs 2 --shard 1/2`],
      ['tolerance --plans', 'tolerance --plans --sizes 1 --world simulation --seed 5eed'],
    ],
  ),
])('%s', async (_, ...commands) => {
  await writtenAgain(...commands);
});

test('a red job, which then moves', async () => {
  const job = await writtenAgain(`run ${RED} --runs 2 --shrink-budget 1s`);
  expect(readdirSync(join(job, 'shrunk')).length).toBeGreaterThan(0);
  const first = reportsIn(job)['summary.md'] ?? '';
  expect(first).toContain(job);
  const moved = join(realpathSync(scratchFolder()), 'download');
  renameSync(job, moved);
  await umpire('report', moved);
  expect(reportsIn(moved)['summary.md']).toBe(first.replaceAll(job, moved));
  expect(reportsIn(moved)['report.html']).not.toContain(job);
});
