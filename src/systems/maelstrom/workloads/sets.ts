/** `broadcast` and `g-set`: a set that only grows, and that every node learns. */
import { checkSetFull } from '../../../checker/jepsen/set-full.ts';
import { finalSets } from '../checks/final-sets.ts';
import { judging } from '../checks/operations.ts';
import { topologyOf } from '../protocol/topology.ts';
import type { Definition } from './definition.ts';

function growingSet(add: string): Pick<Definition, 'draw' | 'owed' | 'final' | 'checkers'> {
  return {
    draw(prng) {
      let next = 0;
      return () => (prng.chance(500) ? { f: 'read' } : { f: add, value: next++ });
    },
    owed: [add, 'read'],
    final: () => [{ f: 'read' }],
    checkers: () => [
      finalSets(add),
      judging('set-full', 'reads have only elements that were added, once each', (operations) =>
        checkSetFull(operations, { add }),
      ),
    ],
  };
}

export const broadcast: Definition = {
  name: 'broadcast',
  title: 'Every node learns every message',
  ...growingSet('broadcast'),
  greetings: (names, { topology }) => [{ type: 'topology', topology: topologyOf(topology, names) }],
  operations: {
    broadcast: { request: ({ value }) => ({ type: 'broadcast', message: value }) },
    read: { request: () => ({ type: 'read' }), value: ({ messages }) => messages },
  },
};

export const gSet: Definition = {
  name: 'g-set',
  title: 'A set that only grows',
  ...growingSet('add'),
  operations: {
    add: { request: ({ value }) => ({ type: 'add', element: value }) },
    read: { request: () => ({ type: 'read' }), value: ({ value }) => value },
  },
};
