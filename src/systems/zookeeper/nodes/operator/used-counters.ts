/** The drill in which recipes reach the end of their sequence numbers. A restored snapshot puts the counters just before it. */
import { prngStream } from '../../../../base/prng.ts';
import { perform, type Task, until } from '../../../../base/task.ts';
import { acquireLock, releaseLock } from '../../../../client/core/recipes/lock.ts';
import { put, take } from '../../../../client/core/recipes/queue.ts';
import { nextId } from '../../../../client/core/recipes/unique-id.ts';
import { toText, zk } from '../../../../client/core/zk.ts';
import type { World } from '../../../../harness/interfaces/world.ts';
import type { Plan } from '../../../../harness/plan/plan.ts';
import type { Program } from '../../../../program/program.ts';
import { zeroStat } from '../../../../server/core/tree/znode.ts';
import { encodeSnapshotFile } from '../../../../wire/snapshot.ts';
import { CHROOT } from '../cluster.ts';
import { inSession, insist } from './administration.ts';
import { restoreOn } from './backup.ts';

const ROUNDS = 6;

/** `root` is the root of the clients. */
function snapshotWith(cversion: number, root: string): Uint8Array {
  const ofRecipes = ['/lock', '/ids', '/queue'].map((path) => root + path);
  const paths = ['', '/zookeeper', '/zookeeper/config', '/zookeeper/quota', ...ofRecipes];
  const nodes = paths
    .map((path) => ({ path, data: null, aclKey: -1n, stat: { ...zeroStat(), cversion } }))
    .values();
  const chunks = encodeSnapshotFile({
    zxid: 0n,
    sessionCount: 0,
    sessions: [],
    aclCount: 0,
    acls: [],
    nodes,
    treeDigest: 0n,
  });
  return Uint8Array.from([...chunks].flatMap((chunk) => [...chunk]));
}

/** A recipe may fail if it names the cause. */
function* unlessUsedUp<T>(recipe: Program<T>): Program<T | undefined> {
  try {
    return yield* recipe;
  } catch (error) {
    if (/sequence numbers .* are used up/.test(`${error}`)) return undefined;
    throw error;
  }
}

export function* useUpCounters({ seed, cluster }: Plan, world: World): Task<string | undefined> {
  const prng = prngStream(seed, 'counters');
  const nodes = Array.from({ length: cluster.nodes }, (_, index) => index + 1);
  const [ids, items, taken] = [new Set<string>(), [] as string[], [] as unknown[]];
  let lastFence = 0n;
  function* work(node: number): Program<string | undefined> {
    for (let round = 0; round < ROUNDS; round++) {
      const name = `${node}.${round}`;
      const held = yield* acquireLock(zk, '/lock', { id: name });
      if (held === undefined || held.fence < lastFence) return 'the lock was granted out of order';
      lastFence = held.fence;
      yield* zk.sleep(prng.int(0, 20));
      if (lastFence !== held.fence) return 'the lock had two holders';
      yield* releaseLock(zk, held);
      const made = yield* unlessUsedUp(nextId(zk, '/ids'));
      if (made !== undefined && ids.size === ids.add(made.id).size)
        return `the id ${made.id} was given twice`;
      if ((yield* unlessUsedUp(put(zk, '/queue', name))) !== undefined) items.push(name);
      const item = yield* take(zk, '/queue');
      if (item !== undefined) taken.push(toText(item.data));
    }
    return undefined;
  }
  function* isRestored(): Program<undefined> {
    yield* zk.setData('/ids', null);
    return undefined;
  }
  const root = cluster.clientsHaveChroot === 1 ? CHROOT : '';
  let problem = yield* restoreOn(world, 1, snapshotWith(2 ** 31 - prng.int(2, ROUNDS), root));
  for (const node of nodes)
    problem ??= yield* insist(world, () => inSession(world, [node], isRestored()));
  let running = nodes.length;
  yield* until<void>((done) => {
    for (const node of nodes)
      world.schedule(node, () =>
        perform(inSession(world, [node], work(node)), (found) => {
          problem ??= found;
          if (--running === 0) done();
        }),
      );
  });
  return (
    problem ??
    (`${items.sort()}` === `${taken.sort()}`
      ? undefined
      : `the queue got ${items}, and gave ${taken}`)
  );
}
