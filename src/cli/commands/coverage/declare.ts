/** The arguments and options of `umpire coverage`. */
import type { Command } from 'commander';
import type { CoverageOptions } from '../../../../tools/coverage/command.ts';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { asTool, runTool } from '../../shared/tools.ts';

export function declareCoverage(program: Command, act: Act): void {
  output(program.command('coverage', asTool))
    .description(
      "print the lines of server and client that the main job's simulated plans never execute",
    )
    .option('--seed <hex>', 'random seed of the plans', '5eed')
    .option('--runs <count>', 'only so many random plans; default: all plans of the job')
    .option('--workload <names>', 'workloads of the random plans; default: all')
    .option('--nemesis <names>', 'only these faults; default: all')
    .option(
      '--full',
      'run the full main job, with its real servers and its verdicts, and count its lines',
    )
    .option('--max-missed <lines>', 'end as not exercised if more lines are never executed')
    .action((options: CoverageOptions & OutputOptions) =>
      act(
        (shell) =>
          runTool('Coverage needs the sources, because it counts their lines.', async () =>
            (await import('../../../../tools/coverage/command.ts')).coverageCommand(options, shell),
          ),
        options,
      ),
    );
}
