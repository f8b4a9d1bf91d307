/**
 * The simplest implementation of ZooKeeper's tree: what each write changes, what it answers, and why it is refused.
 * It is the only model of the tree outside the server, and it shares no code with the server. The contract replays
 * histories on it, the harness loads the servers' disks into it, and the server's property tests compare with it.
 *
 * Each request is decided and applied at once, one after another. A multi takes effect as a whole or not at all.
 * `apply` takes a write that a server has decided, and has the same effect.
 * Changes of children are counted directly, while a server derives them from two other numbers. Zxids and times are
 * plain numbers, sessions are opaque names, and data is text with one character per byte. Sources: the programmer's
 * guide, DataTree.processTxn and PrepRequestProcessor (order of the checks).
 */
import { bytesOfText } from '../../../base/latin1.ts';
import { limitsPath, parseQuota, STATS_NAME, statsPath } from '../../../wire/quota.ts';
import {
  ADMIN,
  ALL,
  ANONYMOUS,
  aclFields,
  aclOf,
  type Caller,
  CREATE,
  DELETE,
  OPEN,
  type PlainAcl,
  permits,
  READ,
  storedAcl,
  type WithAcl,
  WRITE,
} from './acl.ts';

/** Name of the error in the protocol's error table. */
export type PlainError =
  | 'Unimplemented'
  | 'BadArguments'
  | 'NoNode'
  | 'NoAuth'
  | 'InvalidAcl'
  | 'QuotaExceeded'
  | 'BadVersion'
  | 'NoChildrenForEphemerals'
  | 'NodeExists'
  | 'NotEmpty'
  | 'RuntimeInconsistency';

export interface PlainNode {
  data: string | null;
  /** Permissions of `world`. */
  perms: number;
  /** The whole ACL; undefined if `world` has its only entry. */
  acl: PlainAcl | undefined;
  /** The session that owns an ephemeral node; empty for any other node. */
  owner: string;
  isContainer: boolean;
  /** 0 for a node without a TTL. */
  ttlMs: number;
  czxid: number;
  mzxid: number;
  pzxid: number;
  ctime: number;
  mtime: number;
  version: number;
  aversion: number;
  /** Number of children ever created, which is the next sequence number. */
  childrenCreated: number;
  /** Number of children created and deleted: the cversion in the Stat. */
  childChanges: number;
  /** Names of the children; absent if there are none. */
  children: Set<string> | undefined;
}

/** The Stat as clients see it. */
export interface NodeStat {
  readonly czxid: number;
  readonly mzxid: number;
  readonly ctime: number;
  readonly mtime: number;
  readonly version: number;
  readonly cversion: number;
  readonly aversion: number;
  /** Session name; empty for none. */
  readonly ephemeralOwner: string;
  readonly dataLength: number;
  readonly numChildren: number;
  readonly pzxid: number;
}

export type PlainWrite =
  | (WithAcl & {
      readonly op: 'create';
      readonly path: string;
      readonly data: string | null;
      /**
       * The protocol's number: 0 is persistent, 1 is ephemeral, 2 and 3 are the same with a sequence number. 4 is a
       * container. 5 has a TTL, and 6 has a TTL and a sequence number.
       */
      readonly flags: number;
      /** Without it, flags 5 and 6 are refused as by a server that allows no TTL. */
      readonly ttlMs?: number;
    })
  | { readonly op: 'delete'; readonly path: string; readonly version: number }
  | { readonly op: 'check'; readonly path: string; readonly version: number }
  | {
      readonly op: 'setData';
      readonly path: string;
      readonly data: string | null;
      readonly version: number;
    }
  | (WithAcl & { readonly op: 'setAcl'; readonly path: string; readonly version: number });

/** A write that has passed its checks, with the values that it stores. A transaction in a log has the same content. */
export type Effect = { readonly path: string } & (
  | ({ readonly op: 'create'; readonly acl: PlainAcl; readonly parentCreated: number } & Pick<
      PlainNode,
      'data' | 'owner' | 'isContainer' | 'ttlMs'
    >)
  | { readonly op: 'delete' }
  | { readonly op: 'setData'; readonly data: string | null; readonly version: number }
  | { readonly op: 'setAcl'; readonly acl: PlainAcl; readonly aversion: number }
);

/** The session that writes, and the zxid and time of the transaction. */
export interface WriteContext {
  readonly session: string;
  readonly zxid: number;
  readonly timeMs: number;
  /** Default: a client without identities. */
  readonly caller?: Caller;
  /** Without it, a write may exceed the hard limits of a quota. */
  readonly enforcesQuotas?: boolean;
  /** The tree whose quotas and nodes count. Default: the one that is written. */
  readonly quotasOf?: PlainTree;
}
type Stamp = Pick<WriteContext, 'zxid' | 'timeMs'>;

export type ChangeKind = 'created' | 'deleted' | 'changed' | 'aclChanged';

export interface PlainChange {
  readonly kind: ChangeKind;
  readonly path: string;
  /** The node after the change; undefined if it was deleted. */
  readonly node: Readonly<PlainNode> | undefined;
  /** The parent whose list of children changed. */
  readonly parent?: Readonly<PlainNode>;
}

export interface PlainReply {
  readonly error?: PlainError;
  /** The final path of a create; for other requests the requested path. */
  readonly path?: string;
  readonly stat?: NodeStat;
}

/** The same reply, with the node itself instead of its Stat. */
export interface PlainOutcome {
  readonly error?: PlainError;
  readonly path?: string;
  readonly node?: Readonly<PlainNode>;
}

const QUOTAS = '/zookeeper/quota';
/** The ensemble itself writes these nodes, and clients get no message about that. */
export const SYSTEM_NODES: ReadonlySet<string> = new Set([
  '/zookeeper',
  '/zookeeper/config',
  QUOTAS,
]);
const RESERVED: ReadonlySet<string> = new Set(['', '/', ...SYSTEM_NODES]);
const MAX_TTL_MS = 2 ** 40 - 1;

export class PlainTree {
  readonly #nodes = new Map<string, PlainNode>();
  readonly #ephemerals = new Map<string, Set<string>>();
  /** While a multi runs: the steps that undo its changes. */
  #undo: (() => void)[] | undefined;
  #changes: PlainChange[] = [];

  /** The tree of a new ensemble. */
  constructor() {
    this.load('/', { childChanges: -1 });
    this.load('/zookeeper', { childChanges: -2 });
    this.load('/zookeeper/config', { perms: READ, aversion: -1 });
    this.load(QUOTAS, {});
  }

  /** An empty tree, to be filled with `load`. */
  static empty(): PlainTree {
    const tree = new PlainTree();
    tree.#nodes.clear();
    return tree;
  }

  get nodes(): ReadonlyMap<string, Readonly<PlainNode>> {
    return this.#nodes;
  }

  get(path: string): Readonly<PlainNode> | undefined {
    return this.#nodes.get(path === '' ? '/' : path);
  }

  stat(path: string): NodeStat | undefined {
    const node = this.get(path);
    return node === undefined ? undefined : statOf(node);
  }

  /** A node and all nodes below it. */
  subtree(path: string): Readonly<PlainNode>[] {
    const node = this.#nodes.get(path);
    if (node === undefined) return [];
    return [node, ...[...(node.children ?? [])].flatMap((name) => this.subtree(below(path, name)))];
  }

  /** False if no client has ever created a node below the root of the quotas. */
  get hasQuotas(): boolean {
    return this.#nodes.get(QUOTAS)?.children !== undefined;
  }

  /** The deepest path with a quota, of `path` and its ancestors. */
  quotaOf(path: string): string | undefined {
    if (!this.hasQuotas || !path.startsWith('/')) return undefined;
    for (let subject = path; subject !== '/'; subject = parentOf(subject)) {
      if (this.#nodes.has(limitsPath(subject))) return subject;
    }
    return undefined;
  }

  // ------------------------------------------------------- plain changes

  /** Adds a node in a known state. The parent only gets the name; its counters stay the same. */
  load(path: string, fields: Partial<Omit<PlainNode, 'children'>>): void {
    const before = this.#nodes.get(path);
    if (before !== undefined && before.owner !== '') this.#disown(before.owner, path);
    const node: PlainNode = { ...newNode(), ...fields, children: before?.children };
    this.#nodes.set(path, node);
    if (node.owner !== '') this.#own(node.owner, path);
    if (path === '/') return;
    const parent = this.#nodes.get(parentOf(path));
    if (parent !== undefined) childrenOf(parent).add(nameOf(path));
  }

  /** Removes a node and everything below it, without changing the parent's counters. */
  unload(path: string): void {
    const node = this.#nodes.get(path);
    if (node === undefined) return;
    if (node.children !== undefined)
      for (const name of node.children) this.unload(below(path, name));
    this.#nodes.delete(path);
    if (node.owner !== '') this.#disown(node.owner, path);
    this.#nodes.get(parentOf(path))?.children?.delete(nameOf(path));
  }

  /** Changes fields of an existing node. */
  adjust(path: string, fields: Partial<Omit<PlainNode, 'children' | 'owner'>>): void {
    const node = this.#nodes.get(path);
    if (node !== undefined) Object.assign(node, fields);
  }

  // ------------------------------------------------------------ requests

  /** Changes of the last `write`, `multi` or `closeSession`, in order; empty if it was refused. */
  get changes(): readonly PlainChange[] {
    return this.#changes;
  }

  /** Applies one request, or leaves everything unchanged. */
  write(request: PlainWrite, context: WriteContext): PlainReply {
    return replyOf(this.carryOut(request, context));
  }

  /** The same without a copy of the Stat. The returned node changes with later writes. */
  carryOut(request: PlainWrite, context: WriteContext): PlainOutcome {
    this.#changes = [];
    return this.#write(request, context);
  }

  /**
   * Applies all parts or none. If one part fails, the parts before it are answered without an error although
   * they have no effect. The parts after it are answered RuntimeInconsistency. `isKept` decides from the
   * replies whether the changes stay; by default they stay only if all parts succeeded.
   */
  multi(
    requests: readonly PlainWrite[],
    context: WriteContext,
    isKept: (replies: readonly PlainReply[]) => boolean = areDone,
  ): readonly PlainReply[] {
    this.#changes = [];
    this.#undo = [];
    const replies: PlainReply[] = [];
    let hasFailed = false;
    for (const request of requests) {
      const reply: PlainReply = hasFailed
        ? refuse('RuntimeInconsistency')
        : replyOf(this.#write(request, context));
      hasFailed ||= reply.error !== undefined;
      replies.push(reply);
    }
    if (!isKept(replies)) this.#takeBack();
    this.#undo = undefined;
    return replies;
  }

  #takeBack(): void {
    for (const back of (this.#undo ?? []).reverse()) back();
    this.#changes = [];
  }

  /** Ephemeral nodes of the session. They are deleted with it. */
  ephemeralsOf(session: string): ReadonlySet<string> {
    return this.#ephemerals.get(session) ?? new Set();
  }

  closeSession(session: string, zxid: number): void {
    this.#changes = [];
    for (const path of [...this.ephemeralsOf(session)]) this.#remove(path, zxid);
  }

  /** A server deletes a node by itself. */
  deleteUnasked(path: string, zxid: number): void {
    this.apply({ op: 'delete', path }, { zxid, timeMs: 0 });
  }

  /**
   * Applies a decided write without checks. A log may be replayed over a snapshot that has some of its writes already. So a
   * node may exist or be missing, and the counters of a parent never go back.
   */
  apply(effect: Effect, stamp: Stamp): void {
    this.#changes = [];
    const node = this.#nodes.get(effect.path);
    const parent = this.#nodes.get(parentOf(effect.path));
    if (parent === undefined) return;
    if (effect.op === 'delete') this.#remove(effect.path, stamp.zxid);
    else if (effect.op !== 'create') {
      if (node !== undefined) this.#update(node, effect, stamp);
    } else if (node === undefined) this.#add(parent, effect, stamp);
    else {
      countCreation(parent, effect.parentCreated, stamp.zxid);
      // Apache's servers write their table of ACLs before the nodes, so a snapshot may lack the ACL of a new node.
      Object.assign(node, aclFields(effect.acl));
    }
  }

  #write(request: PlainWrite, context: WriteContext): PlainOutcome {
    switch (request.op) {
      case 'create':
        return this.#create(request, context);
      case 'delete':
        return this.#delete(request.path, request.version, context);
      default:
        return this.#change(request, context);
    }
  }

  #create(request: Extract<PlainWrite, { op: 'create' }>, context: WriteContext): PlainOutcome {
    const { caller = ANONYMOUS } = context;
    const { flags, data } = request;
    if (flags > 6 || flags < 0) return refuse('BadArguments');
    if (flags > 4 && request.ttlMs === undefined) return refuse('Unimplemented');
    const { ttlMs = 0 } = request;
    const isTtlValid = flags > 4 ? ttlMs > 0 && ttlMs <= MAX_TTL_MS : request.ttlMs === undefined;
    if (!isTtlValid) return refuse('BadArguments');
    if (!request.path.includes('/') || request.path.includes('\0')) return refuse('BadArguments');
    const acl = storedAcl(aclOf(request), caller);
    if (acl === undefined) return refuse('InvalidAcl');
    const parent = this.#nodes.get(parentOf(request.path));
    if (parent === undefined) return refuse('NoNode');
    if (!permits(aclOf(parent), CREATE, caller)) return refuse('NoAuth');
    const path = request.path + (isSequential(request) ? sequenceText(parent.childrenCreated) : '');
    if (this.#nodes.has(path)) return refuse('NodeExists');
    if (!isValidPath(path)) return refuse('BadArguments');
    if (parent.owner !== '') return refuse('NoChildrenForEphemerals');
    if (this.#exceedsQuota(path, 1, data?.length ?? 0, context)) return refuse('QuotaExceeded');
    const owner = isEphemeral(request) ? context.session : '';
    const [isContainer, parentCreated] = [flags === 4, (parent.childrenCreated + 1) | 0];
    const effect = { op: request.op, path, data, acl, owner, isContainer, ttlMs, parentCreated };
    return { path, node: this.#add(parent, effect, context) };
  }

  #delete(path: string, version: number, { zxid, caller = ANONYMOUS }: WriteContext): PlainOutcome {
    if (!path.includes('/') || path.includes('\0') || RESERVED.has(path))
      return refuse('BadArguments');
    const parent = this.#nodes.get(parentOf(path));
    if (parent === undefined) return refuse('NoNode');
    if (!permits(aclOf(parent), DELETE, caller)) return refuse('NoAuth');
    const node = this.#nodes.get(path);
    if (node === undefined) return refuse('NoNode');
    if (version !== -1 && version !== node.version) return refuse('BadVersion');
    if ((node.children?.size ?? 0) > 0) return refuse('NotEmpty');
    this.#remove(path, zxid);
    return { path };
  }

  #change(
    request: Extract<PlainWrite, { op: 'setData' | 'setAcl' | 'check' }>,
    context: WriteContext,
  ): PlainOutcome {
    const { caller = ANONYMOUS } = context;
    const { op, path, version } = request;
    const node = this.#nodes.get(path);
    // Every path in the tree is valid.
    if (node === undefined && !isValidPath(path)) return refuse('BadArguments');
    const acl = op === 'setAcl' ? storedAcl(aclOf(request), caller) : OPEN;
    if (acl === undefined) return refuse('InvalidAcl');
    if (node === undefined) return refuse('NoNode');
    const wanted = op === 'setData' ? WRITE : op === 'setAcl' ? ADMIN : READ;
    if (!permits(aclOf(node), wanted, caller)) return refuse('NoAuth');
    const added = op === 'setData' ? (request.data?.length ?? 0) - (node.data?.length ?? 0) : 0;
    if (this.#exceedsQuota(path, 0, added, context)) return refuse('QuotaExceeded');
    const present = op === 'setAcl' ? node.aversion : node.version;
    if (version !== -1 && version !== present) return refuse('BadVersion');
    if (op === 'check') return { path };
    const next = (present + 1) | 0;
    if (op === 'setAcl') this.#update(node, { op, path, acl, aversion: next }, context);
    else this.#update(node, { op, path, data: request.data, version: next }, context);
    return { path, node };
  }

  /** Counts the subtree anew, while a server keeps sums. Only hard limits refuse, and only if the write changes their sum. */
  #exceedsQuota(path: string, count: number, bytes: number, context: WriteContext): boolean {
    const { enforcesQuotas, quotasOf: tree = this } = context;
    const subject = enforcesQuotas === true ? tree.quotaOf(path) : undefined;
    if (subject === undefined || !tree.#nodes.has(statsPath(subject))) return false;
    const limits = bytesOfText(tree.#nodes.get(limitsPath(subject))?.data ?? '');
    const { countHardLimit = -1, byteHardLimit = -1 } = parseQuota(limits);
    const nodes = tree.subtree(subject);
    const usedBytes = nodes.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
    return (
      (count !== 0 && countHardLimit > -1 && nodes.length + count > countHardLimit) ||
      (bytes !== 0 && byteHardLimit > -1 && usedBytes + bytes > byteHardLimit)
    );
  }

  // ------------------------------------------------------------- effects

  #update(
    node: PlainNode,
    effect: Extract<Effect, { op: 'setData' | 'setAcl' }>,
    { zxid, timeMs }: Stamp,
  ): void {
    this.#remember(node);
    const { op, path } = effect;
    if (op === 'setData') {
      node.data = effect.data;
      node.mzxid = zxid;
      node.mtime = timeMs;
      node.version = effect.version;
    } else Object.assign(node, aclFields(effect.acl), { aversion: effect.aversion });
    this.#changes.push({ kind: op === 'setData' ? 'changed' : 'aclChanged', path, node });
  }

  #add(
    parent: PlainNode,
    effect: Extract<Effect, { op: 'create' }>,
    { zxid, timeMs }: Stamp,
  ): PlainNode {
    const { path } = effect;
    const node = newNode();
    if (effect.acl !== OPEN) Object.assign(node, aclFields(effect.acl));
    node.data = effect.data;
    node.owner = effect.owner;
    node.isContainer = effect.isContainer;
    node.ttlMs = effect.ttlMs;
    node.czxid = zxid;
    node.mzxid = zxid;
    node.pzxid = zxid;
    node.ctime = timeMs;
    node.mtime = timeMs;
    this.#remember(parent);
    this.#nodes.set(path, node);
    if (node.owner !== '') this.#own(node.owner, path);
    const children = childrenOf(parent);
    children.add(nameOf(path));
    countCreation(parent, effect.parentCreated, zxid);
    parent.childChanges++;
    this.#changes.push({ kind: 'created', path, node, parent });
    this.#undo?.push(() => {
      this.#nodes.delete(path);
      if (node.owner !== '') this.#disown(node.owner, path);
      children.delete(nameOf(path));
    });
    return node;
  }

  #remove(path: string, zxid: number): void {
    const node = this.#nodes.get(path);
    const parent = this.#nodes.get(parentOf(path)) as PlainNode;
    this.#remember(parent);
    parent.pzxid = Math.max(parent.pzxid, zxid);
    if (node === undefined) return;
    this.unload(path);
    parent.childChanges++;
    this.#changes.push({ kind: 'deleted', path, node: undefined, parent });
    this.#undo?.push(() => {
      this.#nodes.set(path, node);
      if (node.owner !== '') this.#own(node.owner, path);
      childrenOf(parent).add(nameOf(path));
    });
  }

  /** Stores the node's fields for the undo. The names of children are undone one by one. */
  #remember(node: PlainNode): void {
    if (this.#undo === undefined) return;
    const before = { ...node };
    this.#undo.push(() => Object.assign(node, before));
  }

  #own(session: string, path: string): void {
    const paths = this.#ephemerals.get(session);
    if (paths === undefined) this.#ephemerals.set(session, new Set([path]));
    else paths.add(path);
  }

  #disown(session: string, path: string): void {
    const paths = this.#ephemerals.get(session);
    if (paths?.delete(path) === true && paths.size === 0) this.#ephemerals.delete(session);
  }
}

function newNode(): PlainNode {
  return {
    data: '',
    perms: ALL,
    acl: undefined,
    owner: '',
    isContainer: false,
    ttlMs: 0,
    czxid: 0,
    mzxid: 0,
    pzxid: 0,
    ctime: 0,
    mtime: 0,
    version: 0,
    aversion: 0,
    childrenCreated: 0,
    childChanges: 0,
    children: undefined,
  };
}

/** The counter has 32 bits, and wraps. */
function countCreation(parent: PlainNode, created: number, zxid: number): void {
  if (((created - parent.childrenCreated) | 0) > 0) parent.childrenCreated = created;
  parent.pzxid = Math.max(parent.pzxid, zxid);
}

export const isSequential = (part: PlainWrite): boolean =>
  part.op === 'create' && (part.flags === 2 || part.flags === 3 || part.flags === 6);

export const isEphemeral = (part: PlainWrite): boolean =>
  part.op === 'create' && (part.flags === 1 || part.flags === 3);

/** The path whose usage servers keep in this node, without transactions; undefined for all other nodes. */
export function countedIn(path: string): string | undefined {
  const isStats = path.startsWith(`${QUOTAS}/`) && nameOf(path) === STATS_NAME;
  return isStats ? parentOf(path).slice(QUOTAS.length) : undefined;
}

export function statOf(node: Readonly<PlainNode>): NodeStat {
  return {
    czxid: node.czxid,
    mzxid: node.mzxid,
    ctime: node.ctime,
    mtime: node.mtime,
    version: node.version,
    cversion: node.childChanges,
    aversion: node.aversion,
    ephemeralOwner: node.owner,
    dataLength: node.data?.length ?? 0,
    numChildren: node.children?.size ?? 0,
    pzxid: node.pzxid,
  };
}

function replyOf(outcome: PlainOutcome): PlainReply {
  const { path, node } = outcome;
  return path === undefined || node === undefined ? outcome : { path, stat: statOf(node) };
}

const areDone = (replies: readonly PlainReply[]): boolean =>
  replies.every(({ error }) => error === undefined);

function refuse(error: PlainError): { readonly error: PlainError } {
  return { error };
}

function childrenOf(node: PlainNode): Set<string> {
  node.children ??= new Set();
  return node.children;
}

/** `%010d` of a signed 32-bit number: the sign takes one of the ten places. */
export function sequenceText(number: number): string {
  return number < 0 ? `-${String(-number).padStart(9, '0')}` : String(number).padStart(10, '0');
}

export function parentOf(path: string): string {
  return path.slice(0, path.lastIndexOf('/')) || '/';
}

export function nameOf(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

export function below(path: string, name: string): string {
  return path === '/' ? `/${name}` : `${path}/${name}`;
}

const SLASH = 0x2f;
const DOT = 0x2e;

/** PathUtils.validatePath: absolute, no empty, `.` or `..` component, none of these characters. */
export function isValidPath(path: string): boolean {
  if (path === '/') return true;
  if (path.charCodeAt(0) !== SLASH) return false;
  let start = 1;
  for (let index = 1; index <= path.length; index++) {
    const code = index === path.length ? SLASH : path.charCodeAt(index);
    if (code === SLASH) {
      if (!isValidComponent(path, start, index)) return false;
      start = index + 1;
    } else if (!isValidCode(code)) return false;
  }
  return true;
}

function isValidComponent(path: string, start: number, end: number): boolean {
  const length = end - start;
  if (length > 2) return true;
  if (length === 0) return false;
  const areDots = path.charCodeAt(start) === DOT && path.charCodeAt(end - 1) === DOT;
  return !areDots;
}

function isValidCode(code: number): boolean {
  if (code > 0x1f && code < 0x7f) return true;
  if (code <= 0x9f) return false;
  return !((code >= 0xd800 && code <= 0xf8ff) || code >= 0xfff0);
}
