/**
 * Registration of providers. A provider is an ephemeral child of its service's node, and disappears with
 * the provider's session. Consumers watch the list of children (`observe`). A provider may also withdraw
 * earlier.
 *
 * The provider chooses its own name. So if the answer to a creation was lost, the creation can be repeated:
 * if this session has the node, it was successful. If another session has it, the node may be from an
 * earlier session of the same provider that has not expired yet. `register` then refuses the name, and
 * `keepRegistered` replaces the node.
 * Upstream: Curator's ServiceDiscovery, kazoo's Party.
 */
import { type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { type Program, ZkError } from '../program.ts';
import { type Bytes, part, toBytes, type Zk } from '../zk.ts';
import { hasCode, type Removal, removeOwn, retried } from './retry.ts';

export interface Registration {
  readonly path: string;
  /** The zxid of the creation. */
  readonly zxid: Zxid;
}

/**
 * Registers a provider. If this session has the name already, the data is updated. Throws NodeExists if
 * another session has it.
 */
export function* register(
  zk: Zk,
  dir: string,
  name: string,
  data: Bytes = null,
): Program<Registration> {
  const path = `${dir}/${name}`;
  for (;;) {
    try {
      const { stat } = yield* zk.create(path, data, { mode: 'ephemeral' });
      return { path, zxid: zxidFrom(stat.czxid) };
    } catch (error) {
      if (hasCode(error, 'NodeExists')) {
        const own = yield* findOwn(zk, path, data);
        if (own === 'gone') continue;
        if (own !== undefined) return own;
      }
      if (!hasCode(error, 'ConnectionLoss')) throw error;
      yield* zk.connected();
    }
  }
}

/** Returns undefined if the node belongs to another session. */
function* findOwn(zk: Zk, path: string, data: Bytes): Program<Registration | 'gone' | undefined> {
  try {
    const found = yield* retried(zk, () => zk.getData(path));
    const { sessionId } = yield* zk.session();
    if (found.stat.ephemeralOwner !== sessionId) return undefined;
    if (!isSame(found.data, toBytes(data))) yield* zk.setData(path, data);
    return { path, zxid: zxidFrom(found.stat.czxid) };
  } catch (error) {
    // After a lost connection, too, the node may have another owner.
    if (!hasCode(error, 'NoNode') && !hasCode(error, 'ConnectionLoss')) throw error;
    return 'gone';
  }
}

function isSame(a: Uint8Array | null, b: Uint8Array | null): boolean {
  if (a === null || b === null) return a === b;
  return a.length === b.length && a.every((byte, at) => byte === b[at]);
}

/**
 * Registers a provider and registers it again whenever its node is deleted. At the end of the session it throws
 * SessionExpired; run it again on the next session. Cancelling it leaves the node to `withdraw` or to the session.
 *
 * The name must belong to this provider alone. A node that another session has is therefore replaced at the start, in
 * one transaction: consumers never see the provider missing. Should another provider use the same name after that, this
 * one waits until the name is free, so that the two do not replace each other for ever.
 */
export function* keepRegistered(
  zk: Zk,
  dir: string,
  name: string,
  data: Bytes,
  registered: (registration: Registration) => void,
): Program<never> {
  registered(yield* replace(zk, dir, name, data));
  for (;;) {
    yield* untilGone(zk, `${dir}/${name}`);
    try {
      registered(yield* register(zk, dir, name, data));
    } catch (error) {
      if (!hasCode(error, 'NodeExists')) throw error;
    }
  }
}

/**
 * Replaces the node of another session. Throws NodeExists if the node is persistent, because no provider
 * creates such nodes.
 */
function* replace(zk: Zk, dir: string, name: string, data: Bytes): Program<Registration> {
  const path = `${dir}/${name}`;
  for (;;) {
    try {
      return yield* register(zk, dir, name, data);
    } catch (error) {
      if (!hasCode(error, 'NodeExists')) throw error;
      const { stat } = yield* retried(zk, () => zk.exists(path));
      if (stat?.ephemeralOwner === 0n) throw error;
    }
    try {
      yield* zk.multi([part.delete(path), part.create(path, data, { mode: 'ephemeral' })]);
    } catch (error) {
      // The old node has just expired, or the answer was lost: `register` finds out.
      if (!hasCode(error, 'NoNode') && !hasCode(error, 'ConnectionLoss')) throw error;
    }
  }
}

function* untilGone(zk: Zk, path: string): Program<void> {
  try {
    for (;;) {
      const { watch } = yield* retried(zk, () => zk.getData(path, true));
      const { type } = yield* zk.awaitWatch(watch);
      if (type === 'session') throw new ZkError('SessionExpired', false, { path });
    }
  } catch (error) {
    if (!hasCode(error, 'NoNode')) throw error;
  }
}

/**
 * Deletes the node only if this session owns it, because another provider may have replaced it. The create of a cancelled
 * registration may still be under way. So this first makes a write that never has an effect: ephemeral nodes have no
 * children. When a write is answered, all earlier ones of its session are settled.
 */
export function* withdrawOwn(zk: Zk, path: string): Program<void> {
  yield* removeOwn(zk, `${path}/settled`);
  const { stat } = yield* retried(zk, () => zk.exists(path));
  const { sessionId } = yield* zk.session();
  if (stat?.ephemeralOwner === sessionId) yield* withdraw(zk, { path });
}

/**
 * Another provider may have the name by now, so a node that another session created after `zxid` stays. After a lost answer, the node is deleted
 * again only if this session still owns it.
 */
export function* withdraw(
  zk: Zk,
  { path, zxid }: Pick<Registration, 'path'> & Partial<Registration>,
): Program<Removal> {
  if (zxid !== undefined) {
    const { stat } = yield* retried(zk, () => zk.exists(path));
    const { sessionId } = yield* zk.session();
    if (stat !== null && stat.czxid > zxid && stat.ephemeralOwner !== sessionId)
      return { outcome: 'gone', zxid: zxidFrom(stat.czxid - 1n), isExact: false };
  }
  return yield* removeOwn(zk, path, true);
}
