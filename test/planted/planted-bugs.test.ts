/** Each regression passes on the present code and fails with its bug put back. Each entry of the zoo changes a run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { regressionFiles } from '../support/harness/regressions.ts';
import { plantedBugs, REPAIR, readZooPlans, whyDecayed } from '../support/planted/planted-bugs.ts';

const bugs = plantedBugs();

test.each(bugs.map((bug) => [bug.name, bug] as const))('the plan of %s shows its bug', (_, bug) => {
  const why = whyDecayed(bug);
  if (why !== undefined) expect.fail(`${why}\nFind a new plan with: ${REPAIR} -- ${bug.name}`);
});

test('each stored plan of the zoo has its entry', () => {
  const names = bugs.map(({ name }) => name);
  const left = [...readZooPlans().keys()].filter((id) => !names.includes(`zoo/${id}.json`));
  expect(left, `Remove their plans with: ${REPAIR}`).toEqual([]);
});

test('evidence/detection/own-bugs.csv has a line for each regression', () => {
  const page = readFileSync(join(projectRoot, 'evidence/detection/own-bugs.csv'), 'utf8');
  const linked = [...page.matchAll(/,test\/regressions\/(.+)/g)];
  expect(regressionFiles.length).toBeGreaterThanOrEqual(2);
  expect(linked.map(([, name]) => name).sort()).toEqual(regressionFiles.toSorted());
});
