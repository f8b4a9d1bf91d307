/** The settings, the pasts and the procedures that the search combines. */
import { defaultConfig, type ServerConfig } from '../../../server/core/context/config.ts';
import { defaultThresholds } from '../../../server/core/context/thresholds.ts';
import { ROOT } from './machine.ts';
import type { SearchedServer } from './searched-server.ts';

export type Procedure = (server: SearchedServer) => void;

/** A group has up to three sectors. */
const GROUP_BYTES = 1300;

const single: ServerConfig = {
  ...defaultConfig,
  sid: 1,
  servers: [],
  dataDir: `${ROOT}/data`,
  dataLogDir: `${ROOT}/data`,
  clientPort: 2181,
  minSessionTimeoutMs: 1,
  maxSessionTimeoutMs: 1,
  isTraced: false,
  preallocationSizeBytes: 1024,
  snapshotSizeFactor: 100,
  thresholds: {
    ...defaultThresholds,
    groupBytes: GROUP_BYTES,
    // Small allocations keep a start cheap.
    windowBlockBytes: 4096,
    valueChunkBytes: 4096,
    firstRows: 32,
  },
};

const member: ServerConfig = {
  ...single,
  servers: [1, 2, 3].map((sid) => ({
    sid,
    host: `s${sid}`,
    quorumPort: 2888,
    electionPort: 3888,
    role: 'participant',
  })),
};

export const setups: Readonly<Record<string, ServerConfig>> = {
  'a single server': single,
  'a member': member,
  'a member with a dataLogDir and no preallocation': {
    ...member,
    dataLogDir: `${ROOT}/log`,
    preallocationSizeBytes: 0,
  },
};

/** Each follows the first start. */
export const pasts = {
  none: (server) => server.join(),
  'two epochs'(server) {
    server.join();
    server.write([8, 8]);
    server.snapshot();
    server.write();
    server.recover();
    server.join();
    server.write([8, 8]);
    server.tick();
  },
  'five snapshots'(server) {
    for (let count = 0; count < 4; count++) {
      if (count % 2 === 0) server.join();
      server.write();
      // A transaction that is logged but not applied leaves a log that spans the snapshot.
      server.process.unapplied(() => {
        if (count % 2 === 1) server.write();
        server.snapshot();
      });
    }
    server.write();
    server.tick();
  },
} satisfies Record<string, Procedure>;

/** The second sector lies within one transaction, and each of the others holds a whole one. */
export const writeGroup: Procedure = (server) => server.write([8, 900, 8]);

const ofAnyServer: readonly Procedure[] = [
  writeGroup,
  (server) => server.write([GROUP_BYTES + 100]),
  (server) => {
    server.process.isReordering = server.choices.pick([false, true]);
    server.append(server.choices.pick([8, GROUP_BYTES + 100]));
    server.process.run(1);
    server.snapshot(() => server.append(8));
    server.write();
  },
  (server) => {
    server.write();
    server.tick();
    server.stop();
  },
  (server) => server.purge(),
  (server) => server.restore(),
];

const ofMembers: readonly Procedure[] = [
  (server) => server.truncate(server.choices.pick([1, 2, 4])),
  (server) => server.receive(server.choices.pick([0, 2, 3]), server.choices.pick([0, 2])),
  (server) => {
    // A recovery abandons the write that is under way.
    server.append(8);
    server.process.run(1);
    server.append(8);
    server.recover();
    server.join();
    server.write();
  },
];

export const anyProcedure: Procedure = (server) =>
  server.choices.pick(server.isMember ? [...ofAnyServer, ...ofMembers] : ofAnyServer)(server);

/** Uses a server that has recovered, so that harm in its files comes to light. */
export function goOn(server: SearchedServer): void {
  server.purge();
  server.join();
  server.write([8, 8]);
  server.serveLearners();
  server.machine.losePower();
  server.start();
  server.snapshot();
  server.purge();
  server.write([8, 8]);
  if (server.isMember) server.truncate(1);
  server.join();
  server.write();
  server.machine.losePower();
  server.start();
}
