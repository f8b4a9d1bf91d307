/** Which short runs are tried for a long one, and in which order. */
import { expect, test } from 'vitest';
import { narrow, withFaults, withThreeTries } from '../../../../src/harness/shrink/narrow.ts';

const fault = (id, at, after, more = {}) => ({
  id,
  kind: id[0],
  target: { nodes: [1] },
  params: {},
  start: { on: 'time', atMs: at, ...more },
  end: { on: 'time', afterMs: after },
});

const plan = {
  knobs: { timeLimitMs: 90_000 },
  clients: [{ id: 0, ops: Array.from({ length: 900 }, (_, id) => ({ id: `${id}`, after: 100 })) }],
  phases: [
    { at: 0, load: 'steady' },
    { at: 30_000, load: 'bursts' },
    { at: 60_000, load: 'light', silentMs: 9600 },
  ],
  faults: [
    ...[fault('k1', 1000, 500), fault('p1', 20_000, 500)],
    ...[
      fault('r1', 30_100, 300),
      fault('c1', 31_000, 300),
      fault('r2', 32_000, 300),
      fault('c2', 33_000, 300),
    ],
    fault('o1', 61_600, 16_000),
  ],
};

/** The failure shows at this second of the plan, or else just after the last fault. */
function runOf({ faults }, second) {
  const records = faults.map(({ id, kind, start: { atMs: at }, end }) => ({
    id,
    kind,
    nodes: [1],
    requested: at * 1e6,
    applied: at * 1e6,
    healed: (at + end.afterMs) * 1e6,
  }));
  const time = second === undefined ? (records.at(-1)?.healed ?? 0) + 1 : second * 1e9;
  const anomalies = [{ kind: 'k', message: 'm', entries: [], nodes: [1], time }];
  return {
    history: [],
    result: { faults: records, checks: [{ checker: 'c', verdict: 'violation', anomalies }] },
  };
}

const idsOf = ({ faults }) => faults.map(({ id }) => id).join(' ');

function narrowed(second, fails) {
  const smallest = { plan, run: runOf(plan, second) };
  const tried = [];
  const search = narrow(smallest);
  for (let step = search.next(); !step.done;) {
    tried.push(step.value.map(idsOf));
    const found = step.value.find(fails);
    if (found) Object.assign(smallest, { plan: found, run: runOf(found) });
    step = search.next(found !== undefined);
  }
  return { tried, plan: smallest.plan };
}

test('the fault that met the finding comes first, then its kind, its phase and the other phases', () => {
  const { tried, plan: found } = narrowed(32.1, () => false);
  expect(tried.slice(0, 2)).toEqual([
    ['', 'r2', 'r1 r2', 'r1 c1 r2 c2'],
    ['k1 p1', 'o1'],
  ]);
  expect(found).toBe(plan);
});

test('it finds two needed faults of different kinds, in a run of a few seconds', () => {
  const { plan: found } = narrowed(32.1, (one) => /c1.*r2/.test(idsOf(one)));
  expect(idsOf(found)).toBe('c1 r2');
  expect(found.phases.map(({ load }) => load)).toEqual(['steady', 'bursts']);
  expect(found.knobs.timeLimitMs).toBeLessThan(5000);
  expect(found.clients[0].ops.length).toBeLessThan(250);
});

test('a long outage becomes as short as it may be, and keeps the silence before it', () => {
  const { plan: found } = narrowed(78, ({ faults }) => faults[0]?.end.afterMs >= 3000);
  expect(found.faults).toMatchObject([{ id: 'o1', start: { atMs: 2600 }, end: { afterMs: 4000 } }]);
  expect(found.phases[1]).toEqual({ at: 1000, load: 'light', silentMs: 3600 });
});

test('a substitute runs by itself, and a fault that is bound to an operation keeps the time to reach it', () => {
  const faults = [
    fault('r1', 100, 300, { insteadOf: 'x' }),
    fault('b1', 0, 300, { on: 'operation', operation: '800' }),
  ];
  const found = withFaults({ ...plan, faults }, faults);
  expect(found.faults.some(({ start }) => start.insteadOf)).toBe(false);
  expect(found.clients[0].ops).toHaveLength(900);
});

test('a single fault gets three tries in a row, and several faults get none', () => {
  const { faults, knobs } = withThreeTries(withFaults(plan, [plan.faults[2]]));
  expect(faults.map(({ id, start }) => `${id} ${start.atMs}`)).toEqual([
    'r1 1100',
    'r1.1 2400',
    'r1.2 3700',
  ]);
  expect(knobs.timeLimitMs).toBe(5000);
  expect(withThreeTries(plan)).toBeUndefined();
});
