/** `umpire server salvage`: lets a server with damaged files start again, with the part of its history that is whole. */
import type { FileOperationId, FileResult } from '../../../base/file.ts';
import { CommandError, UsageError } from '../../../jobs/summary/errors.ts';
import {
  clientAddressOf,
  findServers,
  type LocalServer,
  pidOf,
} from '../../../local/local-servers.ts';
import { salvageDirectory } from '../../../server/core/storage/damaged-directory.ts';
import { directoriesOf } from '../../../server/core/storage/directory.ts';
import { DiskError, type Sequence } from '../../../server/core/storage/disk.ts';
import { Database } from '../../../server/core/tree/database.ts';
import { Files } from '../../../server/runtime/disk/files.ts';
import { portProblem } from '../../../server/runtime/net/free-ports.ts';
import { RESTORE_ADVICE } from '../../../server/runtime/startup-error.ts';
import { checkData } from '../../../server/tools/data-files.ts';
import { formatHex } from '../../../wire/zxid.ts';
import type { Shell } from '../../shared/shell.ts';

const NOT_SALVAGED = 1;

export async function serverSalvageCommand(path: string, shell: Shell): Promise<number> {
  const { config } = await stoppedServer(path);
  const { dataDir } = config;
  const { refusal, isLoss } = checkData(config);
  if (!isLoss) {
    if (refusal !== undefined) throw failure(refusal, 'This is not damage: remove its cause.');
    shell.print(`${dataDir} is not damaged. Nothing was changed.`);
    shell.printJson({ dataDir, isChanged: false });
    return 0;
  }
  const database = new Database();
  const context = { config, log: () => undefined };
  const salvaged = await execute(salvageDirectory(directoriesOf(config), database, context));
  if (salvaged === undefined) {
    const why = `No transaction is whole, and nothing was changed: ${refusal ?? 'the server is healing'}`;
    throw failure(why, `${RESTORE_ADVICE}. Without a backup, the server begins without data.`);
  }
  const { places, witnessed } = salvaged;
  const { nodeCount } = database;
  const lastZxid = formatHex(salvaged.lastZxid);
  const lines = [dataDir, `  damage: ${refusal ?? 'the server has not healed'}`];
  lines.push(`  kept: ${nodeCount} nodes up to ${lastZxid}`);
  if (witnessed > salvaged.lastZxid) {
    lines.push(`  lost: the later transactions, at least up to ${formatHex(witnessed)}`);
  }
  lines.push(`  the old files: ${places.join(', ')}`);
  lines.push('  next: start the server, and restart clients that have seen later transactions');
  shell.print(lines.join('\n'));
  shell.printJson({ dataDir, isChanged: true, lastZxid, nodeCount, oldFiles: places });
  return 0;
}

function failure(why: string, next: string): CommandError {
  const what = 'The data was not salvaged.';
  return new CommandError({ code: 'not-salvaged', what, why, next }, NOT_SALVAGED);
}

async function stoppedServer(path: string): Promise<LocalServer> {
  const [server, ...others] = findServers(path);
  if (server === undefined || others.length > 0) {
    throw new UsageError({
      code: 'no-data',
      what: `${path} does not name exactly one server.`,
      next: 'Give the path of its zoo.cfg.',
    });
  }
  const { host, port } = clientAddressOf(server.config);
  if (pidOf(server) !== undefined || (await portProblem(host, port)) === 'EADDRINUSE') {
    throw failure(`The server runs, or another process uses its port ${port}.`, 'Stop it first.');
  }
  return server;
}

/** Runs a sequence on the real disk, with the file operations of the server. */
async function execute<T>(sequence: Sequence<T>): Promise<T> {
  let completed: (result: FileResult) => void = () => undefined;
  const files = new Files(
    (input) => {
      const event = input();
      if (event?.type === 'file-completed') completed(event.result);
    },
    { hasSome: false, flushed: () => undefined, handedOver: () => () => undefined },
  );
  try {
    let turn = sequence.next();
    while (turn.done !== true) {
      const result = new Promise<FileResult>((resolve) => {
        completed = resolve;
      });
      files.request(0 as FileOperationId, turn.value);
      turn = sequence.next(await result);
    }
    return turn.value;
  } catch (error) {
    if (!(error instanceof DiskError)) throw error;
    throw failure(error.message, 'Make the disk usable, then run the command again.');
  } finally {
    await files.stop();
  }
}
