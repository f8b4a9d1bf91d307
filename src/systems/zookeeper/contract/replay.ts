/**
 * Replays all transactions on the plain tree, in the order of their zxids. The result is the correct answer
 * to each write, and all states of every node.
 */

import type { Findings } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { limitsPath } from '../../../wire/quota.ts';
import { ANONYMOUS } from './acl.ts';
import type { Callers } from './callers.ts';
import { callText, excuse, factsOf, LOOSELY, wrongAnswer } from './finding-text.ts';
import type { WriteReply } from './journal/call.ts';
import { type Call, hex } from './journal/sessions.ts';
import {
  isSequential,
  type PlainChange,
  type PlainNode,
  type PlainOutcome,
  type PlainReply,
  type PlainTree,
  type PlainWrite,
  parentOf,
  sequenceText,
  statOf,
  type WriteContext,
} from './plain-tree.ts';
import type { LifetimeJudge } from './rules/lifetimes.ts';
import type { Stamps } from './rules/stamps.ts';
import { nodeDifference, statDifference } from './stat-difference.ts';
import { NO_STAT, type StatTable } from './tables/stat-table.ts';
import { FROM_START, type NodeHistory, Timeline } from './timeline.ts';
import { isFailed, type TransactionOrder } from './transactions.ts';

export interface ReplayFindings {
  readonly replay: Findings;
  readonly multi: Findings;
  readonly sequences: Findings;
}

/** The model before the first transaction, and the rules that it follows. */
export interface Model {
  readonly tree: PlainTree;
  readonly callers: Callers;
  readonly enforcesQuotas: boolean | undefined;
  readonly lifetimes: LifetimeJudge | undefined;
}

export function replayTransactions(
  order: TransactionOrder,
  model: Model,
  stamps: Stamps,
  findings: ReplayFindings,
): Timeline {
  return new Replay(order, model, stamps, findings).run();
}

const nothingChanged: readonly PlainChange[] = [];

class Replay {
  readonly #order: TransactionOrder;
  readonly #model: Model;
  readonly #tree: PlainTree;
  readonly #stats: StatTable;
  readonly #stamps: Stamps;
  readonly #findings: ReplayFindings;
  readonly #timeline: Timeline;
  #changes = nothingChanged;
  /** The node whose Stat a correct reply already contains, so the replay need not create it again. */
  #answeredPath: string | undefined;
  #answeredStat = NO_STAT;
  /** The leader may have judged the present request by another usage of its quota than the model's. */
  #isUsageUncertain = false;
  /** Nodes whose new state has to be recorded. A node can be in the list twice. */
  #touched: NodeHistory[] = [];
  /** Newest sequence number by parent and its incarnation. */
  readonly #numbers = new Map<string, { readonly zxid: number; readonly number: number }>();

  constructor(order: TransactionOrder, model: Model, stamps: Stamps, findings: ReplayFindings) {
    const { tree } = model;
    this.#model = model;
    this.#order = order;
    this.#tree = tree;
    this.#stats = stamps.stats;
    this.#stamps = stamps;
    this.#findings = findings;
    this.#timeline = new Timeline(order.txns);
    for (const [path, { children = [] }] of tree.nodes) {
      const history = this.#timeline.historyOf(path);
      for (const name of children) history.changeChild(name, 0, true);
      this.#keep(history, tree.get(path), FROM_START, -1);
    }
  }

  run(): Timeline {
    const { txns } = this.#order;
    for (let place = 0; place < txns.length; place++) {
      const zxid = txns.zxidAt(place);
      const call = txns.callAt(place);
      this.#changes = nothingChanged;
      this.#answeredPath = undefined;
      const deleted = call === undefined ? txns.deletedAt(place) : undefined;
      if (deleted !== undefined) this.#delete(deleted, zxid);
      else if (call === undefined) this.#close(txns.endedAt(place), zxid);
      else this.#request(call, zxid, place);
      this.#keepChanges(call, zxid, place);
    }
    this.#model.lifetimes?.finish();
    return this.#timeline;
  }

  /** A server deletes a container or a node with a TTL. It needs no permission. */
  #delete(path: string, zxid: number): void {
    this.#model.lifetimes?.deleted(path, zxid);
    this.#tree.deleteUnasked(path, zxid);
    this.#changes = this.#tree.changes;
  }

  #close(session: string, zxid: number): void {
    this.#tree.closeSession(session, zxid);
    this.#changes = this.#tree.changes;
  }

  #request(call: Call, zxid: number, place: number): void {
    const session = call.connection.session.id;
    const caller = this.#model.callers.of(call);
    const enforcesQuotas =
      this.#tree.hasQuotas &&
      (this.#model.enforcesQuotas ??
        call.writeReplies.some(({ error }) => error === 'QuotaExceeded'));
    // Times are checked separately: all replies must show the same time for a zxid.
    const context: WriteContext = { session, zxid, timeMs: 0, caller, enforcesQuotas };
    this.#isUsageUncertain = enforcesQuotas && this.#racesForQuota(call, zxid);
    if (call.op === 'close') this.#close(session, zxid);
    else if (!call.isAnswered) this.#unanswered(call, this.#order.txns.pathsAt(place), context);
    else if (call.op === 'multi') this.#several(call, context);
    else {
      const part = call.request as PlainWrite;
      if (this.#isDone(call, part)) this.#single(call, part, context);
      else this.#several(call, context);
    }
  }

  /** A leader counts only the writes that it has applied. It may miss those under way, and the earlier parts of a multi. */
  #racesForQuota({ parts, floor }: Call, zxid: number): boolean {
    return parts.some(({ path }) => {
      const subject = this.#tree.quotaOf(path);
      if (subject === undefined) return false;
      const isChanging = (root: string): boolean =>
        this.#order.uncertain.subtree(root, zxid) ||
        this.#tree.subtree(root).some(({ mzxid, pzxid }) => Math.max(mzxid, pzxid) > floor);
      return parts.length > 1 || isChanging(subject) || isChanging(parentOf(limitsPath(subject)));
    });
  }

  #unanswered(call: Call, paths: readonly string[] | undefined, context: WriteContext): void {
    const { parts } = call;
    this.#takeNumbers(parts, paths);
    const expected = this.#tree.multi(parts, context);
    this.#changes = this.#tree.changes;
    if (isFailed(expected)) this.#forceUnanswered(call, paths, expected, context);
  }

  /** A sequential node counts only if the model gives it the same name as the reply. */
  #isDone({ error, path, results }: Call, part: PlainWrite): boolean {
    if (error !== undefined || results !== undefined) return false;
    if (!isSequential(part)) return true;
    const parent = this.#tree.get(parentOf(part.path));
    return path === part.path + sequenceText(parent?.childrenCreated ?? 0);
  }

  /** The short path for most writes: those that were answered correctly. */
  #single(call: Call, part: PlainWrite, context: WriteContext): void {
    const outcome = this.#tree.carryOut(part, context);
    this.#changes = this.#tree.changes;
    this.#judgeNumber(call, part, call.path, context.zxid);
    if (this.#isAnsweredWell(call, part, outcome, context.zxid)) {
      this.#findings.replay.looked++;
      return;
    }
    const { path, node } = outcome;
    const isStat = path !== undefined && node !== undefined;
    const reply: PlainReply = isStat ? { path, stat: statOf(node) } : outcome;
    this.#judgeAnswer(call, [part], [call], [reply], context);
  }

  #isAnsweredWell(
    { stat: row, path: name }: Call,
    part: PlainWrite,
    { error, path, node }: PlainOutcome,
    zxid: number,
  ): boolean {
    if (error !== undefined || (name !== undefined && name !== path)) return false;
    if (row !== NO_STAT) {
      if (node === undefined || !this.#stats.isNode(row, node)) return false;
      this.#answeredPath = path;
      this.#answeredStat = row;
      // The Stat has the zxid of the write if it equals the model's.
      if (this.#stamps.conflict(row) !== undefined) return false;
    }
    return !this.#isUncertain(part, zxid);
  }

  #several(call: Call, context: WriteContext): void {
    const { parts, writeReplies } = call;
    // The tree changes only if the client got the expected answer.
    const expected = this.#tree.multi(parts, context, (replies) =>
      matchesReplies(writeReplies, replies),
    );
    this.#changes = this.#tree.changes;
    for (const [index, part] of parts.entries()) {
      this.#judgeNumber(call, part, writeReplies[index]?.path, context.zxid);
    }
    this.#judgeAnswer(call, parts, writeReplies, expected, context);
  }

  #judgeAnswer(
    call: Call,
    parts: readonly PlainWrite[],
    replies: readonly WriteReply[],
    expected: readonly PlainReply[],
    context: WriteContext,
  ): void {
    this.#judge(call, parts, replies, expected, context.zxid);
    // Continue from the client's answer, so that one violation is reported once.
    if (!isFailed(replies) && !matchesReplies(replies, expected))
      this.#force(call, replies, context);
  }

  /** If the log gives the final name for certain, use its number instead of the model's own count. */
  #takeNumbers(parts: readonly PlainWrite[], paths: readonly string[] | undefined): void {
    const [only] = parts;
    const path = paths?.[0];
    if (parts.length !== 1 || path === undefined || only === undefined) return;
    if (!isSequential(only)) return;
    this.#tree.adjust(parentOf(path), { childrenCreated: numberOf(only.path, path) });
  }

  #isUncertain(part: PlainWrite, zxid: number): boolean {
    const { uncertain } = this.#order;
    if (this.#isUsageUncertain) return true;
    if (uncertain.isEmpty) return false;
    const { path, op } = part;
    if (op === 'setData' || op === 'check' || op === 'setAcl') return uncertain.node(path, zxid);
    const parent = parentOf(path);
    if (uncertain.node(path, zxid) || uncertain.node(parent, zxid)) return true;
    if (op === 'delete') return uncertain.children(path, zxid);
    return isSequential(part) && uncertain.children(parent, zxid);
  }

  #judge(
    call: Call,
    parts: readonly PlainWrite[],
    replies: readonly WriteReply[],
    expected: readonly PlainReply[],
    zxid: number,
  ): void {
    const isMulti = call.op === 'multi';
    const findings = isMulti ? this.#findings.multi : this.#findings.replay;
    findings.looked++;
    if (replies.length !== parts.length) {
      const message = `${callText(call)} got ${replies.length} results`;
      findings.add({ ...factsOf(call), kind: 'multi-results-missing', message });
      return;
    }
    const isRefused = isFailed(expected);
    const isUncertain = parts.some((part) => this.#isUncertain(part, zxid));
    if (isUncertain) excuse(findings, LOOSELY);
    // The part that failed, or should have, says more than those that were undone because of it.
    const cause = failedPart(isRefused ? expected : replies);
    for (let step = 0; step < replies.length; step++) {
      const index = (cause + step) % replies.length;
      const part = replies[index] as WriteReply;
      const model = expected[index] as PlainReply;
      const problem =
        this.#replyDifference(part, model, isUncertain, isRefused) ??
        this.#statDifference(part, model, parts[index] as PlainWrite, isUncertain, zxid);
      if (problem === undefined) continue;
      const which = isMulti ? `part ${index + 1}: ` : '';
      findings.add({
        ...factsOf(call),
        kind: isMulti ? 'multi-not-atomic' : 'reply-differs',
        ...wrongAnswer(call, `${which}${problem}`),
      });
      return;
    }
  }

  /** Describes what is wrong with the result of one part; undefined if it is correct. */
  #replyDifference(
    reply: WriteReply,
    model: PlainReply,
    isUncertain: boolean,
    isRefused: boolean,
  ): string | undefined {
    if (isUncertain) return undefined;
    // If a multi fails, the parts before the failing part are answered Ok.
    const expected = model.error ?? (isRefused ? 'Ok' : undefined);
    if (reply.error !== expected) {
      return `it was ${resultText(reply.error)}, should be ${resultText(expected)}`;
    }
    const isNamed = reply.path !== undefined && model.path !== undefined;
    if (!isNamed || reply.path === model.path) return undefined;
    return `it was named ${reply.path}, should be ${model.path}`;
  }

  #statDifference(
    { stat: row, path: name }: WriteReply,
    model: PlainReply,
    part: PlainWrite,
    isUncertain: boolean,
    zxid: number,
  ): string | undefined {
    if (row === NO_STAT) return undefined;
    const time = this.#stamps.conflict(row);
    if (time !== undefined) return time;
    const mzxid = this.#stats.mzxid(row);
    if (mzxid !== zxid && part.op !== 'setAcl') return `its Stat has mzxid ${hex(mzxid)}`;
    if (isUncertain || model.stat === undefined) return undefined;
    if (this.#stats.isStat(row, model.stat)) return undefined;
    const stat = this.#stats.at(row);
    return this.#order.uncertain.children(name ?? part.path, zxid)
      ? nodeDifference(stat, model.stat)
      : statDifference(stat, model.stat);
  }

  /** Under one parent, later sequential nodes have larger numbers, even if other facts are in doubt. */
  #judgeNumber(call: Call, part: PlainWrite, path: string | undefined, zxid: number): void {
    if (!isSequential(part) || path === undefined) return;
    const { sequences } = this.#findings;
    sequences.looked++;
    const parent = parentOf(part.path);
    const text = path.slice(part.path.length);
    const number = Number(text);
    if (!path.startsWith(part.path) || !/^(\d{10,}|-\d{9,})$/.test(text)) {
      const wording = inClauses(
        `${callText(call)} was named ${path}`,
        ', which is not ten digits after it',
      );
      sequences.add({ ...factsOf(call), kind: 'sequence-malformed', ...wording });
      return;
    }
    const name = `${parent}\n${this.#tree.get(parent)?.czxid ?? 0}`;
    const before = this.#numbers.get(name);
    // The counter has 32 bits: after the largest number comes the smallest.
    if (before !== undefined && number <= before.number && before.number - number < 2 ** 31) {
      sequences.add({
        ...factsOf(call),
        kind: number === before.number ? 'sequence-twice' : 'sequence-went-back',
        message:
          `${callText(call)} got number ${number} under ${parent}, after number ` +
          `${before.number} had been given at zxid ${hex(before.zxid)}`,
      });
    }
    this.#numbers.set(name, { zxid, number });
  }

  /** Applies the result that the client received, after changing the tree so that it can be applied. */
  #force(call: Call, replies: readonly WriteReply[], context: WriteContext): void {
    this.#answeredPath = undefined;
    const changes: PlainChange[] = [];
    const caller = { ...(context.caller ?? ANONYMOUS), isSuper: true };
    const unchecked = { ...context, caller, enforcesQuotas: false };
    for (const [index, part] of call.parts.entries()) {
      this.#prepare(part, replies[index]?.path, context.zxid);
      this.#tree.write(part.op === 'create' ? part : { ...part, version: -1 }, unchecked);
      changes.push(...this.#tree.changes);
      const stat = replies[index]?.stat ?? NO_STAT;
      if (part.op !== 'setData' || stat === NO_STAT) continue;
      const { version, czxid, pzxid } = this.#stats.at(stat);
      this.#tree.adjust(part.path, { version, czxid, pzxid });
    }
    this.#changes = changes;
  }

  /** A write without an answer that did happen, because a client read its data, but that the model refuses. */
  #forceUnanswered(
    call: Call,
    paths: readonly string[] | undefined,
    expected: readonly PlainReply[],
    context: WriteContext,
  ): void {
    const { parts } = call;
    const { zxid } = context;
    if (!parts.some((part) => this.#isUncertain(part, zxid))) {
      const isMulti = call.op === 'multi';
      const error = expected.find((reply) => reply.error !== undefined)?.error;
      (isMulti ? this.#findings.multi : this.#findings.replay).add({
        ...factsOf(call),
        kind: isMulti ? 'multi-not-atomic' : 'reply-differs',
        ...wrongAnswer(call, `it was done, should be ${resultText(error)}`),
      });
    }
    const names = paths?.length === parts.length ? paths : undefined;
    const replies = parts.map((part, index) => ({
      error: undefined,
      path: names?.[index] ?? part.path,
      stat: NO_STAT,
    }));
    this.#force(call, replies, context);
  }

  #prepare(part: PlainWrite, named: string | undefined, zxid: number): void {
    const path = named ?? part.path;
    const parent = parentOf(path);
    if (this.#tree.get(parent) === undefined) this.#tree.load(parent, {});
    const node = this.#tree.get(path);
    switch (part.op) {
      case 'create':
        if (node !== undefined) this.#remove(path, zxid);
        if (isSequential(part) && path !== part.path) {
          this.#tree.adjust(parent, { childrenCreated: numberOf(part.path, path) });
        }
        return;
      case 'delete':
        for (const name of [...(node?.children ?? [])]) this.#remove(`${path}/${name}`, zxid);
        break;
      default:
    }
    if (node === undefined) this.#tree.load(path, {});
  }

  /** Removes a node although no reply reported its deletion. */
  #remove(path: string, zxid: number): void {
    for (const name of [...(this.#tree.get(path)?.children ?? [])]) {
      this.#remove(`${path}/${name}`, zxid);
    }
    this.#tree.unload(path);
    const history = this.#touch(this.#timeline.historyOf(path));
    this.#timeline.parentOf(history).changeChild(history.name, zxid, false);
  }

  #keepChanges(call: Call | undefined, zxid: number, place: number): void {
    const changes = this.#changes;
    const [first] = changes;
    if (first !== undefined && changes.length === 1 && this.#touched.length === 0) {
      const history = this.#noteChange(first, call, zxid);
      const { node, parent } = first;
      this.#keep(history, node, place, zxid);
      if (parent !== undefined) this.#keep(this.#timeline.parentOf(history), parent, place, zxid);
      return;
    }
    for (const change of changes) {
      const history = this.#touch(this.#noteChange(change, call, zxid));
      if (change.parent !== undefined) this.#touch(this.#timeline.parentOf(history));
    }
    for (const history of this.#touched) {
      const isKept = history.states.newestBy === place;
      if (!isKept) this.#keep(history, this.#tree.get(history.path), place, zxid);
    }
    this.#touched = [];
  }

  #noteChange(
    { kind, path, node }: PlainChange,
    call: Call | undefined,
    zxid: number,
  ): NodeHistory {
    const history = this.#timeline.historyOf(path);
    if (kind === 'aclChanged') return history;
    const isCertain = this.#isCertain(call, path, zxid);
    if (isCertain) history.change(zxid, kind);
    if (kind === 'changed') return history;
    if (node !== undefined && node.owner !== '') this.#timeline.addEphemeral(node.owner, path);
    const parent = this.#timeline.parentOf(history);
    if (isCertain) parent.change(zxid, 'children');
    parent.changeChild(history.name, zxid, kind === 'created');
    return history;
  }

  #touch(history: NodeHistory): NodeHistory {
    this.#touched.push(history);
    return history;
  }

  /** If a node is in doubt, a change without an answer may have had no effect, so it is not certain. */
  #isCertain(call: Call | undefined, path: string, zxid: number): boolean {
    if (this.#order.uncertain.isEmpty) return true;
    const hasReply = call?.isAnswered === true && call.op !== 'close';
    return hasReply || !this.#order.uncertain.node(path, zxid);
  }

  #keep(
    history: NodeHistory,
    node: Readonly<PlainNode> | undefined,
    by: number,
    since: number,
  ): void {
    if (node === undefined) {
      history.keep(since, by, NO_STAT, node);
      return;
    }
    const isAnswered = this.#answeredPath === history.path;
    const stat = isAnswered ? this.#answeredStat : this.#stats.addNode(node);
    history.keep(since, by, stat, node);
  }
}

/** True if the write was done, and under the same names. */
function matchesReplies(replies: readonly WriteReply[], expected: readonly PlainReply[]): boolean {
  if (isFailed(replies) || isFailed(expected) || replies.length !== expected.length) return false;
  for (let index = 0; index < replies.length; index++) {
    const { path } = replies[index] as WriteReply;
    if (path !== undefined && path !== expected[index]?.path) return false;
  }
  return true;
}

/** The number of a sequential node: the part of its path after the requested path. */
const numberOf = (asked: string, path: string): number => Number(path.slice(asked.length));

/** The index of the first part with an error of its own; 0 if there is none. */
function failedPart(replies: ReadonlyArray<{ readonly error?: string | undefined }>): number {
  const index = replies.findIndex(({ error }) => error !== undefined && error !== 'Ok');
  return Math.max(0, index);
}

function resultText(error: string | undefined): string {
  if (error === undefined) return 'done';
  return error === 'Ok' ? 'undone' : `refused as ${error}`;
}
