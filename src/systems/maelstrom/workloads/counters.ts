/** `g-counter` and `pn-counter`: a sum that every node learns. */
import { checkGCounter, checkPnCounter } from '../../../checker/jepsen/final-counter.ts';
import { judging } from '../checks/operations.ts';
import type { Definition } from './definition.ts';

type CounterName = 'g-counter' | 'pn-counter';

const MOST_ADDED = 5;
const checks = { 'g-counter': checkGCounter, 'pn-counter': checkPnCounter } as const;

function counter(name: CounterName, title: string): Definition {
  const least = name === 'g-counter' ? 0 : -MOST_ADDED;
  return {
    name,
    title,
    draw: (prng) => () =>
      prng.chance(500) ? { f: 'read' } : { f: 'add', value: prng.int(least, MOST_ADDED) },
    operations: {
      add: { request: ({ value }) => ({ type: 'add', delta: value }) },
      read: { request: () => ({ type: 'read' }), value: ({ value }) => value },
    },
    owed: ['add', 'read'],
    final: () => [{ f: 'read' }],
    checkers: () => [
      judging(name, 'at the end every node has the sum of all adds', (operations) =>
        checks[name](operations),
      ),
    ],
  };
}

export const gCounter = counter('g-counter', 'A counter that only grows');
export const pnCounter = counter('pn-counter', 'A counter that grows and shrinks');
