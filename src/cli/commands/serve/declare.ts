/** The arguments and options of `umpire serve`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { DEFAULT_PORT } from '../../shared/defaults.ts';
import type { ServeOptions } from './serve-command.ts';

export function declareServe(program: Command, act: Act, port: string = DEFAULT_PORT): void {
  output(program.command('serve'))
    .description('browse stored runs in a web browser; listens on localhost only')
    .option('--port <number>', 'port to listen on; 0 picks a free port', port)
    .action((options: ServeOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./serve-command.ts')).serveCommand(options, shell),
        options,
      ),
    );
}
