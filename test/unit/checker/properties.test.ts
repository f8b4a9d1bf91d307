import { expect, test } from 'vitest';
import { properties } from '../../../src/base/properties.ts';
import { propertyOfCheck } from '../../../src/checker/properties.ts';
import { checkersIn } from '../../../src/harness/judge/judge.ts';
import { workloads } from '../../../workloads/index.ts';

test('every checker of the built-in workloads has a property of the table', () => {
  const names = checkersIn(workloads.values()).map(({ name }) => name);
  expect(names.length).toBeGreaterThan(60);
  expect(names.filter((checker) => !(propertyOfCheck({ checker }) in properties))).toEqual([]);
});

test('no name stands in two rows', () => {
  for (const column of ['checkers', 'kinds']) {
    const names = Object.values(properties).flatMap((row) => row[column] ?? []);
    expect(names).toEqual([...new Set(names)]);
  }
});

test.each([
  [{ checker: 'lock.lock-grants' }, 'any', 'Mutual exclusion broken'],
  [{ checker: 'strong-session-serializable' }, 'G2', 'Isolation broken'],
  [{ checker: 'orders' }, 'element-twice', 'Duplicate'],
  [{ checker: 'orders' }, 'any', 'Checker orders'],
  [{ checker: 'orders', property: 'Charged twice' }, 'element-twice', 'Charged twice'],
  [{ checker: 'one-transaction-per-zxid' }, 'zxid-acknowledged-twice', 'Acknowledged write lost'],
])('%j with an anomaly %s breaks %s', (check, kind, expected) => {
  expect(propertyOfCheck(check, { kind, message: '', entries: [] })).toBe(expected);
});
