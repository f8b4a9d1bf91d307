/** Gives the shards of a job one verdict and one report, as if one process had run all of it. */

import { createRunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { seriesOf } from '../plans/series.ts';
import { judgePortfolio } from '../runs/run-series.ts';
import { type JobOptions, keptRunsOf, type StoredShard } from '../stored/shard-files.ts';
import type { Summary } from '../summary/summary.ts';
import { type Job, summarizeJob } from './job.ts';
import type { JobHost } from './job-context.ts';
import { withTestbed } from './job-context.ts';
import { Triage } from './triage.ts';

/** `job` is made from the `commonOptions` of the shards. */
export async function merge(
  shards: readonly StoredShard[],
  job: Job,
  given: JobHost,
): Promise<Summary> {
  const context = withTestbed(given, job.testbed);
  for (const line of missingShards(shards)) context.progress.line(line);
  const plan = await (await seriesOf(job.request, 'simulation', context)).planAt(0);
  const runs = shards.flatMap((shard) => shard.runs);
  const kept = shards.flatMap((shard) => keptRunsOf(shard, plan, job.testbed.traits));
  const judged = await judgePortfolio(job.request, runs, kept, context);
  const many = await new Triage(job.argumentsFor, context).finish(judged);
  const directory = createRunDirectory(context.out, `${job.name}-portfolio`, Date.now());
  const startedMs = many.results.reduce(
    (least, { date }) => Math.min(least, Date.parse(date)),
    Date.now(),
  );
  return summarizeJob(
    job,
    many,
    directory,
    { commit: shards[0]?.commit ?? null, startedMs },
    context,
  );
}

/** The options of the whole job. Shards of different jobs, or of different code, cannot be merged. */
export function commonOptions(shards: readonly StoredShard[]): JobOptions {
  const [first, ...others] = shards as readonly [StoredShard, ...StoredShard[]];
  const wholeOf = ({ options }: StoredShard): JobOptions => {
    const { shard: _, ...whole } = options;
    return whole;
  };
  const jobOf = (shard: StoredShard): string =>
    JSON.stringify([countOf(shard), ...Object.entries(wholeOf(shard)).sort()]);
  for (const other of others) {
    if (other.code !== first.code) {
      throw new HarnessError(
        'mixed-versions',
        `${first.path} and ${other.path} come from different versions of Umpire or of the tested code`,
        'run all shards with the same version',
        `their commits are ${first.commit ?? 'unknown'} and ${other.commit ?? 'unknown'}`,
      );
    }
    if (jobOf(other) === jobOf(first)) continue;
    throw new HarnessError(
      'mixed-jobs',
      `${first.path} and ${other.path} are shards of different jobs`,
      'name the shards of one job',
      `their options are ${JSON.stringify(first.options)} and ${JSON.stringify(other.options)}`,
    );
  }
  return wholeOf(first);
}

const countOf = ({ options }: StoredShard): number => Number(options.shard?.split('/')[1]);

function missingShards(shards: readonly StoredShard[]): string[] {
  const count = countOf(shards[0] as StoredShard);
  const present = new Set(shards.map(({ options }) => options.shard));
  return Array.from({ length: count }, (_, index) => `${index + 1}/${count}`)
    .filter((shard) => !present.has(shard))
    .map((shard) => `✕ shard ${shard} is missing`);
}
