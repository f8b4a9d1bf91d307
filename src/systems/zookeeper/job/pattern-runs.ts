/**
 * Runs the quorum model's patterns of crashes and partitions as plans. Simulation runs all of them; real
 * servers run a share that the seed draws. Every checker judges each run, and the result is compared with the
 * model's prediction of which servers may serve.
 */

import { faultPatternsWithLeader } from '../../../../spec/models/quorum.ts';
import { counted } from '../../../base/counted.ts';
import { prngStream } from '../../../base/prng.ts';
import type { CampaignRuns } from '../../../harness/campaign/simulate.ts';
import type { Plan, RunResult, Workload } from '../../../harness/index.ts';
import type { FinishedRun, RunContext } from '../../../harness/runner/context.ts';
import { withoutResult } from '../../../harness/runner/jobs.ts';
import type { ManyRuns } from '../../../harness/runner/many-runs.ts';
import { runAll } from '../../../harness/runner/run-all.ts';
import { checkWhoServed, withCheck } from '../../../harness/tolerance/who-served.ts';
import type { WorldName } from '../../../harness/world/world.ts';
import { wordOf } from '../scenarios/quorum-patterns.ts';
import { patternPlan } from '../scenarios/tolerance.ts';

const KEPT_MAX = 8;
const NO_SELF_CHECK = { selfCheck: [], goals: [], nondeterministic: [] };

export interface PatternPlansRequest {
  readonly worlds: readonly WorldName[];
  readonly sizes: readonly number[];
  readonly seed: string;
  readonly zoo: readonly string[];
  readonly workload: Workload;
  /** Plans on real servers, of each world. */
  readonly share: number;
}

/** Keeps the recordings of the first runs that did not pass, and of the last run. */
export async function runPatternPlans(
  request: PatternPlansRequest,
  context: RunContext,
): Promise<ManyRuns> {
  const results: RunResult[] = [];
  const failed: FinishedRun[] = [];
  let last: FinishedRun[] = [];
  for (const world of request.worlds) {
    const tasks = plansOf(request, world).map((plan) => ({ plan }));
    for await (const ended of runAll(tasks, { world }, context)) {
      const run = judged(ended);
      const { verdict, nodes } = run.result;
      results.push(run.result);
      if (verdict !== 'pass' && failed.length < KEPT_MAX) failed.push(run);
      last = [run];
      if (world === 'simulation')
        context.progress.update(`simulation  ${results.length} of ${tasks.length} plans`);
      else context.progress.line(`${verdict}  ${counted(nodes, 'server')}, ${world}`);
    }
  }
  return {
    ...NO_SELF_CHECK,
    results,
    kept: [...new Set([...failed, ...last])],
    otherReasons: results.length === 0 ? [['not-exercised', 'No plan was run.']] : [],
    isInterrupted: context.signal.aborted,
  };
}

export type CampaignedPatterns = Omit<PatternPlansRequest, 'worlds' | 'share'>;

/** The plans of all patterns in simulation, for a campaign on many machines. */
export function patternRuns(request: CampaignedPatterns, { signal }: RunContext): CampaignRuns {
  const plans = plansOf({ ...request, worlds: ['simulation'], share: 0 }, 'simulation');
  const total = plans.length;
  return {
    plans: {
      total,
      planAt: (index) => plans[index] as Plan,
      isTwice: () => false,
      isShown: (index) => index === total - 1,
      judge: (run) => judged(run).result,
    },
    zoo: request.zoo,
    judge: async (portfolio, kept, failed) => ({
      results: portfolio.map(({ result }) => result),
      kept,
      ...NO_SELF_CHECK,
      otherReasons: signal.aborted ? [] : withoutResult(total, portfolio.length, failed),
      isInterrupted: signal.aborted,
      portfolio,
    }),
  };
}

/** The seed of a plan: the request's seed, followed by the plan's place in the model's list. */
function plansOf(
  { sizes, seed, zoo, workload, share }: PatternPlansRequest,
  world: WorldName,
): Plan[] {
  const patterns = sizes.flatMap((size) => [...faultPatternsWithLeader(size)]);
  const plans = patterns.map((pattern, index) =>
    patternPlan({ pattern, seed: `${seed}-${index.toString(16)}`, workload, world, zoo }),
  );
  if (world === 'simulation') return plans;
  return prngStream(seed, `plans/${world}`).shuffle(plans).slice(0, share);
}

function judged(run: FinishedRun): FinishedRun {
  const { plan } = run;
  const { faults, history, workloadNs } = run.recording;
  const check = checkWhoServed({ plan, faults, history, workloadNs }, wordOf());
  return { ...run, result: withCheck(run.result, check) };
}
