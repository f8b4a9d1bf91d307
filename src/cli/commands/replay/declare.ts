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
    'or a run directory, a plan.json, or a link of the playground',
  )
    .description('repeat a run from its seed or its stored plan; a simulation repeats exactly')
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: where it ran, or one that fits a bare plan`,
    )
    .option(
      '--times <count>',
      'how many times on real servers; default: up to 10 in a minute after a violation, up to 10 for a seed, else 1',
    )
    .option('--logs', 'print the lines of all nodes, each with its time and node')
    .option(
      '--inspect',
      "in simulation: wait for Chrome's or VS Code's debugger, and drop all time limits",
    )
    .option(
      '--inspect-port <port>',
      'the port for the debugger, or 0 for a free one; default: 9229',
    )
    .option(
      '--break-at <time>',
      'stop the debugger in your code at this simulated time, such as 13.4s',
    )
    .option('--node <id>', 'with --break-at: stop only in this node')
    .option(...trustOption)
    .action((run: string, words: string[], options: ReplayOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./replay-command.ts')).replayCommand(run, words, options, shell),
        options,
      ),
    );
}
