/** Draws mutants of the server and the client by seed, and measures which of them the main job's plans find. */
import { prngStream } from '../../src/base/prng.ts';
import type { Plan } from '../../src/harness/plan/plan.ts';
import { HarnessError } from '../../src/harness/support/harness-error.ts';
import { inOrder } from '../../src/jobs/engine/in-order.ts';
import { cores, type RunContext } from '../../src/jobs/engine/run-context.ts';
import { findingOf } from '../../src/jobs/runs/bug-search.ts';
import { defaultPlans } from '../../src/main-job/list/default-plans.ts';
import { realPlans, runtimePlans, searchForReal } from '../../src/main-job/list/real-search.ts';
import { mixedScenario } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { type JobRequest, planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { RUNTIME, readTestedSources } from '../../src/systems/zookeeper/source-folders.ts';
import { huntForReal, huntSimulated, isNoticedBy, type MutantRow, withoutFaults } from './hunt.ts';
import type { ProbedRun } from './reach.ts';
import { measureReach } from './reach.ts';
import { type Site, sitesOf } from './sites.ts';

/** Returns all sites in the files whose paths begin with `prefix`, in an order that the seed decides. */
export function drawSites(seed: string, prefix = ''): Site[] {
  const sources = readTestedSources().filter(({ file }) => file.startsWith(prefix));
  return prngStream(seed, 'mutants').shuffle(sources.flatMap(sitesOf));
}

const isOfRuntime = ({ source }: Site): boolean => source.file.startsWith(RUNTIME);

type Report = (row: MutantRow) => void;

/**
 * `engine` is the entry point of the testbed's engine. A mutant of the runtime that no search finds goes on to real servers. They
 * mostly wait, so they run beside the simulation. Rejects when the context's signal aborts.
 */
export async function measureMutants(
  sites: readonly Site[],
  request: JobRequest,
  engine: string,
  { testbed, commit, signal, progress }: RunContext,
  report: Report,
): Promise<void> {
  const failure = new AbortController();
  const context = { testbed, commit, progress, signal: AbortSignal.any([signal, failure.signal]) };
  const fail = (error: unknown): void => failure.abort(error);
  let plans: Promise<Plan[]> | undefined;
  let real = Promise.resolve();
  const goOn = (site: Site, row: MutantRow): void => {
    if (row.fate === 'found' || !isOfRuntime(site)) report(row);
    else
      real = real
        .then(async () => {
          plans ??= passingPlans(request, context);
          report(await huntForReal(site, await plans, context));
        })
        .catch(fail);
  };
  const ordered = sites.toSorted(
    (one, other) => Number(isOfRuntime(other)) - Number(isOfRuntime(one)),
  );
  await inSimulation(ordered, request, engine, context, goOn).catch(fail);
  await real;
  failure.signal.throwIfAborted();
}

async function inSimulation(
  sites: readonly Site[],
  request: JobRequest,
  engine: string,
  context: RunContext,
  report: (site: Site, row: MutantRow) => void,
): Promise<void> {
  const { workloads } = await context.testbed.importEngine([]);
  const mixed = planOf(
    mixedScenario,
    { seed: request.seed, workloads, world: 'simulation' },
    request,
  );
  const areOfRuntime = sites.every(isOfRuntime);
  const plans = [
    withoutFaults(mixed),
    ...(areOfRuntime ? runtimePlans : defaultPlans)(request, workloads),
  ];
  const all = await measureReach(sites, plans, engine, context);
  const failed = all.find(({ plan, result }) => findingOf(plan, result) !== undefined);
  if (failed !== undefined) throw unchangedFails(failed.result);
  const hunt = async ([index, site]: readonly [number, Site]): Promise<[Site, MutantRow]> => {
    const reaches = ({ reached }: ProbedRun): boolean => reached?.[index] === 1;
    const calm = all.slice(0, 1).filter(reaches);
    return [site, await huntSimulated(site, all.slice(1).filter(reaches), calm, context)];
  };
  for await (const hunted of inOrder(sites.entries(), cores, hunt)) report(...hunted);
}

async function passingPlans(request: JobRequest, context: RunContext): Promise<Plan[]> {
  const plans = await realPlans(request, context);
  const control = await searchForReal([], plans, context);
  if (isNoticedBy(control)) throw unchangedFails(control);
  if (control.sentence !== '') context.progress.line(`Without a mutant: ${control.sentence}`);
  return plans;
}

function unchangedFails(run: { readonly seed: string; readonly sentence: string }): HarnessError {
  return new HarnessError(
    'unchanged-code-fails',
    `The run ${run.seed} fails without a mutant, so every mutant would count as found.`,
    'Run the main job with the same seed, and fix what it finds.',
    run.sentence,
  );
}
