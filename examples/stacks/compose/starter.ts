// Tests the services of a Compose file under faults: npx umpire test
import { once } from 'node:events';
import { connect } from 'node:net';
import { checkStats } from 'umpire/checker';
import { defineSystem, defineWorkload } from 'umpire/harness';

export const system = defineSystem({
  compose: 'compose.yaml',
  // These get the clients and the faults. Other services run beside them.
  nodes: ['n1', 'n2', 'n3'],
  // Connect your client library here, or write client: { command: ['python3', 'client.py'] } in the place of open.
  open: (node) => node,
});

// This finds nodes that crash or stop accepting connections. It checks none of their data, so it cannot pass.
// Replace it with your own operations and a check: see docs/guides/postgres.md in the package.
export const workload = defineWorkload(system, {
  name: 'accepts-connections',
  pauseMs: 200,
  draw: () => ({ f: 'connect' }),
  operations: {
    async connect({ host, ports }) {
      const socket = connect(ports.client, host);
      await once(socket, 'connect');
      socket.destroy();
    },
  },
  check: (operations) => ({
    ...checkStats(operations),
    verdict: 'not-exercised',
    summary: 'this test checks no data yet: replace its operations and its check with your own',
  }),
});
