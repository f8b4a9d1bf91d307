import { expect, test } from 'vitest';
import { properties } from '../../../src/base/properties.ts';
import { propertyOfCheck, withProperties } from '../../../src/checker/properties.ts';
import { checkersIn } from '../../../src/harness/judge/judge.ts';
import { engine } from '../../../src/main-job/testbeds/engine.ts';
import { checkerProperties } from '../../../src/systems/zookeeper/properties.ts';

test('every checker of the built-in workloads has a property of the table', () => {
  const checks = [...engine.workloads.values()].flatMap((workload) =>
    withProperties(
      checkersIn([workload]).map(({ name }) => ({ checker: name })),
      workload.system.traits?.properties,
    ),
  );
  expect(new Set(checks.map(({ checker }) => checker)).size).toBeGreaterThan(60);
  const unlisted = checks.filter((check) => !(propertyOfCheck(check) in properties));
  expect(
    [...new Set(unlisted.map(({ checker }) => checker))],
    'Add these checkers to src/systems/zookeeper/properties.ts',
  ).toEqual([]);
});

test('no name stands in two rows', () => {
  for (const column of ['checkers', 'kinds']) {
    const names = Object.values(properties).flatMap((row) => row[column] ?? []);
    expect(names).toEqual([...new Set(names)]);
  }
});

const own = (checker) => withProperties([{ checker }], checkerProperties)[0];

test.each([
  [own('lock.lock-grants'), 'any', 'Mutual exclusion broken'],
  [own('lock.lock-grants'), 'element-twice', 'Duplicate'],
  [{ checker: 'lock-grants' }, 'any', 'Checker lock-grants'],
  [{ checker: 'strong-session-serializable' }, 'G2', 'Isolation broken'],
  [{ checker: 'orders' }, 'element-twice', 'Duplicate'],
  [{ checker: 'orders' }, 'any', 'Checker orders'],
  [{ checker: 'orders', property: 'Charged twice' }, 'element-twice', 'Charged twice'],
  [own('one-transaction-per-zxid'), 'zxid-acknowledged-twice', 'Acknowledged write lost'],
])('%j with an anomaly %s breaks %s', (check, kind, expected) => {
  expect(propertyOfCheck(check, { kind, message: '', entries: [] })).toBe(expected);
});
