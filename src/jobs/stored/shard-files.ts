/** What a shard stores beside its report, so that `umpire merge` can judge all shards as one job. */

import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { umpireVersion } from '../../build/umpire-version.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import { followLatest } from '../../harness/store/latest-run.ts';
import { upgradeTexts } from '../../harness/store/migrations/result.ts';
import { outsideOf } from '../../harness/store/plan-origin.ts';
import { JOB_SHAPE, RUN_LINE } from '../../harness/store/run-lines.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import {
  parseStored,
  parseStoredLines,
  type StoredFormat,
} from '../../harness/support/stored-format.ts';
import type { Traits } from '../engine/testbed.ts';
import type { KeptRun, PortfolioRun } from '../runs/tally.ts';
import { loadRun, withSystemRecords } from './stored-run.ts';

/** Version 2 may name a user's system. */
const FORMAT: StoredFormat = { name: 'a shard', version: 2, shape: JOB_SHAPE };
const ABOUT = 'shard.json';
const RUNS = 'runs.ndjson';

/** The options of the command, as text. `file` names a test file, and `bin` a node of Maelstrom. */
export type JobOptions = Readonly<Record<string, string | undefined>>;

export interface ShardAbout {
  /** See `codeOf`. */
  readonly code: string;
  readonly commit: string | null;
  /** With the seed and the shard. */
  readonly options: JobOptions;
}

export interface StoredShard extends ShardAbout {
  readonly umpireVersion?: string | null;
  readonly path: string;
  readonly runs: readonly PortfolioRun[];
}

export function writeShard(
  directory: RunDirectory,
  about: ShardAbout,
  runs: readonly PortfolioRun[],
): void {
  directory.write(RUNS, runs.map((run) => `${toJson(run)}\n`).join(''));
  // A directory that has this file is complete.
  directory.write(
    ABOUT,
    `${toJson({ v: FORMAT.version, umpireVersion: umpireVersion(), ...about }, 1)}\n`,
  );
  directory.sign(ABOUT);
}

/** The shards in these directories and below them. Links are not followed, so that `latest` does not count twice. */
export function readShards(paths: readonly string[]): StoredShard[] {
  const found = paths.map(followLatest).flatMap((path) => {
    const shards = statSync(path, { throwIfNoEntry: false })?.isDirectory()
      ? directoriesBelow(path)
      : [];
    if (shards.length > 0) return shards;
    throw new HarnessError(
      'no-shard',
      `${path} contains no results of a shard`,
      'name directories into which --shard wrote its results',
    );
  });
  return [...new Set(found)].sort().map(readShard);
}

function directoriesBelow(path: string): string[] {
  if (existsSync(join(path, ABOUT))) return [path];
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .flatMap(({ name }) => directoriesBelow(join(path, name)));
}

function readShard(path: string): StoredShard {
  const file = join(path, ABOUT);
  const about = parseStored<ShardAbout>(readFileSync(file), file, FORMAT);
  const runsFile = join(path, RUNS);
  const runs = parseStoredLines<PortfolioRun>(readFileSync(runsFile, 'utf8'), runsFile, RUN_LINE);
  return { ...about, path, runs: runs.map(upgradeLine) };
}

/** A walk through a model has no result. */
const upgradeLine = (run: PortfolioRun): PortfolioRun =>
  run.result === undefined ? run : { ...run, result: upgradeTexts(run.result) };

/** The file that describes a shard. */
export const shardFile = ({ path }: StoredShard): string => join(path, ABOUT);

/** The runs that the shard stored in full. `job` is a plan of the shard's job. */
export function keptRunsOf({ path, runs }: StoredShard, job: Plan, traits?: Traits): KeptRun[] {
  const folder = join(path, 'runs');
  if (!existsSync(folder)) return [];
  const indexOf = new Map(runs.map(({ index, result }) => [result.planHash, index] as const));
  return readdirSync(folder).flatMap((name) => {
    const { plan, result, recording } = withSystemRecords(loadRun(join(folder, name)), traits);
    const index = indexOf.get(result.planHash);
    // The merged run would be signed as the user's own, so its plan would run without consent.
    const own = job.workloadParams.bin === undefined ? plan : withProgramOf(job, plan);
    if (toJson(outsideOf(own)) !== toJson(outsideOf(job))) {
      throw new HarnessError(
        'plan-foreign',
        `the plan of ${join(folder, name)} names commands or files that its shard does not name`,
        'name directories into which --shard wrote its results',
      );
    }
    return index === undefined ? [] : [{ index, plan: own, result, recording }];
  });
}

/** A node of Maelstrom has another absolute path on each machine. */
function withProgramOf({ workloadParams: { bin = '', args = '' } }: Plan, plan: Plan): Plan {
  return { ...plan, workloadParams: { ...plan.workloadParams, bin, args } };
}
