/**
 * Makes a race between the first starts of the nodes likely, such as two nodes that both see an old schema and both migrate it.
 *
 * The links to the services are a little slow while the nodes start. A round trip then takes longer than the head start of any node,
 * so the nodes send their statements in lockstep, and each has checked before another one acts. Real nodes differ more, so
 * the first to connect also waits briefly for the others.
 */

import { all, race, Signal, sleep, type Task } from '../../base/task.ts';
import type { Group } from '../interfaces/group.ts';
import { linksBetween } from '../nemesis/faults.ts';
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
  const { world, allNodes, workload } = run;
  const { services } = world;
  if (allNodes.length === 1 || services === undefined) return yield* starting;

  const started = new Signal();
  services.watchWrites(({ node, isEmpty }) => {
    if (!isEmpty && !started.hasFired) run.writersAtStart.add(node);
    return false;
  });
  for (const name of Object.keys(workload.system.uses ?? {})) {
    const servers = services.get(name).servers?.all();
    if (servers !== undefined) run.spawn(slowDown(run, services.groupOf(name), servers, started));
  }
  try {
    return yield* starting;
  } finally {
    started.fire();
  }
}

function* slowDown(
  { world, allNodes }: Run,
  group: Group,
  servers: readonly number[],
  started: Signal,
): Task {
  function* limit(): Task {
    while ((yield* group.users()).connected.length === 0) yield* sleep(world, POLL_MS);
    yield* sleep(world, LENGTH_MS);
  }
  const setDelay = (delayMs: number): Task<unknown> =>
    all(
      linksBetween(allNodes, servers).map(([from, to]) =>
        world.inject({ action: 'delay', from, to, delayMs }),
      ),
    );
  const endGathering = group.gather?.(GATHER_MS);
  yield* setDelay(DELAY_MS);
  yield* race(started.wait(), limit());
  endGathering?.();
  yield* setDelay(0);
}
