/** A plan of a test file runs again only for a violation or for `--twice`, and then the two runs are compared. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { planSimulator, workloadIn } from '../../support/programs/test-files.ts';

const FILE = join(import.meta.dirname, '../../support/programs/unrepeatable/umpire.mjs');
const DIFFERENCE = /two runs of one seed differ, first in the output of node 1, at .*app.mjs:5/;

async function runOf(name, task = {}) {
  const sizes = { nodes: 1, concurrency: 1, timeLimitMs: 500 };
  const workload = await workloadIn(FILE, name);
  const plan = generatePlan({ ...sizes, workload, seed: '1', nemesis: [], world: 'simulation' });
  return await (await planSimulator(FILE, name))(plan, task);
}

test('a pass runs once', async () => {
  const { result } = await runOf('right');
  expect(result.verdict, result.sentence).toBe('pass');
  expect(result.reasons.join()).not.toMatch(DIFFERENCE);
});

test('a pass that is asked to run twice names the first difference', async () => {
  const { result, secondTraceHash } = await runOf('right', { isTwice: true });
  expect(secondTraceHash).toBeNull();
  expect(result.reasons[0]).toMatch(DIFFERENCE);
});

test('a violation that does not repeat is still reported, with the first difference', async () => {
  const { result } = await runOf('wrong');
  expect(result.verdict).toBe('violation');
  expect(result.reasons[0]).toMatch(DIFFERENCE);
});
