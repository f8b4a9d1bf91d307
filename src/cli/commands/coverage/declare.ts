/** The arguments and options of `umpire coverage`. */
import type { Command } from 'commander';
import type { CoverageOptions } from '../../../../tools/coverage/command.ts';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { asTool, runTool } from '../../shared/tools.ts';

export function declareCoverage(program: Command, act: Act): void {
  output(program.command('coverage', asTool))
    .description(
      "list the server and client source lines that the main job's simulated runs never execute",
    )
    .option('--seed <hex>', 'random seed of the plans', '5eed')
    .option('--runs <count>', 'run only this many random plans; default: all plans of the job')
    .option('--workload <names>', 'workloads of the random plans; default: all')
    .option('--nemesis <names>', 'inject only these faults; default: all')
    .option('--full', 'measure the full main job, including its real servers and verdicts')
    .option(
      '--max-missed <lines>',
      'report NOT EXERCISED if more than this many lines are never executed',
    )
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
