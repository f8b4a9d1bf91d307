import { expect, onTestFinished, test, vi } from 'vitest';
import { redisUrl } from '../../../../src/cli/commands/campaign/campaign-command.ts';

test('a campaign does not use the Redis server that the shell names for an application', () => {
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('REDIS_URL', 'redis://127.0.0.1:1');
  vi.stubEnv('UMPIRE_REDIS_URL', undefined);
  expect(redisUrl({})).toBe('redis://127.0.0.1:6379');
  vi.stubEnv('UMPIRE_REDIS_URL', 'redis://127.0.0.1:2');
  expect(redisUrl({})).toBe('redis://127.0.0.1:2');
});
