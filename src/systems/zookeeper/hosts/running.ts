/**
 * A ZooKeeper ensemble that its owner runs, tested below one path. The test never touches a node elsewhere.
 *
 *   PATH         data: a text that marks it as made by a test
 *   PATH/owner   ephemeral: there as long as a test uses the path
 *   PATH/data    the root that the workloads see
 */

import { messageOf } from '../../../base/thrown.ts';
import { ZooKeeper } from '../../../client/client.ts';
import { ClientCore } from '../../../client/core/client-core.ts';
import { ZkError } from '../../../client/core/program.ts';
import { toText } from '../../../client/core/zk.ts';
import type { CoreDriver } from '../../../harness/interfaces/client-driver.ts';
import { observersExcept } from '../../../harness/interfaces/observer.ts';
import { clusterFor } from '../../../harness/interfaces/planner.ts';
import type { System } from '../../../harness/interfaces/system.ts';
import type { Workload } from '../../../harness/interfaces/workload.ts';
import type { World } from '../../../harness/interfaces/world.ts';
import { RunningWorld } from '../../../harness/world/running/running-world.ts';
import type { WorldPlan } from '../../../jobs/engine/testbed.ts';
import { OPEN_ACL } from '../../../wire/client/acl.ts';
import { contractCheckers } from '../checkers/checkers.ts';
import { measureRun } from '../checkers/measures.ts';
import type { Evidence } from '../facts/evidence.ts';
import { KEEPER_CREDENTIALS } from '../nodes/test-keeper.ts';
import { zookeeper } from '../system.ts';
import { TEST_PREFIX } from './test-prefix.ts';

const MARK = 'Made by `umpire test --connect`, which removes it.';
const CHILDREN: readonly string[] = ['data', 'owner'];
const SESSION_MS = 10_000;
/** The session of a test that crashed ends within its timeout, counted anew if the leader changes. */
const OWNER_GONE_MS = 30_000;
const POLL_MS = 500;
/** An ensemble may still recover from the last fault. */
const CLEAR_MS = 60_000;
const AT_ONCE = 100;
const REMOVE_TRIES = 20;

const running: System = {
  ...zookeeper,
  nodes: { kind: 'running', clock: { kind: 'traced' } },
  observers: [
    ...observersExcept(zookeeper, 'wires', 'files', 'checks'),
    { kind: 'files', examine: (evidence) => ({ ...(evidence as Evidence), disks: new Map() }) },
    { kind: 'checks', checkers: contractCheckers, measure: measureRun },
  ],
};

/** The same workloads, with the checks that need neither events nor files of servers. */
export function forRunningCluster(
  workloads: ReadonlyMap<string, Workload>,
): ReadonlyMap<string, Workload> {
  // Plain sockets would leave the path of the test, and send malformed requests to a cluster that is in use.
  const gentle = [...workloads].filter(
    ([, { system }]) => clusterFor(system, 1).hasRawSockets !== 1,
  );
  const changed = gentle.map(([name, workload]) => {
    return [name, { ...workload, system: running }] as const;
  });
  return new Map(changed);
}

export function makeRunningWorld({ cluster, seed, running: given }: WorldPlan): World {
  const { nodes = [], path = '/', commands = {} } = given ?? {};
  const client: CoreDriver = {
    ...zookeeper.client,
    open: (options, observed) => new ClientCore({ ...options, chroot: `${path}/data` }, observed),
  };
  return new RunningWorld({
    cluster,
    seed,
    running: { nodes, path, commands },
    system: { ...running, client },
    claim: () => claim(nodes, path),
  });
}

/**
 * Makes the path for one test. Rejects if it holds anything that no test made, or if another test uses it. Removes what
 * tests have left that crashed. Resolves with a function that removes everything.
 */
export async function claim(nodes: readonly string[], path: string): Promise<() => Promise<void>> {
  const client = await ZooKeeper.connect(nodes, { sessionTimeoutMs: SESSION_MS });
  try {
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (path.startsWith(`${parent}/${TEST_PREFIX}`)) await clearLeftovers(client, parent);
    await clearOwn(client, path);
    await client
      .transaction()
      .create(path, MARK)
      .create(`${path}/owner`, null, { mode: 'ephemeral' })
      .create(`${path}/data`)
      .commit();
  } catch (error) {
    await client.close();
    if (!(error instanceof ZkError)) throw error;
    const why = error.code === 'NoNode' ? 'the node above it does not exist' : error.message;
    throw new Error(`the path ${path} cannot be made: ${why}`);
  }
  return async () => {
    try {
      await removeAtLast(client, path);
    } catch (error) {
      throw new Error(
        `${path} could not be removed (${messageOf(error)}); the next test with --path ${path} removes it`,
      );
    } finally {
      await client.close();
    }
  };
}

/** Again and again while servers recover from the last fault. */
async function removeAtLast(client: ZooKeeper, path: string): Promise<void> {
  const signal = AbortSignal.timeout(CLEAR_MS);
  for (;;) {
    try {
      // The session may have expired while no quorum served.
      await client.renewSession({ signal });
      await remove(client, path);
      return;
    } catch (error) {
      const isLost = error instanceof ZkError && lost.includes(error.code);
      if (!isLost || signal.aborted) throw error;
    }
  }
}

const lost: readonly string[] = ['ConnectionLoss', 'SessionExpired'];

/** Of tests that chose their paths by themselves, crashed, and have no session any more. */
async function clearLeftovers(client: ZooKeeper, parent: string): Promise<void> {
  const { children } = await client.getChildren(parent === '' ? '/' : parent);
  for (const name of children.filter((child) => child.startsWith(TEST_PREFIX))) {
    const path = `${parent}/${name}`;
    if ((await look(client, path)) === 'left') await remove(client, path);
  }
}

async function clearOwn(client: ZooKeeper, path: string): Promise<void> {
  const giveUpMs = performance.now() + OWNER_GONE_MS;
  for (;;) {
    const found = await look(client, path);
    if (found === 'free') return;
    if (found === 'left') {
      await remove(client, path);
      return;
    }
    if (found === 'foreign') {
      throw new Error(`${path} holds data that no test has made; choose another --path`);
    }
    if (performance.now() > giveUpMs) throw new Error(`another test uses ${path}`);
    await new Promise((passed) => setTimeout(passed, POLL_MS));
  }
}

type Found = 'free' | 'foreign' | 'used' | 'left';

async function look(client: ZooKeeper, path: string): Promise<Found> {
  try {
    // Another server may not have seen the last changes yet.
    await client.sync(path);
    const { data } = await client.getData(path);
    const { children } = await client.getChildren(path);
    const isOurs = toText(data) === MARK && children.every((name) => CHILDREN.includes(name));
    if (!isOurs) return 'foreign';
    return children.includes('owner') ? 'used' : 'left';
  } catch (error) {
    if (error instanceof ZkError && error.code === 'NoNode') return 'free';
    throw error;
  }
}

/** Removes exactly what a test has made. */
async function remove(client: ZooKeeper, path: string): Promise<void> {
  await removeTree(client, `${path}/data`);
  await removeNode(client, `${path}/owner`);
  if (!(await removeNode(client, path))) throw new Error('it holds data that no test has made');
}

async function removeTree(client: ZooKeeper, path: string): Promise<void> {
  for (let tries = 0; tries < REMOVE_TRIES; tries++) {
    const children = await permitted(client, path, () => childrenOf(client, path));
    for (let first = 0; first < children.length; first += AT_ONCE) {
      const some = children.slice(first, first + AT_ONCE);
      await Promise.all(some.map((name) => removeTree(client, `${path}/${name}`)));
    }
    // A request that a client had sent before it ended may still add a node.
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (await permitted(client, parent, () => removeNode(client, path))) return;
  }
  throw new Error(`clients still add nodes below ${path}`);
}

/** Does what the ACL of `path` has to permit. If it does not, replaces the ACL and tries again. */
async function permitted<T>(client: ZooKeeper, path: string, act: () => Promise<T>): Promise<T> {
  try {
    return await act();
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== 'NoAuth') throw error;
  }
  await client.addAuth('digest', KEEPER_CREDENTIALS);
  try {
    await client.setAcl(path, OPEN_ACL);
  } catch (error) {
    // An ephemeral node may vanish meanwhile.
    if (!(error instanceof ZkError) || error.code !== 'NoNode') throw error;
  }
  return await act();
}

async function childrenOf(client: ZooKeeper, path: string): Promise<readonly string[]> {
  try {
    return (await client.getChildren(path)).children;
  } catch (error) {
    if (error instanceof ZkError && error.code === 'NoNode') return [];
    throw error;
  }
}

/** False if it has children. */
async function removeNode(client: ZooKeeper, path: string): Promise<boolean> {
  try {
    await client.delete(path);
    return true;
  } catch (error) {
    if (!(error instanceof ZkError)) throw error;
    if (error.code === 'NotEmpty') return false;
    if (error.code === 'NoNode') return true;
    throw error;
  }
}
