/**
 * Decides single writes: each operation's checks in upstream's order (the first that fails gives
 * the error), then its effect on the future tree and its transaction. Clients see that order, so
 * it is part of the protocol. Upstream: PrepRequestProcessor.pRequest2Txn.
 */
import { crc32OfText } from '../../../wire/checksum.ts';
import { type Acl, CreateMode, type Id, OpCode, Permission } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import type { SubTxn } from '../../../wire/txn.ts';
import { fixupAcl, isPermitted } from '../access/acl.ts';
import {
  afterChild,
  afterCreation,
  afterSetAcl,
  afterSetData,
  type FutureStat,
  pzxidOf,
  type Stamp,
} from '../tree/future-stat.ts';
import { contentDigest, pathSumOf } from '../tree/node-digest.ts';
import { isReservedPath, isValidPath, nodeKey, parentPath, sequenceSuffix } from '../tree/path.ts';
import { isStatsPath } from '../tree/quotas.ts';
import {
  CONTAINER_OWNER,
  nextVersion,
  ownerKind,
  raisedCversion,
  TTL_MAX_MS,
  ttlOwner,
} from '../tree/znode.ts';
import { type CreateOperation, isCreateFlag, isEphemeral, type Operation } from './operation.ts';
import type { FutureNode, OutstandingChanges } from './outstanding-changes.ts';
import type { QuotaCheck } from './quota-check.ts';

/** The values that all operations of one request share. */
export interface RequestContext {
  readonly changes: OutstandingChanges;
  readonly zxid: bigint;
  readonly timeMs: bigint;
  /** Zxid and time again. */
  readonly stamp: Stamp;
  readonly sessionId: bigint;
  readonly authinfo: readonly Id[];
  /** Schemes that ACLs may name beside those that every server has. */
  readonly schemes: ReadonlySet<string>;
  /** Nodes may have a TTL. */
  readonly hasTtlNodes: boolean;
  readonly exceedsQuota: QuotaCheck;
  /** 0, or why the session may not write here: expired or moved. One that owns a node must be known to the ensemble. */
  readonly checkSession: (isOwner?: boolean) => number;
}

/** A transaction, or the code of the check that failed. */
export type Decision = SubTxn | number;

export function decide(context: RequestContext, operation: Operation): Decision {
  switch (operation.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL:
      return decideCreate(context, operation);
    case OpCode.delete:
      return decideDelete(context, operation);
    case OpCode.setData:
      return decideSetData(context, operation);
    case OpCode.setACL:
      return decideSetAcl(context, operation);
    case OpCode.check:
      return decideCheck(context, operation);
    case OpCode.deleteContainer:
      return decideDeleteContainer(context, operation.path);
  }
}

function isSequential(flags: number): boolean {
  return (
    flags === CreateMode.persistentSequential ||
    flags === CreateMode.ephemeralSequential ||
    flags === CreateMode.persistentSequentialTtl
  );
}

function decideCreate(context: RequestContext, operation: CreateOperation): Decision {
  const { changes, authinfo } = context;
  const { type, flags } = operation;
  if (!isCreateFlag(flags)) return ErrorCode.BadArguments;
  if (type === OpCode.createTTL || flags >= CreateMode.persistentTtl) {
    const wrongTtl = checkTtl(context, operation);
    if (wrongTtl !== 0) return wrongTtl;
  }
  const refusal = context.checkSession(isEphemeral(operation));
  if (refusal !== 0) return refusal;
  const parentKey = parentPath(operation.path);
  if (parentKey === undefined || operation.path.includes('\0')) return ErrorCode.BadArguments;
  const acl = fixupAcl(operation.acl, context);
  if (acl === undefined) return ErrorCode.InvalidAcl;
  const parent = changes.get(parentKey);
  if (parent === undefined) return ErrorCode.NoNode;
  if (!isPermitted(parent.acl, Permission.create, authinfo)) return ErrorCode.NoAuth;
  const { cversion } = parent.stat;
  const suffix = isSequential(flags) ? sequenceSuffix(cversion) : '';
  const path = operation.path + suffix;
  if (!isValidPath(path)) return ErrorCode.BadArguments;
  // The sum of "/" is that of its key, so it cannot be continued.
  const startSum = operation.path.length > 1 ? operation.pathSum : undefined;
  const pathSum =
    startSum === undefined ? pathSumOf(nodeKey(path)) : crc32OfText(suffix, startSum) | 0;
  if (changes.get(path, pathSum) !== undefined) return ErrorCode.NodeExists;
  if (ownerKind(parent.stat.ephemeralOwner) === 'session') return ErrorCode.NoChildrenForEphemerals;
  if (context.exceedsQuota(path, operation.data?.length ?? 0, 1)) return ErrorCode.QuotaExceeded;
  return recordCreation(context, operation, { path, pathSum, acl, parentKey, parent });
}

/** The mode, the TTL and the type of the operation must agree. */
function checkTtl({ hasTtlNodes }: RequestContext, operation: CreateOperation): number {
  if (operation.flags < CreateMode.persistentTtl) return ErrorCode.BadArguments;
  if (!hasTtlNodes) return ErrorCode.Unimplemented;
  const ttlMs = 'ttlMs' in operation ? operation.ttlMs : 0n;
  return ttlMs > 0n && ttlMs <= TTL_MAX_MS ? ErrorCode.Ok : ErrorCode.BadArguments;
}

function recordCreation(
  { changes, zxid, stamp, sessionId }: RequestContext,
  operation: CreateOperation,
  place: {
    readonly path: string;
    readonly pathSum: number;
    readonly acl: readonly Acl[];
    readonly parentKey: string;
    readonly parent: FutureNode;
  },
): SubTxn {
  const { path, pathSum, acl, parentKey, parent } = place;
  const { data } = operation;
  const parentCversion = (parent.stat.cversion + 1) | 0;
  // The same rule as on apply: a counter that would wrap stays.
  const raised = raisedCversion(parent.stat.cversion, parentCversion);
  const parentStat = raised === undefined ? parent.stat : afterChild(parent.stat, stamp, raised);
  changes.set(zxid, parentKey, withStat(parent, parentStat, parent.childCount + 1));
  const ephemeral = isEphemeral(operation);
  const stat = afterCreation(stamp, ephemeral ? sessionId : ownerOf(operation));
  const content = contentDigest(pathSum, data);
  const node = { stat, dataLength: data?.length ?? 0, pathSum, content, acl, childCount: 0 };
  changes.set(zxid, path, node);
  if (operation.type === OpCode.createTTL) {
    return {
      type: operation.type,
      body: { path, data, acl, parentCversion, ttlMs: operation.ttlMs },
    };
  }
  if (operation.type === OpCode.createContainer) {
    return { type: operation.type, body: { path, data, acl, parentCversion } };
  }
  return {
    type: operation.type === OpCode.create2 ? OpCode.create2 : OpCode.create,
    body: { path, data, acl, isEphemeral: ephemeral, parentCversion },
    sums: node,
  };
}

function ownerOf(operation: CreateOperation): bigint {
  if (operation.type === OpCode.createContainer) return CONTAINER_OWNER;
  return operation.type === OpCode.createTTL ? ttlOwner(operation.ttlMs) : 0n;
}

function isWanted(expected: number, actual: number): boolean {
  return expected === -1 || expected === actual;
}

function decideDelete(
  context: RequestContext,
  { path, version }: { readonly path: string; readonly version: number },
): Decision {
  const { changes, authinfo } = context;
  const refusal = context.checkSession();
  if (refusal !== 0) return refusal;
  const parentKey = parentPath(path);
  if (parentKey === undefined || path.includes('\0') || isReservedPath(path)) {
    return ErrorCode.BadArguments;
  }
  const parent = changes.get(parentKey);
  if (parent === undefined) return ErrorCode.NoNode;
  if (!isPermitted(parent.acl, Permission.delete, authinfo)) return ErrorCode.NoAuth;
  const node = changes.get(path);
  if (node === undefined) return ErrorCode.NoNode;
  if (!isWanted(version, node.stat.version)) return ErrorCode.BadVersion;
  if (node.childCount > 0) return ErrorCode.NotEmpty;
  recordDeletions(context, [path]);
  return { type: OpCode.delete, body: { path } };
}

/**
 * Records that nodes are deleted. The pzxid of their parents becomes the zxid of this change of their children. A session
 * may end with thousands of nodes below one parent, so each parent is changed once.
 */
export function recordDeletions(
  { changes, zxid, stamp }: Pick<RequestContext, 'changes' | 'zxid' | 'stamp'>,
  paths: Iterable<string>,
): void {
  const lost = new Map<string, number>();
  for (const path of paths) {
    changes.set(zxid, path, undefined);
    const parentKey = parentPath(path);
    if (parentKey !== undefined) lost.set(parentKey, (lost.get(parentKey) ?? 0) + 1);
  }
  for (const [parentKey, count] of lost) {
    const parent = changes.get(parentKey);
    if (parent === undefined) continue;
    const { stat, childCount } = parent;
    const parentStat = zxid > pzxidOf(stat) ? afterChild(stat, stamp, stat.cversion) : stat;
    changes.set(zxid, parentKey, withStat(parent, parentStat, childCount - count));
  }
}

function withStat(node: FutureNode, stat: FutureStat, childCount: number): FutureNode {
  // Each field by name: this is several times as fast as `...`.
  const { dataLength, pathSum, content, acl } = node;
  return { stat, dataLength, pathSum, content, acl, childCount };
}

/** Deletes a container that the leader found empty. Checks again, because it may have got a child meanwhile. */
function decideDeleteContainer(context: RequestContext, path: string): Decision {
  const { changes } = context;
  const parentKey = parentPath(path);
  if (parentKey === undefined || path.includes('\0') || isReservedPath(path)) {
    return ErrorCode.BadArguments;
  }
  const node = changes.get(path);
  if (node === undefined) return ErrorCode.NoNode;
  if (node.childCount > 0) return ErrorCode.NotEmpty;
  if (ownerKind(node.stat.ephemeralOwner) === 'session') return ErrorCode.BadVersion;
  recordDeletions(context, [path]);
  return { type: OpCode.deleteContainer, body: { path } };
}

/** The checks that setData, setACL and check share: path, existence, permission. The path of a node that exists is valid. */
function findNode(
  context: RequestContext,
  path: string,
  permission: number,
  pathSum?: number,
): FutureNode | number {
  // The tree keeps the root under the empty path, but a client must not name it so.
  const node = path.length === 0 ? undefined : context.changes.get(path, pathSum);
  if (node === undefined) return isValidPath(path) ? ErrorCode.NoNode : ErrorCode.BadArguments;
  return isPermitted(node.acl, permission, context.authinfo) ? node : ErrorCode.NoAuth;
}

function decideSetData(context: RequestContext, operation: Operation<'setData'>): Decision {
  const { path, data } = operation;
  const refusal = context.checkSession();
  if (refusal !== 0) return refusal;
  const node = findNode(context, path, Permission.write, operation.pathSum);
  if (typeof node === 'number') return node;
  if (isStatsPath(path)) return ErrorCode.BadArguments;
  const dataLength = data?.length ?? 0;
  if (context.exceedsQuota(path, dataLength - node.dataLength, 0)) return ErrorCode.QuotaExceeded;
  if (!isWanted(operation.version, node.stat.version)) return ErrorCode.BadVersion;
  const version = nextVersion(node.stat.version);
  const stat = afterSetData(node.stat, context.stamp, version);
  const { pathSum, acl, childCount } = node;
  const content = contentDigest(pathSum, data);
  const changed = { stat, dataLength, pathSum, content, acl, childCount };
  context.changes.set(context.zxid, path, changed);
  return { type: OpCode.setData, body: { path, data, version }, sums: changed };
}

function decideSetAcl(context: RequestContext, operation: Operation<'setACL'>): Decision {
  const { path } = operation;
  const refusal = context.checkSession();
  if (refusal !== 0) return refusal;
  if (!isValidPath(path)) return ErrorCode.BadArguments;
  const acl = fixupAcl(operation.acl, context);
  if (acl === undefined) return ErrorCode.InvalidAcl;
  const node = findNode(context, path, Permission.admin);
  if (typeof node === 'number') return node;
  if (!isWanted(operation.version, node.stat.aversion)) return ErrorCode.BadVersion;
  const version = nextVersion(node.stat.aversion);
  const stat = afterSetAcl(node.stat, version);
  context.changes.set(context.zxid, path, { ...node, acl, stat });
  return { type: OpCode.setACL, body: { path, acl, version } };
}

function decideCheck(
  context: RequestContext,
  { path, version }: { readonly path: string; readonly version: number },
): Decision {
  const refusal = context.checkSession();
  if (refusal !== 0) return refusal;
  const node = findNode(context, path, Permission.read);
  if (typeof node === 'number') return node;
  if (!isWanted(version, node.stat.version)) return ErrorCode.BadVersion;
  return { type: OpCode.check, body: { path, version: (node.stat.version + 1) | 0 } };
}
