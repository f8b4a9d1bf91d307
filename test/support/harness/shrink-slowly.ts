import type { Plan } from '../../../src/harness/plan/plan.ts';
import type { FailedRun, Smallest } from '../../../src/harness/shrink/narrow.ts';
import { candidates, shrinkAsync } from '../../../src/harness/shrink/shrink.ts';

/** Like `shrinkPlan`, for tests whose runs are asynchronous. */
export async function shrinkSlowly(
  first: Plan,
  firstRun: FailedRun,
  fails: (candidate: Plan) => Promise<FailedRun | undefined>,
  mayGoOn: (isUrgent: boolean) => boolean,
): Promise<Smallest> {
  const smallest: Smallest = { plan: first, run: firstRun };
  await shrinkAsync(smallest, candidates(smallest), async (batch) => {
    for (const plan of batch) {
      if (!mayGoOn(smallest.hasFewFaults !== true)) return 'out-of-budget';
      const run = await fails(plan);
      if (run !== undefined) return { plan, run };
    }
    return 'none-fails';
  });
  return smallest;
}
