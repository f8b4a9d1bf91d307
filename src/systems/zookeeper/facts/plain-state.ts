/** Translates the content of snapshots and logs into the plain tree. */

import { bytesOfText } from '../../../base/latin1.ts';
import { OpCode } from '../../../wire/client.ts';
import type { NodeEntry } from '../../../wire/snapshot.ts';
import { SnapshotDecoder } from '../../../wire/storage.ts';
import type { Txn, TxnBody } from '../../../wire/txn.ts';
import { formatHex, parseHex } from '../../../wire/zxid.ts';
import { aclFields, aclOf, aclText, OPEN, type PlainAcl } from '../contract/acl.ts';
import { countedIn, type Effect, PlainTree } from '../contract/plain-tree.ts';
import { unpack } from '../nodes/stored-files.ts';
import type { DiskNode } from './server-disk.ts';
import { plainAcl, textOf } from './session-journal.ts';

/** Snapshots do not list the ACL of this key. */
const OPEN_ACL_KEY = -1n;

/** The data of a server after the transaction `zxid`. */
export interface PlainState {
  readonly tree: PlainTree;
  /** The open sessions, with their timeouts. */
  readonly sessions: Map<bigint, number>;
  zxid: bigint;
  /** The digest of the tree, if the file has one for this zxid. */
  digest?: bigint | undefined;
}

export const emptyState = (): PlainState => ({
  tree: new PlainTree(),
  sessions: new Map(),
  zxid: 0n,
});

/** Returns undefined if the file cannot be read. */
export function readSnapshot(
  name: string,
  bytes: Uint8Array,
  zxid: bigint,
): PlainState | undefined {
  const tree = PlainTree.empty();
  const sessions = new Map<bigint, number>();
  const acls = new Map<bigint, PlainAcl>([[OPEN_ACL_KEY, OPEN]]);
  const decoder = new SnapshotDecoder('file', {
    session: (id, timeoutMs) => sessions.set(id, timeoutMs),
    acl: (key, acl) => acls.set(key, plainAcl(acl)),
    node: (node) => loadNode(tree, node, acls.get(node.aclKey) ?? []),
    finish: () => undefined,
  });
  try {
    unpack(name, bytes, decoder);
    const { digest } = decoder.end();
    return { tree, sessions, zxid, digest: digest?.zxid === zxid ? digest.treeDigest : undefined };
  } catch {
    return undefined;
  }
}

export function isRefused(txn: TxnBody): boolean {
  return txn.type === OpCode.multi && txn.body.some(({ type }) => type === OpCode.error);
}

export function pathsOf(txn: TxnBody): readonly string[] {
  switch (txn.type) {
    case OpCode.multi:
      return txn.body.flatMap(pathsOf);
    case OpCode.closeSession:
      return txn.body?.paths ?? [];
    case OpCode.createSession:
    case OpCode.error:
      return [];
    default:
      return [txn.body.path];
  }
}

function loadNode(tree: PlainTree, { path, data, stat }: NodeEntry, acl: PlainAcl): void {
  // The owner of a container has its highest bit alone, and that of a node with a TTL begins with ff0000.
  const bits = BigInt.asUintN(64, stat.ephemeralOwner);
  const [isContainer, hasTtl] = [bits === 1n << 63n, bits >> 40n === 0xff0000n];
  tree.load(path === '' ? '/' : path, {
    data: textOf(data),
    ...aclFields(acl),
    owner: bits === 0n || isContainer || hasTtl ? '' : formatHex(stat.ephemeralOwner),
    isContainer,
    ttlMs: hasTtl ? Number(BigInt.asUintN(40, bits)) : 0,
    czxid: Number(stat.czxid),
    mzxid: Number(stat.mzxid),
    pzxid: Number(stat.pzxid),
    ctime: Number(stat.ctime),
    mtime: Number(stat.mtime),
    version: stat.version,
    aversion: stat.aversion,
    childrenCreated: stat.cversion,
  });
}

export function applyTxn(state: PlainState, { header, txn, digest }: Txn): void {
  const { tree, sessions } = state;
  state.zxid = header.zxid;
  state.digest = digest?.treeDigest;
  if (txn.type === OpCode.createSession) sessions.set(header.clientId, txn.body.timeoutMs);
  else if (txn.type === OpCode.closeSession) sessions.delete(header.clientId);
  const stamp = { zxid: Number(header.zxid), timeMs: Number(header.time) };
  const session = formatHex(header.clientId);
  for (const effect of effectsOf(txn, session)) tree.apply(effect, stamp);
  // The list of nodes in the transaction may be cut short.
  if (txn.type === OpCode.closeSession) tree.closeSession(session, stamp.zxid);
}

/** Translates a transaction into the terms of the model. */
function effectsOf(txn: TxnBody, session: string): readonly Effect[] {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const { body } = txn;
      const node = {
        data: textOf(body.data),
        acl: plainAcl(body.acl),
        owner: 'isEphemeral' in body && body.isEphemeral ? session : '',
        isContainer: txn.type === OpCode.createContainer,
        ttlMs: 'ttlMs' in body ? Number(body.ttlMs) : 0,
      };
      return [{ op: 'create', path: body.path, parentCreated: body.parentCversion, ...node }];
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
    case OpCode.closeSession:
      return pathsOf(txn).map((path) => ({ op: 'delete', path }));
    case OpCode.setData:
    case OpCode.reconfig:
      return [{ ...txn.body, op: 'setData', data: textOf(txn.body.data) }];
    case OpCode.setACL: {
      const { path, acl, version } = txn.body;
      return [{ op: 'setAcl', path, acl: plainAcl(acl), aversion: version }];
    }
    case OpCode.multi:
      // The log keeps the parts before the failing one of a multi, but none of them took effect.
      return isRefused(txn) ? [] : txn.body.flatMap((part) => effectsOf(part, session));
    case OpCode.check:
    case OpCode.createSession:
    case OpCode.error:
      return [];
  }
}

export function diskNodes(tree: PlainTree): Map<string, DiskNode> {
  const nodes = new Map<string, DiskNode>();
  for (const [path, node] of tree.nodes) {
    // Every server writes this node and the usage of quotas by itself, without a transaction.
    if (path === '/zookeeper/config') continue;
    nodes.set(path, {
      path,
      data: node.data === null || countedIn(path) !== undefined ? null : bytesOfText(node.data),
      czxid: BigInt(node.czxid),
      mzxid: BigInt(node.mzxid),
      pzxid: BigInt(node.pzxid),
      ctime: node.ctime,
      mtime: node.mtime,
      version: node.version,
      cversion: node.childrenCreated,
      aversion: node.aversion,
      ephemeralOwner: node.owner === '' ? 0n : (parseHex(node.owner) as bigint),
      isContainer: node.isContainer,
      ttlMs: node.ttlMs,
      acl: aclText(aclOf(node)),
    });
  }
  return nodes;
}
