/**
 * Reads a server's disk after the run, to confirm the server's own events from outside. It uses the same
 * codecs as the server, because the format on disk is fixed. It does not use the server's logic: the order of
 * reading and the replay are implemented here a second time, and the tree is the one of plain-tree.ts.
 */

import { bytesOfText, textOfBytes } from '../../../base/latin1.ts';
import { messageOf } from '../../../base/thrown.ts';
import { formatHex, parseHex } from '../../../base/zxid.ts';
import type { ServerFiles } from '../../../harness/world/world.ts';
import { adler32, crc32 } from '../../../wire/checksum.ts';
import { OpCode, opName } from '../../../wire/client.ts';
import { STATS_NAME } from '../../../wire/quota.ts';
import type { NodeEntry } from '../../../wire/snapshot.ts';
import { decodeEpoch, LogReader, SnapshotDecoder } from '../../../wire/storage.ts';
import { decodeTxn, encodeTxn, type Txn, type TxnBody } from '../../../wire/txn.ts';
import { PlainTree, parentOf } from '../contract/plain-tree.ts';
import { namesByZxid, unpack, zxidIn } from '../nodes/stored-files.ts';
import { withPurgedLogs } from './purged-logs.ts';
import type { DiskNode, LoggedTxn, ServerDisk } from './server-disk.ts';

const DIRECTORY = 'version-2/';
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
        applyTxn(tree, txn.txn, Number(txn.header.zxid), formatHex(txn.header.clientId));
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
    try {
      const decoder = new SnapshotDecoder('file', {
        session: (id, timeoutMs) => sessions.set(id, timeoutMs),
        acl: () => undefined,
        node: (node) => loadNode(tree, node),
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

function loadNode(tree: PlainTree, { path, data, stat }: NodeEntry): void {
  tree.load(path === '' ? '/' : path, {
    data: textOf(data),
    owner: isSession(stat.ephemeralOwner) ? formatHex(stat.ephemeralOwner) : '',
    czxid: Number(stat.czxid),
    mzxid: Number(stat.mzxid),
    pzxid: Number(stat.pzxid),
    version: stat.version,
    childrenCreated: stat.cversion,
  });
}

/** The owner of a container has its highest bit alone, and that of a node with a TTL begins with ff0000. */
function isSession(owner: bigint): boolean {
  const bits = BigInt.asUintN(64, owner);
  return bits !== 0n && bits !== 1n << 63n && bits >> 40n !== 0xff0000n;
}

const textOf = (data: Uint8Array | null): string | null =>
  data === null ? null : textOfBytes(data);

function applyToSessions(sessions: Map<bigint, number>, { header, txn }: Txn): void {
  if (txn.type === OpCode.createSession) sessions.set(header.clientId, txn.body.timeoutMs);
  else if (txn.type === OpCode.closeSession) sessions.delete(header.clientId);
}

/** Applies a decided transaction. If it was applied before, or its node no longer exists, nothing changes. */
function applyTxn(tree: PlainTree, txn: TxnBody, zxid: number, session: string): void {
  switch (txn.type) {
    case OpCode.create:
    case OpCode.create2:
    case OpCode.createContainer:
    case OpCode.createTTL: {
      const isEphemeral = 'isEphemeral' in txn.body && txn.body.isEphemeral;
      applyCreate(tree, txn.body, zxid, isEphemeral ? session : '');
      return;
    }
    case OpCode.delete:
    case OpCode.deleteContainer:
      applyDelete(tree, txn.body.path, zxid);
      return;
    case OpCode.setData:
    case OpCode.reconfig: {
      const { path, data, version } = txn.body;
      tree.adjust(path, { data: textOf(data), version, mzxid: zxid });
      return;
    }
    case OpCode.multi:
      // The log keeps the parts before the failing one of a multi, but none of them took effect.
      if (isRefused(txn)) return;
      for (const sub of txn.body) applyTxn(tree, sub, zxid, session);
      return;
    case OpCode.closeSession: {
      // The list in the transaction may be cut short.
      const paths = new Set([...(txn.body?.paths ?? []), ...tree.ephemeralsOf(session)]);
      for (const path of paths) applyDelete(tree, path, zxid);
      return;
    }
    case OpCode.setACL:
    case OpCode.check:
    case OpCode.createSession:
    case OpCode.error:
      return;
    default:
      txn satisfies never;
  }
}

function applyCreate(
  tree: PlainTree,
  body: {
    readonly path: string;
    readonly data: Uint8Array | null;
    readonly parentCversion: number;
  },
  zxid: number,
  owner: string,
): void {
  const { path, data, parentCversion } = body;
  const above = parentOf(path);
  const parent = tree.get(above);
  if (parent === undefined) return;
  const childrenCreated = Math.max(parent.childrenCreated, parentCversion);
  tree.adjust(above, { childrenCreated, pzxid: Math.max(parent.pzxid, zxid) });
  if (tree.get(path) !== undefined) return;
  tree.load(path, { data: textOf(data), owner, czxid: zxid, mzxid: zxid, pzxid: zxid });
}

function applyDelete(tree: PlainTree, path: string, zxid: number): void {
  const above = parentOf(path);
  tree.adjust(above, { pzxid: Math.max(tree.get(above)?.pzxid ?? 0, zxid) });
  tree.unload(path);
}

function diskNodes(tree: PlainTree): Map<string, DiskNode> {
  const nodes = new Map<string, DiskNode>();
  for (const [path, node] of tree.nodes) {
    // Every server writes these nodes by itself, without a transaction.
    if (path === '/zookeeper/config' || path.endsWith(`/${STATS_NAME}`)) continue;
    nodes.set(path, {
      path,
      data: node.data === null ? null : bytesOfText(node.data),
      czxid: BigInt(node.czxid),
      mzxid: BigInt(node.mzxid),
      pzxid: BigInt(node.pzxid),
      version: node.version,
      cversion: node.childrenCreated,
      ephemeralOwner: node.owner === '' ? 0n : (parseHex(node.owner) as bigint),
    });
  }
  return nodes;
}
