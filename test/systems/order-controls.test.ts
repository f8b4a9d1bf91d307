/** The controls of web applications: a default setting decides each verdict. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { orderRow, orderRows, slowStartRow } from '../support/controls/order-rows.ts';
import { shrinkRow, simulateRow } from '../support/controls/run.ts';

beforeEach(() => void vi.stubEnv('CI', ''));
afterEach(() => void vi.unstubAllEnvs());

test.for(orderRows.map((row) => [row.title, row]))('%s', async ([, row]) => {
  const { verdict, sentence, reasons } = await simulateRow(orderRow(row));
  expect([`${verdict}: ${sentence}`, ...reasons].join('\n')).toMatch(row.expected);
});

test('the faults and the clients wait for an application that restarts slowly', async () => {
  const { verdict, sentence, counts, faults } = await simulateRow(orderRow(slowStartRow));
  expect(verdict, sentence).toBe('pass');
  expect(faults.length).toBeGreaterThan(2);
  expect(counts.add.ok).toBeGreaterThan(counts.add.fail);
});

test('shrinking keeps the idle time if late writes would look lost without it', async () => {
  async function idleMsWith(app) {
    const row = orderRow({ app: { drops: 1, ...app }, isSet: true, timeLimitMs: 300 });
    const { plan, result } = await shrinkRow(row, (_, tries) => tries < 3);
    expect(result.sentence).toMatch(/^Acknowledged write lost: 1 of/);
    return plan.final.idleMs;
  }
  expect(await idleMsWith({ late: 'stores', lateMs: 120_000 })).toBeDefined();
  expect(await idleMsWith({})).toBeUndefined();
});
