/** The request for the main job, and one entry of its list of runs. */

import type { Plan, Workload } from '../../../harness/index.ts';
import type { ComparedStep, ModelRun } from '../../../harness/judge/job-result.ts';
import type { FinishedRun } from '../../../harness/runner/context.ts';
import type { RunRequest } from '../../../harness/runner/plan-run.ts';
import type { WorldName } from '../../../harness/world/world.ts';

export interface JobRequest extends RunRequest {
  /** Only the part of the job that runs in this world. Default: the simulation and real servers. */
  readonly world?: WorldName | undefined;
  /** Only the plans and patterns that come from models. `maxRuns` is then the number of behaviours of ZAB in each world. */
  readonly isFromModel?: boolean;
}

/** The input for drawing plans of the job. */
export interface Draw extends Pick<RunRequest, 'seed' | 'zoo'> {
  readonly world: WorldName;
  readonly workloads: ReadonlyMap<string, Workload>;
}

export interface ListedRun {
  readonly plan: Plan;
  /** For the output of a run on real servers. */
  readonly name?: string;
  /** What this host cannot do of the run. */
  readonly note?: string;
  /** Present if the plan is a behaviour of a model. */
  readonly model?: {
    readonly name: 'ZAB' | 'CAP';
    compare(run: FinishedRun): readonly ComparedStep[];
  };
}

const seedPrefixes = {
  zab: '00a',
  cap: '00b',
  mixed: '00c',
  grid: '00d',
  tree: '00e',
  production: '009',
  rejoin: '008',
  stale: '007',
  protocol: '00f',
} as const;

/** No seed of a portfolio goes on after a dash and two zeros. */
export function seedOf(seed: string, group: keyof typeof seedPrefixes, index: number): string {
  return `${seed}-${seedPrefixes[group]}${index.toString(16)}`;
}

export function compareWithModel({ model }: ListedRun, run: FinishedRun): ModelRun[] {
  if (model === undefined) return [];
  const { world, nodes, seed, verdict } = run.result;
  return [{ model: model.name, world, nodes, seed, verdict, steps: model.compare(run) }];
}
