/** The order, the equality and the store of the model checker's values, against a plain reference. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Interner } from '../../spec/kernel/store.ts';
import { compare, equal, include, setOf } from '../../spec/kernel/value.ts';

/** Few atoms and keys, so that equal parts are frequent. */
const { value } = fc.letrec((tie) => ({
  value: fc.oneof(
    { maxDepth: 3 },
    fc.constantFrom(null, false, true, 0, -0, 1, -1, 0.5, 256, Number.NaN, '', '1', 'a'),
    fc.array(tie('value'), { maxLength: 2 }),
    fc
      .array(fc.tuple(fc.constantFrom('type', 'a', 'z', 'toString', '__proto__'), tie('value')), {
        maxLength: 3,
      })
      .map(Object.fromEntries),
  ),
}));

/** Equal values, and only those, have equal texts. */
function textOf(one) {
  if (one === null || typeof one !== 'object') return `${typeof one} ${one}`;
  if (Array.isArray(one)) return `[${one.map(textOf)}]`;
  const fields = Object.entries(one).map(([key, field]) => `${key}:${textOf(field)}`);
  return `{${fields.sort()}}`;
}

function copyOf(one) {
  if (one === null || typeof one !== 'object') return one;
  if (Array.isArray(one)) return one.map(copyOf);
  return Object.fromEntries(
    Object.entries(one)
      .map(([key, field]) => [key, copyOf(field)])
      .reverse(),
  );
}

/** Several values, each also as a copy, and all of them as records of one type. */
const values = fc
  .tuple(value, fc.array(value, { maxLength: 4 }))
  .map(([type, all]) => [
    ...all,
    ...all.map(copyOf),
    ...all.map((a) => ({ type: copyOf(type), a })),
  ]);
const pairsOf = (all) => all.flatMap((one, at) => all.slice(at).map((other) => [one, other]));

test('values are equal exactly if their texts are, and the order is total', async () => {
  const property = fc.property(values, (all) =>
    pairsOf([...all, undefined].sort(compare)).every(([one, other]) => {
      const order = textOf(one) === textOf(other) ? 0 : -1;
      return Math.sign(compare(one, other)) === order && Math.sign(compare(other, one)) === -order;
    }),
  );
  await fc.assert(property, { numRuns: 1000 });
});

test('a set has each value once', async () => {
  const property = fc.property(values, (all) => {
    expect(setOf(all).map(textOf).sort()).toEqual([...new Set(all.map(textOf))].sort());
    expect(include([], ...all).map(textOf)).toEqual(setOf(all).map(textOf));
  });
  await fc.assert(property);
});

test('values get one number exactly if they are equal, also beside a similar value', async () => {
  const property = fc.property(values, (all) => {
    const interner = new Interner();
    return pairsOf(all).every(([one, other]) => {
      const number = interner.intern(one);
      const beside = interner.intern(other, one, number);
      return (
        beside === interner.intern(other) && (beside === number) === (textOf(one) === textOf(other))
      );
    });
  });
  await fc.assert(property, { numRuns: 500 });
});

test('values without fields are refused, because each would equal any other', () => {
  expect(() => equal(new Set([1]), new Set([2]))).toThrow('only plain data');
});
