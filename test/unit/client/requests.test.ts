import { createServer } from '../../../src/api/server.ts';
import { clientSuite } from '../../support/real-servers/client-suite.ts';

clientSuite('requests to a server of ours', async () => {
  const server = await createServer();
  const restart = async (): Promise<void> => {
    await server.kill();
    await server.start();
  };
  return { connectString: server.connectString, restart, close: () => server.close() };
});
