/** The mistake of `zoo/votes-of-own-round-set-aside.json` delays a leader, but does not prevent one. */
import { expect, test } from 'vitest';
import { checkSpec } from '../../../../../spec/kernel/check.ts';
import { fle, fleSpec } from '../../../../../spec/models/zab/fle.ts';

/** One of three servers is down, so the two others need each other. */
const scope = { ...fle.scope, servers: 2 };

test('a leader emerges, although no server counts settled votes of its own round with the others', () => {
  const spec = fleSpec(scope, {
    isBetter: (one, other) => one.leader > other.leader,
    isQuorum: (sids) => sids.length === 2,
    isOfRound: () => false,
  });
  const { verdict, violations } = checkSpec(spec);
  expect(Object.keys(spec.eventually ?? {})).toEqual(['aLeaderEmerges']);
  expect(violations).toEqual([]);
  expect(verdict).toBe('pass');
});
