/** The arguments and options of `umpire client`. */
import type { Command } from 'commander';
import type { Act } from '../../shared/declaration.ts';
import { DEFAULT_ADDRESS } from '../../shared/defaults.ts';
import { addOnUse } from '../../shared/lazy-options.ts';
import type { ClientOptions } from './client-command.ts';

export function declareClient(program: Command, act: Act): void {
  const client = program
    .command('client')
    .description('read and write ZooKeeper data with the commands of zkCli')
    .argument('[address]', 'host:port,host:port/chroot', DEFAULT_ADDRESS)
    .argument(
      '[command...]',
      'a command, such as ls -s /; default: read commands from standard input',
    )
    // What follows the address belongs to the command.
    .passThroughOptions()
    .option('--timeout <duration>', 'timeout for connecting and for each response', '10s')
    .option(
      '-r, --read-only',
      'allow connecting to a read-only server, which has no leader and may return stale data',
    )
    .option('--json', 'print one line of JSON for each command');
  addOnUse(client, async () => {
    const { operationsHelp } = await import('./client-operations.ts');
    const { loginOption } = await import('./login-option.ts');
    const { tlsOptions } = await import('./tls-options.ts');
    for (const [flags, about] of [...tlsOptions, loginOption]) client.option(flags, about);
    client.addHelpText('after', () => `\nCommands:\n${operationsHelp()}`);
  });
  client.action((address: string, words: string[], options: ClientOptions & { json?: boolean }) =>
    act(
      async (shell) =>
        (await import('./client-command.ts')).clientCommand(address, words, options, shell),
      options,
    ),
  );
}
