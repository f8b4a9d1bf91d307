import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { parseExactJson, parseJson } from '../../../../src/checker/history/json.ts';
import {
  addNumbers,
  compareNumbers,
  parseNumber,
} from '../../../../src/checker/history/numbers.ts';
import { canonicalText, jsonText, Values } from '../../../../src/checker/history/values.ts';

describe('parseNumber', () => {
  test.each<readonly [string, unknown]>([
    ['5', 5],
    ['-0', 0],
    ['+7', 7],
    ['1.50', 1.5],
    ['-3e2', -300],
    ['9007199254740991', 9007199254740991],
    ['9007199254740992', 9007199254740992n],
    ['-451000000000000001', -451000000000000001n],
    ['451000000000000001.00', 451000000000000001n],
    ['45100000000000000.1e1', 451000000000000001n],
    ['1e23', 10n ** 23n],
    ['1e400', 10n ** 400n],
    ['1e999999999', '1e999999999'],
    ['0.30000000000000004', 0.30000000000000004],
    ['1.00000000000000000001', '100000000000000000001e-20'],
    ['-1e-400', '-1e-400'],
    ['0e999', 0],
    ['1x', undefined],
    ['', undefined],
    ['true', undefined],
  ])('%s', (word, value) => {
    expect(parseNumber(word)).toBe(value);
  });

  test('a double that was printed comes back', async () => {
    const doubles = fc.double({ noNaN: true, noDefaultInfinity: true });
    await fc.assert(fc.property(doubles, (value) => Number(parseNumber(String(value))) === value));
  });
});

test('sums are exact, and have the same form as numbers that were read', () => {
  expect(addNumbers(2, 3)).toBe(5);
  expect(addNumbers(0.5, 1)).toBe(1.5);
  expect(addNumbers(9007199254740991, 2)).toBe(9007199254740993n);
  expect(addNumbers(9007199254740993n, -9007199254740992)).toBe(1);
  expect(addNumbers(9007199254740993n, 0.5)).toBe(9007199254740992);
  expect([3n ** 40n, 7, -1].sort(compareNumbers)).toEqual([-1, 7, 3n ** 40n]);
});

describe('JSON', () => {
  test('the exact reader agrees with JSON.parse', async () => {
    await fc.assert(
      fc.property(fc.jsonValue(), fc.constantFrom(0, 2), (value, space) => {
        const text = JSON.stringify(value, null, space);
        // Both are rounded in the end.
        expect(JSON.parse(jsonText(parseExactJson(text)))).toEqual(JSON.parse(text));
      }),
    );
  });

  test('all digits survive reading and writing', () => {
    const text = '{"b":[451000000000000001,-1e-7,null],"a":{"__proto__":9007199254740993}}';
    expect(jsonText(parseJson(text))).toBe(text);
    expect(canonicalText(parseJson(text))).toBe(
      '{"a":{"__proto__":9007199254740993},"b":[451000000000000001,-1e-7,null]}',
    );
    expect(() => parseJson('{"a":451000000000000001')).toThrow(SyntaxError);
  });

  test('writes what JSON.stringify writes', () => {
    const at = { toJSON: () => 'noon' };
    const value = { b: [undefined, Number.NaN, () => 1], a: undefined, at, f: () => 1, c: 'ä"\n' };
    expect(jsonText(value)).toBe(JSON.stringify(value));
  });
});

test('5 and 5n are one value, and so are large ones', () => {
  const values = new Values();
  expect(values.idOf(5n)).toBe(values.idOf(5));
  expect(values.idOf([5n])).toBe(values.idOf([5]));
  expect(values.idOf(2 ** 60)).toBe(values.idOf(2n ** 60n));
  expect(values.idOf(2n ** 60n)).not.toBe(values.idOf(2n ** 60n + 1n));
  expect(values.idOf(-0)).toBe(values.idOf(0));
});
