/**
 * Makes a race between the first starts of the nodes likely, such as two nodes that both see an old schema and both migrate it.
 *
 * The links to the services are a little slow while the nodes start. A round trip then takes longer than the head start of any node,
 * so the nodes send their statements in lockstep, and each has checked before another one acts. Real nodes differ more, so
 * the first to connect also waits briefly for the others.
 */

import { race, Signal, sleep, type Task, until } from '../../base/task.ts';
import type { ServiceProgram } from '../interfaces/service-program.ts';
import type { Run } from './run.ts';

/** For each direction. It is far below the timeouts of clients. */
const DELAY_MS = 20;
/** The delay ends so long after the first traffic, so that a start with thousands of statements stays fast. */
const LENGTH_MS = 4000;
/** A longer wait for the other nodes could make a client give up its first connection. */
const GATHER_MS = 500;
const POLL_MS = 200;

/** Runs `starting`, which waits for the nodes. They must have been launched just now. */
export function* withAlignedStarts<T>(run: Run, starting: Task<T>): Task<T> {
  const { world, nodes } = run;
  if (nodes.length === 1) return yield* starting;

  const started = new Signal();
  for (const service of world.services?.programs() ?? []) {
    noteWriters(run, service, started);
    run.spawn(slowDown(run, service, started));
  }
  try {
    return yield* starting;
  } finally {
    started.fire();
  }
}

function noteWriters(run: Run, service: ServiceProgram, started: Signal): void {
  for (const node of run.nodes) {
    service.linkOf(node).watchWrites?.(({ isEmpty }) => {
      if (!isEmpty && !started.hasFired) run.writersAtStart.add(node);
      return false;
    });
  }
}

function* slowDown({ world, nodes }: Run, service: ServiceProgram, started: Signal): Task {
  function* limit(): Task {
    while ((yield* until<readonly number[]>((done) => service.users(done))).length === 0)
      yield* sleep(world, POLL_MS);
    yield* sleep(world, LENGTH_MS);
  }
  const endGathering = service.gather?.(GATHER_MS);
  for (const node of nodes) service.linkOf(node).setDelay(DELAY_MS);
  yield* race(started.wait(), limit());
  endGathering?.();
  for (const node of nodes) service.linkOf(node).setDelay(0);
}
