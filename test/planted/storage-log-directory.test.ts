/** A killed process has removed the last log from its dataLogDir. A later power loss must not bring that log back. */
import { expect, test } from 'vitest';
import { replayCase } from '../../src/harness/search/search.ts';
import { salvageDirectory } from '../../src/server/core/storage/damaged-directory.ts';
import { directoriesOf } from '../../src/server/core/storage/directory.ts';
import { Disk } from '../../src/server/core/storage/disk.ts';
import { setups } from '../../src/systems/zookeeper/storage-search/histories.ts';
import { SearchedServer } from '../../src/systems/zookeeper/storage-search/searched-server.ts';

const config = { ...setups['a single server'], dataLogDir: '/disk/log' };
const path = '/disk/log/version-2/log.1';

function salvage({ process }) {
  const sequence = salvageDirectory(directoriesOf(config), process.database, process.context);
  process.complete((done) => new Disk(process.context).run(sequence, done));
}

test.each([
  ['start', (server) => server.start()],
  ['salvage', salvage],
])('a %s flushes an empty directory of logs', (_, procedure) => {
  const { failure } = replayCase((choices) => {
    const server = new SearchedServer(config, choices);
    server.start();
    server.write();
    server.snapshot();
    server.machine.perform({ kind: 'unlink', path });
    expect(server.machine.isDurable(path)).toBe(true);
    procedure(server);
    expect(server.machine.isDurable(path), 'the log can come back').toBe(false);
  }, []);
  expect(failure).toBeUndefined();
});
