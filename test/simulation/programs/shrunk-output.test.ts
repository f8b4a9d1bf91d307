/** `umpire test` shrinks a simulated violation before it prints it. */
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../../support/cli/command-line.ts';
import { runStack } from '../../support/stacks/run.ts';

const FILE = join(import.meta.dirname, '../../support/programs/early-end/umpire.mjs');
const OPTIONS = '--world simulation --nodes 1 --concurrency 1 --nemesis kill,pause';

test('it names the fault that is needed, and not those that only overlapped', async () => {
  const { output, exitCode, run } = await runStack(FILE, `${OPTIONS} --workload repeats-at-start`);
  expect(exitCode).toBe(1);
  expect(output).toMatch(/Found a violation.*Duplicate.*shrunk from .* to 1 fault /s);
  expect(output).toMatch(/^needs +kill of node 1 .* needed/m);
  expect(output).not.toMatch(/ affected |overlapped/);
  expect(existsSync(run.file('shrunk/report.html'))).toBe(true);
  expect(readFileSync(run.file('report.html'), 'utf8')).toMatch(
    /href="shrunk\/report.html".*kill of node 1 .* needed/,
  );
  expect(readFileSync(run.file('summary.md'), 'utf8')).toMatch(
    /shrunk\/report.html.*kill of node 1 .* needed/,
  );
});

test('a regression plan gets an unused name, and its failure prints a command that needs no store', async () => {
  const options = `${OPTIONS} --workload repeats-at-start --shrink-budget 0`;
  const { folder, run } = await runStack(FILE, options);
  const { planHash } = run.readResult();
  mkdirSync(join(folder, 'regression-1'));
  const shrunk = await runUmpire(folder, ['shrink', 'store/latest']);
  expect(shrunk.output).toMatch(/cp -R \S+ regression-2$/m);
  expect(run.readResult().shrunkFrom).toBe(planHash);
  expect(run.readPlan().faults.map(({ kind }) => kind)).toEqual(['kill']);
  cpSync(join(folder, 'store/latest/regression'), join(folder, 'regression-2'), {
    recursive: true,
  });
  const { output, exitCode } = await runUmpire(folder, ['replay', 'regression-2', FILE]);
  expect(exitCode).toBe(1);
  expect(output).toMatch(/^next .* replay (-- )?regression-2 \S+umpire\.mjs$/m);
});

test('it says when no fault is needed', async () => {
  const { output } = await runStack(FILE, `${OPTIONS} --workload ids`);
  expect(output).toMatch(/^needs +no fault is needed/m);
});

test('a budget of 0 leaves the run as it is', async () => {
  const options = `${OPTIONS} --workload repeats-at-start --shrink-budget 0`;
  const { output } = await runStack(FILE, options);
  expect(output).toMatch(/Overlap alone does not show/);
  expect(output).not.toContain('shrunk');
});
