/** Servers of the AP registry in any world, for scripts. */

import { prngStream } from '../../../src/base/prng.ts';
import { perform, type Task, until } from '../../../src/base/task.ts';
import { type Ending, Ensemble, play, type Script } from '../../../src/experiments/ensemble.ts';
import { experimentPlan } from '../../../src/experiments/experiment.ts';
import type { World } from '../../../src/harness/interfaces/world.ts';
import { failureOf } from '../../../src/harness/interfaces/world-error.ts';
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
  const drawn = registry.planner.cluster(NODES, prngStream(SEED, 'cluster'));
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
  function* run(): Task<string | undefined> {
    const failure = yield* failureOf(world.start());
    const ending: Ending =
      failure === undefined
        ? yield* until<Ending>((resume) => play(whole(), resume))
        : { ok: false, error: failure };
    const { error } = yield* world.stop();
    return ending.ok ? error : ending.error;
  }
  perform(run(), (error) => done(error === undefined ? undefined : new Error(error)));
}
