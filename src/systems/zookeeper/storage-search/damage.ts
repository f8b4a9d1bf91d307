/** Damages the files of a searched server, within the limits of "What is not found" in docs/server/damaged-data.md. */

import { bytesOfText } from '../../../base/latin1.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import {
  damageFile,
  FILE_DAMAGES,
  type FileDamage,
  middle,
  type Offsets,
  usedBytesOf,
} from '../../../harness/search/disk-outcomes.ts';
import type { RecoveryResult } from '../../../server/core/storage/storage.ts';
import { crc32 } from '../../../wire/checksum.ts';
import { encodeLogHeader, LOG_SEAL_SIZE_BYTES } from '../../../wire/storage.ts';
import { baseOf, countWhole, namesOf } from './kept-files.ts';
import type { SearchedServer } from './searched-server.ts';

export const WITNESS = 'data/version-2/witness';
/** The last byte of the version in the header of a log or snapshot. */
const VERSION_AT = 7;

/** The version in the header, and a byte of the last transaction. */
export const headerAndEnd: Offsets = (sizeBytes) => [
  Math.min(VERSION_AT, sizeBytes - 1),
  Math.max(0, sizeBytes - LOG_SEAL_SIZE_BYTES - 1),
];

export function damage(
  server: SearchedServer,
  name: string,
  kind: FileDamage,
  offsets: Offsets,
): void {
  const { files } = server.machine;
  putDamaged(server, files, name, damageFile(server.choices, files, { name, kind, offsets }));
}

export function putDamaged(
  { machine, oracle }: SearchedServer,
  files: ServerFiles,
  name: string,
  at: number,
): void {
  oracle.damagedAt[name] = at;
  machine.replaceFiles(files);
  oracle.mayRefuse = true;
  oracle.salvageable = countWhole(files, oracle);
  // These two have no checksum. A promise that is too high does no harm.
  if (baseOf(name) === 'sessionIds') oracle.sessionIdsFromMs = -1;
  if (baseOf(name) === 'acceptedEpoch') oracle.requested.acceptedEpoch = Infinity;
}

export function damageOne(server: SearchedServer, offsets: Offsets, kinds = FILE_DAMAGES): void {
  const { choices, machine } = server;
  const [newest = '', ...others] = namesOf(machine.files);
  damage(server, choices.chance(300) ? newest : choices.pick(others), choices.pick(kinds), offsets);
}

export function damageTwo(server: SearchedServer): void {
  const { choices, oracle } = server;
  const names = namesOf(server.machine.files);
  const pair = choices.pick(
    names.flatMap((one, at) => names.slice(at + 1).map((two) => [one, two])),
  );
  const bases = pair.map(baseOf).sort().join();
  for (const name of pair) {
    const isCovered = (kind: FileDamage): boolean =>
      baseOf(name) === 'witness'
        ? kind !== 'is removed'
        : bases !== 'acceptedEpoch,currentEpoch' || kind !== 'has a flipped bit';
    damage(server, name, choices.pick(FILE_DAMAGES.filter(isCovered)), middle);
  }
  // No copy of the accepted epoch is left.
  if (bases === 'acceptedEpoch,witness') oracle.saved.acceptedEpoch = 0;
}

/** Does the same damage to any number of the newest snapshots, or of the newest logs. */
export function damageNewest(server: SearchedServer): void {
  const { choices } = server;
  const snapshots = namesOf(server.machine.files, 'snapshot.');
  const lists = [snapshots, namesOf(server.machine.files, 'log.')];
  const names = choices.pick(lists.flatMap((all) => all.map((_, at) => all.slice(0, at + 1))));
  const kind = choices.pick(FILE_DAMAGES);
  for (const name of names) damage(server, name, kind, middle);
  // Each snapshot that the server keeps can replace the newer ones, together with the logs.
  if (names[0] === snapshots[0] && names.length < snapshots.length) server.oracle.mayRefuse = false;
  // A running server sees only that a plain snapshot is incomplete.
  if (kind === 'is cut' && !server.config.isSnapshotCompressed && choices.chance(900))
    server.purge();
}

/** Writes a transaction, and returns the newest log with the offset of its end. */
function writeToLog(server: SearchedServer): readonly [name: string, endBytes: number] {
  server.write();
  const { files } = server.machine;
  const [name = ''] = namesOf(files, 'log.');
  const sealBytes = server.config.preallocationSizeBytes > 0 ? LOG_SEAL_SIZE_BYTES : 0;
  return [name, usedBytesOf(files.get(name) as Uint8Array) - sealBytes];
}

/** Flips a bit in a log whose end the witness does not cover. Without a seal, more than a group follows the damage. */
export function damageUnwitnessed(server: SearchedServer, offsets: Offsets): void {
  const { config, machine, oracle } = server;
  const [name, endBytes] = writeToLog(server);
  const hasSeal = config.preallocationSizeBytes > 0;
  server.write(hasSeal ? [8] : [900, 900]);
  machine.losePower();
  damage(server, name, 'has a flipped bit', hasSeal ? offsets : () => [endBytes - 1]);
  if ((oracle.damagedAt[name] as number) < endBytes) return;
  // Garbage in the last write counts as a torn write.
  oracle.acknowledged--;
  oracle.mayRefuse = false;
}

/** Makes the files look like those of Apache's server or of an earlier release, and damages any but the last transaction. */
export function damageWithoutWitness(server: SearchedServer): void {
  const { choices, machine } = server;
  const earlier = machine.files.get(WITNESS) as Uint8Array;
  const [newest, endBytes] = writeToLog(server);
  server.write();
  server.stop();
  const { files } = machine;
  const logs = namesOf(files, 'log.');
  files.delete(WITNESS);
  // Without the previous zxid in the headers, the lost end of an epoch is not found.
  if (!server.isMember) {
    for (const name of logs) files.get(name)?.set(encodeLogHeader());
    if (choices.chance(300)) files.set(WITNESS, earlier);
  }
  machine.replaceFiles(files);
  if (choices.chance(100)) return;
  const history = [...logs, ...namesOf(files, 'snapshot.')];
  if (server.isMember && choices.chance(100)) {
    for (const name of history) damage(server, name, 'is removed', middle);
    return;
  }
  const name = choices.chance(250) ? newest : choices.pick(history.slice(1));
  if (name === newest) damage(server, name, 'has a flipped bit', () => [0, endBytes - 1]);
  else damage(server, name, choices.pick(FILE_DAMAGES), middle);
  server.serveLearners();
}

/** Damages the newest snapshot or the newest log, so that a recovery looks at the older files. */
export function damageNewestOne(server: SearchedServer): void {
  const { choices, machine } = server;
  const names = ['snapshot.', 'log.'].flatMap((prefix) => namesOf(machine.files, prefix)[0] ?? []);
  damage(server, choices.pick(names), choices.pick(['has a flipped bit', 'is removed']), middle);
}

export function removeAll(server: SearchedServer): void {
  for (const name of namesOf(server.machine.files)) damage(server, name, 'is removed', middle);
  server.oracle.forgetPromises();
}

/** Gives the witness, the logs or the snapshots a newer version for one recovery. */
export function tryNewerFormat(server: SearchedServer): void {
  const { choices } = server;
  const { files } = server.machine;
  const prefix = choices.pick(['witness', 'log.', 'snapshot.']);
  choices.noteFault(`A newer release has written ${prefix}*.`);
  files.delete(WITNESS);
  for (const name of namesOf(files, prefix)) {
    const bytes = (files.get(name) as Uint8Array).with(VERSION_AT, 3);
    files.delete(name);
    files.set(name.replace('.gz', '.snappy'), bytes);
  }
  const checksum = (crc32(bytesOfText('version=2')) >>> 0).toString(16);
  if (prefix === 'witness') files.set(WITNESS, bytesOfText(`version=2 checksum=${checksum}`));
  demandRefusal(server, files);
}

/** A recovery must refuse these files, and not report damage. Then the server gets its own back. */
export function demandRefusal({ machine, process }: SearchedServer, files: ServerFiles): void {
  const original = machine.files;
  machine.replaceFiles(files);
  const before = machine.hash();
  const { storage, database } = process;
  const result = process.complete<RecoveryResult>((done) => storage.recover(database, done));
  demand(!result.ok, 'The server accepted the files of a newer format.');
  demand(!result.isLoss, `The server took a newer format for damage: ${result.reason}.`);
  demand(before === machine.hash(), 'The server changed the files that it refused.');
  machine.replaceFiles(original);
}
