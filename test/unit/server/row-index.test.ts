/** The index of rows against a plain map. */
import { expect, test } from 'vitest';
import { prngStream } from '../../../src/base/prng.ts';
import { NO_ROW } from '../../../src/server/core/tree/node-row.ts';
import { RowIndex } from '../../../src/server/core/tree/row-index.ts';

// With few hashes the runs of slots are long, and go on from the end of a part to its start.
test.each([3, 200, 2 ** 30])(
  'finds its rows while it grows and shrinks, with %i hashes',
  (hashCount) => {
    const prng = prngStream('5eed', `rows/${hashCount}`);
    const hashes = Array.from({ length: 2000 }, () =>
      Math.imul(prng.int(0, hashCount - 1), 0x2545f491),
    );
    const index = new RowIndex({ pathAt: (row) => `/${row}` });
    const present = new Set<number>();
    for (const wantedShare of [10, 0, 7, 1, 10, 0]) {
      for (const [row, hash] of hashes.entries()) {
        const isWanted = prng.int(0, 9) < wantedShare;
        if (isWanted && !present.has(row)) {
          present.add(row);
          index.add(hash, row);
        } else if (!isWanted && present.delete(row)) index.remove(hash, row);
      }
      const found = hashes.map((hash, row) => index.find(hash, `/${row}`));
      expect(found).toEqual(hashes.map((_, row) => (present.has(row) ? row : NO_ROW)));
      const presentHashes = new Set(Array.from(present, (row) => hashes[row]));
      const anyHashes = hashes.map((hash) => hashes[index.find(hash)]);
      expect(anyHashes).toEqual(hashes.map((hash) => (presentHashes.has(hash) ? hash : undefined)));
    }
  },
);

test('two indexes share no entries', () => {
  const rows = { pathAt: () => '/a' };
  new RowIndex(rows).add(7, 0);
  expect(new RowIndex(rows).find(7)).toBe(NO_ROW);
});
