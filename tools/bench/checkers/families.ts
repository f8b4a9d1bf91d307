/** For each family of checkers: a correct system that answers one operation after another, and its checker. */

import {
  type CheckResult,
  check,
  checkBank,
  checkCausalReverse,
  checkKafka,
  checkListAppend,
  checkLongFork,
  checkPnCounter,
  checkRwRegister,
  checkSetFull,
  checkTotalQueue,
  checkUniqueIds,
  type History,
  modelByName,
  type Operation,
  operationsIn,
} from '../../../src/api/checker.ts';
import type { Prng } from '../../../src/base/prng.ts';
import { checkCurrentLists } from '../../../src/checker/discovery/check.ts';

export type Call = readonly [f: string, value: unknown, answer: unknown, key?: string];

/** `id` counts the operations. The last one begins when all others have ended. */
type System = (prng: Prng) => (id: number, isLast: boolean) => Call;

export interface Family {
  readonly system: System;
  readonly judge: (history: History) => { readonly verdict: string };
}

const register: System = (prng) => {
  let held: number | null = null;
  return (id) => {
    if (prng.chance(500)) return ['read', null, held];
    held = id;
    return ['write', id, id];
  };
};

const queue =
  (isDrained: boolean): System =>
  (prng) => {
    const items: number[] = [];
    return (id, isLast) => {
      if (isLast && isDrained) return ['drain', null, items];
      if (prng.chance(500)) return ['dequeue', null, items.shift() ?? null];
      items.push(id);
      return ['enqueue', id, id];
    };
  };

/** Three operations on five keys, which change after 50 transactions. */
const transactions =
  (write: 'append' | 'w'): System =>
  (prng) => {
    const state = new Map<number, unknown>();
    return (id) => {
      if (id % 50 === 0) state.clear();
      const done = [3 * id, 3 * id + 1, 3 * id + 2].map((value) => {
        const key = 5 * Math.floor(id / 50) + prng.int(0, 4);
        if (prng.chance(500)) return ['r', key, state.get(key) ?? null];
        state.set(key, write === 'w' ? value : [...((state.get(key) ?? []) as number[]), value]);
        return [write, key, value];
      });
      return ['txn', done.map(([f, key, value]) => [f, key, f === 'r' ? null : value]), done];
    };
  };

const set =
  (add: string): System =>
  () =>
  (id, isLast) =>
    isLast ? ['read', null, Array.from({ length: id }, (_, at) => at)] : [add, id, id];

const counter: System = (prng) => {
  let sum = 0;
  return (_, isLast) => {
    if (isLast || prng.chance(500)) return ['read', null, sum];
    const amount = prng.int(-5, 5);
    sum += amount;
    return ['add', amount, amount];
  };
};

/** Ten logs. A poll follows each send. */
const logs: System = () => (id) => {
  const [key, offset] = [`k${(id >> 1) % 10}`, Math.floor(id / 20)];
  if (id % 2 === 0) return ['send', id, offset, key];
  return ['poll', { [key]: offset }, { [key]: [[offset, id - 1]] }];
};

/** Groups of two keys. A read follows each write. */
const groups: System = () => (id) => {
  if (id % 2 === 0) return ['write', [id, 1], [id, 1]];
  const first = id - (id % 4);
  return ['read', null, [first, first + 2].map((key) => [key, key < id ? 1 : null])];
};

/** Ten providers register, and then confirm it between the look-ups. */
const registry: System = () => {
  const addresses = Array.from({ length: 10 }, (_, at) => `provider-${at}`);
  return (id) => {
    if (id < 10) return ['register', addresses[id], { is: 'registered' }];
    return id % 3 === 0
      ? ['stay', addresses[id % 10], { is: 'confirmed' }]
      : ['look-up', null, addresses];
  };
};

const paired = (
  system: System,
  judge: (operations: readonly Operation[]) => CheckResult,
): Family => ({
  system,
  judge: (history) => judge(operationsIn(history)),
});

export const families: Readonly<Record<string, Family>> = {
  register: { system: register, judge: (history) => check(history, modelByName('register')) },
  'list-append': { system: transactions('append'), judge: checkListAppend },
  'rw-register': { system: transactions('w'), judge: checkRwRegister },
  queue: { system: queue(false), judge: (history) => check(history, modelByName('queue')) },
  'set-full': paired(set('add'), checkSetFull),
  'total-queue': paired(queue(true), checkTotalQueue),
  'unique-ids': paired(() => (id) => ['generate', null, id], checkUniqueIds),
  'pn-counter': paired(counter, checkPnCounter),
  kafka: paired(logs, checkKafka),
  'long-fork': paired(groups, checkLongFork),
  'causal-reverse': paired(set('write'), checkCausalReverse),
  bank: paired(
    () => (id) => ['read', null, { a: id % 100, b: 100 - (id % 100) }],
    (operations) => checkBank(operations, { accounts: ['a', 'b'], total: 100 }),
  ),
  'current-lists': paired(registry, checkCurrentLists),
};
