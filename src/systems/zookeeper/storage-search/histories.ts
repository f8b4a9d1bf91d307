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
    readBytes: 1024,
    copyBytes: 512,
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
  'a member with a dataLogDir, compression, no preallocation and db.autocreate=false': {
    ...member,
    dataLogDir: `${ROOT}/log`,
    isSnapshotCompressed: true,
    preallocationSizeBytes: 0,
    createsDatabase: false,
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

/** A transaction arrives during a write. A recovery may abandon both. */
export function overlapWrites(server: SearchedServer): void {
  server.append(8);
  server.process.run(1);
  server.append(8);
  if (server.choices.chance(300)) server.recover();
  server.process.run();
}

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
    server.append(8);
    server.stop();
  },
  overlapWrites,
  (server) => {
    server.process.isReordering = true;
    server.write();
    server.append(8);
    server.process.run(1);
    server.process.tick();
    server.join();
    server.process.run();
  },
  (server) => server.purge(),
  (server) => server.restore(),
];

export const ownProcedure: Procedure = (server) => server.choices.pick(ofAnyServer)(server);

/** A member takes over the history of a leader. */
export function synchronize(server: SearchedServer): void {
  const { choices, process } = server;
  process.isSlow = true;
  if (choices.chance(400)) server.truncate(choices.pick([1, 2, 4]));
  else server.receive(choices.pick([0, 2, 3]), choices.pick([0, 2]));
  process.isSlow = false;
}

export const anyProcedure: Procedure = (server) =>
  server.isMember && server.choices.chance(700) ? synchronize(server) : ownProcedure(server);

/** Begins work, alone or beside a write. After any operation, a procedure abandons all of it. */
export function abandon(server: SearchedServer): void {
  const { choices, oracle, process } = server;
  const { storage, database } = process;
  const ignore = (): void => undefined;
  // The first part of an abandoned transaction is cut without a copy.
  server.judgesKeptFiles = false;
  server.write();
  process.isReordering = choices.pick([false, true]);
  server.append(...choices.pick([[], [8], [GROUP_BYTES + 100]]));
  choices.pick([
    () => storage.takeSnapshot(database, ignore),
    () => storage.saveAcceptedEpoch(++oracle.requested.acceptedEpoch, ignore),
    () => process.tick(),
  ])();
  do process.run(1);
  while (!process.isIdle && !choices.chance(200));
  server.append(8);
  choices.pick([
    () => server.recover(),
    () => server.truncate(3),
    () => server.truncateToUnknown(),
    () => server.install(oracle.history),
  ])();
}

/** The next epoch arrives while one is being saved. */
export function overlapSaves(server: SearchedServer): void {
  const { choices, process } = server;
  const epoch = process.storage.acceptedEpoch + 1;
  process.isReordering = choices.pick([false, true]);
  server.save('acceptedEpoch', epoch, () => {
    while (!process.isIdle && !choices.chance(300)) process.run(1);
    server.save('acceptedEpoch', epoch + 1);
  });
}

/** Uses a server that has recovered, so that harm in its files comes to light. */
export function goOn(server: SearchedServer): void {
  server.judgesKeptFiles = false;
  server.purge();
  server.join();
  server.write([8, 8]);
  if (server.isMember) server.serveLearners();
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
