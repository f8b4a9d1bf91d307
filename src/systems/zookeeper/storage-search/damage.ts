/** Damages the files of a searched server, within the limits of "What is not found" in docs/server/damaged-data.md. */
import {
  damageFile,
  FILE_DAMAGES,
  type FileDamage,
  middle,
  type Offsets,
} from '../../../harness/search/disk-outcomes.ts';
import { LOG_SEAL_SIZE_BYTES } from '../../../wire/storage.ts';
import type { SearchedServer } from './searched-server.ts';

const baseOf = (name: string): string => name.slice(name.lastIndexOf('/') + 1);
const zxidIn = (name: string): bigint => BigInt(`0x${baseOf(name).split('.')[1] ?? 0}`);

/** The files that the server reads, the newest first. */
function namesOf({ machine }: SearchedServer, prefix = ''): string[] {
  return [...machine.files.keys()]
    .filter((name) => name.includes(`/version-2/${prefix}`) && !name.endsWith('.tmp'))
    .sort((one, other) => Number(zxidIn(other) - zxidIn(one)));
}

function damage(server: SearchedServer, name: string, kind: FileDamage, offsets: Offsets): void {
  const { choices, machine, oracle } = server;
  const { files } = machine;
  damageFile(choices, files, { name, kind, offsets });
  machine.replaceFiles(files);
  oracle.mayRefuse = true;
  oracle.wasDamaged = true;
  // These two have no checksum. A promise that is too high does no harm.
  if (baseOf(name) === 'sessionIds') oracle.sessionIdsFromMs = -1;
  if (baseOf(name) === 'acceptedEpoch') oracle.requested.acceptedEpoch = Infinity;
}

export function damageOne(server: SearchedServer, offsets: Offsets, kinds = FILE_DAMAGES): void {
  damage(server, server.choices.pick(namesOf(server)), server.choices.pick(kinds), offsets);
}

export function damageTwo(server: SearchedServer): void {
  const { choices, oracle } = server;
  const names = namesOf(server);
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
  const snapshots = namesOf(server, 'snapshot.');
  const lists = [snapshots, namesOf(server, 'log.')];
  const names = choices.pick(lists.flatMap((all) => all.map((_, at) => all.slice(0, at + 1))));
  const kind = choices.pick(FILE_DAMAGES);
  for (const name of names) damage(server, name, kind, middle);
  // Each snapshot that the server keeps can replace the newer ones, together with the logs.
  if (names[0] === snapshots[0] && names.length < snapshots.length) server.oracle.mayRefuse = false;
}

/** Flips a bit before the last write of a server that then crashed. The witness does not cover these transactions, but the seal does. */
export function damageUnwitnessed(server: SearchedServer, offsets: Offsets): void {
  server.write();
  const [name = ''] = namesOf(server, 'log.');
  const sealEnd = (server.machine.files.get(name)?.findLastIndex((byte) => byte !== 0) ?? 0) + 1;
  server.write();
  server.machine.losePower();
  damage(server, name, 'has a flipped bit', () => offsets(sealEnd - LOG_SEAL_SIZE_BYTES));
}
