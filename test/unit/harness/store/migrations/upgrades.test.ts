/** Each upgrade converts what an earlier release stored, and leaves the present format as it is. */
import { expect, test } from 'vitest';
import { canonicalJson, planHash, textHash } from '../../../../../src/harness/plan/plan-hash.ts';
import { upgradeHistory } from '../../../../../src/harness/store/migrations/history.ts';
import { upgradeJob, upgradeRow } from '../../../../../src/harness/store/migrations/job.ts';
import { upgradePlan } from '../../../../../src/harness/store/migrations/plan.ts';
import { upgradeRecording } from '../../../../../src/harness/store/migrations/recording.ts';
import {
  upgradeChecks,
  upgradeResult,
} from '../../../../../src/harness/store/migrations/result.ts';

const BUG_FIRST = 'With the planted bugs a, b: Two led: 1 and 2.';
const BUG_LAST = 'Two led: 1 and 2. (with the planted bugs a, b)';

test('both versions of a plan file give the same plan, with its hash', () => {
  const plan = { v: 1, seed: '5eed', trunkSeed: '1', faults: [] };
  const newer = upgradePlan({ ...plan, v: 2, umpireVersion: '0.2.0+a' });
  expect(upgradePlan(plan)).toEqual({ plan, umpireVersion: null });
  expect(newer).toEqual({ plan, umpireVersion: '0.2.0+a' });
  expect(planHash(newer.plan)).toBe(planHash(plan));
});

const after = { heal: { after: 5 } };
const when = { act: 'Commit', nth: 2, withinMs: 9 };

test.each([
  [{ at: 0, ...after }, 'time', 'time'],
  [{ at: 3, servingWithinMs: 7, insteadOf: 'e', stopsClock: true, heal: 'final' }, 'time', 'final'],
  [{ during: 'c0-1', endsInCall: true, ...after }, 'operation', 'time'],
  [{ during: 'c0-1', at: 3, when, ...after }, 'event', 'time'],
  [{ at: 3, when, branch: 'b', takeoverMs: 8, endsInCall: true, ...after }, 'event', 'takeover'],
  [
    { at: 3, when: { act: 'service-write', nth: 1, withinMs: 9, write: 'w' }, ...after },
    'write',
    'time',
  ],
  [{ at: 3, failover: { withinMs: 8, leaderlessMs: 0 }, ...after }, 'time', 'failover'],
  [{ at: 3, isScripted: true, ...after }, 'script', 'script'],
])(
  'the fault %j of version 3 starts on %s and ends on %s, and its plan keeps its hash',
  (timing, start, end) => {
    const stored = {
      v: 1,
      faults: [{ id: 'f', kind: 'kill', target: { nodes: [1] }, params: {}, ...timing }],
    };
    const { plan } = upgradePlan({ ...stored, v: 3 });
    expect(plan.faults).toMatchObject([{ start: { on: start }, end: { on: end } }]);
    expect(planHash(plan)).toBe(textHash(canonicalJson(stored)));
  },
);

test.each([
  [{ type: 'fail', error: 'BadVersion' }, true],
  [{ type: 'fail' }, true],
  [{ type: 'fail', error: 'ConnectionLoss' }, false],
  [{ type: 'fail', error: 'NotConnected' }, false],
  [{ type: 'fail', error: 'ECONNREFUSED' }, false],
  [{ type: 'fail', error: 'NotHeld', isAnswered: false }, false],
  [{ type: 'fail', error: 'timeout', isAnswered: true }, true],
  [{ type: 'info', error: 'BadVersion' }, undefined],
])('the history entry %j has isAnswered: %s', (entry, isAnswered) => {
  expect(upgradeHistory([entry])).toEqual([{ ...entry, isAnswered }]);
});

test('a result gets the present wording, and no version of this code', () => {
  const resultOf = (sentence: string, message: string) => ({
    verdict: 'violation',
    sentence,
    reasons: [sentence, 'another reason'],
    checks: [{ anomalies: [{ message }] }],
  });
  const present = { ...resultOf(BUG_LAST, 'twice'), kind: 'run', umpireVersion: null };
  expect(upgradeResult(resultOf(BUG_FIRST, 'split brain: twice'))).toEqual(present);
  expect(upgradeResult(present)).toEqual(present);
});

test.each([
  ['x is 1, but y is 2', { clauses: ['x is 1', ', but y is 2'] }],
  ['but y is 2', {}],
  ['2 of 9 elements lost on node 1; 7 is lost', { example: 'on node 1, 7 is lost' }],
  ['1 of 1,000 records lost: 7 is lost', { example: '7 is lost' }],
])('the anomaly "%s" gets %j', (message, fields) => {
  const stored = { reasons: ['a headline', 'but y is 2'], checks: [{ anomalies: [{ message }] }] };
  const upgraded = upgradeResult(stored);
  expect(upgraded.checks[0].anomalies).toEqual([{ message, ...fields }]);
  expect(upgradeResult(upgraded)).toEqual(upgraded);
});

test('a check that kept only some of its anomalies gets their number', () => {
  const check = {
    summary: 'x is twice (141 × element-twice)',
    anomalies: [{ message: 'x is twice' }],
  };
  const upgraded = upgradeResult({ checks: [check] });
  expect(upgraded.checks).toEqual([{ ...check, kinds: { 'element-twice': 141 } }]);
  expect(upgradeResult(upgraded)).toEqual(upgraded);
});

test('a group of violations gets its statement', () => {
  const failures = [{ verdict: 'violation', property: 'Two led', sentence: BUG_FIRST }];
  expect(upgradeJob({ reasons: [], failures }).failures[0].statement).toBe('1 and 2.');
});

test('a wait that failed gets its clauses', () => {
  const unavailable = [{ message: 'none served: node 1 looking' }];
  const upgraded = upgradeRecording({ faults: [], events: new Map(), unavailable }, 1);
  expect(upgraded.unavailable[0].clauses).toEqual(['none served', ': node 1 looking']);
});

test('an exit gets its ending and its last words', () => {
  const exits = [{ reason: 'exit code 3; last words: a; b' }, { reason: 'Error: a; b' }];
  expect(upgradeRecording({ faults: [], events: new Map(), exits }, 1).exits).toEqual([
    { ...exits[0], ending: 'exit code 3', lastWords: 'a; b' },
    exits[1],
  ]);
});

test('a result that is no violation keeps its sentence, and a damaged one is left to its reader', () => {
  const stored = { verdict: 'unknown', sentence: BUG_FIRST, checks: [null], umpireVersion: '1' };
  expect(upgradeResult(stored)).toEqual({ ...stored, kind: 'run' });
});

test.each([
  [{ checks: [] }, 'run'],
  [{ checks: [], checkedBy: '0.2.0+a' }, 'check'],
  [{ runs: [], selfCheck: [] }, 'job'],
  [{ tables: [], checks: [] }, 'tolerance'],
  [{ systems: [] }, 'comparison'],
  [{ kind: 'job', tables: [] }, 'job'],
])('a result with %j has the kind %s', (stored, kind) => {
  expect(upgradeResult({ verdict: 'pass', sentence: '', ...stored }).kind).toBe(kind);
});

test('a check gets the property that its system knows', () => {
  const stored = { checks: [{ checker: 'a' }, { checker: 'b' }] };
  const { checks } = upgradeChecks(stored, new Map([['a', 'Split brain']]));
  expect(checks).toEqual([{ checker: 'a', tests: 'Split brain' }, { checker: 'b' }]);
});

test('a job gets remarks, the present wording, and its unreached pairs as a sentence', () => {
  const stored = {
    reasons: ['a reason'],
    failures: [{ verdict: 'violation', sentence: BUG_FIRST }],
    job: { searches: { sentence: '9 cases.', unreached: ['a', 'b'] } },
  };
  const present = {
    reasons: ['a reason'],
    remarks: ['a reason'],
    failures: [{ verdict: 'violation', sentence: BUG_LAST }],
    job: { searches: { sentence: '9 cases. Not reached: a; b.' } },
  };
  expect(upgradeJob(stored)).toEqual(present);
  expect(upgradeJob({ ...present, remarks: [] })).toEqual({ ...present, remarks: [] });
});

test('the summary of a run becomes a result without checks', () => {
  expect(upgradeRow({ verdict: 'pass' })).toMatchObject({
    verdict: 'pass',
    checks: [],
    counts: {},
  });
});

test.each([
  [undefined, { durable: {} }, true],
  [undefined, {}, false],
  [true, {}, true],
])(
  'a recording with isSimulated: %s and the event %j is simulated: %s',
  (isSimulated, event, is) => {
    const stored = { isSimulated, faults: [], events: new Map([[1, [event]]]) };
    expect(upgradeRecording(stored, 1).isSimulated).toBe(is);
  },
);

test('a recording gets levels in its log, and a message trace instead of its film', () => {
  const film = { fromUs: 0, toUs: 9, flights: [{ from: -1, to: 1, message: 'ping' }] };
  const logRecords = [{ message: 'a' }, { message: 'b', level: 'warn' }];
  const upgraded = upgradeRecording({ faults: [], events: new Map(), film, logRecords }, 1);
  expect(upgraded.logRecords.map(({ level }) => level)).toEqual(['unknown', 'warn']);
  expect(upgraded.messageTrace.messages).toEqual([{ from: 'client 0', to: 1, text: 'ping' }]);
  expect(upgraded).not.toHaveProperty('film');
  expect(upgradeRecording(upgraded, 1)).toEqual(upgraded);
});

test('the longest stall of an older recording may have been at any time', () => {
  const stallsOf = (more) => upgradeRecording({ faults: [], events: new Map(), ...more }, 1).stalls;
  expect(stallsOf({ maxLagMs: 30 })).toEqual([
    { from: 0, until: Number.MAX_SAFE_INTEGER, lagMs: 30 },
  ]);
  expect(stallsOf({ maxLagMs: 3, stalls: [] })).toEqual([]);
});
