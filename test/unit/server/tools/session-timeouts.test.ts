import { expect, onTestFinished, test } from 'vitest';
import { createServer, ZooKeeper } from '../../../../src/api/index.ts';

test.each([
  [{}, 30_000, 30_000],
  [{}, 1000, 1000],
  [{ tickTimeMs: 500 }, 30_000, 10_000],
])('createServer(%j) answers a session of %i ms with %i ms', async (options, asked, granted) => {
  const server = await createServer(options);
  onTestFinished(() => server.close());
  const client = await ZooKeeper.connect(server.connectString, { sessionTimeoutMs: asked });
  onTestFinished(() => client.close());
  expect(client.session.negotiatedTimeoutMs).toBe(granted);
});
