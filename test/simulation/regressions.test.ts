/** The plan of each regression passes on the present sources. test/long puts the bugs back. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { engine } from '../../src/cli/shared/systems/engine.ts';
import { runSimulated } from '../../src/harness/index.ts';
import type { Workload } from '../../src/harness/workload.ts';
import { readRegression, regressionFiles } from '../support/harness/regressions.ts';

test('there are regressions to look at', () => {
  expect(regressionFiles.length).toBeGreaterThanOrEqual(2);
});

test.each(regressionFiles)('%s has a line in docs/results/bugs-found.md', (name) => {
  const page = readFileSync(join(projectRoot, 'docs/results/bugs-found.md'), 'utf8');
  expect(page).toContain(`(../../test/regressions/${name})`);
});

test.each(regressionFiles)('%s is mended', (name) => {
  const { plan } = readRegression(name);
  const workload = engine.workloads.get(plan.workload) as Workload;
  const settings = { now: () => Date.now(), commit: null };
  const { verdict, sentence } = runSimulated(plan, workload, settings).result;
  expect(`${verdict} ${sentence}`).not.toMatch(/^(violation|harness-error|unknown)/);
});
