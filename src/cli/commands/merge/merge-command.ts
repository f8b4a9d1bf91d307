/** `umpire merge`: one verdict and one report from the shards of a job, as if one process had run all of it. */

import { HarnessError } from '../../../harness/harness-error.ts';
import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import { judgePortfolio } from '../../../harness/runner/jobs.ts';
import { createRunDirectory } from '../../../harness/store/store.ts';
import { keptRunsOf, readShards, type StoredShard } from '../../../pipeline/stored/shard-files.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import { conformanceSummary } from '../../shared/output/conformance-text.ts';
import { printSummary, summarizeMany } from '../../shared/output/outcome.ts';
import { againCommands, parseRunOptions, type RunOptions } from '../../shared/run-options.ts';
import type { Shell } from '../../shared/shell.ts';
import { noteOtherVersion } from '../../shared/stored/other-version.ts';
import { writePortfolioSummary } from '../campaign/portfolio-summary.ts';

export async function mergeCommand(paths: readonly string[], shell: Shell): Promise<number> {
  const shards = readShards(paths);
  const options = commonOptions(shards);
  noteOtherVersion(
    shell,
    shards[0]?.umpireVersion,
    'The runs keep their verdicts, but this version may ask for more runs.',
  );
  for (const line of missingShards(shards)) shell.progress.line(line);
  const request = parseRunOptions(options, faultKindsOf(zookeeper));
  const runs = shards.flatMap((shard) => shard.runs);
  const many = await judgePortfolio(request, runs, shards.flatMap(keptRunsOf), shell);
  for (const line of conformanceSummary(many.results)) shell.progress.line(line);
  const directory = createRunDirectory(shell.options.out, 'simulation-portfolio', Date.now());
  const asked = {
    name: 'simulation portfolio',
    seed: request.seed,
    commit: shards[0]?.commit ?? null,
    startedMs: many.results.reduce(
      (least, { date }) => Math.min(least, Date.parse(date)),
      Date.now(),
    ),
    again: againCommands(options, request.seed),
  };
  const summary = summarizeMany(directory, asked, many);
  writePortfolioSummary(directory, many, summary, { options, ...asked });
  return printSummary(shell, summary);
}

/** The options of the whole job. Shards of different jobs, or of different code, cannot be merged. */
function commonOptions(shards: readonly StoredShard[]): RunOptions {
  const [first, ...others] = shards as readonly [StoredShard, ...StoredShard[]];
  const wholeOf = ({ options }: StoredShard): RunOptions => {
    const { shard: _, ...whole } = options;
    return whole;
  };
  const jobOf = (shard: StoredShard): string =>
    JSON.stringify([countOf(shard), ...Object.entries(wholeOf(shard)).sort()]);
  for (const other of others) {
    if (other.code !== first.code) {
      throw new HarnessError(
        'mixed-versions',
        `${first.path} and ${other.path} come from different versions of Umpire`,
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
