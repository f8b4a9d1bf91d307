/**
 * The data directory: the places and names of its files, and a list of what it contains. The names carry a
 * zxid in hex: for a log that of its first transaction, for a snapshot that of its state.
 * Upstream: Util, FileTxnSnapLog.
 */

import { formatFileSuffix, parseHex, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import type { ServerConfig } from '../context/config.ts';
import { type Thresholds, thresholdsOf } from '../context/thresholds.ts';
import { flushDirectory, listNames, type Sequence } from './disk.ts';

export interface Directories {
  /** The configured directory. Flushing it makes `version-2` itself durable. */
  readonly dataParent: string;
  readonly logParent: string;
  readonly data: string;
  readonly log: string;
  /** End of the names of new snapshots; `.gz` if they are compressed. */
  readonly snapshotSuffix: '' | '.gz';
  readonly thresholds: Thresholds;
}

export interface StoredFile {
  readonly directory: string;
  readonly name: string;
  readonly path: string;
  readonly zxid: Zxid;
}

/** Both lists are sorted by zxid, oldest first. */
export interface Catalog {
  readonly snapshots: readonly StoredFile[];
  readonly logs: readonly StoredFile[];
  /** Left behind by a crash before a rename. */
  readonly temporaries: readonly StoredFile[];
  /** Set if there are logs in the snapshot directory, or snapshots in the log directory. */
  readonly misplaced: string | undefined;
}

export function directoriesOf(config: ServerConfig): Directories {
  const dataParent = config.dataDir.replace(/\/+$/, '');
  const logParent = config.dataLogDir.replace(/\/+$/, '');
  return {
    dataParent,
    logParent,
    data: `${dataParent}/version-2`,
    log: `${logParent}/version-2`,
    snapshotSuffix: config.isSnapshotCompressed ? '.gz' : '',
    thresholds: thresholdsOf(config),
  };
}

export const logName = (zxid: Zxid): string => `log.${formatFileSuffix(zxid)}`;
/** What a log is called until it has a header. Apache ZooKeeper takes every name that begins with `log.` for a log. */
export const logDraftName = (zxid: Zxid): string => `log-${formatFileSuffix(zxid)}.tmp`;
export const snapshotName = (zxid: Zxid, suffix: Directories['snapshotSuffix'] = ''): string =>
  `snapshot.${formatFileSuffix(zxid)}${suffix}`;

/** How a server has compressed the file, according to its name. */
export function compressionOf(file: Pick<StoredFile, 'name'>): 'gz' | 'snappy' | undefined {
  if (file.name.endsWith('.gz')) return 'gz';
  return file.name.endsWith('.snappy') ? 'snappy' : undefined;
}

/** Creates the directories if they are missing, and makes them durable. */
export function* prepareDirectories(directories: Directories): Sequence<void> {
  const { dataParent, logParent, data, log } = directories;
  yield* prepare(dataParent, data);
  if (log !== data) yield* prepare(logParent, log);
}

function* prepare(parent: string, directory: string): Sequence<void> {
  yield* listNames(parent);
  const isNew = (yield* listNames(directory)).length === 0;
  yield* flushDirectory(parent);
  if (!isNew) return;
  // The configured directory and those above it may be new too. A failure is ignored, because the server may not read all of them.
  // The runtime flushes the root.
  for (let end = parent.lastIndexOf('/'); end > 0; end = parent.lastIndexOf('/', end - 1)) {
    yield { kind: 'flush-directory', path: parent.slice(0, end) };
  }
}

const SNAPSHOT_NAME = /^snapshot\.([0-9a-f]+)(?:\.gz|\.snappy)?$/;

export function* readCatalog(directories: Directories): Sequence<Catalog> {
  const { data, log } = directories;
  const dataNames = yield* listNames(data);
  const logNames = log === data ? dataNames : yield* listNames(log);
  const strays =
    log === data
      ? []
      : [
          ...matches(data, dataNames, /^log\.([0-9a-f]+)$/),
          ...matches(log, logNames, SNAPSHOT_NAME),
        ];
  return {
    snapshots: matches(data, dataNames, SNAPSHOT_NAME),
    logs: matches(log, logNames, /^log\.([0-9a-f]+)$/),
    temporaries: [
      ...matches(
        data,
        dataNames,
        /^(?:snapshot\.([0-9a-f]+)|(?:accepted|current)Epoch|witness|committed)\.tmp$/,
      ),
      ...matches(log, logNames, /^log-([0-9a-f]+)\.tmp$/),
    ],
    misplaced: strays[0]?.path,
  };
}

function matches(directory: string, names: readonly string[], pattern: RegExp): StoredFile[] {
  const files: StoredFile[] = [];
  for (const name of names) {
    const match = pattern.exec(name);
    if (match === null) continue;
    const zxid = match[1] === undefined ? 0n : parseHex(match[1]);
    if (zxid === undefined) continue;
    files.push({ directory, name, path: `${directory}/${name}`, zxid: zxidFrom(zxid) });
  }
  return files.sort((a, b) => (a.zxid < b.zxid ? -1 : a.zxid > b.zxid ? 1 : 0));
}
