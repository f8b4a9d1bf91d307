/** The drill in which a majority loses its disks and takes a write. Data is lost, but all servers must end with one tree. */
import { prngStream } from '../../../../base/prng.ts';
import type { Task } from '../../../../base/task.ts';
import { ensureNode } from '../../../../client/core/recipes/parents.ts';
import { zk } from '../../../../client/core/zk.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import { failureOf } from '../../../../harness/interfaces/world-error.ts';
import type { Plan } from '../../../../harness/plan/plan.ts';
import type { Program } from '../../../../program/program.ts';
import { inSession, insist } from './administration.ts';

export function* wipeMajority({ seed, cluster }: Plan, world: World): Task<string | undefined> {
  const nodes = prngStream(seed, 'wipe').shuffle(
    Array.from({ length: cluster.nodes }, (_, index) => index + 1),
  );
  const wiped = nodes.slice(0, (nodes.length >> 1) + 1);
  function* killAll(): Task {
    // The kill of a server that has exited by itself fails. A checker reports that exit.
    for (const node of nodes) yield* failureOf(world.inject({ action: 'kill', node }));
  }
  function* start(some: readonly number[]): Task {
    for (const node of some) yield* world.inject({ action: 'start', node });
  }
  /** Writes through each server, and compares their trees. */
  function* agree(some: readonly number[], path: string): Task<string | undefined> {
    const trees = new Set<string>();
    function* look(): Program<undefined> {
      yield* ensureNode(zk, path);
      trees.add((yield* zk.getChildren('/')).children.toSorted().join(' '));
      return undefined;
    }
    return yield* insist(world, function* () {
      trees.clear();
      for (const node of some) {
        const problem = yield* inSession(world, [node], look());
        if (problem !== undefined) return `server ${node}: ${problem}`;
      }
      return trees.size === 1
        ? undefined
        : `the servers serve different trees: ${[...trees].join(' | ')}`;
    });
  }
  // The intact servers get a later epoch than the one that the wiped ones will use again.
  yield* killAll();
  yield* start(nodes);
  const unprepared = yield* agree(nodes, '/before-wipe');
  yield* killAll();
  for (const node of wiped)
    yield* world.inject({ action: 'damage', damage: 'wipe', seed: 0, node });
  yield* start(wiped);
  const unwritten = yield* agree(wiped, '/after-wipe');
  yield* start(nodes.slice(wiped.length));
  return unprepared ?? unwritten ?? (yield* agree(nodes, '/after-return'));
}
