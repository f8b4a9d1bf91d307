/** The statistical oracles, with real runs replaced by a rule. */
import { expect, test } from 'vitest';
import { shrinkForReal } from '../../../../src/jobs/tasks/shrink-real.ts';
import { timed } from '../../../support/harness/fault-timing.ts';

const faultAt = (kind, at) => ({
  id: kind,
  kind,
  target: { nodes: [1] },
  params: {},
  ...timed(at, 300),
});

const whole = {
  knobs: { timeLimitMs: 9000 },
  clients: [{ id: 0, ops: ['a', 'b', 'c'].map((id) => ({ id, after: 10 })) }],
  faults: [faultAt('pause', 1000), faultAt('kill', 3000), faultAt('cut', 5000)],
  final: { settleMs: 100, timeoutMs: 1000 },
};

const kindsOf = ({ faults }) => faults.map(({ kind }) => kind).join(' ');
const operationsOf = ({ clients }) => clients.flatMap(({ ops }) => ops.map(({ id }) => id));

function runOf(plan, isFailed) {
  const faults = plan.faults.map(({ id, kind, start: { atMs: at } }) => ({
    id,
    kind,
    nodes: [1],
    requested: at * 1e6,
    applied: at * 1e6,
  }));
  const verdict = isFailed ? 'violation' : 'pass';
  const history = operationsOf(plan).map((op) => ({ type: 'invoke', op, time: 0 }));
  return { plan, result: { verdict, faults, checks: [], counts: {} }, recording: { history } };
}

/** `fails` decides each run. The budget ends in the first run for which `endsBudget` is true. */
function shrink(fails, endsBudget = (_plan) => false) {
  const budget = new AbortController();
  const nodes = {
    runs: 0,
    lastMs: 0,
    width: 2,
    isAlike: ({ result }) => result.verdict === 'violation',
    async *run(plans) {
      for (const plan of plans) {
        if (endsBudget(plan)) budget.abort();
        if (budget.signal.aborted) return;
        this.runs++;
        yield runOf(plan, fails(plan));
      }
    },
    async firstFailure(plans) {
      for await (const run of this.run(plans)) if (this.isAlike(run)) return run;
      return undefined;
    },
  };
  const context = { signal: budget.signal, progress: { update() {}, line() {} } };
  return shrinkForReal(runOf(whole, true), nodes, Date.now() + 60_000, context);
}

test('a plan that always fails loses its needless faults and operations', async () => {
  const shrunk = await shrink(
    (plan) => /kill/.test(kindsOf(plan)) && operationsOf(plan).includes('b'),
  );
  expect(kindsOf(shrunk.plan)).toBe('kill');
  expect(operationsOf(shrunk.plan)).toEqual(['b']);
  expect(operationsOf(shrunk.regression.plan)).toEqual(['a', 'b', 'c']);
  expect(shrunk.isMinimal).toBe(true);
  expect(shrunk.run.result.likelihood).toEqual({
    plan: { failed: 4, runs: 4 },
    without: { kill: { failed: 0, runs: 4 } },
  });
});

test('a fault that fails too seldom is tried three times in one plan', async () => {
  let singleKills = 0;
  const shrunk = await shrink((plan) =>
    kindsOf(plan) === 'kill' ? ++singleKills === 1 : /kill.*(kill|cut)/.test(kindsOf(plan)),
  );
  expect(shrunk.regression.plan.faults.map(({ id }) => id)).toEqual(['kill', 'kill.1', 'kill.2']);
});

test('a violation that does not come back gives no result', async () => {
  expect(await shrink(() => false)).toBeUndefined();
});

test('a plan is not called minimal if the budget ends in the last batch of candidates', async () => {
  let hasPair = false;
  const shrunk = await shrink(
    (plan) => {
      hasPair ||= kindsOf(plan) === 'kill cut';
      return kindsOf(plan).includes('kill cut');
    },
    () => hasPair,
  );
  expect(kindsOf(shrunk.plan)).toBe('kill cut');
  expect(shrunk.isMinimal).toBe(false);
});
