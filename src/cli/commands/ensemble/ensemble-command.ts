/** `umpire ensemble`: temporary servers with their links, controlled by HTTP, until the command is interrupted. */
import { once } from 'node:events';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { serveControl } from '../../../local/control-server.ts';
import { createEnsemble } from '../../../server/tools/embedded-ensemble.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

export interface EnsembleOptions {
  readonly servers: string;
  readonly port: string;
  readonly set?: readonly string[];
}

const SERVERS_MAX = 100;

export async function ensembleCommand(options: EnsembleOptions, shell: Shell): Promise<number> {
  const port = parseCount(options.port, '--port', 0, 65_535);
  let exitCode: number = ExitCode.pass;
  const ensemble = await createEnsemble({
    servers: parseCount(options.servers, '--servers', 1, SERVERS_MAX),
    settings: Object.fromEntries((options.set ?? []).map(parseSetting)),
    onFailure({ message }) {
      shell.progress.line(message);
      exitCode = ExitCode['harness-error'];
    },
  }).catch((error: unknown) => {
    throw error instanceof RangeError ? badSetting(error.message) : error;
  });
  try {
    const { url, close } = await serveControl(ensemble, port);
    const { connectString } = ensemble;
    shell.print(`ZooKeeper serves at ${connectString} until Ctrl-C.`);
    shell.print(`Make a link for one client: curl -X POST ${url}/links`);
    shell.printJson({ url, connectString });
    if (!shell.signal.aborted) await once(shell.signal, 'abort');
    close();
  } finally {
    await ensemble.close();
  }
  return exitCode;
}

function parseSetting(text: string): readonly [string, string] {
  const at = text.indexOf('=');
  if (at < 1) throw badSetting(`${text} is not of the form key=value`);
  return [text.slice(0, at), text.slice(at + 1)];
}

function badSetting(why: string): UsageError {
  return new UsageError({
    code: 'bad-setting',
    what: 'A value of --set cannot be used.',
    why,
    next: 'Give a line of zoo.cfg, such as --set maxClientCnxns=0.',
  });
}
