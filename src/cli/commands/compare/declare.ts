/** The arguments and options of `umpire compare`. */
import type { Command } from 'commander';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { CompareOptions } from './compare-command.ts';

export function declareCompare(program: Command, act: Act): void {
  output(program.command('compare'))
    .description('compare service registries under the same operations and the same fault')
    .option(
      '--systems <names>',
      'systems to compare: umpire, apache, registry, or your own files; default: umpire,registry',
    )
    .option('--workload <name>', 'workload to run; only discovery is supported')
    .option('--nemesis <name>', 'the fault to inject; default: partition-halves')
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: simulation if every system supports it`,
    )
    .option('--nodes <count>', 'number of servers in each system; default: 3')
    .option('--seed <hex>', 'random seed; default: random')
    .option(
      '--time-limit <duration>',
      'length of each run; default: 15m in simulation, 30s on real servers',
    )
    .action((options: CompareOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./compare-command.ts')).compareCommand(options, shell),
        options,
      ),
    );
}
