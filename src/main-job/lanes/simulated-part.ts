/** The simulated part of the main job: its list of runs, and the self-check. */

import { formatCount } from '../../base/counted.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import type { Observation } from '../../harness/tolerance/observation.ts';
import { observationsOf } from '../../harness/tolerance/pattern-fault.ts';
import { Meter } from '../../jobs/engine/meter.ts';
import type { FinishedRun } from '../../jobs/engine/run-context.ts';
import type { WorkerPool } from '../../jobs/engine/worker-pool.ts';
import { type NumberedTask, portfolioPlansOf } from '../../jobs/plans/series.ts';
import { runAll } from '../../jobs/runs/run-all.ts';
import { type CheckedItem, type SelfCheckRuns, selfCheck } from '../../jobs/runs/self-check.ts';
import { type PortfolioTally, portfolioRun, Tally } from '../../jobs/runs/tally.ts';
import type { ZooKeeperEngine } from '../../systems/zookeeper/engine.ts';
import {
  isOfGroup,
  type JobRequest,
  type JobScenario,
} from '../../systems/zookeeper/scenarios/job-scenario.ts';
import type { DrawnRun, ListedRun } from '../list/default-plans.ts';
import type { Lane } from './lane.ts';

export interface SimulatedWork {
  readonly request: JobRequest;
  /** The job has to do these runs. */
  readonly listed: readonly ListedRun[];
  /** It also has to do those that the results of the listed ones make necessary. */
  readonly completing: (results: readonly RunResult[]) => readonly ListedRun[];
  /** These follow while a budget lasts. */
  readonly more: Iterable<ListedRun>;
  /** Undefined if the job has no self-check. */
  readonly checks: SelfCheckRuns | undefined;
  readonly pool: WorkerPool<ZooKeeperEngine>;
}

export interface SimulatedPart {
  readonly checked: readonly CheckedItem[];
  readonly tally: PortfolioTally;
  /** The seeds of the runs that reach their goals only by chance. */
  readonly byChance: ReadonlySet<RunResult['seed']>;
  /** The runs whose steps the report compares with a model. Their recordings are not read yet. */
  readonly shown: readonly (readonly [JobScenario, FinishedRun])[];
  readonly observations: readonly Observation[];
}

type Task = NumberedTask & DrawnRun & Pick<ListedRun, 'part'> & { readonly isLazy: true };

/** Each planted bug of the self-check takes as long as this many random plans. */
const CANARY_WEIGHT = 14;
/** So many runs at the beginning take twice their usual time, because V8 has not optimized the engine yet. */
const COLD_RUNS = 20;
/** The self-check has its turn after so many runs, when each part has had two turns. */
const SELF_CHECK_AFTER = 18;

export async function runSimulatedPart(work: SimulatedWork, lane: Lane): Promise<SimulatedPart> {
  const { request, completing, more, checks, pool } = work;
  const listed = [...work.listed];
  const results: RunResult[] = [];
  const checksWeight = CANARY_WEIGHT * (checks?.bugs.length ?? 0);
  const weightOf = ({ part }: ListedRun, index: number): number =>
    index < COLD_RUNS ? 2 * part.weight : part.weight;
  const weight = listed.map(weightOf).reduce((sum, one) => sum + one, checksWeight);
  const meter = new Meter(lane.context, weight, request.isFromModel ? 0 : request.budgetMs);
  const { context } = meter;
  const { progress } = context;
  const { isTwice } = await portfolioPlansOf(request, context);
  const tally = new Tally(request.workloads);
  const byChance = new Set<string>();
  const shown: [JobScenario, FinishedRun][] = [];
  const observations: Observation[] = [];
  let checked: readonly CheckedItem[] = [];
  let begun = 0;
  let hasWalk = false;

  /** The report shows the steps of the CAP model, of the first walk and of the duel. */
  function isShown({ plan, scenario }: DrawnRun): boolean {
    if (!isOfGroup('zab', plan.seed))
      return isOfGroup('duel', plan.seed) || scenario?.model !== undefined;
    const isFirst = !hasWalk;
    hasWalk = true;
    return isFirst;
  }

  function* tasks(runs: Iterable<ListedRun>): Generator<Task> {
    for (const run of runs) {
      if (lane.isOver) return;
      const [index, drawn, { part }] = [begun++, run.draw(), run];
      const total = index < listed.length ? ` of ${listed.length}` : '';
      meter.step(weightOf(run, index));
      progress.update(`run ${formatCount(begun)}${total}, ${part.name}`);
      const keep = isShown(drawn) ? 'always' : 'unless-pass';
      yield {
        ...drawn,
        index,
        part,
        keep,
        isLazy: true,
        isTwice: !drawn.patterns && isTwice(index),
      };
    }
  }

  async function simulate(runs: Iterable<ListedRun>): Promise<void> {
    for await (const run of runAll(tasks(runs), { world: 'simulation', pool }, context)) {
      const { task, result, recording } = run;
      const { index, part, scenario, patterns } = task;
      lane.addTime(part.name, result.durationMs);
      if (patterns !== undefined) {
        observations.push(...observationsOf(patterns, result));
        // Of these runs only the failures count among those of the job.
        if (!isFailure(result)) continue;
      }
      if (part.isByChance) byChance.add(result.seed);
      tally.add(portfolioRun(index, run));
      results.push(result);
      context.onResult?.(result);
      if (recording === undefined) continue;
      if (scenario && task.keep === 'always') shown.push([scenario, { ...run, recording }]);
      const isStored = shown[0]?.[1].result === result || result.verdict !== 'pass';
      if (isStored) tally.keep({ ...run, index, recording });
    }
  }

  async function check(runs: SelfCheckRuns): Promise<void> {
    meter.step(checksWeight);
    checked = (await lane.timed('self-check', () => selfCheck(runs, pool, context))).items;
    for (const { name, passed, text } of checked) {
      if (passed) progress.detail?.(`✓ self-check ${name}: ${text}`);
      else progress.line(`✕ self-check ${name}: ${text}`);
    }
  }

  try {
    const first = checks === undefined ? 0 : SELF_CHECK_AFTER;
    await simulate(listed.slice(0, first));
    if (checks !== undefined && !lane.isOver) await check(checks);
    await simulate(listed.slice(first));
    const last = lane.isOver ? [] : completing(results);
    listed.push(...last);
    await simulate(last);
    await simulate(more);
  } catch (error) {
    if (!context.signal.aborted) throw error;
  }
  for (const part of new Set(listed.map((run) => run.part))) {
    const count = (from: number) => listed.slice(from).filter((run) => run.part === part).length;
    if (count(begun) > 0) lane.leftOut.push(`${part.name} (${count(begun)} of ${count(0)})`);
  }
  if (checks !== undefined && checked.length === 0) lane.leftOut.push('self-check');
  const closed = tally.close({ coverage: 0, planned: begun });
  return { checked, tally: closed, byChance, shown, observations };
}
