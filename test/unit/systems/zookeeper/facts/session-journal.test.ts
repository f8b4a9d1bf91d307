import { expect, test } from 'vitest';
import { digestId } from '../../../../../src/systems/zookeeper/contract/acl.ts';
import { ZooKeeperJournal } from '../../../../../src/systems/zookeeper/facts/session-journal.ts';

test('a journal has the digests of a password, and no secret', () => {
  const journal = new ZooKeeperJournal(() => 0);
  const observe = journal.observer('a');
  observe({ type: 'identity', scheme: 'digest', auth: 'ann:secret' });
  observe({ type: 'identity', scheme: 'token', auth: 'secret' });
  const text = JSON.stringify(journal.records);
  expect(text).not.toContain('secret');
  expect(text).toContain(digestId('ann:secret', 256));
});
