/**
 * The history of a run on the plain tree. The leader's log gives only the order of the writes. The tree decides each of them from the
 * call that the program made, and judges the transactions that no call asked for.
 */
import { textOfBytes } from '../../../base/latin1.ts';
import type { Bytes } from '../../../client/core/zk.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { type Acl, OpCode, opName } from '../../../wire/client.ts';
import { ErrorCode, errorName } from '../../../wire/error-code.ts';
import type { Txn } from '../../../wire/txn.ts';
import { NEVER_USED_MS, type Servers } from '../case-cluster/servers.ts';
import { aclOf, type Caller, digestId, type PlainAcl } from '../contract/acl.ts';
import {
  type PlainNode,
  type PlainReply,
  PlainTree,
  type PlainWrite,
  parentOf,
  type WriteContext,
} from '../contract/plain-tree.ts';
import { SUPER_PASSWORD } from '../nodes/cluster.ts';
import type { Part } from './program.ts';
import { fullPath, type Made, type Session } from './records.ts';

export type EventType = 'nodeCreated' | 'nodeDeleted' | 'nodeDataChanged' | 'nodeChildrenChanged';

export interface Change {
  readonly type: EventType;
  readonly path: string;
  readonly zxid: number;
  /** Changes with the same number may be reported in any order. */
  readonly order: number;
  /** Only a client that may read this node gets the event. */
  readonly acl: PlainAcl;
}

/** The replies to the parts of a write. */
export interface Decided {
  readonly zxid: number;
  /** A refused write has none. It may come after later calls, if its connection has ended. */
  readonly hasEffect?: boolean;
  readonly replies: readonly PlainReply[] | 'SessionExpired' | 'SessionMoved';
}

/** A node that is due may stay for a few checks, and while the leader's log is slow. */
const GRACE_MS = 700;
const SUPER = `digest:${digestId(`super:${SUPER_PASSWORD}`)}`;
const FLAGS = {
  persistent: 0,
  ephemeral: 1,
  persistentSequential: 2,
  ephemeralSequential: 3,
  container: 4,
} as const;
const EVENTS = {
  created: 'nodeCreated',
  deleted: 'nodeDeleted',
  changed: 'nodeDataChanged',
} as const;

export const callerOf = (ids: readonly string[] = []): Caller => ({
  ids,
  isSuper: ids.includes(SUPER),
});
export const plainAcl = (acl: readonly Acl[]): PlainAcl =>
  acl.map(({ perms, id }) => ({ perms, id: `${id.scheme}:${id.id}` }));

const plainData = (data: Bytes): string | null =>
  data === null
    ? null
    : textOfBytes(typeof data === 'string' ? new TextEncoder().encode(data) : data);

/** Only persistent nodes have a TTL. As Apache's, the servers refuse one for an ephemeral node, but ignore it in a multi. */
function createOf(
  session: Session,
  [, path, data, options]: Part & { 0: 'create' },
  isPart: boolean,
): PlainWrite {
  const { mode = 'persistent', acl, ttlMs } = options;
  const ttlFlags = { persistent: 5, persistentSequential: 6 }[mode as string];
  const hasTtl =
    ttlMs !== undefined && (ttlFlags !== undefined || (!isPart && mode !== 'container'));
  return {
    op: 'create',
    path: fullPath(session, path, mode.endsWith('Sequential')),
    data: plainData(data),
    acl: acl && plainAcl(acl),
    flags: (hasTtl ? ttlFlags : undefined) ?? FLAGS[mode],
    ...(hasTtl && { ttlMs }),
  };
}

function writeOf(session: Session, part: Part, isPart = false): PlainWrite {
  if (part[0] === 'create') return createOf(session, part, isPart);
  const path = fullPath(session, part[1]);
  if (part[0] === 'setData')
    return { op: part[0], path, data: plainData(part[2]), version: part[3] ?? -1 };
  return { op: part[0], path, version: part[2] ?? -1 };
}

/** Returns undefined for a call that writes no node. */
export function writesOf(
  session: Session,
  { method, args, options }: Made,
): PlainWrite[] | undefined {
  const { version = -1 } = options;
  if (method === 'multi' || method === 'transaction')
    return args.map((part) => writeOf(session, part as Part, true));
  if (method === 'setAcl')
    return [
      {
        op: method,
        path: fullPath(session, args[0] as string),
        acl: plainAcl(args[1] as Acl[]),
        version,
      },
    ];
  if (!['create', 'setData', 'delete'].includes(method)) return undefined;
  return [
    writeOf(session, [method, ...args, method === 'create' ? options : version] as unknown as Part),
  ];
}

export class PlainHistory {
  readonly changes: Change[] = [];
  readonly decided = new Map<Made, Decided>();
  /** The sessions that have ended. */
  readonly closed = new Set<Session>();
  readonly #tree = new PlainTree();
  /** The tree after each transaction that changed it. */
  readonly #states: (readonly [zxid: number, tree: PlainTree])[] = [];
  readonly #timesMs = new Map<number, number>();

  constructor(
    { log, members }: Pick<Servers, 'log' | 'members'>,
    sessions: readonly Session[],
    endMs: number,
  ) {
    this.#tree.adjust('/zookeeper/config', { data: members });
    this.#keep(0, false);
    for (const txn of log) {
      const { clientId, cxid, zxid, time } = txn.header;
      const session = sessions.find(({ id }) => id === clientId && id !== 0n);
      const call = session?.sent.find(({ sent }) => sent?.xid === cxid);
      this.#timesMs.set(Number(zxid), Number(time));
      if (this.#apply(txn, session, call))
        this.#keep(Number(zxid), txn.header.type === OpCode.closeSession);
    }
    for (const [path, node] of this.#tree.nodes) {
      const idleMs = endMs - Math.max(this.#dueMs(node), this.#timesMs.get(node.pzxid) ?? 0);
      demand(
        idleMs <= GRACE_MS,
        `The servers have not deleted ${path}, which has been due for ${idleMs} ms.`,
      );
    }
  }

  at(zxid: number): PlainTree {
    return (this.#states.findLast(([since]) => since <= zxid) ?? [0, this.#tree])[1];
  }

  /** Returns true if the tree may have changed. */
  #apply({ header, txn }: Txn, session: Session | undefined, call: Made | undefined): boolean {
    const [zxid, timeMs] = [Number(header.zxid), Number(header.time)];
    if (txn.type === OpCode.deleteContainer) {
      const path = txn.body.path ?? '';
      const node = this.#tree.get(path);
      demand(
        node !== undefined && this.#dueMs(node) < timeMs,
        `The servers deleted ${path}, which was not due.`,
      );
      this.#tree.deleteUnasked(path, zxid);
      return true;
    }
    // A session may begin without its client, and a deletion may no longer be due when it is decided.
    if (txn.type === OpCode.createSession || (call === undefined && txn.type === OpCode.error))
      return false;
    if (txn.type === OpCode.closeSession) {
      if (session === undefined) return false;
      const isAsked = session.seen.some(
        (one) => one.type === 'answer' && one.call.method === 'close',
      );
      demand(
        isAsked || session.mayExpire,
        `The servers ended the session of client ${session.client} without a long outage.`,
      );
      this.closed.add(session);
      this.#tree.closeSession(`${session.id}`, zxid);
      return true;
    }
    if (call?.method === 'close') return false;
    const writes = session && call && writesOf(session, call);
    demand(
      session !== undefined && call !== undefined && writes !== undefined,
      `The log has ${opName(txn.type)}, which no call asked for.`,
    );
    demand(!this.decided.has(call), `The log has ${call.text()} twice.`);
    const later = session.sent
      .slice(session.sent.indexOf(call))
      .find((one) => this.decided.get(one)?.hasEffect);
    const isLate = session.lastLink !== call.sent?.link;
    const isRefused = isRefusal(txn);
    // An empty multi has no part that could show its refusal.
    const hasEffect = !isRefused && writes.length > 0;
    if (this.closed.has(session) || (isRefused && isLate && isMoved(txn))) {
      demand(!hasEffect, `${call.text()} took effect after the end of its session.`);
      this.decided.set(call, {
        zxid,
        replies: this.closed.has(session) ? 'SessionExpired' : 'SessionMoved',
      });
      return false;
    }
    demand(
      !hasEffect || later === undefined,
      `${call.text()} was decided after the later call ${later?.text()}.`,
    );
    const context = {
      session: `${session.id}`,
      zxid,
      timeMs,
      caller: callerOf(call.sent?.ids),
      enforcesQuotas: true,
    };
    const replies = this.#decide(writes, context, call, txn);
    const error = replies.find((reply) => reply.error !== undefined)?.error;
    const code = errorsOf(txn).find((err) => err !== 0);
    demand(
      isRefused === (error !== undefined),
      `The servers ${isRefused ? 'refused' : 'accepted'} ${call.text()}${code === undefined ? '' : ` with ${errorName(code)}`}, but the plain tree ${error === undefined ? 'accepts it' : `answers ${error}`}.`,
    );
    this.decided.set(call, { zxid, replies, hasEffect });
    return !isRefused;
  }

  /** A quota counts the nodes that the leader has applied. Those are at least the acknowledged ones, and the log shows the outcome. */
  #decide(
    writes: readonly PlainWrite[],
    context: WriteContext,
    call: Made,
    txn: Txn['txn'],
  ): readonly PlainReply[] {
    const isExceeded = errorsOf(txn).includes(ErrorCode.QuotaExceeded);
    const fits = (replies: readonly PlainReply[]): boolean =>
      isExceeded === replies.some(({ error }) => error === 'QuotaExceeded');
    const since = [
      call.newestAcknowledged,
      ...this.#states.map(([zxid]) => zxid).filter((zxid) => zxid > call.newestAcknowledged),
    ];
    const counted = since.map((zxid) => this.at(zxid));
    const quotasOf =
      (this.#tree.hasQuotas &&
        counted.find((tree) =>
          fits(this.#tree.multi(writes, { ...context, quotasOf: tree }, () => false)),
        )) ||
      this.#tree;
    return this.#tree.multi(writes, { ...context, quotasOf });
  }

  /** The servers may delete the node after this time. */
  #dueMs({ children, isContainer, childChanges, ttlMs, mtime }: Readonly<PlainNode>): number {
    if ((children?.size ?? 0) > 0) return Infinity;
    if (isContainer) return childChanges > 0 ? 0 : mtime + NEVER_USED_MS;
    return ttlMs > 0 ? mtime + ttlMs : Infinity;
  }

  #keep(zxid: number, isUnordered: boolean): void {
    const acls = new Map(Array.from(this.at(zxid).nodes, ([path, node]) => [path, aclOf(node)]));
    const first = this.changes.length;
    for (const { kind, path, node, parent } of this.#tree.changes) {
      if (kind === 'aclChanged') continue;
      if (node !== undefined) acls.set(path, aclOf(node));
      const order = isUnordered ? first : this.changes.length;
      this.changes.push({ type: EVENTS[kind], path, zxid, order, acl: acls.get(path) ?? [] });
      if (parent !== undefined)
        this.changes.push({
          type: 'nodeChildrenChanged',
          path: parentOf(path),
          zxid,
          order: isUnordered ? first : order + 1,
          acl: aclOf(parent),
        });
    }
    const copy = PlainTree.empty();
    for (const [path, node] of [...this.#tree.nodes].sort(
      ([one], [other]) => one.length - other.length,
    ))
      copy.load(path, node);
    this.#states.push([zxid, copy]);
  }
}

const errorsOf = (txn: Txn['txn']): readonly number[] =>
  (txn.type === OpCode.multi ? txn.body : [txn]).flatMap((one) =>
    one.type === OpCode.error ? one.body.err : [],
  );

const isRefusal = (txn: Txn['txn']): boolean => errorsOf(txn).length > 0;

/** A follower that takes observers forwards the write of a moved session without its body. */
const isMoved = (txn: Txn['txn']): boolean =>
  errorsOf(txn).some((err) => err === ErrorCode.SessionMoved || err === ErrorCode.MarshallingError);
