/** `umpire test` shrinks a simulated violation before it prints it. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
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
