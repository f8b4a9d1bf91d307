/** Starts real services outside of a run, such as the server on which a migration runs. */
import { race, type Signal, type Task } from '../../base/task.ts';
import { idsUpTo } from '../../harness/interfaces/processes.ts';
import type { Sandbox } from '../../harness/interfaces/sandbox.ts';
import type { ServiceStarter } from '../../harness/interfaces/used-services.ts';
import { plainCluster } from '../../harness/plan/plan.ts';
import { promised } from '../../harness/support/promised.ts';
import { RealGroup } from '../../harness/world/real/real-group.ts';
import { ServiceWorld } from '../../harness/world/shared/service-world.ts';
import { startContainer } from '../../jobs/test-file/service-containers.ts';

interface LoneOptions {
  readonly sandbox?: Sandbox;
  /** So many nodes get links to the services. Default: none. */
  readonly nodes?: number;
  /** It ends the start early. */
  readonly interrupt?: Signal;
}

/** The caller has to stop the `services` of the returned world. */
export async function startLoneServices(
  uses: Readonly<Record<string, ServiceStarter>>,
  { sandbox, nodes = 0, interrupt }: LoneOptions = {},
): Promise<ServiceWorld> {
  const world = new ServiceWorld({
    nowNs: () => Math.round(performance.now() * 1e6),
    schedule(delayMs, action) {
      const timer = setTimeout(action, delayMs);
      return { cancel: () => clearTimeout(timer) };
    },
  });
  const { services } = world;
  const makeGroup = (name: string): RealGroup =>
    new RealGroup(name, {
      world,
      services,
      sandbox,
      startContainer,
      cluster: plainCluster(nodes),
      seed: '0',
      host: '127.0.0.1',
      hasClientPrograms: false,
      print(): void {},
    });
  function* abort(signal: Signal): Task {
    yield* signal.wait();
    throw new Error('It was interrupted.');
  }
  const starting = services.start(uses, world, idsUpTo(nodes), makeGroup);
  try {
    await promised(interrupt === undefined ? starting : race(starting, abort(interrupt)));
  } catch (error) {
    await services.stop();
    throw error;
  }
  return world;
}
