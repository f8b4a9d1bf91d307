/** The arguments and options of `umpire replay`. */
import type { Command } from 'commander';
import { worldNames } from '../../../harness/runner/testbed.ts';
import { type Act, type OutputOptions, output, trustOption } from '../../shared/declaration.ts';
import { LATEST } from '../../shared/defaults.ts';
import type { ReplayOptions } from './replay-command.ts';

export function declareReplay(program: Command, act: Act): void {
  output(program.command('replay'))
    .description('run a stored plan again; a simulation repeats exactly')
    .argument('[run]', 'run directory, plan.json, or the link of a match of the playground', LATEST)
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: where it ran, or one that fits a bare plan`,
    )
    .option(
      '--times <count>',
      'how many times on real servers; default: 10 after a violation, else 1',
    )
    .option(...trustOption)
    .action((run: string, options: ReplayOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./replay-command.ts')).replayCommand(run, options, shell),
        options,
      ),
    );
}
