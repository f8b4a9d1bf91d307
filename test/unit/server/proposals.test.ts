/** The leader's queue of proposals against a plain array. */
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { zxidFrom, zxidOf } from '../../../src/base/zxid.ts';
import { type Proposal, Proposals } from '../../../src/server/core/proposal.ts';

test('finds exactly the proposals that were added and not removed', () => {
  fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 40, size: 'max' }), (steps) => {
      const proposals = new Proposals();
      const plain: Proposal[] = [];
      const asked = Array.from({ length: 42 }, (_, counter) => zxidOf(2, counter));
      asked.push(zxidFrom(-1n), zxidFrom(2n ** 63n - 1n));
      let counter = 0;
      for (const isAdded of steps) {
        if (isAdded) {
          const proposal = { decided: { zxid: zxidOf(2, ++counter) } } as Proposal;
          proposals.push(proposal);
          plain.push(proposal);
        } else if (plain.shift() !== undefined) proposals.removeOldest();
        expect(proposals.all()).toEqual(plain);
        expect([proposals.oldest, proposals.newest]).toEqual([plain[0], plain.at(-1)]);
        const found = asked.map((zxid) => plain.find(({ decided }) => decided.zxid === zxid));
        expect(asked.map((zxid) => proposals.get(zxid))).toEqual(found);
      }
    }),
  );
});
