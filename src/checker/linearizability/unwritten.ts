/** Finds an answer with a value that no operation could have written. A search would first try all orders before it. */

import { type FastPath, type FastResult, notApplicable, violation } from '../fast/fast-path.ts';
import { type History, type Op, Outcome } from '../history/columns.ts';
import { canonicalText } from '../history/values.ts';
import type { Model } from '../models/model.ts';
import { declaredNameOf } from '../models/vocabulary.ts';

/** The values that an operation puts into the object, and those that it has found there if it succeeded. */
type Flow = (op: Op) => readonly [written: readonly unknown[], seen: readonly unknown[]];

const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
const ofValues: Flow = ({ f, input, output }) => {
  if (f === 'cas') return [[listOf(input)[1]], [listOf(input)[0]]];
  return f === 'read' || f === 'dequeue' || f === 'pop' ? [[], [output]] : [[input], []];
};
const ofElements: Flow = ({ f, input, output }) =>
  f === 'read' ? [[], listOf(output)] : [[input], []];
const ofTransactions: Flow = ({ input, output }) => {
  const flow: [unknown[], unknown[]] = [[], []];
  for (const [f, , value] of listOf(output ?? input).map(listOf))
    flow[f === 'write' || f === 'w' ? 0 : 1].push(value);
  return flow;
};

const flows: Readonly<Record<string, Flow>> = {
  'cas-register': ofValues,
  queue: ofValues,
  stack: ofValues,
  'priority-queue': ofValues,
  'grow-only-set': ofElements,
  'append-list': ofElements,
  'multi-register': ofTransactions,
};

/** The list is empty for a model that computes its values, or that has a user's `step`. */
export function unwritten(model: Model): readonly FastPath[] {
  const flow = flows[declaredNameOf(model) ?? ''];
  return flow === undefined
    ? []
    : [
        {
          name: 'unwritten',
          onlyRefutes: true,
          check: (history) => scan(history, model.init, flow),
        },
      ];
}

function scan(history: History, init: unknown, flow: Flow): FastResult {
  const {
    count,
    start,
    end,
    outcome,
    dictionaries: { values },
  } = history;
  const initial =
    flow === ofTransactions || Array.isArray(init)
      ? [init, ...Object.values(init as object)]
      : [init];
  /** The rows are in the order of their invocations. */
  const firstWrite = new Map(
    [undefined, null, ...initial].map((value) => [values.idOf(value), -1]),
  );
  const early: (readonly [row: number, id: number])[] = [];
  for (let row = 0; row < count; row++) {
    if (outcome[row] === Outcome.fail) continue;
    const [written, seen] = flow(history.op(row));
    for (const value of written) {
      const id = values.idOf(value);
      if (!firstWrite.has(id)) firstWrite.set(id, start[row] as number);
    }
    if (outcome[row] !== Outcome.ok) continue;
    for (const value of seen) {
      const id = values.idOf(value);
      if (!firstWrite.has(id)) early.push([row, id]);
    }
  }
  const found = early.find(([row, id]) => (firstWrite.get(id) ?? Infinity) > (end[row] as number));
  if (found === undefined) return notApplicable('each value that was read has a write');
  const [row, id] = found;
  const how = firstWrite.has(id) ? 'read before it was written' : 'never written';
  return violation(history, [row], `${canonicalText(values.at(id))} was ${how}`);
}
