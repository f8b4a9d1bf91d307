/** Two people may choose the same id for campaigns on one Redis. */
import { expect, test } from 'vitest';
import { keyOf, queueName } from '../../../../src/jobs/campaign/campaign.ts';

test('campaigns with one id have queues of their own', () => {
  const campaign = { id: 'night', code: 'c0de', commit: null, startedMs: 1, options: {} };
  const other = { ...campaign, startedMs: 2 };
  expect(queueName(other)).not.toBe(queueName(campaign));
  expect(keyOf(other)).not.toBe(keyOf(campaign));
});
