/**
 * `umpire campaign` queues simulated runs in Redis, and collects what `umpire worker` processes on any machines answer. The
 * result is that of one process. A campaign that was stopped goes on with the same id.
 */

import { randomBytes } from 'node:crypto';
import type { Campaign } from '../../../harness/campaign/campaign.ts';
import {
  type CampaignFiles,
  createCampaign,
  findCampaign,
} from '../../../harness/campaign/files.ts';
import { closeRedis, openRedis } from '../../../harness/campaign/redis.ts';
import { type CampaignWatcher, conduct } from '../../../harness/campaign/simulate.ts';
import { codeVersion } from '../../../harness/runner/code-version.ts';
import type { PortfolioRun } from '../../../harness/runner/tally.ts';
import { shellWord } from '../../../harness/shell-word.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { shownPath } from '../../../pipeline/host.ts';
import { parseCount, randomSeed } from '../../shared/arguments.ts';
import { DEFAULT_STORE } from '../../shared/defaults.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { printSummary, summarizeMany } from '../../shared/output/outcome.ts';
import { commandWithOptions } from '../../shared/run-options.ts';
import type { Shell } from '../../shared/shell.ts';
import {
  type CampaignRunOptions,
  campaignCommandLine,
  campaignRuns,
  onlyCampaignRunOptions,
} from './campaign-runs.ts';
import { oneRunCommand, writePortfolioSummary } from './portfolio-summary.ts';
import { conductWalks, walkPlan } from './walk-campaign.ts';

export interface CampaignOptions extends CampaignRunOptions {
  readonly redis?: string;
  readonly id?: string;
  readonly batch?: string;
}

const DEFAULT_REDIS = 'redis://127.0.0.1:6379';

/** The variable keeps a password out of the list of processes. */
export function redisUrl({ redis }: { readonly redis?: string }): string {
  return redis ?? process.env.REDIS_URL ?? DEFAULT_REDIS;
}

export async function campaignCommand(options: CampaignOptions, shell: Shell): Promise<number> {
  const say = (line: string): void => shell.progress.line(line);
  const batchSize = parseCount(options.batch ?? '10', '--batch', 1, 1_000);
  const redis = await openRedis(redisUrl(options), say, shell.signal);
  try {
    const files = await openCampaign(options, shell);
    const { directory, campaign } = files;
    const { id, options: stored, startedMs, commit } = campaign;
    const { out } = shell.options;
    const place = out === DEFAULT_STORE ? '' : ` --out ${shellWord(out)}`;
    const server = options.redis === undefined ? '' : ` --redis ${shellWord(redis.shown)}`;
    const again = commandWithOptions({}, `campaign --id ${id}${server}${place}`);
    say(`Campaign ${id} at ${redis.shown}, results in ${shownPath(directory.path)}`);
    say(`  to go on after a stop: ${again}`);
    if (stored.model !== undefined) {
      return await conductWalks(files, batchSize, redis, again, shell);
    }
    const runs = await campaignRuns(stored, shell);
    const watcher = new LiveProgress(shell);
    const { many, failed } = await conduct(files, runs, batchSize, redis, watcher, shell);
    for (const line of conformanceSummary(many.results)) say(line);
    const alone = [...failed.keys()].map((index) => oneRunCommand(stored, index));
    const asked = {
      ...{ name: `campaign ${id}`, seed: stored.seed ?? '', commit, startedMs },
      again: [...new Set([...(many.isInterrupted ? [again] : alone), campaignCommandLine(stored)])],
    };
    const summary = summarizeMany(directory, asked, many);
    writePortfolioSummary(directory, many, summary, { options: stored, commit, startedMs });
    return printSummary(shell, summary);
  } finally {
    closeRedis(redis);
  }
}

async function openCampaign(options: CampaignOptions, shell: Shell): Promise<CampaignFiles> {
  const { id = randomBytes(4).toString('hex') } = options;
  if (!/^[\w.-]{1,64}$/.test(id)) {
    throw new UsageError({
      code: 'bad-id',
      what: `--id ${JSON.stringify(id)} cannot be the id of a campaign.`,
      next: 'Use up to 64 letters, digits, dots, dashes and underscores.',
    });
  }
  const given = onlyCampaignRunOptions(options);
  const code = await codeVersion(shell);
  const found = findCampaign(shell.options.out, id);
  if (found !== undefined) {
    refuseOthers(found.campaign, given, code);
    return found;
  }
  const asked = { seed: randomSeed(), ...given };
  // Wrong options fail before the campaign is stored.
  if (given.model === undefined) await campaignRuns(asked, shell);
  else walkPlan(asked);
  const startedMs = Date.now();
  return createCampaign(shell.options.out, {
    ...{ id, code, commit: shell.commit, startedMs },
    options: { ...asked },
  });
}

/** All runs of a campaign must come from the same options and the same code. */
function refuseOthers(campaign: Campaign, given: CampaignRunOptions, code: string): void {
  const differs = Object.entries(given).filter(([name, text]) => campaign.options[name] !== text);
  if (differs.length > 0) {
    throw new UsageError({
      code: 'other-campaign',
      what: `Campaign ${campaign.id} was started with other options.`,
      why: `It runs: ${campaignCommandLine(campaign.options)}`,
      next: 'Leave the options out to go on with it, or choose another --id.',
    });
  }
  if (campaign.code === code) return;
  throw new UsageError({
    code: 'other-code',
    what: `Campaign ${campaign.id} was started by another version of Umpire.`,
    why: `Its code is ${campaign.code}, commit ${campaign.commit ?? 'unknown'}. This code is ${code}.`,
    next: 'Go back to that version, or start a new campaign with another --id.',
  });
}

/** One line with the state of the campaign, and one that stays for each violation. */
class LiveProgress implements CampaignWatcher {
  readonly #shell: Shell;
  readonly #startedMs = performance.now();
  #before: number | undefined;
  #total = 0;
  #runs = 0;
  #operations = 0;
  #violations = 0;

  constructor(shell: Shell) {
    this.#shell = shell;
  }

  add(runs: readonly PortfolioRun[], total: number): void {
    if (this.#before === undefined && runs.length > 0) {
      const what = runs.length === total ? 'complete' : 'continued';
      this.#shell.progress.line(
        `The campaign is ${what}: ${runs.length} of ${total} runs were stored`,
      );
    }
    this.#total = total;
    this.#runs += runs.length;
    this.#before ??= runs.length;
    for (const { index, operations, result } of runs) {
      this.#operations += operations;
      if (result.verdict !== 'violation') continue;
      this.#violations++;
      this.#shell.progress.line(`✕ run ${index + 1}: ${result.sentence}`);
    }
  }

  show(workers: number | undefined): void {
    const done = this.#runs - (this.#before ?? 0);
    const leftMs = ((performance.now() - this.#startedMs) / done) * (this.#total - this.#runs);
    const left = done === 0 ? '' : `${Math.ceil(leftMs / 60_000)} min left · `;
    const helpers =
      workers === 0
        ? `no worker yet: ${commandWithOptions({}, 'worker')}`
        : `${workers ?? 'uncounted'} workers`;
    this.#shell.progress.update(
      `${left}${this.#runs} of ${this.#total} runs · ${this.#violations} violations · ` +
        `${this.#operations} operations · ${helpers}`,
    );
  }
}
