/**
 * An experiment is evidence for one claim. Its script creates a situation with real servers and clients, and
 * observes the result. `without` removes one rule of the system. The same script must then reach a worse
 * verdict. Otherwise the experiment could not have failed.
 */

import type { EvidenceWorld } from '../../spec/claims/index.ts';
import { tolerance } from '../../workloads/tolerance/workload.ts';
import { perform, type Task, until } from '../base/task.ts';
import { generatePlan } from '../harness/generate/generator.ts';
import type { MakeServer } from '../harness/interfaces/nodes.ts';
import type { World } from '../harness/interfaces/world.ts';
import { failureOf } from '../harness/interfaces/world-error.ts';
import type { Plan } from '../harness/plan/plan.ts';
import { collectExits } from '../harness/world/shared/listeners.ts';
import { SimulationWorld } from '../harness/world/simulation/simulation-world.ts';
import { registry } from '../systems/registry/system.ts';
import { shortTicks } from '../systems/zookeeper/scenarios/tolerance.ts';
import { zookeeper } from '../systems/zookeeper/system.ts';
import { type Ending, Ensemble, play, type Script } from './ensemble.ts';
import { Observations } from './observations.ts';
import { registryWithZooKeeper } from './registry-with-zookeeper.ts';

/** `find` must occur exactly once in `file`. */
export interface OneLineFault {
  readonly title: string;
  readonly file: string;
  readonly find: string;
  readonly replace: string;
}

const otherSystems = { registry, 'registry-with-zookeeper': registryWithZooKeeper } as const;

export interface Experiment {
  readonly claim: string;
  readonly title: string;
  readonly worlds: readonly EvidenceWorld[];
  /** Default: ZooKeeper. */
  readonly system?: keyof typeof otherSystems;
  readonly nodes: number;
  /** Settings that differ from the usual ones. */
  readonly cluster?: Readonly<Record<string, number>>;
  /** The largest request that simulated clients send. Default: the largest that servers take. */
  readonly simulatedMaxRequestBytes?: number;
  readonly script: (ensemble: Ensemble, see: Observations) => Script<void>;
  /** The script starts programs of its own, so it cannot run in simulation. */
  readonly startsPrograms?: true;
  /** An entry of the zoo, or a fault of this experiment only. */
  readonly without?: string | OneLineFault;
}

export const everywhere = ['simulation', 'process', 'container'] as const;
export const real = ['process', 'container'] as const;
export const simulated = ['simulation'] as const;

/** If a script could not continue, its good observations prove nothing. A broken sentence stays broken. */
export type ExperimentEnding =
  | { readonly ok: true; readonly seen: Observations }
  | { readonly ok: false; readonly error: string; readonly seen?: Observations };

/** The ensemble of an experiment as a plan. The plan has no operations and no faults. */
export function experimentPlan(
  experiment: Pick<Experiment, 'claim' | 'system' | 'nodes' | 'cluster'>,
  seed: string,
): Plan {
  const { claim, system, nodes, cluster } = experiment;
  const tested = system === undefined ? zookeeper : otherSystems[system];
  return generatePlan({
    seed: `${seed}/${claim}`,
    workload: { ...tolerance, name: `experiment ${claim}`, system: tested },
    // A plan for real servers draws no settings, so the experiment is the same in all worlds.
    ...{ world: 'process', nemesis: [], nodes, concurrency: 0, timeLimitMs: 0 },
    settings: { ...(system === undefined && shortTicks), ...cluster },
    ...(system && { system }),
  });
}

/** Starts the world, waits until it serves, runs the script and stops the world. */
export function runExperiment(
  experiment: Experiment,
  plan: Plan,
  world: World,
  done: (ending: ExperimentEnding) => void,
): void {
  const { cluster, knobs, seed } = plan;
  const { sessionTimeoutMs } = knobs;
  const { nodes, tickTimeMs, syncLimit = 1 } = cluster;
  const options = { nodes, tickTimeMs, syncLimit, sessionTimeoutMs, seed };
  const ensemble = new Ensemble(world, options);
  const seen = new Observations();
  const exits = collectExits(world);
  function* whole(): Script<void> {
    yield* ensemble.allServe();
    yield* experiment.script(ensemble, seen);
  }
  function* startAndPlay(): Task<ExperimentEnding> {
    const error = yield* failureOf(world.start({ externals: ensemble.externals }));
    if (error !== undefined) return { ok: false, error };
    const ending = yield* until<Ending>((resume) => play(whole(), resume));
    return { ...ending, seen };
  }
  function* playAndStop(): Task<ExperimentEnding> {
    const ending = yield* startAndPlay();
    const { error } = yield* world.stop();
    const crash = exits.find(({ isCrash }) => isCrash);
    if (crash !== undefined) return { ok: false, error: `server ${crash.node}: ${crash.reason}` };
    return ending.ok && error !== undefined ? { ok: false, error } : ending;
  }
  perform(playAndStop(), done);
}

function simulatedZooKeeper({ simulatedMaxRequestBytes }: Experiment): typeof zookeeper {
  if (simulatedMaxRequestBytes === undefined) return zookeeper;
  const limit = { maxRequestBytes: simulatedMaxRequestBytes };
  return {
    ...zookeeper,
    client: {
      ...zookeeper.client,
      open: (options, ...rest) => zookeeper.client.open({ ...options, ...limit }, ...rest),
    },
  };
}

export function simulateExperiment(
  experiment: Experiment,
  seed: string,
  makeServer: MakeServer,
): ExperimentEnding {
  const plan = experimentPlan(experiment, seed);
  const { system } = experiment;
  const tested =
    system === undefined
      ? { system: simulatedZooKeeper(experiment), makeServer, isTapped: true }
      : { system: otherSystems[system] };
  const world = new SimulationWorld({ plan, ...tested });
  let ended: ExperimentEnding | undefined;
  runExperiment(experiment, plan, world, (ending) => {
    ended = ending;
  });
  const failure = world.drive(() => ended !== undefined);
  return ended ?? { ok: false, error: failure ?? 'the simulation did not end' };
}
