import { expect, onTestFinished, test } from 'vitest';
import { toText, ZooKeeper, zk } from '../../src/api/client.ts';
import { createEnsemble } from '../../src/api/server.ts';
import { findFreePorts, portProblem } from '../../src/server/runtime/net/free-ports.ts';

test('a follower that gets another host takes observers there', async () => {
  const ports = await findFreePorts('127.0.0.1', 3);
  const ensemble = await createEnsemble({
    settings: (sid) => ({
      reconfigEnabled: true,
      skipACL: 'yes',
      observerMasterPort: ports[sid - 1],
    }),
  });
  onTestFinished(() => ensemble.close());
  const index = ensemble.servers.findIndex(({ role }) => role === 'follower');
  const client = await ZooKeeper.connect(ensemble.connectString);
  onTestFinished(() => client.close());
  const line = toText((await client.getData('/zookeeper/config')).data).split('\n')[index];
  await client.run(zk.reconfig({ joining: line.replace('127.0.0.1', '127.0.0.2') }));
  await expect.poll(() => portProblem('127.0.0.1', ports[index])).toBeUndefined();
  await expect.poll(() => portProblem('127.0.0.2', ports[index])).toContain('EADDRINUSE');
});
