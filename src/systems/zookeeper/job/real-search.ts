/** Looks for a bug of the runtime with the main job's plans for real servers. No simulated run executes the runtime. */
import type { Plan } from '../../../harness/index.ts';
import { type BugSearch, findingOf, NOTHING_FOUND } from '../../../harness/runner/bug-search.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import type { RunContext } from '../../../harness/runner/context.ts';
import type { JobRequest } from '../scenarios/listed-run.ts';
import { aimedRuns } from './job-list.ts';

/**
 * The plans of the models are left out. They differ in the order of faults, and not in what the runtime does. The shortest plan
 * comes first.
 */
export async function realPlans(request: JobRequest, context: RunContext): Promise<Plan[]> {
  const { workloads } = await context.testbed.importEngine([]);
  const listed = aimedRuns(request, { seed: request.seed, workloads, world: 'process' });
  for (const { note } of listed) if (note !== undefined) context.progress.line(note);
  return listed
    .filter(({ model }) => model === undefined)
    .map(({ plan }) => plan)
    .sort((a, b) => a.cluster.nodes - b.cluster.nodes || a.knobs.timeLimitMs - b.knobs.timeLimitMs);
}

/**
 * Runs the plans on processes, until one notices the bugs. A miss has a sentence only if a run did not pass either. Rejects when
 * the context's signal aborts.
 */
export async function searchForReal(
  zoo: readonly string[],
  plans: readonly Plan[],
  context: RunContext,
): Promise<BugSearch> {
  const startedMs = performance.now();
  const seconds = (): number => Math.round((performance.now() - startedMs) / 1000);
  let undecided: string | undefined;
  for (const [index, plan] of plans.entries()) {
    const { result } = await carryOut({ ...plan, zoo }, 'process', context);
    context.signal.throwIfAborted();
    const found = findingOf(plan, result);
    if (found !== undefined) return { ...found, runs: index + 1, seconds: seconds() };
    if (result.verdict !== 'pass') undecided ??= result.sentence;
  }
  const sentence = undecided ?? NOTHING_FOUND.sentence;
  return { ...NOTHING_FOUND, sentence, runs: plans.length, seconds: seconds() };
}
