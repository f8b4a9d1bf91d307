/** The arguments and options of `umpire spec`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { SpecOptions } from './spec-request.ts';

export function declareSpec(program: Command, act: Act): void {
  output(program.command('spec'))
    .description(
      'model-check Paxos, ZAB, another built-in model or your own; default: all built-in models',
    )
    .argument('[model]', 'name of a built-in model, or a file that exports models')
    .argument('[name]', 'name of one model in that file')
    .option(
      '--scope <sizes>',
      'model size, such as servers=2,txns=1, or the preset everyday or nightly',
    )
    .option(
      '--symmetry',
      'symmetry reduction: treat states that differ only in names as the same state',
    )
    .option('--ghosts', 'include history fields when comparing states')
    .option('--simulate', 'take random walks instead of visiting all states')
    .option('--seed <hex>', 'random seed of the walks; default: random')
    .option('--walks <count>', 'number of random walks; default: 1000')
    .option('--steps <count>', 'maximum number of steps in a walk; default: 100')
    .option('--from <start>', 'named state where walks begin; default: the initial states')
    .option('--max-states <count>', 'stop after this many states')
    .option('--explore', 'step through the model interactively')
    .action(
      (model: string | undefined, name: string | undefined, options: SpecOptions & OutputOptions) =>
        act(
          async (shell) =>
            (await import('./spec-command.ts')).specCommand(model, name, options, shell),
          options,
        ),
    );
}
