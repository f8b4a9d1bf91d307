/** Counters: `add` amount, `increment` → the new value, `read` → the value. */

import { growth } from '../fast/growth.ts';
import { unitCounter } from '../fast/unit-counter.ts';
import type { Op } from '../history/columns.ts';
import { addNumbers, type Exact, plainNumber } from '../history/numbers.ts';
import { shownValue as show } from '../history/values.ts';
import { checkOptions } from '../options.ts';
import type { Model } from './model.ts';
import { builtIn } from './vocabulary.ts';

export interface CounterOptions {
  readonly init?: Exact;
}

/** A counter with `add`, `increment` and `read`. */
export function counterModel(options: CounterOptions = {}): Model<Exact> {
  checkOptions('counterModel', options, { init: 'any' });
  const { init = 0 } = options;
  const after = (state: Exact, op: Op): Exact => {
    if (op.f === 'read') return state;
    return addNumbers(state, op.f === 'add' ? (op.input as Exact) : 1);
  };
  return builtIn({
    name: 'counter',
    init: plainNumber(init),
    step: (state, op) => {
      if (op.f !== 'read' && op.f !== 'add' && op.f !== 'increment') return undefined;
      const result = after(state, op);
      // The answer to an `add` only confirms it and does not contain the new value.
      return op.outcome === 'info' || op.f === 'add' || op.output === result ? result : undefined;
    },
    pure: (op) => op.f === 'read' || (op.f === 'add' && op.input === 0),
    fastPaths: [unitCounter(init), growth(init)],
    describe: (op) => {
      const ending = op.outcome === 'ok' ? '' : ` (${op.outcome})`;
      if (op.f === 'add') return `add ${show(op.input)}${ending}`;
      return op.outcome === 'ok' ? `${op.f} → ${show(op.output)}` : `${op.f}${ending}`;
    },
    reason: (state, op) =>
      `the counter is ${state}, so ${op.f} must return ${after(state, op)}, ` +
      `not ${show(op.output)}`,
  });
}

/** `generate` → 1, 2, 3 …: fetch-and-increment. */
export function sequenceModel(options: CounterOptions = {}): Model<Exact> {
  checkOptions('sequenceModel', options, { init: 'any' });
  const { init = 0 } = options;
  const { step, fastPaths: _, ...counter } = counterModel({ init });
  const asIncrement = (op: Op): Op => (op.f === 'generate' ? { ...op, f: 'increment' } : op);
  return builtIn({
    ...counter,
    name: 'sequence',
    step: (state, op) => step(state, asIncrement(op)),
    fastPaths: [unitCounter(init)],
    reason: (state, op) => `the next number is ${addNumbers(state, 1)}, not ${show(op.output)}`,
  });
}
