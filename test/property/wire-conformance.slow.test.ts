/** A violation on the wires must mean that no behaviour of the model explains them. */

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { describeWireRejection } from '../../spec/conform/rejection.ts';
import { followWires } from '../../spec/conform/wire.ts';
import { sized } from '../support/setup/size.ts';
import { recordedWalk, walkedScopes } from '../support/wire-walks.ts';

test('what a tap sees of a behaviour of the model is explained', async () => {
  const kinds = new Set();
  const isExplained = fc.property(fc.nat(), fc.constantFrom(...walkedScopes), (seed, scope) => {
    const seen = recordedWalk(`${seed}`, scope, 400);
    for (const { message } of seen) kinds.add(message);
    const { rejected, unfollowed } = followWires(seen, scope);
    expect(rejected && describeWireRejection(rejected, scope).sentence).toBeUndefined();
    expect(unfollowed).toBe(0);
  });
  // With weights, a learner that waited for the one with the highest epoch connects again before any answer.
  const examples = [[745108526, walkedScopes[5]]];
  await fc.assert(isExplained, { numRuns: sized(75, 4000), endOnFailure: true, examples });
  expect([...kinds]).toEqual(expect.arrayContaining(['SNAP', 'DIFF', 'UPTODATE', 'COMMIT']));
});
