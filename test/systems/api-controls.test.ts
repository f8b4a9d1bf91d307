/** The controls of third-party APIs and of invariants that are functions, in the simulation. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { functionRows } from '../support/controls/function-rows.ts';
import { paymentRows } from '../support/controls/payment-rows.ts';
import { simulateRow } from '../support/controls/run.ts';

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

test.for([...paymentRows, ...functionRows].map((row) => [row.title, row]))(
  '%s',
  async ([, row]) => {
    const { verdict, sentence, reasons } = await simulateRow(row);
    expect([`${verdict}: ${sentence}`, ...reasons].join('\n')).toMatch(row.expected);
  },
);
