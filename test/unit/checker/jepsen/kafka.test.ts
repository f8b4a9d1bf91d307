/** Logs of Kafka: each anomaly in a smallest history, beside the nearest one that is valid. */
import { describe, expect, test } from 'vitest';
import { readHistory } from '../../../../src/checker/formats/read-history.ts';
import type { HistoryEntry, Operation } from '../../../../src/checker/history.ts';
import { checkKafka } from '../../../../src/checker/jepsen/kafka/check.ts';
import { operationsIn, pairOperations } from '../../../../src/checker/pairing.ts';
import type { CheckResult } from '../../../../src/checker/verdict.ts';

type Outcome = 'ok' | 'fail' | 'info';
type Step = readonly [process: number, f: string, value: unknown, answer?: unknown, as?: Outcome];

/** One operation after another, each done at once. `send k` has the key k. */
function operations(...steps: readonly Step[]): readonly Operation[] {
  const entries = steps.flatMap(([process, name, value, answer, as = 'ok'], at) => {
    const [f = '', key] = name.split(' ');
    const common = { process, f, ...(key === undefined ? {} : { key }) };
    return [
      { ...common, index: 2 * at, time: at * 1e9, type: 'invoke', value },
      { ...common, index: 2 * at + 1, time: at * 1e9, type: as, value: answer },
    ] satisfies HistoryEntry[];
  });
  return pairOperations(entries);
}

const kinds = ({ anomalies }: CheckResult): string[] => anomalies.map(({ kind }) => kind);

const sent = (offset: number, value: string, process = 0): Step => [
  process,
  'send k',
  value,
  offset,
];
const polled = (process: number, ...records: readonly (readonly [number, string])[]): Step => [
  process,
  'poll',
  undefined,
  { k: records },
];
const [a, b, c] = [sent(0, 'a'), sent(1, 'b'), sent(2, 'c')];

interface Case {
  readonly kind: string;
  readonly bad: readonly Step[];
  readonly good: readonly Step[];
  readonly says: string;
}

const cases: readonly Case[] = [
  {
    kind: 'lost-write',
    bad: [a, b, c, polled(1, [0, 'a'], [2, 'c'])],
    good: [a, [0, 'send k', 'b', undefined, 'fail'], c, polled(1, [0, 'a'], [2, 'c'])],
    says:
      'send "b" by process 0 at 1.000 s got offset 1 of k, and no poll returned it, although poll by ' +
      'process 1 at 3.000 s returned offset 2',
  },
  {
    kind: 'inconsistent-offset',
    bad: [a, [2, 'send k', 'b', undefined, 'info'], polled(1, [0, 'b'])],
    good: [a, [2, 'send k', 'b', undefined, 'info'], polled(1, [0, 'a'], [1, 'b'])],
    says:
      'offset 0 of k has two records: send by process 0 at 0.000 s has "a" at offset 0, and poll by ' +
      'process 1 at 2.000 s has "b" at offset 0',
  },
  {
    kind: 'duplicate-record',
    bad: [a, b, polled(1, [0, 'a'], [1, 'b'], [2, 'a'])],
    good: [a, b, [2, 'send k', 'a', undefined, 'info'], polled(1, [0, 'a'], [1, 'b'], [2, 'a'])],
    says:
      '"a" of k is at two offsets: send by process 0 at 0.000 s has "a" at offset 0, and poll by ' +
      'process 1 at 2.000 s has "a" at offset 2',
  },
  {
    kind: 'aborted-read',
    bad: [[0, 'send k', 'a', undefined, 'fail'], polled(1, [0, 'a'])],
    good: [[0, 'send k', 'a', undefined, 'info'], polled(1, [0, 'a'])],
    says: 'returned "a" of k, but its send by process 0 at 0.000 s failed',
  },
  {
    kind: 'unwritten-read',
    bad: [a, polled(1, [0, 'a'], [1, 'z'])],
    good: [a, polled(1, [0, 'a'])],
    says: 'returned "z" of k, which was never sent',
  },
  {
    kind: 'future-read',
    bad: [polled(1, [0, 'a']), a],
    good: [a, polled(1, [0, 'a'])],
    says: 'returned "a" of k before its send by process 0 at 1.000 s began',
  },
  {
    kind: 'precommitted-read',
    bad: [txn(0, ['send', 'k', [0, 'a']], ['poll', { k: [[0, 'a']] }])],
    good: [a, txn(0, ['send', 'k', [1, 'b']], ['poll', { k: [[0, 'a']] }])],
    says: 'polled "a" of k, its own send, before it committed',
  },
  {
    kind: 'nonmonotonic-send',
    bad: [sent(1, 'a'), sent(0, 'b'), polled(1, [0, 'b'], [1, 'a'])],
    good: [sent(1, 'a'), sent(0, 'b', 2), polled(1, [0, 'b'], [1, 'a'])],
    says: 'got offset 0 of k, although an earlier send by process 0 at 0.000 s had got offset 1',
  },
  {
    kind: 'internal-nonmonotonic-send',
    bad: [txn(0, ['send', 'k', [1, 'a']], ['send', 'k', [0, 'b']]), polled(1, [0, 'b'], [1, 'a'])],
    good: [txn(0, ['send', 'k', [1, 'a']], ['send', 'l', [0, 'b']]), polled(1, [1, 'a'])],
    says: 'although the same transaction had got offset 1',
  },
  {
    kind: 'nonmonotonic-poll',
    bad: [a, b, polled(1, [0, 'a'], [1, 'b']), polled(1, [1, 'b'])],
    good: [a, b, polled(1, [0, 'a'], [1, 'b']), [1, 'assign', ['k']], polled(1, [1, 'b'])],
    says:
      'poll by process 1 at 3.000 s returned offset 1 of k, and the poll before by process 1 at 2.000 s ' +
      'had ended at offset 1',
  },
  {
    kind: 'internal-nonmonotonic-poll',
    bad: [a, b, polled(1, [1, 'b'], [0, 'a'])],
    good: [a, b, polled(1, [0, 'a'], [1, 'b'])],
    says: 'returned offset 0 of k after offset 1',
  },
  {
    kind: 'skipped-record',
    bad: [
      a,
      b,
      c,
      polled(2, [0, 'a'], [1, 'b'], [2, 'c']),
      polled(1, [0, 'a']),
      polled(1, [2, 'c']),
    ],
    // A transaction that was rolled back leaves a gap.
    good: [a, c, polled(2, [0, 'a'], [2, 'c']), polled(1, [0, 'a']), polled(1, [2, 'c'])],
    says:
      'returned offset 2 of k, and the poll before by process 1 at 4.000 s had ended at offset 0; poll ' +
      'by process 2 at 3.000 s returned offset 1 between them',
  },
  {
    kind: 'internal-skipped-record',
    bad: [a, b, c, polled(2, [0, 'a'], [1, 'b'], [2, 'c']), polled(1, [0, 'a'], [2, 'c'])],
    good: [a, b, c, polled(2, [0, 'a'], [1, 'b'], [2, 'c']), polled(1, [1, 'b'], [2, 'c'])],
    says: 'returned offset 2 of k after offset 0; poll by process 2',
  },
  {
    kind: 'committed-offset-back',
    bad: [a, polled(1, [0, 'a']), committed(2, 3), committed(1, 9), listed(1, 3)],
    good: [a, polled(1, [0, 'a']), committed(1, 9), committed(2, 3), listed(1, 3)],
    says:
      'list_committed_offsets by process 1 at 4.000 s returned 3 for k, although commit_offsets by ' +
      'process 1 at 3.000 s had 9, and no later commit explains it',
  },
];

function txn(process: number, ...answer: readonly (readonly unknown[])[]): Step {
  const asked = answer.map(([f, key, value]) =>
    f === 'poll' ? ['poll'] : [f, key, (value as unknown[])[1]],
  );
  return [process, 'txn', asked, answer];
}
function committed(process: number, offset: number): Step {
  return [process, 'commit_offsets', { k: offset }];
}
function listed(process: number, offset: number | undefined): Step {
  return [process, 'list_committed_offsets', ['k'], offset === undefined ? {} : { k: offset }];
}

describe('each anomaly', () => {
  test.each(cases)('$kind', ({ kind, bad, good, says }) => {
    const found = checkKafka(operations(...bad));
    expect(kinds(found)).toEqual([kind]);
    expect(found.anomalies[0]?.message).toContain(says);
    expect(checkKafka(operations(...good))).toMatchObject({ verdict: 'pass', anomalies: [] });
  });
});

describe('transactions in a file', () => {
  const kindsIn = (...events: readonly string[]): string[] =>
    kinds(checkKafka(operationsIn(readHistory(events.join('\n')))));
  const event = (process: number, type: string, value: string): string =>
    `{:process ${process} :type :${type} :f :txn :value [${value}]}`;
  const done = (process: number, asked: string, type: string, answer: string): string =>
    `${event(process, 'invoke', asked)}\n${event(process, type, answer)}`;
  const poll = (records: string, type = 'ok'): string =>
    done(9, '[:poll]', type, `[:poll {${records}}]`);
  const half = done(0, '[:send :k 1] [:send :l 2]', 'info', '[:send :k 1] [:send :l [0 2]]');
  const next = done(1, '[:send :l 3]', 'ok', '[:send :l [1 3]]');

  test('one without an answer has committed as a whole if a part was polled', () => {
    expect(kindsIn(half, next, poll(':l [[1 3]]'))).toEqual([]);
    expect(kindsIn(half, next, poll(':k [[0 1]] :l [[1 3]]'))).toEqual(['lost-write']);
  });

  test('the polls of an aborted one are judged, and do not move the consumer', () => {
    expect(kindsIn(next, poll(':l [[1 3]]', 'fail'), poll(':l [[1 3]]'))).toEqual([]);
    expect(kindsIn(next, poll(':l [[5 3]]', 'fail'))).toEqual(['duplicate-record']);
  });

  test("two cannot poll each other's sends", () => {
    const found = kindsIn(
      event(0, 'invoke', '[:send :k 1] [:poll]'),
      done(1, '[:send :l 2] [:poll]', 'ok', '[:send :l [0 2]] [:poll {:k [[0 1]]}]'),
      event(0, 'ok', '[:send :k [0 1]] [:poll {:l [[0 2]]}]'),
    );
    expect(found).toEqual(['cyclic-read']);
  });
});

describe('consumers', () => {
  test('a subscribed one may lose its keys between two polls, but not within one', () => {
    const subscribe: Step = [1, 'subscribe', ['k']];
    const all = polled(2, [0, 'a'], [1, 'b'], [2, 'c']);
    const moved = [
      a,
      b,
      c,
      all,
      subscribe,
      polled(1, [0, 'a']),
      polled(1, [2, 'c']),
      polled(1, [1, 'b']),
    ];
    expect(checkKafka(operations(...moved)).verdict).toBe('pass');
    const back = [a, b, subscribe, polled(1, [1, 'b'], [0, 'a'])];
    expect(kinds(checkKafka(operations(...back)))).toEqual(['internal-nonmonotonic-poll']);
  });

  test('one that says where to begin is held against that', () => {
    const from = (offset: number, ...records: unknown[]): Step => [
      1,
      'poll',
      { k: offset },
      { k: records },
    ];
    const all = polled(2, [0, 'a'], [1, 'b'], [2, 'c']);
    expect(checkKafka(operations(a, b, c, all, from(2, [2, 'c']), from(0, [0, 'a']))).verdict).toBe(
      'pass',
    );
    const early = checkKafka(operations(a, b, c, all, from(1, [0, 'a'])));
    expect(early.anomalies[0]?.message).toBe(
      'poll by process 1 at 4.000 s returned offset 0 of k, and was asked to begin at offset 1',
    );
    const late = checkKafka(operations(a, b, c, all, from(1, [2, 'c'])));
    expect(kinds(late)).toEqual(['skipped-record']);
  });

  test('one that went back once is not accused of gaps afterwards', () => {
    const found = checkKafka(
      operations(a, b, c, polled(1, [0, 'a'], [1, 'b'], [0, 'a'], [2, 'c'])),
    );
    expect(kinds(found)).toEqual(['internal-nonmonotonic-poll']);
  });
});

describe('records that no poll returned', () => {
  test('a poll without a response may have returned them, unless a consumer passed them', () => {
    const unanswered: Step = [3, 'poll', undefined, undefined, 'info'];
    const head = checkKafka(operations(a, b, unanswered, polled(1, [1, 'b'])));
    expect(head.verdict).toBe('unknown');
    expect(head.summary).toContain(
      'returned offset 1; a poll without a response may have returned it',
    );
    expect(kinds(checkKafka(operations(a, b, polled(1, [1, 'b']))))).toEqual(['lost-write']);
    const middle = operations(a, b, c, unanswered, polled(1, [0, 'a']), polled(1, [2, 'c']));
    expect(kinds(checkKafka(middle))).toEqual(['lost-write']);
  });

  test('behind the last polled one they are counted, or are violations if all must be read', () => {
    const steps = operations(a, b, polled(1, [0, 'a']));
    expect(checkKafka(steps)).toMatchObject({
      verdict: 'pass',
      findings: { 'acknowledged records after the last polled one': 1 },
    });
    const found = checkKafka(steps, { isReadToEnd: true });
    expect(kinds(found)).toEqual(['unseen-record']);
    expect(found.anomalies[0]?.message).toContain('send "b" by process 0 at 1.000 s to k');
  });
});

test('a commit without an answer may have committed any offset that its request does not name', () => {
  const answered: Step = [1, 'commit_offsets', undefined, { k: 9 }];
  const before = [a, polled(1, [0, 'a']), answered];
  expect(kinds(checkKafka(operations(...before, listed(1, 3))))).toEqual(['committed-offset-back']);
  const unanswered: Step = [2, 'commit_offsets', undefined, undefined, 'info'];
  expect(checkKafka(operations(...before, unanswered, listed(1, 3))).verdict).toBe('pass');
});

test('a committed offset that vanishes has gone back', () => {
  const found = checkKafka(
    operations(a, polled(1, [0, 'a']), committed(1, 9), listed(1, undefined)),
  );
  expect(found.anomalies[0]?.message).toContain('returned nothing for k');
});

test('a value in another form leaves the verdict open, and so does a history without polls', () => {
  const found = checkKafka(operations([1, 'poll', undefined, { k: [['0', 'a']] }]));
  expect(found).toMatchObject({
    verdict: 'unknown',
    summary: 'poll by process 1 at 0.000 s: "0" is not an offset',
  });
  expect(checkKafka(operations(a, b)).verdict).toBe('not-exercised');
});
