/**
 * The one order of transactions, as far as it is known. It contains answered writes, by the zxid of their
 * reply. It contains writes without an answer if a client read their data, or if the log of the tested
 * servers has them. It also contains the ends of sessions. Any other change that may have happened is a
 * *doubt* about the nodes that it could have touched. From then on the checks ask nothing exact of those
 * nodes.
 */

import { property } from '../../../base/properties.ts';
import type { Findings } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { aclOf, isDecidable } from './acl.ts';
import { callText, factsOf, requestText } from './finding-text.ts';
import type { Session } from './journal/call.ts';
import type { LoggedWrite, SuspectLog } from './journal/journal.ts';
import { type Call, type Calls, hex, type Sessions } from './journal/sessions.ts';
import { isEphemeral, isSequential, type PlainWrite, parentOf } from './plain-tree.ts';
import { NO_STAT, type StatTable } from './tables/stat-table.ts';

export interface Txn {
  readonly zxid: number;
  /** Absent if a server ended a session, or if the client that sent the request is not in our journal. */
  readonly call: Call | undefined;
  readonly session: string;
  readonly op: string;
}

const NO_CALL = -1;

/** In columns, as calls are. */
export class Txns {
  readonly #calls: Calls;
  readonly #zxids: number[] = [];
  readonly #callIndices: number[] = [];
  readonly #paths = new Map<number, readonly string[]>();
  /** Sessions that servers ended. */
  readonly #ended = new Map<number, string>();
  /** Containers and nodes with a TTL that servers deleted. */
  readonly #deleted = new Map<number, string>();
  /** After sorting: the index of the transaction at each place. */
  #order: Int32Array | undefined;

  constructor(calls: Calls) {
    this.#calls = calls;
  }

  get length(): number {
    return this.#zxids.length;
  }

  /** A request; `paths` is given if only the log contains them. */
  add(zxid: number, call: Call, paths?: readonly string[]): void {
    if (paths !== undefined) this.#paths.set(this.length, paths);
    this.#zxids.push(zxid);
    this.#callIndices.push(call.index);
  }

  /** A server ended this session. */
  addEnd(zxid: number, session: string): void {
    this.#ended.set(this.length, session);
    this.#zxids.push(zxid);
    this.#callIndices.push(NO_CALL);
  }

  /** A server deleted this node, which no client had asked for. */
  addDeletion(zxid: number, path: string): void {
    this.#deleted.set(this.length, path);
    this.addEnd(zxid, '');
  }

  /** By zxid, equal ones as they were added. */
  sort(): void {
    const zxids = this.#zxids;
    // Sort a plain array, not a typed one: only plain arrays sort quickly if most items are already in order.
    const order = Array.from(zxids.keys());
    order.sort((a, b) => (zxids[a] as number) - (zxids[b] as number));
    this.#order = Int32Array.from(order);
  }

  zxidAt(place: number): number {
    return this.#zxids[this.#indexOf(place)] as number;
  }

  /** The node that a server deleted there by itself. */
  deletedAt(place: number): string | undefined {
    return this.#deleted.size === 0 ? undefined : this.#deleted.get(this.#indexOf(place));
  }

  /** Undefined if a server ended a session or deleted a node by itself. */
  callAt(place: number): Call | undefined {
    const index = this.#callIndices[this.#indexOf(place)] as number;
    return index === NO_CALL ? undefined : this.#calls.at(index);
  }

  /** The session that a server ended there. */
  endedAt(place: number): string {
    return this.#ended.get(this.#indexOf(place)) as string;
  }

  /** Final names of the nodes that it wrote, if only the log contains them. */
  pathsAt(place: number): readonly string[] | undefined {
    return this.#paths.size === 0 ? undefined : this.#paths.get(this.#indexOf(place));
  }

  at(place: number): Txn {
    const zxid = this.zxidAt(place);
    const call = this.callAt(place);
    if (call === undefined) {
      const op = this.deletedAt(place) === undefined ? 'close' : DELETED_BY_SERVER;
      return { zxid, call, session: this.endedAt(place), op };
    }
    return { zxid, call, session: call.connection.session.id, op: call.op };
  }

  *[Symbol.iterator](): Generator<Txn, void> {
    for (let place = 0; place < this.length; place++) yield this.at(place);
  }

  #indexOf(place: number): number {
    return this.#order === undefined ? place : (this.#order[place] as number);
  }
}

export interface TransactionOrder {
  /** By zxid. */
  readonly txns: Txns;
  readonly uncertain: UncertainNodes;
  /** Number of writes without an answer: found in the log, found by their value, and still open. */
  readonly resolvedByLog: number;
  readonly resolvedByValue: number;
  readonly open: number;
}

/** Errors that use up a zxid, as every request does that the leader decides. */
const decidedErrors: ReadonlySet<string> = new Set([
  'NoNode',
  'NodeExists',
  'BadVersion',
  'NotEmpty',
  'NoChildrenForEphemerals',
  'BadArguments',
  'NoAuth',
  'InvalidAcl',
  'QuotaExceeded',
]);

/** True if one part of the multi was refused. Then no part took effect. */
export function isFailed(replies: ReadonlyArray<{ readonly error?: string | undefined }>): boolean {
  for (let index = 0; index < replies.length; index++) {
    if (replies[index]?.error !== undefined) return true;
  }
  return false;
}

export function isWrite(call: Call): boolean {
  return isWriteOp(call.op);
}

export function isWriteOp(op: Call['op']): boolean {
  switch (op) {
    case 'create':
    case 'delete':
    case 'setData':
    case 'setAcl':
    case 'multi':
    case 'close':
      return true;
    default:
      return false;
  }
}

/** A good answer, for a multi one without a failed part. */
export function isDone(call: Call): boolean {
  if (!call.isAnswered || call.error !== undefined) return false;
  const { results } = call;
  return results === undefined || !isFailed(results);
}

/** The zxid of an answered write. Its Stat has the exact zxid, except for setAcl; the zxid in the header may be larger. */
export function zxidOf(call: Call, stats: StatTable): number {
  const { stat, op, results } = call;
  if (op === 'setAcl') return call.zxid;
  if (stat !== NO_STAT) return op === 'create' ? stats.czxid(stat) : stats.mzxid(stat);
  if (results === undefined) return call.zxid;
  const part = results.find((reply) => reply.stat !== NO_STAT);
  return part === undefined ? call.zxid : stats.mzxid(part.stat);
}

/** Which nodes may differ from the known state, and from which zxid on. */
export class UncertainNodes {
  /** Existence, data, version. */
  readonly #nodes = new Map<string, number>();
  /** The list of children, and what counts its changes. */
  readonly #children = new Map<string, number>();
  /** Names of sequential nodes up to their number. */
  readonly #prefixes = new Map<string, number>();

  /** Nodes at or below which some node is in doubt. */
  readonly #subtrees = new Map<string, number>();
  readonly #areAllChildrenUncertain: boolean;

  constructor(areAllChildrenUncertain: boolean) {
    this.#areAllChildrenUncertain = areAllChildrenUncertain;
  }

  /** True if there is no doubt about any node. */
  get isEmpty(): boolean {
    return this.#subtrees.size === 0 && !this.#areAllChildrenUncertain;
  }

  subtree(path: string, zxid: number): boolean {
    return this.#areAllChildrenUncertain || zxid > (this.#subtrees.get(path) ?? Infinity);
  }

  node(path: string, zxid: number): boolean {
    if (this.#nodes.size > 0 && zxid > (this.#nodes.get(path) ?? Infinity)) return true;
    if (this.#prefixes.size === 0) return false;
    return zxid > (this.#prefixes.get(path.slice(0, -10)) ?? Infinity);
  }

  children(path: string, zxid: number): boolean {
    if (this.#areAllChildrenUncertain) return true;
    return this.#children.size > 0 && zxid > (this.#children.get(path) ?? Infinity);
  }

  addWrite(write: PlainWrite, after: number): void {
    if (write.op === 'check') return;
    const { path } = write;
    lower(isSequential(write) ? this.#prefixes : this.#nodes, path, after);
    if (write.op === 'create' || write.op === 'delete')
      lower(this.#children, parentOf(path), after);
    for (let at = path; at !== '/'; at = at.includes('/') ? parentOf(at) : '/') {
      lower(this.#subtrees, at, after);
    }
    lower(this.#subtrees, '/', after);
  }

  /** The node may vanish after this zxid. */
  addDeletion(path: string, after: number): void {
    this.addWrite({ op: 'delete', path, version: -1 }, after);
  }
}

function lower(map: Map<string, number>, path: string, after: number): void {
  const before = map.get(path);
  if (before === undefined || after < before) map.set(path, after);
}

export interface OrderOptions {
  /** The log of the tested servers, if it is used to resolve writes without an answer. */
  readonly log?: SuspectLog;
  /** The same log in any case. It is the only source for nodes that servers deleted without a request. */
  readonly deletions?: SuspectLog | undefined;
  /** See `ContractOptions`. */
  readonly hasLocalSessions?: boolean;
  readonly hasOtherClients?: boolean;
}

/** The name of such a deletion in the servers' log. */
export const DELETED_BY_SERVER = 'deleteContainer';

function addDeletions(txns: Txns, uncertain: UncertainNodes, log: SuspectLog | undefined): void {
  for (const { zxid, op, paths, isCertain } of log?.txns ?? []) {
    if (op !== DELETED_BY_SERVER) continue;
    const path = paths?.[0] ?? '';
    if (isCertain) txns.addDeletion(zxid, path);
    else uncertain.addDeletion(path, zxid - 1);
  }
}

/**
 * The model cannot evaluate the ACLs of some schemes. And without a whole log, a container or a node with a TTL may vanish at any
 * time.
 */
function markUnknowable(uncertain: UncertainNodes, call: Call, hasWholeLog: boolean): void {
  for (const [index, part] of call.parts.entries()) {
    if (part.op !== 'create' && part.op !== 'setAcl') continue;
    if (!isDecidable(aclOf(part))) uncertain.addWrite(part, call.floor);
    if (part.op === 'setAcl' || part.flags < 4 || hasWholeLog) continue;
    if (!call.isAnswered) uncertain.addWrite(part, call.floor);
    else if (isDone(call))
      uncertain.addDeletion(call.writeReplies[index]?.path ?? part.path, call.zxid);
  }
}

/** Violations that a write's zxid alone shows go into `findings`. */
export function orderTransactions(
  { sessions, calls }: Sessions,
  findings: Findings,
  { log, deletions, hasLocalSessions = false, hasOtherClients = false }: OrderOptions,
): TransactionOrder {
  const uncertain = new UncertainNodes(hasOtherClients);
  const txns = new Txns(calls);
  const unanswered: Call[] = [];
  const owners = new Set<Session>();
  for (let index = 0; index < calls.length; index++) {
    if (!isWriteOp(calls.opAt(index))) continue;
    const call = calls.at(index);
    if (call.connection.session.isReadOnly) {
      judgeReadOnly(findings, call);
      continue;
    }
    if (!calls.requests.isCompact(index))
      markUnknowable(uncertain, call, deletions?.isWhole === true);
    if (hasLocalSessions) {
      const { session } = call.connection;
      if (call.parts.some(isEphemeral)) owners.add(session);
      // A server ends a local session without a transaction.
      if (call.op === 'close' && !owners.has(session)) continue;
    }
    if (!call.isAnswered) {
      unanswered.push(call);
      continue;
    }
    const { error } = call;
    if (error !== undefined && !decidedErrors.has(error)) continue;
    const zxid = zxidOf(call, calls.stats);
    txns.add(zxid, call);
    judgeRealTime(findings, zxid, call);
  }
  const answered = txns.length;
  const open =
    log === undefined ? unanswered : resolveByLog(findings, txns, calls, unanswered, log);
  const resolvedByLog = unanswered.length - open.length;
  const left = log === undefined ? resolveByValue(txns, calls, open) : open;
  const resolvedByValue = log === undefined ? open.length - left.length : 0;
  for (const call of left) {
    for (const part of call.parts) uncertain.addWrite(part, call.floor);
  }
  addDeletions(txns, uncertain, deletions);
  markUncertainEnds(uncertain, sessions.values(), calls, log);
  for (let place = answered; place < txns.length; place++) {
    const call = txns.callAt(place);
    if (call !== undefined) judgeRealTime(findings, txns.zxidAt(place), call);
  }
  txns.sort();
  let before = Number.NaN;
  for (let place = 0; place < txns.length; place++) {
    const zxid = txns.zxidAt(place);
    if (zxid === before) reportUsedTwice(findings, txns.at(place - 1), txns.at(place));
    before = zxid;
  }
  findings.looked += answered;
  return { txns, uncertain, resolvedByLog, resolvedByValue, open: left.length };
}

const nameOf = (session: string, xid: number): string => `${session}/${xid}`;

/** A write that is missing from a complete log did not happen. Returns the writes that stay open. */
function resolveByLog(
  findings: Findings,
  txns: Txns,
  calls: Calls,
  unanswered: readonly Call[],
  log: SuspectLog,
): Call[] {
  const byName = new Map<string, LoggedWrite>();
  for (const txn of log.txns) if (txn.xid > 0) byName.set(nameOf(txn.session, txn.xid), txn);
  const known = new Set(Array.from(calls, ({ connection }) => connection.session.id));
  const knownZxids = new Set(Array.from(txns, ({ zxid }) => zxid));
  for (const { call, zxid } of txns) {
    const logged = call && byName.get(nameOf(call.connection.session.id, call.xid));
    if (call === undefined || logged === undefined || logged.zxid === zxid) continue;
    findings.add({
      ...factsOf(call),
      kind: 'log-has-other-zxid',
      message: `${callText(call)} stands in the servers' log at zxid ${hex(logged.zxid)}`,
    });
  }
  const open: Call[] = [];
  for (const call of unanswered) {
    const logged = byName.get(nameOf(call.connection.session.id, call.xid));
    if (logged === undefined ? !log.isWhole : !logged.isCertain) {
      open.push(call);
      continue;
    }
    if (logged === undefined || logged.op === 'error' || knownZxids.has(logged.zxid)) continue;
    txns.add(logged.zxid, call, logged.paths);
    knownZxids.add(logged.zxid);
  }
  for (const { zxid, session, op, xid, isCertain } of log.txns) {
    if (knownZxids.has(zxid) || !isCertain || op === DELETED_BY_SERVER) continue;
    if (op === 'closeSession') txns.addEnd(zxid, session);
    else if (op !== 'createSession' && op !== 'error' && !(known.has(session) && xid > 0)) {
      findings.count('transactions of clients without a journal');
    }
  }
  return open;
}

/**
 * If only one write of the node has this value, and a client read the value, the read shows the write's zxid.
 */
function resolveByValue(txns: Txns, calls: Calls, open: readonly Call[]): readonly Call[] {
  const candidates = new Map<string, Call | 'ambiguous'>();
  for (const call of open) {
    for (const part of call.parts) {
      if (part.op !== 'setData' && part.op !== 'create') continue;
      if (part.data === null || part.data === '') continue;
      const name = `${part.path}\n${part.data}`;
      candidates.set(name, candidates.has(name) ? 'ambiguous' : call);
    }
  }
  if (candidates.size === 0) return open;
  const knownZxids = new Set(Array.from(txns, ({ zxid }) => zxid));
  const isAnswered = new Set<string>();
  for (const call of calls) {
    if (!call.isAnswered) continue;
    for (const part of call.parts) {
      if ('data' in part) isAnswered.add(`${part.path}\n${part.data}`);
    }
  }
  const found = new Set<Call>();
  for (const { request, data, stat } of calls) {
    if (request.op !== 'getData' || typeof data !== 'string') continue;
    const name = `${request.path}\n${data}`;
    const call = candidates.get(name);
    if (call === undefined || call === 'ambiguous' || isAnswered.has(name)) continue;
    const zxid = stat === NO_STAT ? -1 : calls.stats.mzxid(stat);
    if (found.has(call) || knownZxids.has(zxid) || zxid <= call.floor) continue;
    found.add(call);
    knownZxids.add(zxid);
    txns.add(zxid, call);
  }
  return open.filter((call) => !found.has(call));
}

/** A session whose client did not see its end may end at any time after its last reply. */
function markUncertainEnds(
  uncertain: UncertainNodes,
  sessions: Iterable<Session>,
  calls: Calls,
  log: SuspectLog | undefined,
): void {
  const open = new Set<Session>();
  const isUncertain = uncertainEnds(log);
  for (const session of sessions) {
    if (session.closed === undefined && isUncertain(session.id)) open.add(session);
  }
  if (open.size === 0) return;
  for (const call of calls) {
    const { session } = call.connection;
    // A create without an answer may have happened: a read can have shown it.
    if (!open.has(session) || (call.isAnswered && !isDone(call))) continue;
    call.parts.forEach((part, index) => {
      if (!isEphemeral(part)) return;
      uncertain.addDeletion(call.writeReplies[index]?.path ?? part.path, session.lastZxid);
    });
  }
}

/**
 * Without a complete log every end of a session is in doubt. With one, only the ends that it marks as
 * uncertain are.
 */
function uncertainEnds(log: SuspectLog | undefined): (session: string) => boolean {
  if (log === undefined || !log.isWhole) return () => true;
  const uncertain = log.txns.filter(({ op, isCertain }) => op === 'closeSession' && !isCertain);
  const sessions = new Set(uncertain.map(({ session }) => session));
  return (session) => sessions.has(session);
}

/** Each zxid belongs to one transaction only. */
function reportUsedTwice(findings: Findings, before: Txn, txn: Txn): void {
  const text = ({ op, call }: Txn): string => (call === undefined ? op : callText(call));
  findings.add({
    ...(txn.call === undefined ? { entries: [] } : factsOf(txn.call)),
    kind: 'zxid-used-twice',
    property: property('Acknowledged write lost'),
    ...inClauses(`zxid ${hex(txn.zxid)} is two transactions`, `: ${text(before)} and ${text(txn)}`),
  });
}

/** A server without a leader refuses every write. It ends its own sessions without a transaction. */
function judgeReadOnly(findings: Findings, call: Call): void {
  if (call.op === 'close' || !isDone(call)) return;
  findings.add({
    ...factsOf(call),
    kind: 'write-without-leader',
    message: `${callText(call)} got a response from a server that had no leader`,
  });
}

/** A write's zxid is larger than every zxid that any client had received when the write was sent. */
function judgeRealTime(findings: Findings, zxid: number, call: Call): void {
  if (zxid <= call.floor) {
    findings.add({
      ...factsOf(call),
      kind: 'write-before-its-time',
      ...inClauses(
        `${callText(call)} has zxid ${hex(zxid)}`,
        `, but zxid ${hex(call.floor)} had been received by a client before it was sent`,
      ),
    });
  }
  if (call.isAnswered && call.zxid < zxid) {
    findings.add({
      ...factsOf(call),
      kind: 'header-before-own-zxid',
      message: `the header of ${requestText(call)} says ${hex(call.zxid)}, its Stat ${hex(zxid)}`,
    });
  }
  if (call.isAnswered && call.zxid > zxid) findings.count('headers beyond the own zxid');
}
