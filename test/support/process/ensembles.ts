/**
 * Starts an ensemble, writes and closes it, as often as the argument says. Prints how many files and sockets
 * were open after the first and after the last time. The process must end by
 * itself: a timer or socket that is left would keep it alive.
 */
import { existsSync, readdirSync } from 'node:fs';
import { createEnsemble, ZooKeeper } from '../../../src/api/index.ts';

const openFiles: number[] = [];
for (let round = 0; round < Number(process.argv[2]); round++) {
  const ensemble = await createEnsemble({ servers: 3 });
  const client = await ZooKeeper.connect(ensemble.connectString);
  await client.create('/written', `${round}`);
  await client.close();
  await ensemble.close();
  // Windows does not have this directory.
  openFiles.push(existsSync('/dev/fd') ? readdirSync('/dev/fd').length : 0);
}
console.log(JSON.stringify({ first: openFiles[0], last: openFiles.at(-1) }));
