/** The request for the main job, and the scenarios of its list. */

import { factsOf } from '../../../harness/facts/facts.ts';
import { generatePlan } from '../../../harness/generate/generator.ts';
import type { Runnable } from '../../../harness/interfaces/runnable.ts';
import type { Scenario } from '../../../harness/interfaces/scenario.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import type { ModelRun } from '../../../harness/judge/job-result.ts';
import type { ComparedStep } from '../../../harness/plan/behaviour.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import type { FinishedRun } from '../../../jobs/engine/run-context.ts';
import type { RunRequest } from '../../../jobs/plans/plan-run.ts';

export interface JobRequest extends RunRequest {
  /** Only the part of the job that runs in this world. Default: the simulation and real servers. */
  readonly world?: WorldName | undefined;
  /** Only the plans and patterns that come from models. `maxRuns` is then the number of behaviours of ZAB in each world. */
  readonly isFromModel?: boolean;
  /** Only the beginning of the list of runs. Default: the full job. */
  readonly isShort?: boolean;
}

/** The input for drawing plans of the job. */
export interface Draw extends Pick<RunRequest, 'seed' | 'zoo'> {
  readonly world: WorldName;
  readonly workloads: ReadonlyMap<string, Runnable>;
}

/** A scenario that gives one run of the job. */
export interface JobScenario extends Scenario {
  /** The seed of the run is that of the job, a dash, and this result of `idOf`. */
  readonly id: string;
  readonly workloads: readonly [string];
  readonly nodes: readonly [number];
  /** Says which part of the run this host cannot do. The job is then not exercised. */
  readonly note?: string;
  /** Present if the scenario is a behaviour of a model that does not run in lockstep. */
  readonly model?: {
    readonly name: 'CAP';
    compare(run: FinishedRun): readonly ComparedStep[];
  };
}

export interface ScenarioPlan {
  readonly scenario: JobScenario;
  readonly plan: Plan;
}

const groups = {
  file: '000',
  generated: '002',
  search: '003',
  duel: '004',
  mutant: '005',
  tolerance: '006',
  stale: '007',
  rejoin: '008',
  production: '009',
  zab: '00a',
  cap: '00b',
  mixed: '00c',
  grid: '00d',
  tree: '00e',
  protocol: '00f',
} as const;

/** No seed of a random plan goes on after a dash and two zeros. So a seed names its group and its place there. */
export function idOf(group: keyof typeof groups, index: number): string {
  return `${groups[group]}${index.toString(16)}`;
}

export const isOfGroup = (group: keyof typeof groups, seed: string): boolean =>
  seed.slice(seed.lastIndexOf('-') + 1).startsWith(groups[group]);

export const isListedId = (id: string): boolean => id.length > 2 && id.startsWith('00');

export function seedOf({ seed }: Pick<Draw, 'seed'>, id: string): string {
  return `${seed}-${id}`;
}

export function planOf(
  scenario: JobScenario,
  draw: Draw,
  { nemesis = [], concurrency = 1, timeLimitMs = 0 }: Partial<JobRequest> = {},
): Plan {
  const workload = draw.workloads.get(scenario.workloads[0]) as Runnable;
  const size = { nodes: scenario.nodes[0], concurrency, timeLimitMs };
  return generatePlan(
    { ...draw, ...size, seed: seedOf(draw, scenario.id), workload, nemesis },
    scenario,
  );
}

export const modelTitles: Readonly<Record<string, string>> = { zab: 'ZAB', paxos: 'Paxos' };

export function compareWithModel({ model, behaviour }: JobScenario, run: FinishedRun): ModelRun[] {
  const { world, nodes, seed, verdict } = run.result;
  const common = { world, nodes, seed, verdict };
  if (model !== undefined) return [{ model: model.name, ...common, steps: model.compare(run) }];
  if (behaviour === undefined) return [];
  const steps = factsOf(run.recording)
    .notes('step')
    .map(({ value }) => value);
  return [
    { model: modelTitles[behaviour.model] as string, title: behaviour.title, ...common, steps },
  ];
}
