/** The arguments and options of `umpire maelstrom`. */

import type { Command } from 'commander';
import { type Act, type OutputOptions, output, triage } from '../../shared/declaration.ts';
import type { MaelstromOptions } from '../../shared/jobs/maelstrom-options.ts';
import { addOnUse } from '../../shared/lazy-options.ts';
import type { QueueOptions } from '../campaign/campaign-command.ts';
import { queueOptions } from '../campaign/declare.ts';
import { declareServe } from '../serve/declare.ts';

export function declareMaelstrom(program: Command, act: Act): void {
  const maelstrom = program
    .command('maelstrom')
    .description("test nodes that speak Maelstrom's protocol, in any language");
  const test = triage(output(maelstrom.command('test')));
  addOnUse(test, async () => {
    const { maelstromOptions } = await import('../../shared/jobs/maelstrom-options.ts');
    for (const { flags, about } of Object.values(maelstromOptions)) test.option(flags, about);
  });
  test
    .description('run a workload against your node; arguments after -- go to the node')
    .option('--log-stderr', 'print the standard error output of the nodes')
    .option('--log-net-send', 'show each message when it is sent')
    .option('--log-net-recv', 'show each message when it arrives')
    .option(
      '-n, --node <name>',
      'name of one node; may be repeated',
      (name: string, names?: readonly string[]) => [...(names ?? []), name],
    )
    .argument('[args...]', 'arguments to pass to the node program')
    .action((args: string[], options: MaelstromOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./maelstrom-command.ts')).maelstromCommand(args, options, shell),
        options,
      ),
    );
  const campaign = triage(output(maelstrom.command('campaign')));
  addOnUse(campaign, async () => {
    const { maelstromOptions } = await import('../../shared/jobs/maelstrom-options.ts');
    const { world: _, shard: __, ...taken } = maelstromOptions;
    for (const { flags, about } of Object.values(taken)) campaign.option(flags, about);
  });
  queueOptions(campaign)
    .description(
      'distribute the simulated tests of an umpire/node module to `umpire worker` processes',
    )
    .action((options: MaelstromOptions & QueueOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('../campaign/campaign-command.ts')).maelstromCampaign(options, shell),
        options,
      ),
    );
  declareServe(maelstrom, act, '8080');
  output(maelstrom.command('workloads'))
    .description("list each workload's requests and the replies that a node must send")
    .action((options: OutputOptions) =>
      act(
        async (shell) => (await import('./maelstrom-command.ts')).maelstromWorkloadsCommand(shell),
        options,
      ),
    );
}
