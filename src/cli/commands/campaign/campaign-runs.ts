/** What a campaign runs, as its coordinator and its workers read it from the same options. */
import { register } from '../../../../workloads/register/workload.ts';
import { type CampaignRuns, portfolioRuns } from '../../../harness/campaign/simulate.ts';
import { shellWord } from '../../../harness/shell-word.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { patternRuns } from '../../../systems/zookeeper/scenarios/quorum/run-pattern-plans.ts';
import { parseSeed } from '../../shared/arguments.ts';
import {
  commandWithOptions,
  parseRunOptions,
  type RunOptions,
  runOptions,
} from '../../shared/run-options.ts';
import type { Shell } from '../../shared/shell.ts';
import { parsePlannedSizes } from '../tolerance/tolerance-command.ts';
import { walkOptions } from './walk-campaign.ts';

/** With the seed, once it is drawn. */
export interface CampaignRunOptions extends RunOptions {
  /** Sizes of ensembles. */
  readonly tolerance?: string;
  /** See `walkOptions`. */
  readonly model?: string;
  readonly scope?: string;
  readonly steps?: string;
  readonly from?: string;
}

const portfolioNames = [
  ...['workload', 'nemesis', 'nodes', 'settings', 'seed', 'runs', 'twice'],
  ...['timeLimit', 'concurrency', 'zoo'],
] as readonly (keyof typeof runOptions)[];

/** Flags and explanations. */
export const campaignRunOptions: readonly (readonly [string, string])[] = [
  ...portfolioNames.map((name) => [runOptions[name].flags, runOptions[name].about] as const),
  [
    '--tolerance <sizes>',
    'in place of workloads: every pattern of crashes and partitions in ensembles of these sizes, as 5..6',
  ],
  ...Object.values(walkOptions),
];

/** Only the options that decide about the runs. */
export function onlyCampaignRunOptions(options: CampaignRunOptions): CampaignRunOptions {
  const names: readonly string[] = [...portfolioNames, 'tolerance', ...Object.keys(walkOptions)];
  return Object.fromEntries(Object.entries(options).filter(([name]) => names.includes(name)));
}

export async function campaignRuns(
  options: CampaignRunOptions,
  shell: Shell,
): Promise<CampaignRuns> {
  const { tolerance, seed = '', zoo = '', ...others } = options;
  const ofModel = Object.keys(others).find((name) => name in walkOptions);
  if (tolerance === undefined && ofModel !== undefined) {
    throw new UsageError({
      code: 'wrong-usage',
      what: `--${ofModel} is for random walks through a model.`,
      next: 'Name the model too: --model zab.',
    });
  }
  if (tolerance === undefined) return await portfolioRuns(parseRunOptions(options), shell);
  const [other] = Object.keys(others);
  if (other !== undefined) {
    throw new UsageError({
      code: 'wrong-usage',
      what: `--tolerance has no use for the option ${other}.`,
      why: 'The model decides how many runs there are, and which faults they have.',
      next: 'Leave it out. --seed and --zoo are possible.',
    });
  }
  const request = {
    sizes: parsePlannedSizes(tolerance),
    seed: parseSeed(seed),
    zoo: zoo.split(',').filter((id) => id !== ''),
    workload: register,
  };
  return patternRuns(request, shell);
}

/** The command that starts the same campaign. */
export function campaignCommandLine(options: CampaignRunOptions): string {
  const own = ['tolerance', ...Object.keys(walkOptions)] as (keyof CampaignRunOptions)[];
  const words = own.flatMap((name) => {
    return options[name] === undefined ? [] : [`--${name} ${shellWord(String(options[name]))}`];
  });
  return commandWithOptions(options, ['campaign', ...words].join(' '));
}
