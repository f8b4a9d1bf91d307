/** Servers of the AP registry in any world, for scripts. */

import { prngStream } from '../../../src/base/prng.ts';
import { Ensemble, play, type Script } from '../../../src/experiments/ensemble.ts';
import { experimentPlan } from '../../../src/experiments/experiment.ts';
import type { World } from '../../../src/harness/interfaces/world.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import { SimulationWorld } from '../../../src/harness/world/simulation/simulation-world.ts';
import { registry } from '../../../src/systems/registry/system.ts';

export type RegistryScript = (registries: Ensemble) => Script<void>;

const SEED = '5eed';
const NODES = 3;

/** Parameters of the cluster can be changed. */
export function simulateRegistries(
  script: RegistryScript,
  more: Readonly<Record<string, number>> = {},
): void {
  const drawn = registry.cluster(NODES, prngStream(SEED, 'cluster'));
  const plan: Plan = {
    ...experimentPlan({ system: 'registry', claim: '', nodes: NODES }, SEED),
    seed: SEED,
    cluster: { ...drawn, ...more },
  };
  const world = new SimulationWorld({ plan, system: registry });
  let ended: { readonly error?: Error } | undefined;
  runRegistries(world, script, (error) => {
    ended = error === undefined ? {} : { error };
  });
  const failure = world.drive(() => ended !== undefined);
  const error = failure === undefined ? ended?.error : new Error(failure);
  if (error !== undefined) throw error;
}

/** Waits until all servers answer, runs the script and stops the world. */
export function runRegistries(
  world: World,
  script: RegistryScript,
  done: (error?: Error) => void,
): void {
  const registries = new Ensemble(world, {
    seed: SEED,
    nodes: NODES,
    tickTimeMs: 100,
    syncLimit: 1,
    sessionTimeoutMs: 4000,
  });
  function* whole(): Script<void> {
    yield* registries.must('all servers answer', function* () {
      const modes = yield* registries.modes();
      return [...modes.values()].every((mode) => mode === 'equal');
    });
    yield* script(registries);
  }
  world.start((failure) => {
    if (failure !== undefined) world.stop(() => done(new Error(failure)));
    else {
      play(whole(), (ending) =>
        world.stop(() => done(ending.ok ? undefined : new Error(ending.error))),
      );
    }
  });
}
