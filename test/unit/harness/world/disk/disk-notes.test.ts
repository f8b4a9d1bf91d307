/** A pass says which ends of nodes it has excused. */
import { expect, test } from 'vitest';
import { checkServersLived } from '../../../../../src/harness/judge/availability.ts';
import type { Recording } from '../../../../../src/harness/recording/recording.ts';
import { recordOfFaults } from '../../../../support/harness/recorded-faults.ts';

test('the summary names the stops after damage, and the repair', () => {
  const history = ['stopped-by-damage', 'repaired', 'stopped-by-damage'].map((event) => ({
    process: 'nemesis',
    f: 'disk',
    value: { node: 1, event },
  }));
  const injections = [{ action: 'damage', node: 1 }];
  const damaged = recordOfFaults([{ at: [1, 2, 3], kind: 'damage-flip', injections }], 4);
  const recording = {
    ...damaged,
    history: [...damaged.history, ...history],
    exits: [],
    events: new Map([[1, []]]),
  };
  expect(checkServersLived(recording as unknown as Recording, 'server').summary).toMatch(
    /^server 1 stopped 2 times after damage.*undid the damage of server 1 \(once/,
  );
});
