/** What a campaign runs, as its coordinator and its workers read it from the same options. */

import { register } from '../../../../workloads/register/workload.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { type CampaignRuns, portfolioRuns } from '../../../jobs/campaign/simulate.ts';
import { checkFaults } from '../../../jobs/plans/plan-run.ts';
import { codeVersion } from '../../../jobs/runs/code-version.ts';
import type { JobOptions } from '../../../jobs/stored/shard-files.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { codeOf, type summarizeJob } from '../../../jobs/tasks/job.ts';
import { withTestbed } from '../../../jobs/tasks/job-context.ts';
import { patternRuns } from '../../../main-job/tolerance/pattern-runs.ts';
import { timingOptions } from '../../shared/fault-timing.ts';
import { maelstromLine } from '../../shared/jobs/maelstrom-job.ts';
import { storedJob } from '../../shared/jobs/stored-job.ts';
import { parsePlannedSizes, toleranceArguments } from '../../shared/jobs/tolerance-options.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { commandWithOptions, type RunOptions, runOptions } from '../../shared/run-options.ts';
import { parseSeed } from '../../shared/seed-argument.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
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
  ...['workload', 'nemesis', 'without', 'nodes', 'settings', 'seed', 'runs', 'twice'],
  ...['timeLimit', 'concurrency', 'zoo', ...Object.keys(timingOptions)],
] as readonly (keyof typeof runOptions)[];

/** Flags and explanations. */
export const campaignRunOptions: readonly (readonly [string, string])[] = [
  ...portfolioNames.map((name) => [runOptions[name].flags, runOptions[name].about] as const),
  [
    '--tolerance <sizes>',
    'instead of workloads, run every crash and partition pattern for these ensemble sizes, such as 5..6',
  ],
  ...Object.values(walkOptions),
];

/** Only the options that decide about the runs. */
export function onlyCampaignRunOptions(options: CampaignRunOptions): JobOptions {
  const names: readonly string[] = [...portfolioNames, 'tolerance', ...Object.keys(walkOptions)];
  return Object.fromEntries(Object.entries(options).filter(([name]) => names.includes(name)));
}

export interface CampaignWork extends CampaignRuns {
  /** Tolerance has no job of its own, but is stored and printed like one. */
  readonly job: Parameters<typeof summarizeJob>[0];
  /** Rejects if a fault that the user has named cannot run. */
  check?(): Promise<void>;
  /** See `codeOf`. */
  code(): Promise<string>;
}

/** `ownCopy`: see `storedJob`. */
export async function campaignRuns(
  options: JobOptions,
  shell: Shell,
  ownCopy?: string,
): Promise<CampaignWork> {
  const { tolerance, seed = '', zoo = '', ...others } = options;
  const ofModel = Object.keys(others).find((name) => name in walkOptions);
  if (tolerance === undefined && ofModel !== undefined) {
    throw new UsageError({
      code: 'wrong-usage',
      what: `--${ofModel} is for random walks through a model.`,
      next: 'Name the model too: --model zab.',
    });
  }
  if (tolerance === undefined) return await jobRuns(options, shell, ownCopy);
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
  const command = campaignCommandLine(options);
  const commands = { command, argumentsFor: toleranceArguments(request, true), again: [command] };
  const context = await withOwnServers(shell);
  return {
    ...patternRuns(request, context),
    job: {
      ...{ name: 'tolerance', world: 'simulation', options, ...commands },
      remarksOn: ({ results }) => conformanceSummary(results),
    },
    code: () => codeVersion(context),
  };
}

async function jobRuns(options: JobOptions, shell: Shell, ownCopy?: string): Promise<CampaignWork> {
  const builtIn = ['zoo', 'settings'].find((name) => name in options);
  if (options.file !== undefined && builtIn !== undefined) {
    throw new UsageError({
      code: 'options-apart',
      what: `--${builtIn} does not go with a test file.`,
      next: 'Leave it out.',
    });
  }
  const job = await storedJob(options, shell, ownCopy);
  const { request, testbed, world } = job;
  if (world !== 'simulation' || (request.budgetMs !== undefined && request.maxRuns === undefined)) {
    throw new UsageError({
      code: 'bad-options',
      what: 'A campaign needs a fixed number of simulated runs.',
      next: `Remove \`connect\` and \`budget\` from the options of ${options.file}, or add --runs.`,
    });
  }
  const context = withTestbed(shell, testbed);
  return {
    ...(await portfolioRuns(request, context)),
    job,
    check: () => checkFaults(request, world, context),
    code: () => codeOf(job, shell),
  };
}

/** The command that starts the same campaign. */
export function campaignCommandLine(options: JobOptions): string {
  if (options.bin !== undefined) return maelstromLine(options, 'campaign');
  const words = ['tolerance', ...Object.keys(walkOptions)].flatMap((name) => {
    const value = options[name];
    return value === undefined ? [] : [`--${name} ${shellWord(value)}`];
  });
  const file = options.file === undefined ? [] : [shellWord(options.file)];
  return commandWithOptions(options, ['campaign', ...file, ...words].join(' '));
}
