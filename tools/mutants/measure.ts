/** Draws mutants of the cores and the runtime by seed, and measures which of them the main job's plans find. */
import { prngStream } from '../../src/base/prng.ts';
import { readSources } from '../../src/build/mutation.ts';
import { HarnessError } from '../../src/harness/doors/basics.ts';
import { cores, findingOf, inOrder, type RunContext } from '../../src/jobs/doors/runs.ts';
import { defaultPlans } from '../../src/main-job/list/default-plans.ts';
import { realPlans, searchForReal } from '../../src/main-job/list/real-search.ts';
import { mixedScenario } from '../../src/systems/zookeeper/scenarios/aimed.ts';
import { type JobRequest, planOf } from '../../src/systems/zookeeper/scenarios/job-scenario.ts';
import { CORES, RUNTIME } from '../../src/systems/zookeeper/source-folders.ts';
import { huntForReal, huntSimulated, type MutantRow, withoutFaults } from './hunt.ts';
import type { ProbedRun } from './reach.ts';
import { measureReach } from './reach.ts';
import { type Site, sitesOf } from './sites.ts';

/** Returns all sites in the files whose paths begin with `prefix`, in an order that the seed decides. */
export function drawSites(seed: string, prefix = ''): Site[] {
  const sources = readSources([...CORES, RUNTIME]).filter(({ file }) => file.startsWith(prefix));
  return prngStream(seed, 'mutants').shuffle(sources.flatMap(sitesOf));
}

type Report = (row: MutantRow) => void;

/**
 * `engine` is the entry point of the testbed's engine. Real servers mostly wait, so they run beside the simulation. Rejects when
 * the context's signal aborts.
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
  const real = sites.filter(({ source }) => source.file.startsWith(RUNTIME));
  const simulated = sites.filter((site) => !real.includes(site));
  const lanes = [
    ...(simulated.length === 0 ? [] : [inSimulation(simulated, request, engine, context, report)]),
    ...(real.length === 0 ? [] : [onProcesses(real, request, context, report)]),
  ];
  await Promise.all(lanes.map((lane) => lane.catch((error) => failure.abort(error))));
  failure.signal.throwIfAborted();
}

async function inSimulation(
  sites: readonly Site[],
  request: JobRequest,
  engine: string,
  context: RunContext,
  report: Report,
): Promise<void> {
  const { workloads } = await context.testbed.importEngine([]);
  const mixed = planOf(
    mixedScenario,
    { seed: request.seed, workloads, world: 'simulation' },
    request,
  );
  const plans = [withoutFaults(mixed), ...defaultPlans(request, workloads)];
  const all = await measureReach(sites, plans, engine, context);
  const failed = all.find(({ plan, result }) => findingOf(plan, result) !== undefined);
  if (failed !== undefined) throw unchangedFails(failed.result);
  const hunt = ([index, site]: readonly [number, Site]): Promise<MutantRow> => {
    const reaches = ({ reached }: ProbedRun): boolean => reached?.[index] === 1;
    const calm = all.slice(0, 1).filter(reaches);
    return huntSimulated(site, all.slice(1).filter(reaches), calm, context);
  };
  for await (const row of inOrder(sites.entries(), cores, hunt)) report(row);
}

async function onProcesses(
  sites: readonly Site[],
  request: JobRequest,
  context: RunContext,
  report: Report,
): Promise<void> {
  const plans = await realPlans(request, context);
  const control = await searchForReal([], plans, context);
  if (control.outcome !== 'missed') throw unchangedFails(control);
  if (control.sentence !== '') context.progress.line(`Without a mutant: ${control.sentence}`);
  for (const site of sites) report(await huntForReal(site, plans, context));
}

function unchangedFails(run: { readonly seed: string; readonly sentence: string }): HarnessError {
  return new HarnessError(
    'unchanged-code-fails',
    `The run ${run.seed} fails without a mutant, so every mutant would count as found.`,
    'Run the main job with the same seed, and fix what it finds.',
    run.sentence,
  );
}
