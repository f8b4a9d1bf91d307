/** The committed log against a plain list. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import {
  CommittedLog,
  type CommittedTxn,
} from '../../../../../src/server/core/storage/committed-log.ts';
import { ZXID_ZERO, type Zxid, zxidOf } from '../../../../../src/wire/zxid.ts';

const txn = (zxid: Zxid, sizeBytes: number): CommittedTxn => ({
  zxid,
  bytes: new Uint8Array(sizeBytes).fill(Number(zxid & 0xffn)),
});

/** Comparing arrays is slow. */
const textOf = (txns: readonly CommittedTxn[]): string[] =>
  txns.map(({ zxid, bytes }) => `${zxid} ${Buffer.from(bytes).toString('latin1')}`);

it('keeps the newest transactions, whatever follows', async () => {
  const sizes = fc.integer({ min: 0, max: 3000 });
  await fc.assert(
    fc.property(
      fc.integer({ min: 0, max: 5 }),
      fc.array(sizes, { maxLength: 30 }),
      (limit, all) => {
        const log = new CommittedLog(limit);
        const list = all.map((size, index) => txn(zxidOf(1 + (index >> 3), 1 + (index & 7)), size));
        for (const [index, one] of list.entries()) {
          log.add(one);
          const before = log.entries;
          const added = list.slice(0, index + 1);
          expect(before.length).toBeGreaterThanOrEqual(Math.min(limit, added.length));
          expect(before.length).toBeLessThanOrEqual(2 * limit);
          const newest = before.length === 0 ? [] : added.slice(-before.length);
          expect(textOf(before)).toEqual(textOf(newest));
        }
        const copies = log.entries;
        const kept = textOf(copies);
        log.reset(list.slice(0, 1));
        expect(textOf(log.entries)).toEqual(textOf(limit === 0 ? [] : list.slice(0, 1)));
        expect(textOf(copies), 'what was given out stays as it is').toEqual(kept);
      },
    ),
  );
});

it('refuses a hole', () => {
  const log = new CommittedLog(3);
  log.add(txn(zxidOf(1, 1), 1));
  expect(() => log.add(txn(zxidOf(1, 3), 1))).toThrow('no hole');
  expect(() => log.add(txn(ZXID_ZERO, 1))).toThrow('no hole');
  log.add(txn(zxidOf(2, 1), 1));
});
