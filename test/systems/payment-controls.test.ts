/** The controls of third-party APIs, in the simulation. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { paymentRows } from '../support/controls/payment-rows.ts';
import { simulateRow } from '../support/controls/run.ts';

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

test.for(paymentRows.map((row) => [row.title, row]))('%s', async ([, row]) => {
  const { verdict, sentence, reasons } = await simulateRow(row);
  expect([`${verdict}: ${sentence}`, ...reasons].join('\n')).toMatch(row.expected);
});
