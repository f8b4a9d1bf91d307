/** Plain definitions of Jepsen's family, without the logs. */

import {
  checkBank,
  checkCausalRegister,
  checkCausalReverse,
  checkCounterAdds,
  checkGCounter,
  checkLongFork,
  checkPnCounter,
  checkSetFull,
  checkStats,
  checkTotalQueue,
  checkUnhandledErrors,
  checkUniqueIds,
  type Operation,
} from '../../../../src/api/checker.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import type { HistoryEntry } from '../../../../src/checker/history.ts';
import type { Step } from '../jepsen/steps.ts';
import {
  type Answer,
  answer,
  asked,
  type Definition,
  drawType,
  end,
  holds,
  isBefore,
  isOk,
  isUnanswered,
  mayHappen,
  named,
  type Ops,
  start,
  subsetsOf,
  sum,
  times,
  withKeys,
} from './agreement.ts';

const lists = (read: Operation, value: number): boolean => answer<number[]>(read).includes(value);

const drawSteps = (prng: Prng, draw: (type: Step['type'], at: number) => Step): Step[] =>
  times(prng.int(2, 6), (at) => {
    const type = drawType(prng);
    return { ...draw(type, at), type, process: prng.int(0, 2) };
  });

const drawFinalReads = (prng: Prng, read: () => unknown): Step[] =>
  times(prng.int(0, 3), () => {
    const node = prng.int(1, 2);
    return { f: 'read', node, op: `final@${node}`, type: drawType(prng), answer: read() };
  });

const finalsOf = (operations: Ops): Ops =>
  operations.filter(({ invoke }) => invoke.op !== undefined);

const lastOfEachNode = (finals: Ops): Ops =>
  [1, 2].flatMap((node) => finals.findLast((one) => isOk(one) && one.invoke.node === node) ?? []);

const unlessUnread = (finals: Ops): Answer =>
  finals.length > 0 && !finals.some(isOk) ? 'unknown' : 'pass';

const drawSet =
  (f: string) =>
  (prng: Prng): Step[] => {
    const added = new Set<number>();
    const read = (): number[] => [
      ...[...added].filter(() => prng.chance(850)),
      ...(prng.chance(50) ? [prng.int(1, 3)] : []),
    ];
    const steps = drawSteps(prng, (type) => {
      if (prng.chance(350)) return { f: 'read', answer: read() };
      const value = prng.int(1, 3);
      if (type !== 'fail') added.add(value);
      return { f, value };
    });
    return [...steps, ...drawFinalReads(prng, read)];
  };

/** Reads list only added elements, once. Certain reads list all that was acknowledged or seen before them. */
const setFull = (isLinearizable: boolean): Definition => ({
  name: `set-full${isLinearizable ? ', linearizable' : ''}`,
  draw: drawSet('add'),
  check: (operations) => checkSetFull(operations, { isLinearizable }),
  selfContained: /./,
  define(operations) {
    const adds = named(operations, 'add').filter(mayHappen);
    const reads = named(operations, 'read').filter(isOk);
    const isHonest = (read: Operation): boolean =>
      answer<number[]>(read).every(
        (value, at, all) =>
          all.indexOf(value) === at &&
          adds.some((add) => asked(add) === value && !isBefore(read, add)),
      );
    const isComplete = (read: Operation): boolean =>
      [...adds, ...reads]
        .filter((one) => isBefore(one, read))
        .flatMap(answer)
        .every((value) => lists(read, value as number));
    const finals = finalsOf(operations);
    // A read that may lag does not stand in for final reads that got no answer.
    const newest = unlessUnread(finals) === 'pass' ? reads.slice(-1) : [];
    const due = isLinearizable ? reads : [...newest, ...lastOfEachNode(finals)];
    return reads.every(isHonest) && due.every(isComplete) ? unlessUnread(finals) : 'violation';
  },
});

/** Each value that comes out crosses off one that went in. A dequeue without an answer crosses off any one. */
const totalQueue = (isOnce: boolean, isRedelivered: boolean): Definition => ({
  name: `total-queue${isOnce ? ', once' : ''}${isRedelivered ? ', redelivered' : ''}`,
  draw(prng) {
    const queue: number[] = [];
    const steps = drawSteps(prng, (type) => {
      const value = prng.int(1, 2);
      if (prng.chance(400))
        return { f: 'dequeue', answer: prng.chance(150) ? value : (queue.shift() ?? null) };
      if (type !== 'fail' && prng.chance(750)) queue.push(value);
      return { f: 'enqueue', value };
    });
    return [...steps, { f: 'drain', answer: queue, type: drawType(prng) }];
  },
  check: (operations) => checkTotalQueue(operations, { isOnce, isRedelivered }),
  selfContained: /nowhere/,
  define(operations) {
    const puts = named(operations, 'enqueue').filter(mayHappen);
    const left = [...puts.filter(isOk), ...puts.filter(isUnanswered)];
    for (const take of operations.filter((one) => one.f !== 'enqueue' && isOk(one))) {
      for (const value of [answer(take) ?? []].flat()) {
        if (!puts.some((put) => asked(put) === value && !isBefore(take, put))) return 'violation';
        const at = left.findIndex((put) => asked(put) === value);
        if (at >= 0) left.splice(at, 1);
        else if (isOnce) return 'violation';
      }
    }
    const excuses = isRedelivered ? [] : named(operations, 'dequeue').filter(isUnanswered);
    if (left.filter(isOk).length <= excuses.length) return 'pass';
    return named(operations, 'drain').every(isOk) ? 'violation' : 'unknown';
  },
});

const uniqueIds: Definition = {
  name: 'unique-ids',
  draw: (prng) =>
    drawSteps(prng, () => ({
      f: 'generate',
      answer: prng.pick([0, 1, '1', [1], [1, 2], '[1]', { a: 1 }]),
    })),
  check: (operations) => checkUniqueIds(operations),
  selfContained: /./,
  define(operations) {
    const ids = operations.filter(isOk).map((one) => JSON.stringify(answer(one)));
    return holds(new Set(ids).size === ids.length);
  },
};

const drawCounter =
  (least: number) =>
  (prng: Prng): Step[] => {
    let total = 0;
    const read = (): number => total + (prng.chance(200) ? prng.int(-2, 2) : 0);
    const steps = drawSteps(prng, (type) => {
      if (prng.chance(300)) return { f: 'read', answer: read() };
      const value = prng.int(least, 3);
      if (type === 'ok' || prng.chance(400)) total += value;
      return { f: 'add', value };
    });
    return [...steps, ...drawFinalReads(prng, read)];
  };

/** The sums of all certain adds and any of the others. */
const sumsOf = (adds: Ops, isCertain: (add: Operation) => boolean): number[] =>
  subsetsOf(adds.filter((add) => !isCertain(add))).map((some) =>
    sum([...adds.filter(isCertain), ...some].map(asked<number>)),
  );

const counterAdds: Definition = {
  name: 'counter bounds',
  draw: drawCounter(-2),
  check: checkCounterAdds,
  define(operations) {
    const adds = named(operations, 'add').filter(mayHappen);
    const isWithin = (read: Operation): boolean => {
      const begun = adds.filter((add) => !isBefore(read, add));
      const sums = sumsOf(begun, (add) => isBefore(add, read));
      return Math.min(...sums) <= answer(read) && answer(read) <= Math.max(...sums);
    };
    return holds(named(operations, 'read').filter(isOk).every(isWithin));
  },
};

function finalCounter(operations: Ops): Answer {
  const [adds, reads] = [named(operations, 'add'), named(operations, 'read')];
  const finals = finalsOf(operations);
  const isLast = (read: Operation): boolean =>
    read === reads.findLast(({ process }) => process === read.process) &&
    adds.every((add) => (isUnanswered(add) ? start(add) : end(add)) < start(read));
  const due = finals.length > 0 ? lastOfEachNode(finals) : reads.filter(isOk).filter(isLast);
  const sums = sumsOf(adds.filter(mayHappen), isOk);
  return due.every((read) => sums.includes(answer(read))) ? unlessUnread(finals) : 'violation';
}

const bank = (mayBeNegative: boolean): Definition => ({
  name: `bank${mayBeNegative ? ', with debts' : ''}`,
  draw: (prng) =>
    drawSteps(prng, () => {
      const x = prng.int(-1, 10);
      const odd = [
        { x: 10 },
        { x, y: x },
        { x, z: 10 - x },
        { x: 10, y: null },
        { x: 5, y: 5, z: 0 },
      ];
      return { f: 'read', answer: prng.chance(100) ? prng.pick(odd) : { x, y: 10 - x } };
    }),
  check: (operations) => checkBank(operations, { accounts: ['x', 'y'], total: 10, mayBeNegative }),
  selfContained: /./,
  define(operations) {
    const isRight = ({ x, y, z }: Record<string, number>): boolean =>
      z === undefined && y === 10 - x && (mayBeNegative || Math.min(x, y) >= 0);
    return holds(operations.filter(isOk).every((read) => isRight(answer(read))));
  },
});

/** No two reads each see a write that the other one misses, or two values of one key. */
const longFork: Definition = {
  name: 'long-fork',
  draw: (prng) =>
    drawSteps(prng, (_, at) => {
      const names = prng.shuffle(['x', 'y', 'z']).slice(0, prng.int(2, 3));
      if (at === 0 || prng.chance(100)) return { f: 'write', value: [names[0], 1] };
      return {
        f: 'read',
        answer: names.map((name) => [name, prng.chance(30) ? 2 : prng.pick([null, 1])]),
      };
    }),
  check: checkLongFork,
  selfContained: /./,
  define(operations) {
    type View = Map<string, number | null>;
    const views = named(operations, 'read')
      .filter(isOk)
      .map((read): View => new Map(answer<[]>(read)));
    const isAhead = (a: View, b: View): boolean =>
      [...a].some(([name, value]) => value !== null && b.has(name) && b.get(name) !== value);
    if (views.some((a) => views.some((b) => isAhead(a, b) && isAhead(b, a)))) return 'violation';
    const written = named(operations, 'write')
      .filter(mayHappen)
      .map((one) => asked<string[]>(one)[0]);
    return new Set(written).size < written.length ? 'unknown' : 'pass';
  },
};

/** Each value of a read has a write such that the read also lists all writes before that one. */
const causalReverse: Definition = {
  name: 'causal-reverse',
  draw: drawSet('write'),
  check: checkCausalReverse,
  selfContained: /./,
  define(operations) {
    const writes = named(operations, 'write').filter(mayHappen);
    const isExplained = (read: Operation, value: number): boolean =>
      writes.some(
        (write) =>
          asked(write) === value &&
          writes.every((other) => !isBefore(other, write) || lists(read, asked(other))),
      );
    const reads = named(operations, 'read').filter(isOk);
    return holds(
      reads.every((read) => answer<number[]>(read).every((value) => isExplained(read, value))),
    );
  },
};

/** The register counts its writes. One without an answer may count at any later moment. */
const causalRegister: Definition = {
  name: 'causal register',
  draw(prng) {
    let count = 0;
    let last: unknown = 'init';
    return drawSteps(prng, (type, at) => {
      const f = prng.pick(['write', 'read']);
      if (f === 'write' && (type === 'ok' || prng.chance(500))) count++;
      const value = prng.chance(80) ? prng.int(0, 2) : count;
      const link = prng.chance(30) ? [0] : last;
      if (type === 'ok') last = [at];
      return { f, value: { value, position: [at], link } };
    }).map((step) => ({ ...step, process: 0 }));
  },
  check: checkCausalRegister,
  define(operations) {
    const follows = ([one, ...rest]: Ops, count: number, late: number, last: string): boolean => {
      if (one === undefined) return true;
      const step = Number(one.f === 'write');
      if (!isOk(one)) return follows(rest, count, late + step, last);
      if (late > 0 && follows([one, ...rest], count + 1, late - 1, last)) return true;
      const { value, position, link } = answer<Record<string, unknown>>(one);
      return (
        ['init', last].includes(`${link}`) &&
        value === count + step &&
        follows(rest, value, late, `${position}`)
      );
    };
    return holds(follows(operations.filter(mayHappen), 0, 0, 'init'));
  },
};

const entriesIn = (operations: Ops): HistoryEntry[] =>
  operations
    .flatMap(({ invoke, completion }) =>
      completion === undefined ? [invoke] : [invoke, completion],
    )
    .sort((a, b) => a.index - b.index);

const drawOutcomes = (prng: Prng): Step[] =>
  drawSteps(prng, (type) => ({
    f: prng.pick(['read', 'write', 'cas']),
    key: prng.pick(['a', 'b']),
    error: type === 'ok' ? undefined : prng.pick(['timeout', 'odd']),
  }));

export const jepsenDefinitions: readonly Definition[] = [
  ...[
    setFull(false),
    setFull(true),
    totalQueue(false, false),
    totalQueue(true, false),
    totalQueue(false, true),
    uniqueIds,
    counterAdds,
    { name: 'g-counter', draw: drawCounter(0), check: checkGCounter, define: finalCounter },
    { name: 'pn-counter', draw: drawCounter(-2), check: checkPnCounter, define: finalCounter },
    bank(false),
    bank(true),
    longFork,
    causalReverse,
    causalRegister,
  ].map(withKeys),
  {
    name: 'stats',
    draw: drawOutcomes,
    check: (operations) => checkStats(entriesIn(operations)),
    define: (operations) =>
      operations.every(({ f }) => named(operations, f).some(isOk)) ? 'pass' : 'not-exercised',
  },
  {
    name: 'unhandled-errors',
    draw: drawOutcomes,
    check: (operations) => checkUnhandledErrors(entriesIn(operations), new Set(['timeout'])),
    define: (operations) =>
      operations.some(({ completion }) => completion?.error === 'odd') ? 'unknown' : 'pass',
  },
];
