/**
 * Plain definitions of the built-in models. The oracle of the engines takes its steps from a model, so it cannot see a
 * mistake in the model itself. Here every object is an array of numbers, and every order of the operations is tried.
 */

import { checkModel, modelByName } from '../../../../src/api/checker.ts';
import type { Prng } from '../../../../src/base/prng.ts';
import type { Step } from '../jepsen/steps.ts';
import {
  answer,
  asked,
  type Definition,
  drawType,
  holds,
  isBefore,
  isOk,
  mayHappen,
  type Ops,
  sum,
  times,
  withKeys,
} from './agreement.ts';

/** Changes the state and returns the answer; undefined if the operation has to wait or fails. */
type Apply = (state: number[], value: never, answered?: unknown) => unknown;
type Kind = readonly [apply: Apply, drawValue?: (prng: Prng) => unknown];

const few = (prng: Prng): number => prng.int(1, 3);

/** An update that answers its own value. */
const update =
  <Value = number>(
    change: (state: number[], value: Value) => unknown,
    may: (state: number[], value: Value) => boolean = () => true,
  ): Apply =>
  (state, value) => {
    if (!may(state, value)) return undefined;
    change(state, value);
    return value ?? null;
  };

const push: Kind = [update((state, value) => state.push(value)), few];
const register: Record<string, Kind> = { write: push, read: [(state) => state.at(-1) ?? null] };
const increment: Kind = [(state) => state.push(1) && sum(state)];
const acquire = (as: number, may: (state: number[]) => boolean): Kind => [
  update((state) => state.push(as), may),
];
const release = (as: number): Kind => [
  update(
    (state) => state.pop(),
    (state) => state.includes(as),
  ),
];
const mark = (to: number): Kind => [
  (state, value) => {
    const isChanged = (state[value] ?? 0) !== to;
    state[value] = to;
    return [value, isChanged];
  },
  few,
];
const digit = (prng: Prng): string => `${few(prng)}`;

const objects: Record<string, Record<string, Kind>> = {
  register,
  'cas-register': {
    ...register,
    cas: [
      update<number[]>(
        (state, [, to]) => state.push(to),
        (state, [from]) => state.at(-1) === from,
      ),
      (prng) => [few(prng), few(prng)],
    ],
  },
  'multi-register': {
    txn: [
      (state, micros: [string, number, number][]) =>
        micros.map(([f, name, value]) => {
          if (f === 'write') state[name] = value;
          return [f, name, state[name] ?? null];
        }),
      (prng) =>
        times(2, () =>
          prng.chance(500) ? ['write', prng.int(1, 2), few(prng)] : ['read', prng.int(1, 2), null],
        ),
    ],
  },
  counter: { add: push, increment, read: [sum] },
  sequence: { generate: increment },
  queue: { enqueue: push, dequeue: [(state) => state.shift() ?? null] },
  stack: { push, pop: [(state) => state.pop() ?? null] },
  'priority-queue': { enqueue: push, dequeue: [(state) => state.sort().shift() ?? null] },
  set: {
    add: mark(1),
    remove: mark(0),
    contains: [(state, value) => [value, state[value] === 1], few],
  },
  'grow-only-set': { add: push, read: [(state) => [...new Set(state)].sort()] },
  'append-list': { append: push, read: [(state) => [...state]] },
  kv: {
    put: [update((state, value) => state.splice(0, state.length, value)), digit],
    append: [push[0], digit],
    get: [(state) => state.join('')],
  },
  mutex: { acquire: acquire(1, (state) => state.length === 0), release: release(1) },
  semaphore: {
    acquire: acquire(1, (state) => state.length < 2),
    'try-acquire': [(state) => state.length < 2 && state.push(1) > 0],
    release: release(1),
  },
  'shared-lock': {
    'acquire-read': acquire(1, (state) => !state.includes(2)),
    'acquire-write': acquire(2, (state) => state.length === 0),
    'release-read': release(1),
    'release-write': release(2),
  },
  // The state lists the tokens so far, with 0 for each release. A client without an answer has no token to use.
  'fenced-lock': {
    acquire: [
      (state, _, token = Math.max(0, ...state) + 1) => {
        if (token === null || state.at(-1) || state.some((old) => old >= Number(token)))
          return undefined;
        state.push(Number(token));
        return token;
      },
    ],
    release: [
      update(
        (state) => state.push(0),
        (state, token) => state.at(-1) === token,
      ),
      few,
    ],
  },
};

/** The object runs for real. Now and then its state is damaged, or a list comes back with other elements. */
function drawRun(kinds: Record<string, Kind>, prng: Prng): Step[] {
  let state: number[] = [];
  return times(prng.int(3, 6), () => {
    const [f, [apply, drawValue]] = prng.pick(Object.entries(kinds));
    const value = drawValue?.(prng);
    if (prng.chance(200)) state = times(prng.int(0, 2), () => prng.int(1, 2));
    let answer = apply(state, value as never);
    if (f === 'read' && Array.isArray(answer) && prng.chance(300)) {
      answer = answer.map((_, __, all) => prng.pick(all)).sort();
    }
    return { f, value, answer, type: answer === undefined ? 'fail' : drawType(prng) };
  });
}

function hasOrder(kinds: Record<string, Kind>, state: readonly number[], left: Ops): boolean {
  if (!left.some(isOk)) return true;
  return left.some((one) => {
    if (left.some((other) => isBefore(other, one))) return false;
    const next = [...state];
    const result = kinds[one.f][0](next, asked<never>(one), isOk(one) ? answer(one) : null);
    if (isOk(one) && JSON.stringify(result) !== JSON.stringify(answer(one))) return false;
    return hasOrder(
      kinds,
      next,
      left.filter((other) => other !== one),
    );
  });
}

export const modelDefinitions: readonly Definition[] = Object.entries(objects).map(
  ([name, kinds]) => {
    const model = modelByName(name, name === 'semaphore' ? { permits: 2 } : {});
    return withKeys({
      name,
      draw: (prng) => drawRun(kinds, prng),
      check: (operations) => checkModel(operations, model),
      define: (operations) => holds(hasOrder(kinds, [], operations.filter(mayHappen))),
    });
  },
);
