/** The arguments and options of `umpire campaign`. */

import type { Command } from 'commander';
import {
  type Act,
  type OutputOptions,
  output,
  redisOption,
  triage,
} from '../../shared/declaration.ts';
import { addOnUse } from '../../shared/lazy-options.ts';
import type { QueueOptions } from './campaign-command.ts';
import type { CampaignRunOptions } from './campaign-runs.ts';

export function declareCampaign(program: Command, act: Act): void {
  const campaign = triage(output(program.command('campaign')));
  addOnUse(campaign, async () => {
    const { campaignRunOptions } = await import('./campaign-runs.ts');
    for (const [flags, about] of campaignRunOptions) campaign.option(flags, about);
  });
  queueOptions(campaign)
    .description('distribute simulated runs to `umpire worker` processes on several machines')
    .argument('[file]', "a test file; default: Umpire's ZooKeeper server")
    .action(
      (file: string | undefined, options: CampaignRunOptions & QueueOptions & OutputOptions) =>
        act(
          async (shell) =>
            (await import('./campaign-command.ts')).campaignCommand(file, options, shell),
          options,
        ),
    );
}

export function queueOptions(command: Command): Command {
  return command
    .option(...redisOption)
    .option('--id <name>', 'name of the campaign; an existing campaign is resumed; default: random')
    .option('--batch <count>', 'number of runs that a worker takes at a time', '10');
}
