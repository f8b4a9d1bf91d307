/**
 * Both checkers of transactions against a definition of each isolation level that tries every way in which a
 * database could have run them: small histories, each at every level.
 */

import { expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { sized } from '../support/setup/size.ts';
import { compare, shapes } from '../unit/checker/transactions/disagreement.ts';

const SEED = sized('transactions', `transactions ${process.env.UMPIRE_TEST_SEED}`);
const HISTORIES = sized(3_400, 340_000);

test.each(shapes)('%s', (name, shape) => {
  const { counts, disagreement } = compare(prngStream(SEED, name), shape, HISTORIES);
  expect(disagreement).toBeUndefined();
  // Both answers come up often enough to mean something.
  for (const { allowed, forbidden } of Object.values(counts)) {
    expect(Math.min(allowed, forbidden)).toBeGreaterThan(HISTORIES / 50);
  }
});
