/** The arguments and options of `umpire claims`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { ClaimsOptions } from './claims-command.ts';

export function declareClaims(program: Command, act: Act): void {
  output(program.command('claims'))
    .description('check claims about ZooKeeper, Paxos and CAP')
    .argument('[ids...]', 'claim ids, such as Q2 R1; default: all')
    .option(
      '--evidence <directory>',
      'directory with newer evidence to use instead of the bundled evidence',
    )
    .option(
      '--mutant <model=mutant>',
      'replace a model with a deliberately broken variant, to see which claims fail',
    )
    .option(
      '--recompute',
      'rerun all models, which takes about a minute; default: only the models that changed',
    )
    .option('--update', 'save the current results of the models')
    .option('--verbose', 'print every check and every trace')
    .action((ids: string[], options: ClaimsOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./claims-command.ts')).claimsCommand(ids, options, shell),
        options,
      ),
    );
}
