/** Lists keep their content and their numbers, also in a history that is too long to keep them as arrays. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { canonicalText, Values } from '../../../../src/checker/history/values.ts';

const item = fc.constantFrom<unknown>(
  0,
  1,
  1n,
  -1,
  -2,
  0.5,
  2 ** 31 - 1,
  2 ** 31,
  2n ** 64n,
  '1',
  null,
  false,
  [],
  { a: [1] },
);
const list = fc.array(fc.oneof(item, fc.array(item, { maxLength: 2 })), { maxLength: 3 });

test('objects keep their numbers after the first ones, whose texts are kept', () => {
  const values = new Values();
  const numbers = Array.from({ length: 20_000 }, (_, at) => at);
  const ids = numbers.map((a) => values.idOf({ a, b: [a] }));
  expect(new Set(ids).size).toBe(numbers.length);
  expect(numbers.map((a) => values.idOf({ b: [BigInt(a)], a, c: undefined }))).toEqual(ids);
});

test('two lists have the same number if and only if they are equal as JSON', async () => {
  const values = new Values();
  const long = new Array(1 << 19).fill(7);
  expect(values.at(values.idOf(long)) === long).toBe(false);
  const ids = new Map<string, number>();
  for (const value of await fc.sample(fc.oneof(item, list), 2000)) {
    const [text, id] = [canonicalText(value), values.idOf(value)];
    expect(id, text).toBe(ids.get(text) ?? id);
    ids.set(text, id);
  }
  for (const [text, id] of ids) expect(canonicalText(values.at(id))).toBe(text);
});
