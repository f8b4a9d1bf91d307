/** The arguments and options of `umpire spec`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { SpecOptions } from './spec-request.ts';

export function declareSpec(program: Command, act: Act): void {
  output(program.command('spec'))
    .description('check the models of Paxos, ZAB and others, or your own; default: all built-in')
    .argument('[model]', 'name of a built-in model, or a file that exports models')
    .argument('[name]', 'name of one model in that file')
    .option('--scope <sizes>', 'sizes such as servers=2,txns=1, or everyday or nightly')
    .option('--symmetry', 'treat states that differ only by names as one')
    .option('--ghosts', 'include history fields when comparing states')
    .option('--simulate', 'take random walks instead of visiting all states')
    .option('--seed <hex>', 'random seed of the walks; default: random')
    .option('--walks <count>', 'how many walks; default: 1000')
    .option('--steps <count>', 'most steps of a walk; default: 100')
    .option('--from <start>', 'named state where walks begin; default: the initial states')
    .option('--max-states <count>', 'stop after this many states')
    .option('--explore', 'choose each step yourself')
    .action(
      (model: string | undefined, name: string | undefined, options: SpecOptions & OutputOptions) =>
        act(
          async (shell) =>
            (await import('./spec-command.ts')).specCommand(model, name, options, shell),
          options,
        ),
    );
}
