/** The queues of proposals against plain arrays. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { DecidedTxn } from '../../../../../src/server/core/replica/replica.ts';
import {
  type Proposal,
  Proposals,
  ReceivedProposals,
} from '../../../../../src/server/core/zab/proposal.ts';
import { zxidFrom, zxidOf } from '../../../../../src/wire/zxid.ts';

test('finds exactly the proposals that were added and not removed', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 40, size: 'max' }), (steps) => {
      const proposals = new Proposals();
      const plain: Proposal[] = [];
      const asked = Array.from({ length: 42 }, (_, counter) => zxidOf(2, counter));
      asked.push(zxidFrom(-1n), zxidFrom(2n ** 63n - 1n));
      let counter = 0;
      for (const isAdded of steps) {
        if (isAdded) {
          const proposal = {
            decided: { zxid: zxidOf(2, ++counter), bytes: new Uint8Array(3) },
          } as Proposal;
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

test('a learner commits its proposals in their order, and applies only committed ones', async () => {
  const step = fc.constantFrom('propose', 'commit', 'commit too early', 'apply');
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 60, size: 'max' }), (steps) => {
      const received = new ReceivedProposals();
      const committed: DecidedTxn[] = [];
      const open: DecidedTxn[] = [];
      let counter = 0;
      for (const one of steps) {
        const next = counter - open.length + 1;
        if (one === 'propose') {
          const decided = { zxid: zxidOf(2, ++counter), bytes: new Uint8Array(3) } as DecidedTxn;
          received.push(decided);
          open.push(decided);
        } else if (one === 'commit') {
          expect(received.commit(zxidOf(2, next))?.decided).toBe(open[0]);
          committed.push(...open.splice(0, 1));
        } else if (one === 'commit too early') {
          expect(received.commit(zxidOf(2, next + 1))).toBeUndefined();
        } else if (committed.length === 0) expect(() => received.takeCommitted()).toThrow();
        else expect(received.takeCommitted().decided).toBe(committed.shift());
        expect(received.all()).toEqual([...committed, ...open]);
        expect(received.newest?.decided).toBe(received.all().at(-1));
        expect(received.hasCommitted).toBe(committed.length > 0);
      }
    }),
  );
});
