import { expect, test } from 'vitest';
import { violationsIn } from '../../../../src/checker/findings.ts';
import {
  checkKafka,
  checkSetFull,
  checkTotalQueue,
  pairOperations,
  transactionCheck,
} from '../../../../src/checker/index.ts';
import { checkServersLived } from '../../../../src/harness/judge/availability.ts';
import { violationReasons } from '../../../../src/harness/judge/violation-text.ts';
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
  violationReasons(violationsIn(checks), { history, faults });

test('the property comes first, then the faults, then what clients saw', () => {
  const faults = [
    fault('kill', 3, 1, 2),
    ...[3, 4, 5].map((from) => fault('pause', 1, from, from + 0.5)),
    fault('slow-disk', 2, 8, 10),
    fault('kill', 2, 11, 12),
  ];
  expect(reasonsOf([vote], faults)).toEqual([
    'ZAB protocol broken: a vote',
    'at 9.000 s one fault was open: slow-disk of server 2 (8.000 s to 10.000 s); before it came kill of server 3 ' +
      '(1.000 s to 2.000 s), pause of server 1 (4.000 s to 4.500 s) and pause of server 1 (5.000 s to 5.500 s)',
    'clients saw nothing wrong yet: no check of their answers failed',
    'found by the checker conformance',
  ]);
});

test('a later fault is not named, and the symptom is named once', () => {
  const read = violated('zookeeper-reads', 'contract', { message: 'a read', time: 12 * S });
  expect(reasonsOf([read, vote], [fault('kill', 2, 11, 12)]).slice(1)).toEqual([
    'no fault had been injected by 9.000 s',
    'clients saw it as “Wrong answer” (zookeeper-reads): a read',
    'found by the checker conformance',
  ]);
});

test('a stored message does not call one server a split brain', () => {
  const twice = violated('one-transaction-per-zxid', 'protocol', { message: 'split brain: twice' });
  expect(reasonsOf([twice])[0]).toBe('Acknowledged write lost: twice');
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
    const [headline, near] = reasonsOf([result], faults, history);
    expect(headline).toMatch(/^Duplicate: /);
    expect(near).toMatch(/one fault was open: kill of server 1 \(1.500 s to 3.000 s\)$/);
  },
);

test('the sentence of a crash has the error and its place, and the story has the stack', () => {
  const frames = ['read (node:fs:1:2)', 'load (file:///srv/main.mjs:12:5)'];
  const reason = ['Error: boom', ...frames].join('\n    at ');
  const exits = [{ node: 2, time: S, code: 1, reason, isCrash: true }];
  const result = checkServersLived({ exits, events: new Map(), history: [], faults: [] });
  expect(reasonsOf([result])[0]).toBe(
    'Crash: server 2 crashed at 1.000 s: Error: boom (main.mjs:12)',
  );
  expect(result.anomalies[0].story).toHaveLength(3);
});
