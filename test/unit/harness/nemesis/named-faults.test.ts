import { expect, test } from 'vitest';
import { coverageOf } from '../../../../src/harness/judge/coverage.ts';
import { familyOf, faultKinds, faultKindsNamed } from '../../../../src/harness/nemesis/faults.ts';
import { judgeNamedFaults, withNamedFaults } from '../../../../src/harness/nemesis/named-faults.ts';
import { countsOf } from '../../../../src/jobs/stored/save-run.ts';

const namesOf = (name: string, kinds = faultKinds) =>
  faultKindsNamed(name, kinds).map((kind) => kind.name);
const asking = (...namedFaults: string[]) => ({
  namedFaults,
  nemesis: namedFaults.flatMap((name) => namesOf(name)),
});
const runWith = (kinds: string[], more = {}) => ({
  verdict: 'pass',
  reasons: [],
  notInjected: {},
  faults: kinds.map((kind) => ({ kind, verified: 1, overlappedOperations: 1 })),
  ...more,
});

test('each family that a report shows selects exactly its kinds', () => {
  const all = [...faultKinds.keys()];
  for (const family of new Set(all.map(familyOf)))
    expect(namesOf(family), family).toEqual(all.filter((name) => familyOf(name) === family));
});

test('released names keep their meaning', () => {
  expect(namesOf('process')).toEqual(['kill', 'kill-all', 'pause']);
  expect(namesOf('slow')).toEqual(['slow-links', 'slow-disk']);
  expect(namesOf('disk')).toEqual(['power-loss', 'power-loss-all', 'disk-full', 'disk-error']);
  const own = new Map([...faultKinds, ['crash-db', { name: 'crash-db', family: 'own' }]]);
  expect(namesOf('crash', own)).toEqual(['crash-db']);
});

test('a name of which nothing was verified in any run is a reason against a pass', () => {
  const unverified = runWith([], { faults: [{ kind: 'pause', evidence: '' }] });
  const { reasons } = judgeNamedFaults(asking('kill', 'pause', 'clock', 'none'), [
    unverified,
    runWith(['kill']),
  ]);
  expect(reasons).toEqual([
    'The fault pause never ran: no injection of it counted.',
    'The family clock never ran: no run had it. Raise --runs or --time-limit.',
  ]);
});

test('a named fault that met nothing says why', () => {
  const faults = [{ kind: 'partition-one', verified: 1, whyUnmet: 'there was no traffic' }];
  expect(judgeNamedFaults(asking('partition-one'), [runWith([], { faults })]).reasons).toEqual([
    'The fault partition-one never ran: there was no traffic.',
  ]);
});

test('a violation before the first fault gets no advice to run without faults', () => {
  const reasonsOf = (verdict) =>
    judgeNamedFaults({ nemesis: ['kill'], isFaultRequired: true }, [runWith([], { verdict })])
      .reasons;
  expect(reasonsOf('pass')).toEqual([expect.stringContaining('--nemesis none')]);
  expect(reasonsOf('violation')).toEqual([]);
});

test('faults that the user has not named need not run', () => {
  expect(judgeNamedFaults({ nemesis: ['kill'] }, [runWith([])])).toEqual({
    reasons: [],
    notes: [],
  });
  expect(
    judgeNamedFaults({ nemesis: ['kill'], namedFaults: ['kill'] }, [runWith([])]).reasons,
  ).toHaveLength(1);
});

test('a family that ran in part passes, and says what is missing', () => {
  const run = runWith(['slow-links'], { notInjected: { 'slow-disk': 'no FUSE' } });
  expect(withNamedFaults(asking('latency'), run)).toMatchObject({
    verdict: 'pass',
    reasons: [expect.stringContaining('The family latency ran without slow-disk (no FUSE)')],
  });
});

test('a single run without its fault is not exercised, unless it found a violation', () => {
  expect(withNamedFaults(asking('crash'), runWith([]))).toMatchObject({
    verdict: 'not-exercised',
    sentence: expect.stringContaining('The family crash never ran'),
  });
  const violation = runWith([], { verdict: 'violation' });
  expect(withNamedFaults(asking('crash'), violation)).toBe(violation);
});

test.each([
  [{}, 1],
  [{ verified: undefined }, 0],
  [{ whyUnmet: 'it wrote nothing' }, 0],
  [{ overlappedOperations: 0 }, 0],
])('a fault with %j counts %i times in each place', (change, count) => {
  const fault = { kind: 'kill', evidence: '', verified: 1, overlappedOperations: 1, ...change };
  const run = runWith([], { faults: [fault], counts: {} });
  expect(judgeNamedFaults(asking('kill'), [run]).reasons).toHaveLength(1 - count);
  expect(coverageOf([run])[0].verified).toBe(count);
  expect(countsOf([run]).faultsVerified).toBe(count);
});
