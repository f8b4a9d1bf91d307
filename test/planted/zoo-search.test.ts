/** `umpire zoo ID`, and what a user does with its finding. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runDecided, runUmpire } from '../support/cli/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-zoo-search-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));
const umpire = (line) => runUmpire(folder, line.split(' '));
const LEAK = 'applied-changes-stay-pending';

test('a search that is cut short says so', async () => {
  const { output, exitCode } = await umpire('zoo breadcrumb-overwritten --runs 1');
  expect(output).toMatch(/MISSED .* nothing found \(1 run, .* cut short: the job has \d+ plans/);
  expect(exitCode).toBe(5);
});

test('a run that misses its planted bug is not exercised', async () => {
  const options = '--workload counter --nemesis none --time-limit 1s --seed 1';
  const { output, exitCode } = await umpire(`run ${options} --zoo lock-ignores-predecessor`);
  expect([exitCode, output]).toEqual([3, expect.stringContaining('MISSED')]);
});

test('a finding is stored, and real servers do not refute it', async () => {
  const found = await umpire(`zoo ${LEAK} --workload counter --nemesis kill --nodes 3 --runs 3`);
  expect(found.output).toContain('\n1 of 1 bugs found');
  const run = /^report {2}(.*)\/report\.html$/m.exec(found.output)?.[1];
  const again = await umpire(`replay ${run}`);
  expect([again.exitCode, again.output]).toEqual([1, expect.stringContaining('bit by bit')]);
  const real = await runDecided(folder, `replay ${run} --world process --times 1`.split(' '));
  expect([real.exitCode, real.output]).toEqual([3, expect.stringContaining('not tested again')]);
});

test('--resume searches again only if the patch has changed', async () => {
  const resume = async () =>
    (await umpire(`zoo ${LEAK} --resume --workload counter --nemesis kill --nodes 3 --runs 2`))
      .output;
  await resume();
  expect(await resume()).not.toContain('FOUND');
  const file = join(folder, 'store/kill-matrix.json');
  writeFileSync(file, readFileSync(file, 'utf8').replaceAll('"patchHash": "', '"patchHash": "0'));
  expect(await resume()).toContain(`✓ FOUND  ${LEAK}`);
});
