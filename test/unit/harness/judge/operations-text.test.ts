import { expect, test } from 'vitest';
import { operationsText } from '../../../../src/harness/judge/judge.ts';

test('a verdict names the successful operations if most have failed', () => {
  expect(operationsText(914, 700)).toBe('914 operations');
  expect(operationsText(1952, 7)).toBe('1,952 operations (7 succeeded)');
});
