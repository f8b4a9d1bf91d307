/**
 * Reads a server's disk after the run, to confirm the server's own events from outside. It uses the same
 * codecs as the server, because the format on disk is fixed. It does not use the server's logic: the order of
 * reading is implemented here a second time, and plain-tree.ts applies the transactions.
 */

import { bytesOfText } from '../../../base/latin1.ts';
import { messageOf } from '../../../base/thrown.ts';
import { formatHex, parseHex } from '../../../base/zxid.ts';
import type { ServerFiles } from '../../../harness/doors/basics.ts';
import { adler32, crc32 } from '../../../wire/checksum.ts';
import { OpCode, opName } from '../../../wire/client.ts';
import type { NodeEntry } from '../../../wire/snapshot.ts';
import { decodeEpoch, LogReader, SnapshotDecoder } from '../../../wire/storage.ts';
import { decodeTxn, encodeTxn, type Txn, type TxnBody } from '../../../wire/txn.ts';
import { aclFields, aclOf, aclText, OPEN, type PlainAcl } from '../contract/acl.ts';
import { countedIn, type Effect, PlainTree } from '../contract/plain-tree.ts';
import { namesByZxid, unpack, zxidIn } from '../nodes/stored-files.ts';
import { withPurgedLogs } from './purged-logs.ts';
import type { DiskNode, LoggedTxn, ServerDisk } from './server-disk.ts';
import { plainAcl, textOf } from './session-journal.ts';

const DIRECTORY = 'version-2/';
/** Snapshots do not list the ACL of this key. */
const OPEN_ACL_KEY = -1n;
const wholeEnds: ReadonlySet<string> = new Set(['end-of-file', 'zeros']);
/** Endings of a log file that are not errors: a crash cut its last write short. */
const ordinaryEnds: ReadonlySet<string> = new Set([
  ...wholeEnds,
  'truncated',
  'bad-length',
  'bad-marker',
  'bad-checksum',
  'no-header',
]);

export function readServerDisk(files: ServerFiles): ServerDisk {
  const problems: string[] = [];
  const { tree, sessions, snapshotZxid } = loadNewestSnapshot(files, problems);
  let log: LoggedTxn[] = [];
  // Apache's leaders write a snapshot at the beginning of an epoch, before its first transaction.
  const snapshots = namesByZxid(files, 'snapshot.')
    .map((name) => zxidIn(name, 'snapshot.'))
    .filter((zxid) => BigInt.asUintN(32, zxid) > 0n);
  /** A leader's snapshot has replaced what the log holds up to `zxid`, and the old files are still there. */
  const isReplaced = (zxid: bigint, next?: bigint): boolean =>
    snapshots.some((one) => zxid < one && (next === undefined || one < next));
  let lastZxid = snapshotZxid;
  const logs = withPurgedLogs(files, snapshotZxid);
  let hasLogGap = false;
  const tornLogs: string[] = [];
  const names = namesByZxid(logs, 'log.');
  for (const name of names) {
    const reader = new LogReader();
    reader.push(logs.get(name) as Uint8Array);
    reader.finish();
    for (;;) {
      const entry = reader.next();
      if (entry === undefined) break;
      if (entry.kind === 'end') {
        if (!ordinaryEnds.has(entry.reason)) problems.push(`${name}: ${entry.reason}`);
        if (!wholeEnds.has(entry.reason) && name !== names.at(-1))
          tornLogs.push(`${name} at byte ${entry.position} (${entry.reason})`);
        break;
      }
      let txn: Txn;
      try {
        txn = decodeTxn(entry.payload);
      } catch (error) {
        problems.push(`${name} at ${entry.position}: ${messageOf(error)}`);
        break;
      }
      const before = log.at(-1);
      hasLogGap ||= (reader.previous ?? 0n) > (before?.zxid ?? 0n);
      if (before !== undefined && isReplaced(before.zxid, txn.header.zxid)) log = [];
      log.push(loggedTxn(txn, entry.payload, name));
      if (txn.header.zxid > lastZxid) {
        applyTxn(tree, txn);
        applyToSessions(sessions, txn);
        lastZxid = txn.header.zxid;
      }
    }
  }
  const end = log.at(-1);
  if (end !== undefined && isReplaced(end.zxid)) log = [];
  return {
    acceptedEpoch: readEpoch(files, 'acceptedEpoch', problems),
    currentEpoch: readEpoch(files, 'currentEpoch', problems),
    log,
    ...(hasLogGap ? { hasLogGap } : {}),
    tornLogs,
    sessions,
    snapshotZxid,
    tree: diskNodes(tree),
    lastZxid,
    problems,
  };
}

/** The same disk with the paths that clients with this chroot see. */
export function seenThrough(chroot: string, disk: ServerDisk): ServerDisk {
  const seen = (path: string): string =>
    path.startsWith(`${chroot}/`) ? path.slice(chroot.length) : path;
  return {
    ...disk,
    log: disk.log.map((txn) => ({ ...txn, paths: txn.paths.map(seen) })),
    tree: new Map(
      [...disk.tree].map(([path, node]) => [seen(path), { ...node, path: seen(path) }]),
    ),
  };
}

function readEpoch(files: ServerFiles, name: string, problems: string[]): number | undefined {
  const bytes = files.get(DIRECTORY + name);
  if (bytes === undefined) return undefined;
  const epoch = decodeEpoch(bytes);
  if (epoch === undefined) problems.push(`${DIRECTORY}${name} holds no epoch`);
  return epoch;
}

interface Snapshot {
  readonly tree: PlainTree;
  readonly sessions: Map<bigint, number>;
  readonly snapshotZxid: bigint;
}

/**
 * Without a snapshot: zxid -1 and the tree of a new server. If a snapshot cannot be read, the next older one
 * is used.
 */
function loadNewestSnapshot(files: ServerFiles, problems: string[]): Snapshot {
  const names = namesByZxid(files, 'snapshot.').reverse();
  for (const name of names) {
    const tree = PlainTree.empty();
    const sessions = new Map<bigint, number>();
    const acls = new Map<bigint, PlainAcl>([[OPEN_ACL_KEY, OPEN]]);
    try {
      const decoder = new SnapshotDecoder('file', {
        session: (id, timeoutMs) => sessions.set(id, timeoutMs),
        acl: (key, acl) => acls.set(key, plainAcl(acl)),
        node: (node) => loadNode(tree, node, acls.get(node.aclKey) ?? []),
        finish: () => undefined,
      });
      unpack(name, files.get(name) as Uint8Array, decoder);
      decoder.end();
      return { tree, sessions, snapshotZxid: zxidIn(name, 'snapshot.') };
    } catch {
      // A crash may leave a partial newest file. It is a problem only if no snapshot can be loaded.
    }
  }
  if (names.length > 0) problems.push(`none of ${names.length} snapshots can be read`);
  return { tree: new PlainTree(), sessions: new Map(), snapshotZxid: -1n };
}

function loggedTxn(txn: Txn, payload: Uint8Array, file: string): LoggedTxn {
  const { zxid, clientId, cxid, type } = txn.header;
  return {
    zxid,
    session: clientId,
    cxid,
    op: opName(type),
    paths: pathsOf(txn.txn),
    fingerprint: fingerprintOf(txn, payload),
    file,
    ...(isRefused(txn.txn) ? { isRefused: true } : {}),
  };
}

/**
 * Apache's servers relabel the parts of a refused multi as errors when they apply it, and a learner may log that form.
 * So a refused multi is identified by its header and its digest.
 */
function fingerprintOf(txn: Txn, payload: Uint8Array): string {
  if (!isRefused(txn.txn)) return checksumsOf(payload);
  return `refused/${checksumsOf(encodeTxn({ ...txn, txn: { type: OpCode.multi, body: [] } }))}`;
}

const checksumsOf = (bytes: Uint8Array): string =>
  `${bytes.length}/${crc32(bytes)}/${adler32(bytes)}`;

function isRefused(txn: TxnBody): boolean {
  return txn.type === OpCode.multi && txn.body.some(({ type }) => type === OpCode.error);
}

function pathsOf(txn: TxnBody): readonly string[] {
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

function applyToSessions(sessions: Map<bigint, number>, { header, txn }: Txn): void {
  if (txn.type === OpCode.createSession) sessions.set(header.clientId, txn.body.timeoutMs);
  else if (txn.type === OpCode.closeSession) sessions.delete(header.clientId);
}

function applyTxn(tree: PlainTree, { header, txn }: Txn): void {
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

function diskNodes(tree: PlainTree): Map<string, DiskNode> {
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
