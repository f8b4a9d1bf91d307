/** Jobs of many runs: as many as a number or a budget asks for, in one world. */

import { counted, formatCount } from '../../base/counted.ts';
import { usualFaults } from '../../harness/generate/phase-table.ts';
import type { Verdict } from '../../harness/interfaces/result.ts';
import { asWorkload } from '../../harness/interfaces/runnable.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { faultKindsOf } from '../../harness/nemesis/faults.ts';
import { judgeNamedFaults } from '../../harness/nemesis/named-faults.ts';
import { Meter } from '../engine/meter.ts';
import type { RunContext } from '../engine/run-context.ts';
import { checkFaults, type RunRequest } from '../plans/plan-run.ts';
import { type Series, seriesOf, tasksOf } from '../plans/series.ts';
import type { ManyRuns } from './many-runs.ts';
import { type RunAllOptions, runAll } from './run-all.ts';
import {
  type KeptRun,
  type PortfolioRun,
  type PortfolioTally,
  portfolioRun,
  Tally,
} from './tally.ts';

/** One run of twenty reaches the rarest goal. Fewer runs than this may miss it by chance. */
const GOALS_NEED_RUNS = 300;

/** Ends early, with what is known then, when the context's signal aborts. */
export async function runMany(
  request: RunRequest,
  world: WorldName,
  context: RunContext,
): Promise<ManyRuns> {
  await checkFaults(request, world, context);
  const series = await seriesOf(request, world, context);
  return await judgeSeries(
    request,
    series,
    await runSeries(series, request, { world }, context),
    context,
  );
}

export async function runSeries(
  series: Series,
  request: RunRequest,
  options: RunAllOptions,
  context: RunContext,
): Promise<PortfolioTally> {
  const { budgetMs, shard } = request;
  const isSimulated = options.world === 'simulation';
  // A run on real servers cannot be repeated, so all of them are kept.
  const tally = new Tally(request.workloads, isSimulated ? undefined : Infinity);
  const planned = (budgetMs === undefined ? series.total : series.required) / (shard?.count ?? 1);
  const meter = new Meter(context, planned, budgetMs);
  meter.step();
  for await (const run of runAll(tasksOf(series, request), options, meter.context)) {
    const { task, plan, result, recording } = run;
    tally.add(portfolioRun(task.index, run));
    if (recording !== undefined) tally.keep({ ...run, index: task.index, recording });
    context.onResult?.(result);
    meter.step();
    if (!isSimulated) continue;
    // The simulation would refuse the user's program in every other run too.
    if (result.verdict === 'harness-error' && !series.isPortfolio) break;
    meter.context.progress.update(
      `${counted(tally.runs, 'run')} · ${counted(tally.operations, 'operation')} · ${plan.workload} in simulation`,
    );
  }
  return tally.close({ coverage: series.coverage, planned: tally.runs * (shard?.count ?? 1) });
}

/**
 * Judges simulated runs that took place elsewhere, as `runMany` judges the same runs here. Missing runs are a reason
 * against a pass. `failed`: runs that have no result, with the reason.
 */
export async function judgePortfolio(
  request: RunRequest,
  runs: Iterable<PortfolioRun>,
  kept: readonly KeptRun[],
  context: RunContext,
  failed: ReadonlyMap<number, string> = new Map(),
): Promise<ManyRuns> {
  const series = await seriesOf(request, 'simulation', context);
  const { coverage, total } = series;
  const tally = new Tally(request.workloads);
  for (const run of runs) tally.add(run);
  for (const run of kept) tally.keep(run);
  const many = await judgeSeries(
    request,
    series,
    tally.close({ coverage, planned: total }),
    context,
  );
  const lost = many.isInterrupted ? [] : withoutResult(total, tally.runs, failed);
  return { ...many, otherReasons: [...many.otherReasons, ...lost] };
}

/** Reasons against a pass, if not all runs have a result. `failed`: the number of each run that failed, and why. */
export function withoutResult(
  total: number,
  done: number,
  failed: ReadonlyMap<number, string>,
): [Verdict, string][] {
  const missing = total - done - failed.size;
  const reasons: [Verdict, string][] = [...failed]
    .sort(([a], [b]) => a - b)
    .map(([index, why]) => [
      'harness-error',
      `Run ${formatCount(index + 1)} of ${formatCount(total)} has no result: ${why}.`,
    ]);
  if (missing > 0)
    reasons.push([
      'unknown',
      `${formatCount(missing)} of the ${formatCount(total)} runs are missing.`,
    ]);
  return reasons;
}

export async function judgeSeries(
  request: RunRequest,
  { isPortfolio }: Series,
  tally: PortfolioTally,
  { signal, testbed }: RunContext,
): Promise<ManyRuns> {
  const { results, kept, nondeterministic, portfolio } = tally;
  const { workloads } = await testbed.importEngine([]);
  const system = workloads.get(request.workloads[0] as string)?.system.name;
  const ofSystem = [...workloads.values()].filter(
    (workload) =>
      workload.system.name === system && asWorkload(workload)?.clients?.partOf === undefined,
  );
  const isShard = request.shard !== undefined;
  // Runs with chosen faults, workloads or sizes need not reach the goals of the others.
  const isOwed =
    !isShard &&
    tally.runs >= GOALS_NEED_RUNS &&
    request.nemesis.length >= usualFaults.length &&
    ofSystem.every(({ name }) => request.workloads.includes(name)) &&
    request.nodes === undefined;
  const otherReasons: [Verdict, string][] = [];
  if (!isShard && !signal.aborted) {
    if (tally.missingRuns > 0) {
      const why = `Not every fault was tried alone: that takes ${counted(tally.missingRuns, 'more run')}.`;
      otherReasons.push(['not-exercised', why]);
    }
    const kinds = faultKindsOf(...[...workloads.values()].map((workload) => workload.system));
    const { reasons, notes } = judgeNamedFaults(request, results, kinds);
    for (const reason of reasons) otherReasons.push(['not-exercised', reason]);
    for (const note of notes) otherReasons.push(['pass', note]);
    const idle = request.workloads.filter((name) => results.every((one) => one.workload !== name));
    const verdict = request.areWorkloadsRequired === true ? 'not-exercised' : 'pass';
    if (idle.length > 0)
      otherReasons.push([verdict, `These workloads did not run: ${idle.join(', ')}.`]);
  }
  return {
    ...{ results, kept, nondeterministic, portfolio, otherReasons, isShard },
    selfCheck: [],
    goals: isPortfolio
      ? tally.goals.map((goal) => ({ ...goal, isOwed: isOwed && goal.isOwed }))
      : [],
    isInterrupted: signal.aborted,
  };
}
