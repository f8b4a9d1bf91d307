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
    .description(
      'plant each bug and search for it with the plans of the full job; all bugs take about an hour',
    )
    .argument('[ids...]', 'bug ids; see `umpire list zoo`')
    .option('--budget <duration>', 'time limit for each bug; default: none')
    .option('--runs <count>', 'maximum number of runs for each bug; default: all plans of the job')
    .option('--seed <hex>', 'random seed of the plans', '1')
    .option(
      '--workload <names>',
      'run only these workloads; default: the workloads of the main job',
    )
    .option('--nemesis <names>', 'inject only these faults; default: all')
    .option('--nodes <count>', 'number of servers in each ensemble; default: random')
    .option('--resume', 'keep the earlier results and continue where the last search stopped')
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
      'generate random mutants of the server and client, and count how many the default plans detect; takes about half an hour',
    )
    .option('--count <count>', 'number of mutants', '100')
    .option('--seed <hex>', 'random seed of the mutants and the plans; default: random')
    .option(
      '--path <prefix>',
      'mutate only files whose path starts with this prefix, such as src/server/core/zab',
    )
    .option('--runs <count>', 'simulate only this many random plans; default: all plans of the job')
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
    .description(
      'shrink a failing plan for each bug, and print the resulting size and the time taken',
    )
    .argument('[ids...]', 'bug ids; default: all bugs that the kill matrix found')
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
      'plant bugs and detect each with a run that is known to expose it; default: all bugs that have such a run',
    )
    .argument('[ids...]', 'bug ids; see `umpire list zoo`')
    .option('--world <name>', worldNames.join(', '), 'simulation')
    .option('--times <count>', 'number of attempts on real servers')
    .action((ids: string[], options: ZooOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./zoo-command.ts')).zooCommand(ids, options, shell),
        options,
      ),
    );
}
