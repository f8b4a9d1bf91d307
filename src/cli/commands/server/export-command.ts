/** `umpire server export`: turns snapshots and logs, such as those that a restore set aside, into one backup file. */
import { closeSync, fsyncSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { messageOf } from '../../../base/thrown.ts';
import { CommandError, EnvironmentError } from '../../../jobs/summary/errors.ts';
import { defaultConfig, type ServerConfig } from '../../../server/core/context/config.ts';
import { directoriesOf, readCatalog } from '../../../server/core/storage/directory.ts';
import { CUT_MESSAGE, recoverDirectory } from '../../../server/core/storage/recovery.ts';
import { Database } from '../../../server/core/tree/database.ts';
import { execute } from '../../../server/tools/data-files.ts';
import { encodeSnapshotFile } from '../../../wire/snapshot.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { Shell } from '../../shared/shell.ts';

export interface ExportOptions {
  readonly to: string;
  /** Default: the logs are beside the snapshots. */
  readonly logs?: string;
}

type Output = Pick<Shell, 'print' | 'printJson'>;

const UNREADABLE = 1;
/** The server that wrote the files may have any `jute.maxbuffer`. */
const MAX_FRAME_BYTES = 0x3fffffff;

export function serverExportCommand(
  directory: string,
  { to, logs }: ExportOptions,
  shell: Output,
): number {
  const database = new Database();
  let unread: string | undefined;
  try {
    unread = load(database, directory, logs, shell);
  } catch (error) {
    const text = {
      code: 'unreadable-data',
      what: `The data in ${directory} cannot be exported.`,
      why: messageOf(error),
      next: 'Give a directory aside.N.restore, aside.N.diverged, aside.replaced or version-2. If it is damaged, take that of another member.',
    };
    throw new CommandError(text, UNREADABLE);
  }
  try {
    writeNewFile(to, encodeSnapshotFile(database.openSnapshot()));
  } catch (error) {
    const exists = (error as NodeJS.ErrnoException).code === 'EEXIST';
    throw new EnvironmentError({
      code: 'unwritable-backup',
      what: `${to} cannot be written.`,
      why: exists ? 'It exists already, and export overwrites no file.' : messageOf(error),
      next: 'Give --to a file that does not exist yet, in a directory that you may write.',
    });
  }
  const { nodeCount } = database;
  const lastZxid = formatHex(database.lastProcessedZxid);
  if (unread !== undefined) {
    const text = {
      code: 'incomplete-backup',
      what: `${to} was written, but lacks every transaction after ${lastZxid}.`,
      why: `${unread}. Unless a crash tore that write, acknowledged transactions are lost.`,
      next: 'Export the files of another member. Restore this backup only if you accept the loss.',
    };
    throw new CommandError(text, UNREADABLE);
  }
  shell.print(
    `${to} has ${nodeCount} nodes up to ${lastZxid}. The admin command restore takes it.`,
  );
  if (resolve(directory).endsWith('.diverged'))
    shell.print(
      'note: if the leader had cut this log, its end is in the last aside.N.truncated before this directory. docs/server/damaged-data.md says how to add it.',
    );
  shell.printJson({ file: to, nodeCount, lastZxid });
  return 0;
}

/**
 * Runs the server's own recovery, without its changes to the files. Describes the end of the log if recovery would cut it:
 * files that were set aside have no witness, so damage there can look like a torn write.
 */
function load(
  database: Database,
  directory: string,
  logs: string | undefined,
  shell: Output,
): string | undefined {
  const [data, log] = [resolve(directory), resolve(logs ?? directory)];
  for (const path of [data, log]) {
    const stats = statSync(path, { throwIfNoEntry: false });
    if (stats === undefined) throw new Error(`${path} does not exist`);
    if (!stats.isDirectory()) throw new Error(`${path} is not a directory`);
  }
  const config: ServerConfig = {
    ...defaultConfig,
    sid: 1,
    dataDir: data,
    dataLogDir: log,
    clientPort: 0,
    minSessionTimeoutMs: 1,
    maxSessionTimeoutMs: 1,
    maxFrameSizeBytes: MAX_FRAME_BYTES,
  };
  const directories = { ...directoriesOf(config), data, log };
  const catalog = execute(readCatalog(directories));
  if (catalog.snapshots.length === 0) throw new Error(`${data} has no snapshot`);
  // Without its logs, a snapshot would silently lack the latest writes.
  if (catalog.logs.length === 0) {
    throw new Error(
      `${log} has no log. With a dataLogDir, add --logs DIRECTORY. If there are no logs, restore the newest snapshot itself`,
    );
  }
  let unread: string | undefined;
  const { result } = execute(
    recoverDirectory(directories, database, {
      config,
      log: (_level, message, { file, position, reason, droppedBytes } = {}) => {
        if (message !== CUT_MESSAGE) shell.print(`note: ${message}`);
        else
          unread = `${String(file)} cannot be read from byte ${String(position)} (${String(reason)}), and ${String(droppedBytes)} bytes are left out`;
      },
    }),
  );
  if (!result.ok) throw new Error(result.reason);
  return unread;
}

function writeNewFile(path: string, chunks: Iterable<Uint8Array>): void {
  const file = openSync(path, 'wx', 0o600);
  try {
    for (const bytes of chunks) writeFileSync(file, bytes);
    fsyncSync(file);
  } catch (error) {
    rmSync(path);
    throw error;
  } finally {
    closeSync(file);
  }
}
