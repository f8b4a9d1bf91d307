/** A simulated service as a script of `simulate` controls it. */

import { sleep, start, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type { Injection } from '../../harness/interfaces/primitives.ts';
import type { Resume, ServiceSite } from '../../harness/interfaces/running-service.ts';
import { failureOf } from '../../harness/interfaces/world-error.ts';

/** The result of `sim.use(postgres())`, and the same for `redis` and `service`. */
export interface SimulatedServer {
  readonly url: string;
  /** It leads to a replica. Without `replicas` it is `url`. */
  readonly readUrl: string;
  readonly host: string;
  readonly port: number;
  /** `kill -9`. What it has written stays. */
  kill(): Promise<void>;
  /** What it has not flushed may be lost. */
  losePower(): Promise<void>;
  /** Starts it again, with the same disk, and resolves when it serves. */
  start(): Promise<void>;
  pause(): Promise<void>;
  resume(): Promise<void>;
}

type Actions = Omit<SimulatedServer, 'url' | 'readUrl' | 'host' | 'port'>;

/** `server` returns the id of the primary. */
export function controlsOf(site: ServiceSite, server: () => number, resume: Resume): Actions {
  const { world } = site;
  const awaited = (task: Task): Promise<void> =>
    new Promise((done, failed) =>
      start(task, (outcome) =>
        resume(() => (outcome.state === 'failed' ? failed(outcome.error) : done())),
      ),
    );
  /** It is no error if the server is in that state already. */
  function* inject(injection: Injection): Task {
    yield* sleep(world, 0);
    yield* failureOf(world.inject(injection));
  }
  const kill = (): Task => inject({ action: 'kill', node: server(), refusesAfterMs: 0 });
  function* losePower(): Task {
    yield* inject({ action: 'power-loss', node: server() });
    // The links of a stopped server refuse connections only after a kill.
    yield* kill();
  }
  function* restart(): Task {
    yield* inject({ action: 'start', node: server() });
    try {
      yield* site.awaitServer(server());
    } catch (cause) {
      throw new Error(`the service did not start again: ${messageOf(cause)}`, { cause });
    }
  }
  return {
    kill: () => awaited(kill()),
    losePower: () => awaited(losePower()),
    pause: () => awaited(inject({ action: 'pause', node: server() })),
    resume: () => awaited(inject({ action: 'resume', node: server() })),
    start: () => awaited(restart()),
  };
}
