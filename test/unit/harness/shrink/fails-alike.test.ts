import { expect, test } from 'vitest';
import { property } from '../../../../src/base/properties.ts';
import type { RunResult } from '../../../../src/harness/interfaces/result.ts';
import { failsAlike } from '../../../../src/harness/shrink/shrink.ts';

function failed(kind: string, message: string): RunResult {
  const anomaly = { kind, message, entries: [] };
  const broken = kind === 'crash' ? property('Crash') : 'Assertion failed';
  const check = { checker: 'own', verdict: 'violation', property: broken, anomalies: [anomaly] };
  return { verdict: 'violation', checks: [check] } as never;
}

test.each([
  ['assertion-failed', '3 orders are missing: 4, 7, 9', '1 order missing: 2', true],
  ['assertion-failed', 'wrong: order 4 is missing', 'wrong: too few orders', false],
  [
    'broken-always',
    'always("paid") is false on node 1',
    'always("sent") is false on node 1',
    false,
  ],
  ['crash', 'node 1 crashed: Error: no row 5', 'node 2 exited with Error: no row 61', true],
  ['crash', 'node 1 crashed: Error: no row 5', 'node 1 crashed: Error: empty batch', false],
  ['write-lost', 'the write is lost', 'other words of a built-in checker', true],
])('%s: after "%s", "%s" is the same failure: %s', (kind, first, next, isAlike) => {
  expect(failsAlike(failed(kind, next), failed(kind, first))).toBe(isAlike);
});
