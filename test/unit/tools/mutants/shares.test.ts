import { expect, test } from 'vitest';
import { sharesOf } from '../../../../tools/mutants/shares.ts';

const rows = (count, fate, isObvious = false) => Array(count).fill({ fate, isObvious });

test('each share has its own denominator, and the interval of Wilson', () => {
  const shares = sharesOf([
    ...rows(40, 'found', true),
    ...rows(10, 'found'),
    ...rows(20, 'not-reached'),
    ...rows(30, 'same-traces'),
  ]);
  expect(shares.map(({ found, all, interval }) => [found, all, interval])).toEqual([
    [50, 100, [40, 60]],
    [10, 60, [9, 28]],
    [50, 50, [93, 100]],
  ]);
});
