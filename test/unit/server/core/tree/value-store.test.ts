/** The store of node data against a plain map. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SHARED_MAX_BYTES, ValueStore } from '../../../../../src/server/core/tree/value-store.ts';

const step = fc.record({
  owner: fc.nat(20),
  /** Undefined: the value is removed. */
  sizeBytes: fc.option(fc.oneof(fc.nat(40), fc.constantFrom(100, 1000, 5000, 8192, 8193, 70_000)), {
    nil: undefined,
  }),
});

test('keeps what was added, wherever it moves, and never changes a large value that it has returned', async () => {
  let moves = 0;
  let overwrites = 0;
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 200, size: 'max' }), (steps) => {
      const places = new Map<number, number>();
      const plain = new Map<number, Uint8Array>();
      const returned: Array<readonly [Uint8Array, Uint8Array]> = [];
      const store = new ValueStore((owner, place) => {
        expect(plain.has(owner)).toBe(true);
        places.set(owner, place);
        moves++;
      });
      steps.forEach(({ owner, sizeBytes }, index) => {
        const before = places.get(owner);
        if (before !== undefined) {
          const value = plain.get(owner) as Uint8Array;
          if (value.length > SHARED_MAX_BYTES) returned.push([store.get(before), value]);
          const next = new Uint8Array(sizeBytes ?? 0).fill(index);
          if (sizeBytes !== undefined && store.overwrite(before, value.length, next)) {
            plain.set(owner, next);
            overwrites++;
            return;
          }
          places.delete(owner);
          plain.delete(owner);
          store.remove(before);
        }
        if (sizeBytes !== undefined) {
          const value = new Uint8Array(sizeBytes).fill(index);
          places.set(owner, store.add(owner, value));
          plain.set(owner, value.slice());
        }
      });
      for (const [owner, value] of plain) {
        const place = places.get(owner) as number;
        expect(Buffer.compare(store.get(place), value)).toBe(0);
      }
      for (const [now, then] of returned) expect(Buffer.compare(now, then)).toBe(0);
    }),
    { numRuns: 200 },
  );
  expect(moves).toBeGreaterThan(100);
  expect(overwrites).toBeGreaterThan(100);
});

test('uses the memory of what was replaced again', () => {
  const places: number[] = [];
  const buffers = new Set<ArrayBufferLike>();
  const store = new ValueStore((owner, place) => {
    places[owner] = place;
  });
  const value = new Uint8Array(100);
  for (let owner = 0; owner < 100; owner++) places.push(store.add(owner, value));
  for (let round = 0; round < 100_000; round++) {
    const owner = (round * 37) % 100;
    store.remove(places[owner] as number);
    places[owner] = store.add(owner, value);
    if (round > 1000) buffers.add(store.get(places[owner] as number).buffer);
  }
  expect(buffers.size).toBeLessThanOrEqual(3);
});
