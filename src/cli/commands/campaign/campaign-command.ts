/**
 * `umpire campaign` queues simulated runs in Redis, and collects what `umpire worker` processes on any machines answer. The
 * result is that of one process. A campaign that was stopped goes on with the same id.
 */

import { randomBytes } from 'node:crypto';
import { counted, formatCount } from '../../../base/counted.ts';
import { commandLine } from '../../../build/installation.ts';
import { nameOfPlan } from '../../../harness/plan/printed-seed.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import type { Campaign } from '../../../jobs/campaign/campaign.ts';
import { type CampaignFiles, createCampaign, findCampaign } from '../../../jobs/campaign/files.ts';
import { closeRedis, openRedis } from '../../../jobs/campaign/redis.ts';
import { type CampaignWatcher, conduct } from '../../../jobs/campaign/simulate.ts';
import type { RunContext } from '../../../jobs/engine/run-context.ts';
import { codeVersion } from '../../../jobs/runs/code-version.ts';
import type { PortfolioRun } from '../../../jobs/runs/tally.ts';
import type { JobOptions } from '../../../jobs/stored/shard-files.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { summarizeJob } from '../../../jobs/tasks/job.ts';
import { withTestbed } from '../../../jobs/tasks/job-context.ts';
import { Triage } from '../../../jobs/tasks/triage.ts';
import { parseCount } from '../../shared/arguments.ts';
import { DEFAULT_STORE } from '../../shared/defaults.ts';
import { storedOptions } from '../../shared/jobs/maelstrom-job.ts';
import {
  type MaelstromOptions,
  parseMaelstromOptions,
} from '../../shared/jobs/maelstrom-options.ts';
import { moduleOf, storedJob } from '../../shared/jobs/stored-job.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import { commandWithOptions } from '../../shared/run-options.ts';
import { isSeedGiven, randomSeed } from '../../shared/seed-argument.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
import {
  type CampaignRunOptions,
  type CampaignWork,
  campaignCommandLine,
  campaignRuns,
  onlyCampaignRunOptions,
} from './campaign-runs.ts';
import { conductWalks, describeWorkers, walkPlan } from './walk-campaign.ts';

export interface QueueOptions {
  readonly redis?: string;
  readonly id?: string;
  readonly batch?: string;
}

const DEFAULT_REDIS = 'redis://127.0.0.1:6379';

/** The variable keeps a password out of the list of processes. `REDIS_URL` would name the server of an application. */
export function redisUrl({ redis }: { readonly redis?: string }): string {
  return redis ?? process.env.UMPIRE_REDIS_URL ?? DEFAULT_REDIS;
}

export function campaignCommand(
  file: string | undefined,
  options: CampaignRunOptions & QueueOptions,
  shell: Shell,
): Promise<number> {
  return coordinate({ ...onlyCampaignRunOptions(options), ...(file && { file }) }, options, shell);
}

export function maelstromCampaign(
  options: MaelstromOptions & QueueOptions,
  shell: Shell,
): Promise<number> {
  // Plans name the node by its absolute path, and workers must draw the same plans.
  const { bin } = parseMaelstromOptions({ ...options, world: 'simulation' }, []).params;
  return coordinate({ ...storedOptions(options), bin }, options, shell);
}

async function coordinate(given: JobOptions, options: QueueOptions, shell: Shell): Promise<number> {
  const say = (line: string): void => shell.progress.line(line);
  const batchSize = parseCount(options.batch ?? '10', '--batch', 1, 1_000);
  const redis = await openRedis(redisUrl(options), say, shell.signal);
  try {
    const [files, runs] = await openCampaign(given, options, shell);
    const { directory, campaign } = files;
    const { id, options: stored, startedMs, commit } = campaign;
    const { out } = shell.options;
    const place = out === DEFAULT_STORE ? '' : ` --out ${shellWord(out)}`;
    const server = options.redis === undefined ? '' : ` --redis ${shellWord(redis.shown)}`;
    const again = commandWithOptions({}, `campaign --id ${id}${server}${place}`);
    say(`Campaign ${id} at ${redis.shown}, results in ${shownPath(directory.path)}`);
    say(`  to go on after a stop: ${again}`);
    if (runs === undefined) return await conductWalks(files, batchSize, redis, again, shell);
    const module = moduleOf(stored);
    const { plans, job, testbed } = runs;
    const context = testbed ? withTestbed(shell, testbed) : await withOwnServers(shell);
    const triage = new Triage(job.argumentsFor, context);
    const watcher = new LiveProgress(
      triage.context,
      `worker${module === undefined ? '' : ` ${shellWord(shownPath(module))}`}${server}`,
    );
    const ended = await conduct(
      files,
      runs,
      batchSize,
      redis,
      watcher,
      context,
      triage.context.signal,
    );
    const many = await triage.finish(ended.many);
    const commandFor = async (index: number): Promise<string> =>
      commandLine('replay', job.argumentsFor(nameOfPlan(await plans.planAt(index), 'simulation')));
    const alone = await Promise.all([...ended.failed.keys()].map(commandFor));
    const next = new Set([
      ...(triage.context.signal.aborted ? [again] : alone),
      campaignCommandLine(stored),
    ]);
    const about = { name: `campaign ${id}`, commit, startedMs, again: [...next] };
    return printSummary(shell, summarizeJob(job, many, directory, about, shell));
  } finally {
    closeRedis(redis);
  }
}

/** Walks through a model have no `CampaignWork`. */
async function openCampaign(
  given: JobOptions,
  { id = randomBytes(4).toString('hex') }: QueueOptions,
  shell: Shell,
): Promise<[CampaignFiles, CampaignWork | undefined]> {
  if (!/^[\w.-]{1,64}$/.test(id)) {
    throw new UsageError({
      code: 'bad-id',
      what: `--id ${JSON.stringify(id)} cannot be the id of a campaign.`,
      next: 'Use up to 64 letters, digits, dots, dashes and underscores.',
    });
  }
  const found = findCampaign(shell.out, id);
  if (found !== undefined) refuseOtherOptions(found.campaign, given);
  const options = found?.campaign.options ?? (await withSeed(given, shell));
  // Wrong options fail before the campaign is stored.
  if (options.model !== undefined) walkPlan(options);
  const runs = options.model === undefined ? await campaignRuns(options, shell) : undefined;
  await runs?.check?.();
  const code = await (runs?.code() ?? codeVersion(await withOwnServers(shell)));
  if (found !== undefined) refuseOtherCode(found.campaign, code);
  const campaign = { id, code, commit: shell.commit, startedMs: Date.now(), options };
  return [found ?? createCampaign(shell.out, campaign), runs];
}

/** A test file may have a seed of its own. */
async function withSeed(given: JobOptions, shell: Shell): Promise<Campaign['options']> {
  const seed =
    given.file === undefined ? randomSeed() : (await storedJob(given, shell)).request.seed;
  return { ...given, seed: isSeedGiven(given.seed) ? given.seed : seed };
}

/** All runs of a campaign must come from the same options and the same code. */
function refuseOtherOptions(campaign: Campaign, given: JobOptions): void {
  const differs = Object.entries(given).filter(([name, text]) => campaign.options[name] !== text);
  if (differs.length > 0) {
    throw new UsageError({
      code: 'other-campaign',
      what: `Campaign ${campaign.id} was started with other options.`,
      why: `It runs: ${campaignCommandLine(campaign.options)}`,
      next: 'Leave the options out to go on with it, or choose another --id.',
    });
  }
}

function refuseOtherCode(campaign: Campaign, code: string): void {
  if (campaign.code === code) return;
  throw new UsageError({
    code: 'other-code',
    what: `Campaign ${campaign.id} was started by another version of Umpire or of the tested code.`,
    why: `Its code is ${campaign.code}, commit ${campaign.commit ?? 'unknown'}. This code is ${code}.`,
    next: 'Go back to that version, or start a new campaign with another --id.',
  });
}

/** Shows the state of the campaign. The context gets each result. */
class LiveProgress implements CampaignWatcher {
  readonly #context: RunContext;
  readonly #worker: string;
  #hasBegun = false;
  #hasNamedWorker = false;
  #total = 0;
  #runs = 0;
  #operations = 0;

  /** `worker`: the command that starts a worker for this campaign. */
  constructor(context: RunContext, worker: string) {
    this.#worker = commandWithOptions({}, worker);
    this.#context = context;
  }

  add(runs: readonly PortfolioRun[], total: number): void {
    if (!this.#hasBegun && runs.length > 0) {
      const what = runs.length === total ? 'complete' : 'continued';
      this.#context.progress.line(
        `The campaign is ${what}: ${formatCount(runs.length)} of ${formatCount(total)} runs were stored`,
      );
    }
    this.#total = total;
    this.#runs += runs.length;
    this.#hasBegun = true;
    for (const { operations, result } of runs) {
      this.#operations += operations;
      this.#context.onResult?.(result);
    }
  }

  show(workers: number | undefined): void {
    const { progress } = this.#context;
    if (workers === 0 && !this.#hasNamedWorker) {
      progress.line(`No worker has joined yet. Start one: ${this.#worker}`);
      this.#hasNamedWorker = true;
    }
    progress.update(
      `${formatCount(this.#runs)} of ${counted(this.#total, 'run')} · ${counted(this.#operations, 'operation')} · ${describeWorkers(workers)}`,
      { share: this.#runs / this.#total },
    );
  }
}
