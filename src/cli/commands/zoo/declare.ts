/** The arguments and options of `umpire zoo`. */
import type { Command } from 'commander';
import type { KillMatrixOptions } from '../../../../tools/kill-matrix/command.ts';
import type { MutantsOptions } from '../../../../tools/mutants/command.ts';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import { asTool, runTool } from '../../shared/tools.ts';
import type { ZooOptions } from './zoo-command.ts';
import type { ZooShrinkOptions } from './zoo-shrink-command.ts';

export function declareZoo(program: Command, act: Act): void {
  const zoo = program
    .command('zoo')
    .description('plant known bugs and check that the harness finds them');
  output(zoo.command('matrix', { isDefault: true, ...asTool }))
    .description('plant each bug and look for it with the plans of the full job: an hour for all')
    .argument('[ids...]', 'ids of bugs; see list')
    .option('--budget <duration>', 'time limit for each bug; default: none')
    .option('--runs <count>', 'how many runs for each bug at most; default: all plans of the job')
    .option('--seed <hex>', 'random seed of the plans', '1')
    .option('--workload <names>', 'only these workloads; default: those of the default job')
    .option('--nemesis <names>', 'only these faults; default: all')
    .option('--nodes <count>', 'servers of each ensemble; default: drawn')
    .option('--resume', 'continue: keep what was found, and go on where the last search ended')
    .action((ids: string[], options: KillMatrixOptions & OutputOptions) =>
      act(
        (shell) =>
          runTool('The kill matrix needs the sources, because it changes them.', async () =>
            (await import('../../../../tools/kill-matrix/command.ts')).killMatrixCommand(
              ids,
              options,
              shell,
            ),
          ),
        options,
      ),
    );
  output(zoo.command('mutants', asTool))
    .description(
      'draw mechanical mutants of server and client, and count those that the default plans find: half an hour',
    )
    .option('--count <count>', 'how many mutants', '100')
    .option('--seed <hex>', 'random seed of the mutants and the plans; default: random')
    .option('--path <prefix>', 'only files whose path begins so, such as src/server/core/zab')
    .option(
      '--runs <count>',
      'only so many random plans in simulation; default: all plans of the job',
    )
    .action((options: MutantsOptions & OutputOptions) =>
      act(
        (shell) =>
          runTool('Mutants need the sources, because they change them.', async () =>
            (await import('../../../../tools/mutants/command.ts')).mutantsCommand(options, shell),
          ),
        options,
      ),
    );
  output(zoo.command('shrink'))
    .description('shrink a plan that finds each bug, and print how small it gets, and how fast')
    .argument('[ids...]', 'ids of bugs; default: all that the kill matrix found')
    .option('--budget <duration>', 'time limit for each plan', '20s')
    .action((ids: string[], options: ZooShrinkOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./zoo-shrink-command.ts')).zooShrinkCommand(ids, options, shell),
        options,
      ),
    );
  output(zoo.command('run'))
    .description(
      'plant bugs and find each with a run that was chosen for it; default: all that have one',
    )
    .argument('[ids...]', 'ids of bugs; see list')
    .option('--world <name>', worldNames.join(', '), 'simulation')
    .option('--times <count>', 'how many tries; on real servers')
    .action((ids: string[], options: ZooOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./zoo-command.ts')).zooCommand(ids, options, shell),
        options,
      ),
    );
}
