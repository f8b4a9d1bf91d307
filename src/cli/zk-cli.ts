/** `zkCli.sh` of the image: `umpire client` with the arguments of Apache's script. */

import { CommandError, describeError, UsageError } from '../jobs/summary/errors.ts';
import { defaultConfig } from '../server/core/context/config.ts';
import { type ClientOptions, clientCommand } from './commands/client/client-command.ts';
import { DEFAULT_ADDRESS } from './shared/defaults.ts';

interface Invocation {
  readonly address: string;
  readonly words: readonly string[];
  readonly options: ClientOptions;
}

function parseArguments(argv: readonly string[]): Invocation {
  const words = [...argv];
  const options = { timeout: '30s', readOnly: false };
  let address: string = DEFAULT_ADDRESS;
  while (words[0]?.startsWith('-') === true) {
    const option = words.shift();
    if (option === '-server' && words.length > 0) address = words.shift() as string;
    else if (option === '-timeout' && words.length > 0) options.timeout = `${words.shift()}ms`;
    else if (option === '-r') options.readOnly = true;
    // This client always waits for its connection.
    else if (option !== '-waitforconnection') {
      throw new UsageError({
        code: 'wrong-usage',
        what: `The option ${option} is not supported, or its value is missing.`,
        next: 'Write: zkCli.sh [-server HOST:PORT] [-timeout MILLISECONDS] [-r] [COMMAND]',
      });
    }
  }
  return { address, words, options };
}

const interrupted = new AbortController();
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => interrupted.abort());
try {
  const { address, words, options } = parseArguments(process.argv.slice(2));
  process.exitCode = await clientCommand(address, words, options, {
    signal: interrupted.signal,
    options: { json: false },
    printJson: () => undefined,
    version: defaultConfig.version,
  });
} catch (error) {
  if (!(error instanceof CommandError)) throw error;
  process.stderr.write(`${describeError(error)}\n`);
  process.exitCode = error.exitCode;
}
process.stdout.write('', () => process.exit());
