/** The arguments and options of `umpire coverage`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { CoverageOptions } from './coverage-command.ts';

export function declareCoverage(program: Command, act: Act): void {
  output(program.command('coverage'))
    .description(
      "print the lines of server and client that the main job's simulated plans never execute",
    )
    .option('--seed <hex>', 'random seed of the plans', '5eed')
    .option('--runs <count>', 'only so many random plans; default: all plans of the job')
    .option('--workload <names>', 'workloads of the random plans; default: all')
    .option('--nemesis <names>', 'only these faults; default: all')
    .option('--max-missed <lines>', 'end as not exercised if more lines are never executed')
    .action((options: CoverageOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./coverage-command.ts')).coverageCommand(options, shell),
        options,
      ),
    );
}
