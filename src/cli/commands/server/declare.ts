/** The arguments and options of `umpire server`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { DEFAULT_DIRECTORY } from '../../shared/defaults.ts';
import type { ExportOptions } from './export-command.ts';
import type { ServerStartOptions } from './server-command.ts';

export function declareServer(program: Command, act: Act): void {
  const server = program
    .command('server')
    .description('run ZooKeeper servers in the background, on this machine');
  const path = [
    '[path]',
    'a zoo.cfg, or a directory for servers of its own',
    DEFAULT_DIRECTORY,
  ] as const;
  output(server.command('start'))
    .description('start a server, or an ensemble; makes the directory if it does not exist')
    .argument(...path)
    .option('--servers <count>', 'how many new servers; default: 1')
    .option('--observers <count>', 'how many more without a vote; default: 0')
    .option('--port <number>', 'port of the first new server for clients; default: 2181')
    .action((file: string, options: ServerStartOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./server-command.ts')).serverStartCommand(file, options, shell),
        options,
      ),
    );
  const others = {
    stop: { about: 'stop the servers; their data stays', run: 'serverStopCommand' },
    restart: { about: 'stop and start the servers', run: 'serverRestartCommand' },
    status: {
      about: 'show the servers; exits with 1 if one does not serve',
      run: 'serverStatusCommand',
    },
  } as const;
  for (const [name, { about, run }] of Object.entries(others)) {
    output(server.command(name))
      .description(about)
      .argument(...path)
      .action((file: string, options: OutputOptions) =>
        act(async (shell) => (await import('./server-command.ts'))[run](file, shell), options),
      );
  }
  addServerData(server, act);
}

function addServerData(server: Command, act: Act): void {
  output(server.command('export'))
    .description(
      'make a backup file from snapshots and logs, such as those that a restore replaced',
    )
    .argument('<directory>', 'aside.N.CAUSE, or version-2 of a stopped server')
    .requiredOption('--to <file>', 'the new backup')
    .option('--logs <directory>', 'the directory of the same name in dataLogDir')
    .action((directory: string, options: ExportOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./export-command.ts')).serverExportCommand(directory, options, shell),
        options,
      ),
    );
  output(server.command('check'))
    .description(
      'examine the data of a stopped server, as its next start would, and change nothing',
    )
    .argument(
      '[path]',
      'a zoo.cfg, a data directory, or a directory of server start',
      DEFAULT_DIRECTORY,
    )
    .action((path: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./data-command.ts')).serverCheckCommand(path, shell),
        options,
      ),
    );
  output(server.command('salvage'))
    .description(
      'keep the data of a stopped server up to its first damaged place; the old files are set aside',
    )
    .argument('<path>', 'the zoo.cfg of the server')
    .action((path: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./salvage-command.ts')).serverSalvageCommand(path, shell),
        options,
      ),
    );
  output(server.command('print'))
    .description('print a transaction log or a snapshot; data and ACLs are left out')
    .argument('<file>', 'a log or a snapshot of a directory version-2, or a backup')
    .action((file: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./data-command.ts')).serverPrintCommand(file, shell),
        options,
      ),
    );
}
