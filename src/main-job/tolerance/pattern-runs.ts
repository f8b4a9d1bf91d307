/**
 * Runs the quorum model's patterns of crashes and partitions as plans. Simulation runs all of them; real
 * servers run a share that the seed draws. Every checker judges each run, and the result is compared with the
 * model's prediction of which servers may serve.
 */

import { faultPatternsWithLeader } from '../../../spec/models/quorum.ts';
import { counted } from '../../base/counted.ts';
import { prngStream } from '../../base/prng.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { CampaignRuns } from '../../jobs/campaign/simulate.ts';
import { Meter, weightIn } from '../../jobs/engine/meter.ts';
import type { RunContext } from '../../jobs/engine/run-context.ts';
import type { ManyRuns } from '../../jobs/runs/many-runs.ts';
import { runAll } from '../../jobs/runs/run-all.ts';
import { withoutResult } from '../../jobs/runs/run-series.ts';
import { portfolioRun, Tally } from '../../jobs/runs/tally.ts';
import { patternPlan } from '../../systems/zookeeper/scenarios/tolerance.ts';

export const NO_SELF_CHECK = { selfCheck: [], goals: [], nondeterministic: [] };

export interface PatternPlansRequest {
  readonly worlds: readonly WorldName[];
  readonly sizes: readonly number[];
  readonly seed: string;
  readonly zoo: readonly string[];
  readonly workload: Workload;
  /** Plans on real servers, of each world. */
  readonly share: number;
}

/** Keeps the recordings of the first runs that did not pass, and of the last run in each world. */
export async function runPatternPlans(
  request: PatternPlansRequest,
  context: RunContext,
): Promise<ManyRuns> {
  const tally = new Tally([]);
  const lists = request.worlds.map((world) => ({ world, plans: patternPlansOf(request, world) }));
  const total = lists.reduce((sum, { world, plans }) => sum + weightIn(world) * plans.length, 0);
  const meter = new Meter(context, total);
  function* tasks(world: WorldName, plans: readonly Plan[]): Generator<{ plan: Plan }> {
    for (const [index, plan] of plans.entries()) {
      meter.step(weightIn(world));
      meter.context.progress.update(`${world}: run ${index + 1} of ${plans.length}`);
      yield { plan };
    }
  }
  for (const { world, plans } of lists) {
    for await (const run of runAll(tasks(world, plans), { world }, meter.context)) {
      const { plan, result } = run;
      const index = tally.runs;
      tally.add(portfolioRun(index, run));
      if (result.verdict !== 'pass' || plan === plans.at(-1)) tally.keep({ ...run, index });
      context.onResult?.(result);
      if (world !== 'simulation')
        context.progress.detail?.(
          `${result.verdict}  ${counted(result.nodes, 'server')}, ${world}`,
        );
    }
  }
  const { results, kept } = tally.close({ coverage: 0, planned: tally.runs });
  return {
    ...{ ...NO_SELF_CHECK, results, kept },
    otherReasons: results.length === 0 ? [['not-exercised', 'No plan was run.']] : [],
    isInterrupted: context.signal.aborted,
  };
}

export type CampaignedPatterns = Omit<PatternPlansRequest, 'worlds' | 'share'>;

/** The plans of all patterns in simulation, for a campaign on many machines. */
export function patternRuns(request: CampaignedPatterns, { signal }: RunContext): CampaignRuns {
  const plans = patternPlansOf({ ...request, worlds: ['simulation'], share: 0 }, 'simulation');
  const total = plans.length;
  return {
    plans: {
      total,
      planAt: (index) => plans[index] as Plan,
      isTwice: () => false,
      isShown: (index) => index === total - 1,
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
export function patternPlansOf(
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
