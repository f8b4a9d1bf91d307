/** The arguments and options of `umpire replay`. */

import type { Command } from 'commander';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import {
  type Act,
  type OutputOptions,
  output,
  takingSeed,
  trustOption,
} from '../../shared/declaration.ts';
import type { ReplayOptions } from './replay-command.ts';

export function declareReplay(program: Command, act: Act): void {
  takingSeed(
    output(program.command('replay')),
    'or a run directory, a plan.json file or a playground link',
  )
    .description('repeat a run from its seed or stored plan; a simulated run repeats exactly')
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: the world of the original run, or for a plan file a world that supports the plan`,
    )
    .option(
      '--times <count>',
      'number of attempts on real servers; default: up to 10 for a seed, up to 10 within a minute for a stored violation, otherwise 1',
    )
    .option('--logs', 'print the log output of all nodes, with the time and node of each line')
    .option(
      '--inspect',
      'in simulation: wait for a debugger (Chrome or VS Code) to attach, and disable all time limits',
    )
    .option('--inspect-port <port>', 'debugger port; 0 picks a free port; default: 9229')
    .option('--break-at <time>', 'break in your code at this simulated time, such as 13.4s')
    .option('--node <id>', 'with --break-at: break only in this node')
    .option(...trustOption)
    .action((run: string, words: string[], options: ReplayOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./replay-command.ts')).replayCommand(run, words, options, shell),
        options,
      ),
    );
}
