/** `lin-kv`: a linearizable key-value store. */

import { checkModel } from '../../../checker/linearizability/check-model.ts';
import { casRegisterModel } from '../../../checker/models/register.ts';
import { judging } from '../checks/operations.ts';
import type { Definition } from './definition.ts';

/** Then new keys come into use, so that the search for an order stays short. */
const OPERATIONS_PER_KEY = 100;
const MOST_VALUE = 4;

export const linKv: Definition = {
  name: 'lin-kv',
  title: 'A linearizable key-value store',
  draw(prng, { keyCount }) {
    let count = 0;
    const written = new Map<string, number>();
    return () => {
      const generation = Math.floor(count++ / (keyCount * OPERATIONS_PER_KEY));
      const key = `${generation * keyCount + prng.int(0, keyCount - 1)}`;
      const value = (): number => prng.int(0, MOST_VALUE);
      const f = prng.pick(['read', 'write', 'cas']);
      if (f === 'read') return { f, key };
      const last = written.get(key);
      // Most expect the value that was planned last, so that some succeed also in a short test.
      const from = last !== undefined && prng.chance(700) ? last : value();
      const to = value();
      if (f === 'write' || from === last) written.set(key, to);
      return { f, key, value: f === 'write' ? to : [from, to] };
    };
  },
  operations: {
    read: {
      request: ({ key }) => ({ type: 'read', key: Number(key) }),
      value: ({ value }) => value,
      // Error 20: there is no such key. That is an answer too, and may be wrong.
      refusals: { 20: null },
    },
    write: { request: ({ key, value }) => ({ type: 'write', key: Number(key), value }) },
    cas: {
      request({ key, value }) {
        const [from, to] = value as readonly [number, number];
        return { type: 'cas', key: Number(key), from, to };
      },
    },
  },
  owed: ['read', 'write'],
  checkers: () => [
    judging('linearizability', 'the operations on each key have one order', (operations) =>
      checkModel(operations, casRegisterModel()),
    ),
  ],
};
