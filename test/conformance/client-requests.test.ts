import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { apacheMissing, freePorts, startApache } from '../support/real-servers/apache.ts';
import { clientSuite, type TestedServer } from '../support/real-servers/client-suite.ts';

async function startServer(): Promise<TestedServer> {
  const dir = mkdtempSync(join(tmpdir(), 'umpire-apache-'));
  const [clientPort = 0] = await freePorts(1);
  const start = () => startApache({ dir, clientPort, config: { maxSessionTimeout: 60_000 } });
  let server = await start();
  return {
    connectString: `127.0.0.1:${clientPort}`,
    restart: async () => {
      await server.stop('SIGKILL');
      server = await start();
    },
    close: async () => {
      await server.stop();
      rmSync(dir, { recursive: true, force: true });
    },
  };
}

clientSuite('requests to Apache ZooKeeper', startServer, apacheMissing());
