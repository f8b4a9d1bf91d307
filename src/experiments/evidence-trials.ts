/**
 * Runs the experiments on claims: in simulation and for measurements with several seeds, on real servers
 * once. If an experiment names a fault, it must reach a worse verdict with that fault in simulation.
 * Otherwise its result without the fault proves nothing.
 */

import { pathToFileURL } from 'node:url';
import type { EvidenceWorld, RecordedVerdict } from '../../spec/claims/index.ts';
import { perform } from '../base/task.ts';
import type { SourcePatch } from '../build/bundle.ts';
import { planHash } from '../harness/plan/plan-hash.ts';
import { bundleOnce } from '../harness/support/bundles.ts';
import { ProcessWorld } from '../harness/world/process/process-world.ts';
import type { RunContext } from '../jobs/engine/run-context.ts';
import type { RealWorldName } from '../jobs/engine/testbed.ts';
import { patchesOf, zooEntries } from '../systems/zookeeper/zoo.ts';
import type { RuleOutcome } from './evidence-rules.ts';
import {
  type Experiment,
  type ExperimentEnding,
  experimentPlan,
  runExperiment,
} from './experiment.ts';
import { experiments, measurements, simulateClaim } from './index.ts';
import { Observations } from './observations.ts';
import { registryWithZooKeeperProcesses } from './registry-with-zookeeper.ts';

/** Verdicts from good to bad. */
const severity: readonly RecordedVerdict[] = ['holds', 'qualified', 'refuted', 'undecided'];
const SIMULATIONS = 5;
/** Number of seeds to try at most, until the fault shows. */
const FAULTY = 10;

export interface TrialOutcome {
  readonly claim: string;
  readonly outcome: RuleOutcome;
  /** The data that the hash of the record covers. */
  readonly parts: readonly string[];
}

/** Claims for which an experiment or a measurement gives evidence in this world. */
export function claimsTriedIn(world: EvidenceWorld): readonly string[] {
  if (world === 'measure') return measurements.map(({ claim }) => claim);
  return experiments.filter(({ worlds }) => worlds.includes(world)).map(({ claim }) => claim);
}

export async function tryClaim(
  claim: string,
  world: EvidenceWorld,
  seed: string,
  context: RunContext,
): Promise<TrialOutcome> {
  const experiment = experiments.find((one) => one.claim === claim);
  const isReal = world === 'process' || world === 'container';
  const seeds = Array.from({ length: isReal ? 1 : SIMULATIONS }, (_, index) => `${seed}-${index}`);
  const parts = seeds.map((own) =>
    experiment === undefined ? `${claim} ${own}` : planHash(experimentPlan(experiment, own)),
  );
  const all = new Observations();
  const open = (why: string): TrialOutcome => ({
    claim,
    outcome: { verdict: undefined, why, counts: all.counts() },
    parts,
  });
  for (const own of seeds) {
    context.progress.update(`evidence  ${claim} in ${world}, seed ${own}`);
    if (context.signal.aborted) return open('interrupted');
    const ending =
      isReal && experiment !== undefined
        ? await runForReal(experiment, world, own, context)
        : simulateClaim(claim, own);
    if (!ending.ok) return open(ending.error);
    all.add(ending.seen);
  }
  const verdict = all.verdict();
  if (verdict === undefined) return open('nothing was seen');
  const counts: Record<string, number> = { runs: seeds.length, ...all.counts() };
  const fault = experiment?.without;
  if (fault !== undefined) {
    const name = typeof fault === 'string' ? fault : fault.title;
    context.progress.update(`evidence  ${claim}: ${name}`);
    const faultSeeds = Array.from({ length: FAULTY }, (_, index) => `${seed}-${index}`);
    const isSeen = await isWorseWith(claim, fault, verdict, faultSeeds);
    counts[`caught ${name}`] = isSeen ? 1 : 0;
    if (!isSeen) return open(`it came to the same with a fault: ${name}`);
  }
  const why = `${all.looked()} observations${verdict === 'holds' ? '' : `, not so: ${all.broken()}`}`;
  return { claim, outcome: { verdict, why, counts }, parts };
}

async function runForReal(
  experiment: Experiment,
  world: RealWorldName,
  seed: string,
  context: RunContext,
): Promise<ExperimentEnding> {
  const plan = experimentPlan(experiment, seed);
  const say = (text: string): void => context.progress.line(text);
  const made =
    experiment.system === 'registry-with-zookeeper'
      ? new ProcessWorld({ ...plan, seed, system: await registryWithZooKeeperProcesses() })
      : await context.testbed.makeWorld(world, { ...plan, seed }, say);
  return await new Promise((resolve) => {
    const interrupt = (): void => {
      perform(made.stop(), () => resolve({ ok: false, error: 'interrupted' }));
    };
    context.signal.addEventListener('abort', interrupt, { once: true });
    runExperiment(experiment, plan, made, (ending) => {
      context.signal.removeEventListener('abort', interrupt);
      resolve(ending);
    });
  });
}

type Fault = NonNullable<Experiment['without']>;

function patchesOfFault(fault: Fault): readonly SourcePatch[] {
  return typeof fault === 'string'
    ? patchesOf(zooEntries([fault]))
    : [{ file: fault.file, find: fault.find, replacement: fault.replace }];
}

/** A learner whose digest differs exits. With this patch it keeps serving, so that a check from outside can see the difference. */
export const IGNORES_DIGESTS: SourcePatch = {
  file: 'src/server/core/zab/follower.ts',
  find: 'if (this.#isEnded || !divergence.isFound) return false;',
  replacement: 'return false;',
};

interface Simulator {
  readonly simulateClaim: typeof simulateClaim;
}

/** Imports `entryPoint` with the patches. `name` tells them from those of other faults. */
type ImportPatched = (
  patches: readonly SourcePatch[],
  entryPoint: string,
  name: string,
) => Simulator | Promise<Simulator>;

const importBundle: ImportPatched = async (patches, entryPoint, name) => {
  const program = { name: 'experiments', entryPoint, bugs: [name], patches: () => patches };
  return (await import(pathToFileURL(await bundleOnce(program)).href)) as Simulator;
};

/** Runs the same script on a copy of the sources that contains the fault. */
export async function isWorseWith(
  claim: string,
  fault: Fault,
  healthy: RecordedVerdict,
  seeds: readonly string[],
  importPatched = importBundle,
): Promise<boolean> {
  const patches = [...patchesOfFault(fault), IGNORES_DIGESTS];
  const name = typeof fault === 'string' ? fault : fault.title.replaceAll(/[^a-z]+/gi, '-');
  const broken = await importPatched(patches, 'src/experiments/index.ts', name);
  return seeds.some((seed) => {
    const ending = broken.simulateClaim(claim, seed);
    const verdict = ending.seen?.verdict();
    return verdict !== undefined && severity.indexOf(verdict) > severity.indexOf(healthy);
  });
}

/** Combines two sources: undefined until both have a result, then the worse one. */
export function together(one: RuleOutcome, other: RuleOutcome): RuleOutcome {
  const counts = { ...one.counts, ...other.counts };
  if (one.verdict === undefined) return { ...one, counts };
  if (other.verdict === undefined) return { ...other, counts };
  const worse = severity.indexOf(one.verdict) > severity.indexOf(other.verdict) ? one : other;
  return { ...worse, counts };
}
