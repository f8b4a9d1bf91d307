/** The cases of the default run, on a shop that has one planted bug for each kind of case. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { generatePlan } from '../../../src/harness/generate/generator.ts';
import { caseLines } from '../../../src/harness/judge/case-text.ts';
import { coverageNotes, failedCaseOf } from '../../../src/harness/judge/cases.ts';
import { planOfCase } from '../../../src/harness/shrink/narrow.ts';
import { formatPlan, parsePlan } from '../../../src/harness/store/plan-file.ts';
import { planSimulator, withoutIdleTime, workloadIn } from '../../support/programs/test-files.ts';

const file = join(import.meta.dirname, '../../support/cases/umpire.mjs');
const FAULTS = ['kill', 'pause', 'clock-bump', 'db-reset', 'db-lose-reply', 'db-delay'];

/** The default run with a short time of generated operations, and without their faults. */
async function search(name, { nemesis = FAULTS, limitMs = 60_000, ...task } = {}) {
  const workload = await workloadIn(file, name);
  const options = { workload, nemesis, nodes: 2, concurrency: 2, timeLimitMs: 500 };
  const whole = generatePlan({ ...options, seed: '1', world: 'simulation', hasPhases: true });
  const plan = withoutIdleTime({ ...whole, faults: [], cases: { ...whole.cases, limitMs } });
  const simulate = await planSimulator(file, name);
  const run = await simulate(plan, task);
  return { ...run, plan, simulate, failed: failedCaseOf(run.result.checks, run.recording) };
}

test('a correct application passes all cases, and a seed repeats them exactly', async () => {
  const { result, secondTraceHash, recording } = await search('correct', { isTwice: true });
  expect(result.sentence).toMatch(/0 violations; (\d+) of \1 cases at \d+ steps/);
  expect(secondTraceHash).toBe(result.traceHash);
  const { value } = recording.history.find(({ f }) => f === 'coverage');
  expect(Object.keys(value.kinds)).toEqual(['alone', 'fault', 'pair', 'time', 'burst']);
  expect(coverageNotes(recording)).toEqual([]);
});

test.each([
  ['race', /an order is paid once/, /^2 calls of pay take each step together/],
  ['late-race', /a parcel belongs to/, /refund waits before UPDATE orders .*, while ship runs/],
  ['halves', /a shipped order gets a parcel/, /ship loses the reply to UPDATE orders/],
  ['brief', /a shipped order has a parcel/, /checked between its steps/],
  ['pool', /^Unavailable: node 1 stopped serving pay/, /^32 calls of pay/],
  ['sweep', /a parcel belongs to/, /three days pass/],
])('the bug %s is found by its case', async (name, sentence, title) => {
  const { result, failed } = await search(name, { keep: 'unless-pass' });
  expect([result.verdict, result.sentence]).toEqual(['violation', expect.stringMatching(sentence)]);
  expect(failed.title).toMatch(title);
});

test('a failed case shows its requests side by side, and fails again alone', async () => {
  const { plan, result, recording, failed, simulate } = await search('late-race');
  expect(failed.columns).toEqual(['refund on node 1', 'ship on node 2']);
  expect(caseLines(failed).join('\n')).toMatch(
    /^SELECT state[^]*^\*\*\* waits before UPDATE[^]*^ {50,}INSERT INTO parcels[^]*^UPDATE orders SET state = 'refunded'/m,
  );
  const ofCase = planOfCase({ plan, run: { result, history: recording.history } });
  const again = await simulate(parsePlan(formatPlan(ofCase, null), 'plan.json'));
  expect(again.result.sentence).toMatch(/a parcel belongs to/);
  expect(again.operations).toBe(4);
});

test('the cases use no fault that the run has excluded, and say what they left out', async () => {
  const { result } = await search('halves', { nemesis: ['pause'], limitMs: 1500 });
  expect([result.verdict, result.faults]).toEqual(['pass', []]);
  expect(result.reasons).toContainEqual(expect.stringMatching(/^no time for .*\d+ pair cases/));
});

test.each([
  ['atomic-correct', []],
  ['atomic-late-race', ['refund races on its response']],
  ['atomic-halves', ['ship is half done in parcels']],
  ['accepted', []],
])('%s needs no invariant', async (name, names) => {
  const { result } = await search(name, { nemesis: ['db-lose-reply'] });
  const { anomalies, looked } = result.checks.find(({ checker }) => checker === 'atomic');
  expect(anomalies.map(({ clauses }) => clauses[0])).toEqual(names);
  expect(looked).toBeGreaterThan(10);
  expect(result.verdict, result.sentence).toBe(names.length === 0 ? 'pass' : 'violation');
});
