/** A harness that is about to be killed: two servers in containers, one of them paused; prints its run. */

import { ownerOf } from '../../../src/harness/support/process-owner.ts';
import { promised } from '../../../src/harness/support/promised.ts';
import { ContainerWorld } from '../../../src/harness/world/container/container-world.ts';
import { findEngine } from '../../../src/harness/world/container/docker.ts';
import { OWNER_LABEL, RUN_LABEL } from '../../../src/harness/world/container/labels.ts';
import { zookeeper } from '../../../src/systems/zookeeper/system.ts';
import { openSandbox } from './sandbox.ts';

const { host } = await openSandbox();
const world = new ContainerWorld({
  system: zookeeper,
  host,
  cluster: {
    nodes: 2,
    tickTimeMs: 200,
    initLimit: 10,
    syncLimit: 5,
    snapCount: 1000,
    commitLogCount: 500,
  },
  seed: '5eed',
});
await promised(world.start());
await promised(world.inject({ action: 'pause', node: 1 }));
await printRun();

async function printRun(): Promise<void> {
  const engine = await findEngine();
  if (typeof engine === 'string') throw new Error(engine);
  const label = [`${OWNER_LABEL}=${ownerOf(process.pid)}`];
  const [own] = await engine.docker.listContainers({ filters: { label } });
  process.stdout.write(`${JSON.stringify(own?.Labels[RUN_LABEL] ?? '')}\n`);
}
