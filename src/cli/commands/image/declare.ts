/** The arguments and options of `umpire image`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { ImageCommandOptions } from './image-command.ts';

export function declareImage(program: Command, act: Act): void {
  output(program.command('image'))
    .description('build the missing container images')
    .option(
      '--base <image>',
      'base image that contains Node.js, or "host" to build the base image from this machine',
    )
    .action((options: ImageCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./image-command.ts')).imageCommand(options, shell),
        options,
      ),
    );
}
