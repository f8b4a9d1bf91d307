/**
 * The plain definition of Kafka's logs: some content of the logs explains the history. Every content is tried. An
 * operation without an answer has committed or not, and a send without an offset may be anywhere.
 */

import { checkKafka, type Operation } from '../../../../src/api/checker.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import type { Step } from '../jepsen/steps.ts';
import {
  type Answer,
  answer,
  asked,
  type Definition,
  drawType,
  holds,
  isBefore,
  isOk,
  isUnanswered,
  mayHappen,
  named,
  type Ops,
  subsetsOf,
  times,
} from './agreement.ts';

type Records = Record<string, [offset: number, value: number][]>;
type Micro = ['send', string, number | [offset: number, value: number]] | ['poll', Records?];

interface Item {
  readonly by: Operation;
  readonly key: string;
  readonly value: number;
  /** NaN if the sender does not know it. */
  readonly offset: number;
}

const KEYS = ['k', 'l'];
/** No poll gets as far as this offset. */
const FAR = 100;

const microsOf = (one: Operation): Micro[] =>
  one.f === 'txn' ? (answer<Micro[]>(one) ?? asked(one)) : [];

const sendsOf = (by: Operation): Item[] =>
  microsOf(by).flatMap((micro) => {
    if (micro[0] !== 'send') return [];
    const [offset, value] = Array.isArray(micro[2]) ? micro[2] : [Number.NaN, micro[2]];
    return [{ by, key: micro[1], offset, value }];
  });

const pollsOf = (by: Operation): Item[] =>
  microsOf(by)
    .flatMap((micro) => (micro[0] === 'poll' ? Object.entries(micro[1] ?? {}) : []))
    .flatMap(([key, pairs]) => pairs.map(([offset, value]) => ({ by, key, offset, value })));

const isAt = (a: Item, b: Item): boolean => a.key === b.key && a.offset === b.offset;
const isEqual = (a: Item, b: Item): boolean => a.key === b.key && a.value === b.value;

function contentsOf(operations: Ops): Item[][] {
  const polled = operations.flatMap(pollsOf);
  const placesOf = (send: Item, at: number): number[] =>
    Number.isNaN(send.offset)
      ? [
          FAR + at,
          ...new Set(polled.filter((one) => isEqual(one, send)).map(({ offset }) => offset)),
        ]
      : [send.offset];
  return subsetsOf(operations.filter(isUnanswered)).flatMap((committed) =>
    operations
      .filter((one) => isOk(one) || committed.includes(one))
      .flatMap(sendsOf)
      .reduce<Item[][]>(
        (logs, send, at) =>
          logs.flatMap((log) => placesOf(send, at).map((offset) => [...log, { ...send, offset }])),
        [[]],
      ),
  );
}

/** Each polled record is in the log, and the operations can commit one by one, each after all that it polled. */
function explainsPolls(log: readonly Item[], left: Ops): boolean {
  const isThere = (got: Item): boolean =>
    log.some(
      (sent) =>
        isAt(sent, got) &&
        isEqual(sent, got) &&
        !left.includes(sent.by) &&
        !isBefore(got.by, sent.by),
    );
  const next = left.find((one) => pollsOf(one).every(isThere));
  return next === undefined
    ? left.length === 0
    : explainsPolls(
        log,
        left.filter((one) => one !== next),
      );
}

/** The sends of a process go upward, as far as the history shows their offsets. */
function producersGoOn(log: readonly Item[], operations: Ops): boolean {
  const sends = operations.filter(mayHappen).flatMap(sendsOf);
  const shown = log.filter(
    (item) =>
      sendsOf(item.by).some((send) => isAt(send, item)) ||
      (item.offset < FAR && sends.filter((send) => isEqual(send, item)).length === 1),
  );
  return shown.every((a, at) =>
    shown
      .slice(at + 1)
      .every((b) => a.by.process !== b.by.process || a.key !== b.key || a.offset < b.offset),
  );
}

/** A consumer gets the record after its last one. `assign` lets it begin anywhere, and an abort sets it back. */
function consumersGoOn(log: readonly Item[], operations: Ops): boolean {
  const positions = new Map<number, Record<string, number>>();
  return operations.every((one) => {
    const position = one.f === 'assign' ? {} : { ...positions.get(one.process) };
    if (isOk(one)) positions.set(one.process, position);
    return pollsOf(one).every(({ key, offset }) => {
      const last = position[key];
      position[key] = offset;
      const later = log.filter((item) => item.key === key && item.offset > last);
      return last === undefined || offset === Math.min(...later.map((item) => item.offset));
    });
  });
}

/** A final poll returns every later record that an operation before it had. */
function reachesEnd(final: Operation, operations: Ops): boolean {
  const got = pollsOf(final);
  return operations
    .filter((one) => isBefore(one, final))
    .flatMap((one) => [...(isOk(one) ? sendsOf(one) : []), ...pollsOf(one)])
    .filter((known) => got.some(({ key, offset }) => key === known.key && offset < known.offset))
    .every((known) => got.some((one) => isAt(one, known)));
}

function defineLog(operations: Ops): Answer {
  const polled = operations.flatMap(pollsOf);
  const finals = operations.filter(({ invoke }) => invoke.op !== undefined);
  const isReadToEnd = finals.some(isOk);
  const logs = contentsOf(operations).filter(
    (log) =>
      log.every((a) => log.every((b) => a === b || !isAt(a, b))) &&
      explainsPolls(log, operations) &&
      producersGoOn(log, operations) &&
      consumersGoOn(log, operations),
  );
  if (logs.length === 0 || finals.some((one) => isOk(one) && !reachesEnd(one, operations)))
    return 'violation';
  if (finals.length > 0 && !isReadToEnd) return 'unknown';
  const isLost = (item: Item): boolean =>
    !polled.some((one) => isAt(one, item)) &&
    (isReadToEnd || polled.some(({ key, offset }) => key === item.key && offset > item.offset));
  if (logs.some((log) => !log.some(isLost))) return 'pass';
  const mayHaveGot = (one: Operation): boolean =>
    isUnanswered(one) && microsOf(one).some(([f]) => f === 'poll');
  return !isReadToEnd && operations.some(mayHaveGot) ? 'unknown' : 'violation';
}

/** Single sends repeat their values. Transactions do not, because a poll must show which one has committed. */
function drawLog(prng: Prng): Step[] {
  const logs: Records = { k: [], l: [] };
  let unique = 10;
  const drafts = times(prng.int(2, 5), () => {
    const type = drawType(prng);
    const lengths = KEYS.map((key) => logs[key].length);
    const isSingle = prng.chance(400);
    const isKept = type === 'ok' || prng.chance(type === 'fail' ? 100 : 600);
    const sends = times(isSingle ? 1 : prng.int(0, 2), (): Micro => {
      const [key, value] = [prng.pick(KEYS), isSingle ? prng.int(1, 2) : unique++];
      const offset = prng.chance(40) ? prng.int(0, 3) : 2 * logs[key].length;
      if (isKept && prng.chance(950)) logs[key].push([offset, value]);
      const isPlaced = (type === 'ok' || !isSingle) && prng.chance(750);
      return ['send', key, isPlaced ? [offset, value] : value];
    });
    return { type, lengths, sends, hasPoll: sends.length === 0 || (!isSingle && prng.chance(500)) };
  });
  const poll = (lengths: readonly number[]): Micro => {
    const read = (key: string, at: number): Records[string] =>
      logs[key].slice(0, lengths[at] + Number(prng.chance(150))).filter(() => prng.chance(930));
    return ['poll', Object.fromEntries(KEYS.map((key, at) => [key, read(key, at)]))];
  };
  const txn = (answer: Micro[], type: Step['type']): Step => {
    const value = answer.map(([f, key, sent]) =>
      f === 'poll' ? [f] : [f, key, [sent].flat().at(-1)],
    );
    return { f: 'txn', value, answer, type };
  };
  const steps = drafts.flatMap(({ type, lengths, sends, hasPoll }): Step[] => {
    const process = prng.int(0, 2);
    const step = { ...txn(hasPoll ? [...sends, poll(lengths)] : sends, type), process };
    return prng.chance(200) ? [{ f: 'assign', value: KEYS, process }, step] : [step];
  });
  const isMarked = prng.chance(500);
  const ends = times(prng.int(1, 2), (node) => ({
    ...txn([poll([FAR, FAR])], drawType(prng)),
    ...(isMarked ? { node, op: `final@${node}` } : {}),
  }));
  return [...steps, ...ends];
}

/** An offset is not below the last one that the process had, unless a commit of it may have come in between. */
const committedOffsets: Definition = {
  name: 'kafka, committed offsets',
  draw: (prng) => [
    { f: 'send', key: 'k', value: 1, answer: 0 },
    { f: 'poll', answer: { k: [[0, 1]] } },
    ...times(prng.int(3, 8), (): Step => {
      const key = prng.pick(KEYS);
      const common = { type: drawType(prng), process: prng.int(0, 1) };
      const offsets = { [key]: prng.int(0, 2) };
      if (prng.chance(500)) return { ...common, f: 'commit_offsets', value: offsets };
      return {
        ...common,
        f: 'list_committed_offsets',
        value: [key],
        answer: prng.chance(100) ? {} : offsets,
      };
    }),
  ],
  check: checkKafka,
  selfContained: /./,
  define(operations) {
    const commits = named(operations, 'commit_offsets').filter(mayHappen);
    const isRight = (list: Operation): boolean => {
      const [key] = asked<string[]>(list);
      const offsetIn = (one: Operation): number =>
        (answer<Record<string, number>>(one) ?? asked(one))[key] ?? -1;
      const last = operations.findLast(
        (one) =>
          one.process === list.process && isOk(one) && isBefore(one, list) && offsetIn(one) >= 0,
      );
      if (last === undefined || offsetIn(list) >= offsetIn(last)) return true;
      const between = commits.filter((one) => !isBefore(one, last) && !isBefore(list, one));
      return offsetIn(list) >= 0 && between.some((one) => offsetIn(one) === offsetIn(list));
    };
    return holds(named(operations, 'list_committed_offsets').filter(isOk).every(isRight));
  },
};

export const logDefinitions: readonly Definition[] = [
  {
    name: 'kafka',
    draw: drawLog,
    check: checkKafka,
    define: defineLog,
    selfContained: /-read|-poll/,
  },
  committedOffsets,
];
