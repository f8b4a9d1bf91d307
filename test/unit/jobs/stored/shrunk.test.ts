import { expect, test } from 'vitest';
import { sizeOf } from '../../../../src/jobs/stored/shrunk.ts';

test('the size of a run that ended before its first fault has only its operations', () => {
  const plan = { faults: [{}, {}], clients: [{ ops: [{}, {}, {}] }] };
  const counts = { read: { ok: 2, fail: 0, info: 0 } };
  expect(sizeOf(plan)).toBe('2 faults and 3 operations');
  expect(sizeOf(plan, { counts, faults: [{}] })).toBe('1 fault and 2 operations');
  expect(sizeOf(plan, { counts, faults: [] })).toBe('2 operations');
});
