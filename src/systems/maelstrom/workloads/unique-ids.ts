/** `unique-ids`: no two replies have the same id. */
import { checkUniqueIds } from '../../../checker/jepsen/unique-ids.ts';
import { judging } from '../checks/operations.ts';
import type { Definition } from './definition.ts';

export const uniqueIds: Definition = {
  name: 'unique-ids',
  title: 'Every generated id is new',
  draw: () => () => ({ f: 'generate' }),
  operations: { generate: { request: () => ({ type: 'generate' }), value: ({ id }) => id } },
  owed: ['generate'],
  checkers: () => [
    judging('unique-ids', 'no id is given twice', (operations) => checkUniqueIds(operations)),
  ],
};
