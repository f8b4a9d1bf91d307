/**
 * The two ways out of a damaged data directory. A member of an ensemble empties it, and gets the data from a leader. An
 * operator salvages the part of the history that is whole. Both set the old files aside, and can be repeated after a crash.
 */
import { epochOf, type Zxid } from '../../../wire/zxid.ts';
import { type Directories, readCatalog, snapshotName } from './directory.ts';
import { flushDirectory, listNames, type Sequence } from './disk.ts';
import { readEpoch, restoreEpochs } from './epoch-files.ts';
import { type RecoveryContext, replay } from './replay.ts';
import { readSessionIds, SESSION_IDS_NAME } from './session-id-file.ts';
import { type NamedFile, setAside } from './set-aside.ts';
import { publishSnapshot, writeSnapshot } from './snapshots.ts';
import type { StorageTarget } from './target.ts';
import { EMPTY_WITNESS, readWitness, type Witness, writeWitness } from './witness-file.ts';

/** Leaves a directory without a history that is marked as healing. Returns the places of the old files. */
export function* clearForHealing(directories: Directories): Sequence<readonly string[]> {
  const { acceptedEpoch } = yield* markDamaged(directories);
  const places = yield* setAside(directories, yield* filesOf(directories), 'damaged');
  yield* writeWitness(directories.data, { ...EMPTY_WITNESS, health: 'healing', acceptedEpoch });
  return places;
}

export interface Salvaged {
  readonly lastZxid: Zxid;
  /** The history reached at least this transaction before the damage. */
  readonly witnessed: Zxid;
  readonly places: readonly string[];
}

/**
 * Makes the history up to the first damaged place the whole history. If no transaction is left, it changes nothing and
 * returns undefined.
 */
export function* salvageDirectory(
  directories: Directories,
  target: StorageTarget,
  context: RecoveryContext,
): Sequence<Salvaged | undefined> {
  const catalog = yield* readCatalog(directories);
  const whole = yield* replay(catalog, { context, target, upTo: undefined, endsAtDamage: true });
  if (!whole.ok || whole.lastZxid <= 0n) return undefined;
  const { lastZxid, snapshot } = whole;
  const before = yield* markDamaged(directories);
  const kept = snapshotName(lastZxid, directories.snapshotSuffix);
  const places: string[] = [];
  if (snapshot?.name !== kept) {
    const unreadable = catalog.snapshots.filter(({ name }) => name === kept);
    places.push(...(yield* setAside(directories, unreadable, 'salvaged')));
    yield* publishSnapshot(directories, yield* writeSnapshot(target, directories));
  }
  const others = (yield* filesOf(directories)).filter(({ name }) => name !== kept);
  places.push(...(yield* setAside(directories, others, 'salvaged')));
  // A killed salvage may have moved all logs already.
  yield* flushDirectory(directories.log);
  // With its former current epoch, this server would win elections against servers that have more.
  const current = epochOf(lastZxid);
  const accepted = Math.max(before.acceptedEpoch, current);
  const none = { accepted: undefined, current: undefined };
  yield* restoreEpochs(directories.data, none, { accepted, current });
  yield* writeWitness(directories.data, {
    health: 'intact',
    acceptedEpoch: accepted,
    currentEpoch: current,
    durable: lastZxid,
  });
  return { lastZxid, witnessed: before.durable, places };
}

/** The mark keeps a half emptied directory from looking whole. It holds the highest promise that can still be read. */
function* markDamaged({ data }: Directories): Sequence<Witness> {
  const reading = yield* readWitness(data);
  const before = (reading.ok ? reading.witness : undefined) ?? EMPTY_WITNESS;
  const stored = yield* readEpoch(data, 'acceptedEpoch');
  const acceptedEpoch = Math.max(before.acceptedEpoch, typeof stored === 'number' ? stored : 0);
  const marked: Witness = { ...before, health: 'damaged', acceptedEpoch };
  yield* writeWitness(data, marked);
  return marked;
}

/** The history, and the files that describe it. */
function* filesOf(directories: Directories): Sequence<readonly NamedFile[]> {
  const { data } = directories;
  const { logs, snapshots } = yield* readCatalog(directories);
  const small = ['acceptedEpoch', 'currentEpoch', 'committed'];
  if (typeof (yield* readSessionIds(data)) === 'string') small.push(SESSION_IDS_NAME);
  const names = (yield* listNames(data)).filter((name) => small.includes(name));
  return [...logs, ...snapshots, ...names.map((name) => ({ directory: data, name }))];
}
