import { expect, test } from 'vitest';
import {
  checkKafka,
  checkSetFull,
  checkTotalQueue,
  pairOperations,
  transactionCheck,
} from '../../../../src/api/checker.ts';
import { violationsIn } from '../../../../src/checker/findings.ts';
import { inClauses, withShortMessage } from '../../../../src/checker/wording.ts';
import { checkServersLived } from '../../../../src/harness/judge/availability.ts';
import { headlineOf, violationReasons } from '../../../../src/harness/judge/finding-text.ts';
import { exitReason } from '../../../../src/harness/output/last-words.ts';
import { checkerProperties } from '../../../../src/systems/zookeeper/properties.ts';

const S = 1e9;

const fault = (kind, node, from, until) => ({
  ...{ id: `${kind}${from}`, kind, nodes: [node], evidence: '', overlappedOperations: 1 },
  ...{ requested: from * S, applied: from * S, verified: from * S, healed: until * S },
});

const violated = (checker, layer, anomaly) => ({
  ...{ checker, layer, verdict: 'violation', looked: 1, items: 'things', summary: '' },
  tests: checkerProperties.get(checker),
  anomalies: [{ kind: 'any', entries: [], ...anomaly }],
});

const vote = violated('conformance', 'protocol', { message: 'a vote', time: 9 * S, nodes: [3] });
const reasonsOf = (checks, faults = [], history = []) =>
  violationReasons(violationsIn(checks), { history, faults }, 'server');

test('the property comes first, then the faults, then what clients saw', () => {
  const faults = [
    fault('kill', 3, 1, 2),
    ...[3, 4, 5].map((from) => fault('pause', 1, from, from + 0.5)),
    fault('slow-disk', 2, 8, 10),
    fault('kill', 2, 11, 12),
  ];
  expect(reasonsOf([vote], faults)).toEqual([
    'ZAB protocol broken: a vote',
    "no fault affected server 3 at 9.000 s, with 1 fault active elsewhere. Overlap alone does not show which of the run's 6 faults are needed",
    'clients saw nothing wrong yet: no check of their responses failed',
    'found by the checker conformance',
  ]);
});

test('a later fault is not named, and the symptom is named once', () => {
  const read = violated('zookeeper-reads', 'contract', { message: 'a read', time: 12 * S });
  expect(reasonsOf([read, vote], [fault('kill', 2, 11, 12)]).slice(1)).toEqual([
    'no fault affected server 3 at 9.000 s',
    'clients saw it as “Wrong answer” (zookeeper-reads): a read',
    'found by the checker conformance',
  ]);
});

const append = ['append', 'x', 7];

test.each([
  ['set', checkSetFull, ['add', 7, 7], ['read', undefined, [7, 7]]],
  [
    'queue',
    (all) => checkTotalQueue(all, { isOnce: true }),
    ['enqueue', 7, 7],
    ['drain', undefined, [7, 7]],
  ],
  [
    'log',
    checkKafka,
    ['send', 7, null, 'k'],
    [
      'poll',
      undefined,
      {
        k: [
          [0, 7],
          [1, 7],
        ],
      },
    ],
  ],
  [
    'list',
    transactionCheck({ kind: 'list-append' }),
    ['txn', [append], [append]],
    ['txn', [['r', 'x', null]], [['r', 'x', [7, 7]]]],
  ],
])(
  'a duplicate in a %s points to its write, and to the fault of that time',
  (_, check, ...calls) => {
    const history = calls.flatMap(([f, asked, got, key], process) => [
      {
        index: 2 * process,
        time: (10 * process + 1) * S,
        process,
        type: 'invoke',
        f,
        key,
        value: asked,
      },
      {
        index: 2 * process + 1,
        time: (10 * process + 2) * S,
        process,
        type: 'ok',
        f,
        key,
        value: got,
      },
    ]);
    const result = check(pairOperations(history));
    expect(result.anomalies[0]).toMatchObject({
      time: 2 * S,
      entries: expect.arrayContaining([0, 1]),
    });
    const faults = [fault('kill', 1, 1.5, 3), fault('pause', 2, 9, 13)];
    const [headline, ...others] = reasonsOf([result], faults, history);
    expect(headline).toMatch(/^Duplicate: /);
    expect(others.join('\n')).toMatch(
      / of process 0 overlapped kill of server 1 \(1.500 s to 3.000 s\)\. Overlap alone/m,
    );
    expect(others.join()).not.toContain('pause');
  },
);

test('several duplicates are counted by kind of fault, each once, and no example is singled out', () => {
  const all = [1, 1, 2, 2, 3, 3];
  const calls = [...[1, 2, 3].map((value) => ['add', value]), ['read', all], ['read', all]];
  const history = calls.flatMap(([f, value], at) =>
    ['invoke', 'ok'].map((type, step) => {
      const index = 2 * at + step;
      return { index, time: index * S, process: 0, type, f, value };
    }),
  );
  const check = checkSetFull(pairOperations(history));
  const faults = [fault('pause', 1, 0.2, 0.4), fault('kill', 1, 0.5, 2.5)];
  expect(reasonsOf([check], faults, history)[1]).toMatch(
    /^of the calls behind 3 duplicates, 2 overlapped kill, 1 overlapped pause, 1 overlapped no fault\. /,
  );
  expect(reasonsOf([check], [], history)[1]).toMatch(/so none is needed$/);
});

test('the sentence of a crash has the error and its place, and the story has the stack', () => {
  const frames = ['read (node:fs:1:2)', 'load (file:///srv/main.mjs:12:5)'];
  const reason = ['Error: boom', ...frames].join('\n    at ');
  const exits = [{ node: 2, time: S, code: 1, reason, isCrash: true }];
  const result = checkServersLived({ exits, events: new Map(), history: [], faults: [] }, 'server');
  expect(reasonsOf([result])[0]).toBe(
    'Crash: server 2 crashed at 1.000 s: Error: boom (main.mjs:12)',
  );
  expect(result.anomalies[0].story).toHaveLength(3);
});

test('several crashes are counted, and each other error is shown once', () => {
  const exits = ['Error: a 1.', 'Error: b', 'Error: a 2.', 'Error: b'].map((reason, index) => ({
    node: 1,
    time: index * S,
    code: 1,
    reason,
    isCrash: true,
  }));
  const result = checkServersLived({ exits, events: new Map(), history: [], faults: [] }, 'node');
  expect(result.anomalies[0].message).toBe(
    'node 1 crashed at 0.000 s: Error: a 1. The run had 4 such exits, also with: Error: b',
  );
});

test.each([
  ['exit code 3', 3, 'node 2 exited by itself with code 3 at 1.000 s: last words: a; b'],
  ['signal SIGBUS', -1, 'node 2 crashed at 1.000 s: signal SIGBUS; last words: a; b'],
])('an exit with %s names its code once', (ending, code, message) => {
  const exits = [{ node: 2, time: S, code, ...exitReason(ending, ['a; b']), isCrash: code < 0 }];
  const result = checkServersLived({ exits, events: new Map(), history: [], faults: [] }, 'node');
  expect(result.anomalies[0].message).toBe(message);
});

const long = 'word '.repeat(30).trim();
const BY_CODE = 'the checker conformance found “any” on node 3 at 9.000 s';

function headlineWith(wording) {
  const check = violated('conformance', 'protocol', { ...wording, time: 9 * S, nodes: [3] });
  const { statement, detail } = headlineOf(violationsIn([check])[0], 'node');
  return [statement, detail];
}

test.each([
  ['all, if they are short', ['x is 1', ': it should be 2'], 'x is 1: it should be 2', ''],
  [
    'not a long one',
    ['x is 1', ', and y is 2', `, but ${long}`],
    'x is 1, and y is 2',
    `but ${long}`,
  ],
  ['not one with a state', ['x has changed', ': {"a":1}'], 'x has changed', '{"a":1}'],
  ['the code, if none fits', ['{"a":1}', ': x'], BY_CODE, '{"a":1}: x'],
])('the headline has whole clauses: %s', (_, clauses, statement, detail) => {
  expect(headlineWith(inClauses(...clauses))).toEqual([statement, detail]);
});

test.each([
  ['is not cut at its punctuation', `x is 1. But: ${long}`, `x is 1. But: ${long}`, ''],
  ['may have further lines', 'x is 1\n{ x: 1 }', 'x is 1', '{ x: 1 }'],
  ['follows the code if it is too long', `${long}; ${long}`, BY_CODE, `${long}; ${long}`],
])('a message without clauses %s', (_, message, statement, detail) => {
  expect(headlineWith({ message })).toEqual([statement, detail]);
});

test('a check may extend or replace the message of another checker', () => {
  const found = inClauses('x is 1', ', not 2');
  const extended = { ...found, message: `${found.message}. ${long}` };
  expect(headlineWith(extended)).toEqual(['x is 1, not 2', long]);
  expect(headlineWith({ ...found, message: 'my words' })).toEqual(['my words', '']);
});

test('a shortened message keeps its first clause and loses the long one', () => {
  const anomaly = withShortMessage(inClauses('x has changed', `: ${'y '.repeat(100_000)}`));
  expect(anomaly.clauses).toEqual(['x has changed']);
  expect(headlineWith(anomaly)[0]).toBe('x has changed');
});

test('a stale read names no fault from before its latest witness', () => {
  const history = [1, 50, 60].flatMap((second, process) => [
    { index: 2 * process, time: second * S, process, type: 'invoke', f: 'read' },
    { index: 2 * process + 1, time: (second + 1) * S, process, type: 'ok', f: 'read', node: 1 },
  ]);
  const stale = violated('linearizability', 'application', {
    message: 'old',
    time: 61 * S,
    entries: [1, 3, 5],
  });
  const faults = [fault('pause', 1, 0.5, 1.5), fault('kill', 1, 55, 56), fault('kill', 2, 60, 61)];
  expect(reasonsOf([stale], faults, history)[1]).toBe(
    "no fault overlapped the calls, but between 50.000 s and 61.000 s kill of server 1 (55.000 s to 56.000 s) affected server 1. Overlap alone does not show which of the run's 3 faults are needed",
  );
});
