/**
 * A harness that is about to be killed: starts two nodes in namespaces, pauses one and prints a line. Its argument is a
 * text that is in the command line of each of its processes. An interrupt ends it with code 77.
 */

import { promised } from '../../../src/harness/support/promised.ts';
import { enterNamespaces } from '../../../src/harness/world/namespace/enter.ts';
import { NamespaceWorld } from '../../../src/harness/world/namespace/namespace-world.ts';
import { zookeeper } from '../../../src/systems/zookeeper/system.ts';
import { rigCluster } from '../harness/world-rig.ts';

await enterNamespaces();
const [mark = ''] = process.argv.slice(2);
process.on('SIGINT', () => process.exit(77));
// The second process leaves the group of the first and closes its pipes, as a daemon does.
const script = `setsid sh -c 'sleep 1000; : ${mark}' <&- >&- 2>&- & sleep 1000; : ${mark}`;
const world = new NamespaceWorld({
  cluster: { ...rigCluster, nodes: 2 },
  seed: '5eed',
  system: {
    ...zookeeper,
    nodes: {
      kind: 'program',
      clock: { kind: 'traced' },
      program: () => ({ command: ['sh', '-c', script] }),
    },
  },
});
await promised(world.start());
await promised(world.inject({ action: 'pause', node: 1 }));
process.stdout.write('up\n');
