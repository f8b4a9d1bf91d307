/** The arguments and options of `umpire evidence`. */
import type { Command } from 'commander';
import { type Act, type OutputOptions, output } from '../../shared/declaration.ts';
import type { EvidenceOptions } from './evidence-command.ts';

export function declareEvidence(program: Command, act: Act): void {
  output(program.command('evidence'))
    .description('run the experiments behind the claims and save the results')
    .argument('[ids...]', 'claim ids; default: all claims that have an experiment in this world')
    .option('--world <name>', 'simulation, process, container or measure', 'simulation')
    .option('--seed <hex>', 'random seed; default: random')
    .option('--time-limit <duration>', 'length of the workload phase of one run, such as 30s')
    .option('--budget <duration>', 'time to spend on additional runs of each workload')
    .option('--evidence <directory>', 'where the results are saved; default: store/evidence')
    .action((ids: string[], options: EvidenceOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./evidence-command.ts')).evidenceCommand(ids, options, shell),
        options,
      ),
    );
}
