import { expect, test } from 'vitest';
import { claims } from '../../../../../spec/claims/index.ts';
import { evidenceVerdict } from '../../../../../src/cli/commands/evidence/evidence-command.ts';

test.each([
  ['holds', 'holds', {}, 'pass'],
  ['holds', 'refuted', {}, 'violation'],
  ['holds', 'qualified', {}, 'violation'],
  ['holds', 'undecided', {}, 'unknown'],
  ['holds', undefined, {}, 'not-exercised'],
  ['refuted', 'refuted', {}, 'pass'],
  ['refuted', 'refuted', { 'configuration: violations': 1 }, 'violation'],
] as const)('expected %s, found %s with %j: %s', (expected, verdict, counts, due) => {
  const claim = claims.find((one) => one.expected === expected)?.id ?? '';
  expect(evidenceVerdict({ claim, outcome: { verdict, counts, why: '' }, parts: [] })).toBe(due);
});
