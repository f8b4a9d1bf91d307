/** The arguments and options of `umpire server`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { DEFAULT_DIRECTORY } from '../../shared/defaults.ts';
import type { ExportOptions } from './export-command.ts';
import type { ServerStartOptions } from './server-command.ts';

export function declareServer(program: Command, act: Act): void {
  const server = program
    .command('server')
    .description('run ZooKeeper-compatible servers in the background on this machine');
  const path = [
    '[path]',
    "a zoo.cfg file, or a directory in which Umpire keeps the servers' configuration and data",
    DEFAULT_DIRECTORY,
  ] as const;
  output(server.command('start'))
    .description('start a server or an ensemble, creating the directory if needed')
    .argument(...path)
    .option('--servers <count>', 'number of servers to create; default: 1')
    .option('--observers <count>', 'number of additional non-voting servers; default: 0')
    .option('--port <number>', 'client port of the first new server; default: 2181')
    .action((file: string, options: ServerStartOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./server-command.ts')).serverStartCommand(file, options, shell),
        options,
      ),
    );
  const others = {
    stop: { about: 'stop the servers and keep their data', run: 'serverStopCommand' },
    restart: { about: 'stop and start the servers', run: 'serverRestartCommand' },
    status: {
      about: 'show the status of the servers; exits with 1 if any server is not serving',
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
      'create a backup file from snapshots and logs, such as the files that a restore replaced',
    )
    .argument(
      '<directory>',
      'an aside.N.CAUSE directory, or the version-2 directory of a stopped server',
    )
    .requiredOption('--to <file>', 'the backup file to create')
    .option(
      '--logs <directory>',
      'the matching directory in dataLogDir, if the logs are stored separately',
    )
    .action((directory: string, options: ExportOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./export-command.ts')).serverExportCommand(directory, options, shell),
        options,
      ),
    );
  output(server.command('check'))
    .description(
      'check the data of a stopped server as its next start would, without changing anything',
    )
    .argument(
      '[path]',
      'a zoo.cfg file, a data directory, or a directory created by `server start`',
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
      "recover a stopped server's data up to the first corruption; the original files are moved aside",
    )
    .argument('<path>', 'the zoo.cfg of the server')
    .action((path: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./salvage-command.ts')).serverSalvageCommand(path, shell),
        options,
      ),
    );
  output(server.command('print'))
    .description('print a transaction log or a snapshot, without znode data and ACLs')
    .argument('<file>', 'a log or snapshot file from a version-2 directory, or a backup file')
    .action((file: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./data-command.ts')).serverPrintCommand(file, shell),
        options,
      ),
    );
}
