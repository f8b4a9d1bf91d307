/**
 * Runs the quorum model's patterns of crashes and partitions as plans. Simulation runs all of them; real
 * servers run a share that the seed draws. Every checker judges each run, and the result is compared with the
 * model's prediction of which servers may serve.
 */

import { faultPatternsWithLeader } from '../../../../../spec/models/quorum.ts';
import { counted } from '../../../../base/counted.ts';
import { prngStream } from '../../../../base/prng.ts';
import type { CampaignRuns } from '../../../../harness/campaign/simulate.ts';
import type { Plan, Workload } from '../../../../harness/index.ts';
import { carryOut, simulateIn } from '../../../../harness/runner/carry-out.ts';
import { type FinishedRun, openPool, type RunContext } from '../../../../harness/runner/context.ts';
import { withoutResult } from '../../../../harness/runner/jobs.ts';
import type { WorldName } from '../../../../harness/world/world.ts';
import { checkWhoServed, patternPlan, withCheck } from '../tolerance/index.ts';
import { wordOf } from './patterns.ts';

export interface PatternPlansRequest {
  readonly worlds: readonly WorldName[];
  readonly sizes: readonly number[];
  readonly seed: string;
  readonly zoo: readonly string[];
  readonly workload: Workload;
  /** Plans on real servers, of each world. */
  readonly share: number;
}

/** Delete the recordings of runs that passed, except the last one of each world. */
export async function runPatternPlans(
  request: PatternPlansRequest,
  context: RunContext,
): Promise<FinishedRun[]> {
  const runs: FinishedRun[] = [];
  for (const world of request.worlds) {
    if (context.signal.aborted) break;
    const plans = plansOf(request, world);
    if (world === 'simulation') runs.push(...(await simulateAll(plans, request.zoo, context)));
    else {
      for (const plan of plans) {
        if (context.signal.aborted) break;
        const run = judged(await carryOut(plan, world, context));
        runs.push(run);
        const { verdict } = run.result;
        context.progress.line(`${verdict}  ${counted(plan.cluster.nodes, 'server')}, ${world}`);
      }
    }
  }
  return runs;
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
      selfCheck: [],
      goals: [],
      nondeterministic: [],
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

async function simulateAll(
  plans: readonly Plan[],
  zoo: readonly string[],
  context: RunContext,
): Promise<FinishedRun[]> {
  const pool = await openPool(context, zoo);
  const runs: FinishedRun[] = [];
  const waiting = [...plans];
  const work = async (): Promise<void> => {
    for (let plan = waiting.shift(); plan !== undefined; plan = waiting.shift()) {
      const run = judged(await simulateIn(pool, plan, context));
      if (context.signal.aborted) return;
      const isLast = waiting.length === 0;
      runs.push(run.result.verdict === 'pass' && !isLast ? withoutEvidence(run) : run);
      context.progress.update(`simulation  ${runs.length} of ${plans.length} plans`);
    }
  };
  try {
    await Promise.all(Array.from({ length: pool.size }, work));
  } finally {
    await pool.close();
  }
  return runs;
}

function withoutEvidence(run: FinishedRun): FinishedRun {
  const { recording } = run;
  const nothing = { history: [], events: new Map(), files: new Map(), sessions: [] };
  return { ...run, recording: { ...recording, ...nothing } };
}
