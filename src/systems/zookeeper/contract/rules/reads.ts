/**
 * Checks reads. A server answers from a prefix of the one order of transactions. The prefix contains
 * everything that the session has seen, and nothing beyond the zxid in the reply's header. An old answer
 * within these limits is allowed and counted. Violations are sorted by cause: the session's own write is
 * missing, a multi is seen in part, an ephemeral node exists without its session or is missing although its
 * session is alive, an ACL is not obeyed, or any other wrong state.
 */

import { type Findings, formatTime } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { ADMIN, aclText, OPEN, permits, READ, shownAcl } from '../acl.ts';
import type { Callers } from '../callers.ts';
import {
  callText,
  clientText,
  excuse,
  factsOf,
  LOOSELY,
  requestText,
  serverText,
  wrongAnswer,
} from '../finding-text.ts';
import type { Session } from '../journal/call.ts';
import { type Call, hex, type Sessions } from '../journal/sessions.ts';
import { below, countedIn, SYSTEM_NODES } from '../plain-tree.ts';
import { nodeDifference, statDifference } from '../stat-difference.ts';
import { namesOf } from '../tables/name-lists.ts';
import type { Paths } from '../tables/paths.ts';
import { NO_STAT, type StatTable } from '../tables/stat-table.ts';
import type { NodeState, StateList, Timeline } from '../timeline.ts';
import type { TransactionOrder, Txn, UncertainNodes } from '../transactions.ts';
import { LooseReads } from './loose-reads.ts';
import type { Stamps } from './stamps.ts';
import { Summaries } from './summaries.ts';

export interface ReadFindings {
  readonly reads: Findings;
  readonly ownWrites: Findings;
  readonly multi: Findings;
  readonly ephemerals: Findings;
}

/** The facts known about a path. */
interface Known {
  readonly isSystemNode: boolean;
  /** The path whose usage the node holds. */
  readonly counted: string | undefined;
  readonly states: StateList | undefined;
}

export class ReadJudge {
  /** By session. */
  readonly #haveWritten: boolean[] = [];
  readonly #paths: Paths;
  /** By number of the path. */
  readonly #known: Known[] = [];
  readonly #sessions: ReadonlyMap<string, Session>;
  readonly #stats: StatTable;
  readonly #uncertain: UncertainNodes;
  readonly #timeline: Timeline;
  readonly #stamps: Stamps;
  readonly #findings: ReadFindings;
  readonly #loose: LooseReads;
  readonly #summaries: Summaries;
  readonly #callers: Callers;
  /** False for a journal that may lack ACLs, identities and quotas. */
  readonly #isComplete: boolean;

  constructor(
    journal: Sessions,
    order: TransactionOrder,
    timeline: Timeline,
    { stamps, callers }: { readonly stamps: Stamps; readonly callers: Callers },
    findings: ReadFindings,
  ) {
    this.#callers = callers;
    this.#isComplete = journal.version > 1;
    this.#summaries = new Summaries(journal.calls.stats, order, timeline, findings.reads);
    this.#sessions = journal.sessions;
    this.#paths = journal.calls.requests.paths;
    this.#stats = journal.calls.stats;
    this.#uncertain = order.uncertain;
    this.#timeline = timeline;
    this.#stamps = stamps;
    this.#findings = findings;
    this.#loose = new LooseReads(journal, order, timeline, findings.reads);
  }

  /** `seen`: largest zxid that the session knew its servers had applied. */
  reply(call: Call, seen: number): void {
    switch (call.op) {
      case 'exists':
      case 'getData':
      case 'getChildren':
      case 'getAcl':
      case 'getAllChildrenNumber':
        this.#read(call, seen);
        return;
      case 'getEphemerals':
      case 'whoAmI':
        if (call.error !== undefined) return;
        this.#findings.reads.looked++;
        if (call.op === 'whoAmI') this.#summaries.users(call, this.#callers.of(call));
        else this.#summaries.ephemerals(call, this.#paths.at(call.pathNumber), seen);
        return;
      case 'create':
      case 'delete':
      case 'setData':
      case 'multi':
        this.#haveWritten[call.connection.session.index] = true;
        return;
      default:
    }
  }

  #knownOf(path: number): Known {
    let known = this.#known[path];
    if (known === undefined) {
      const text = this.#paths.at(path);
      const states = this.#timeline.find(text)?.states;
      const isSystemNode = this.#isComplete
        ? SYSTEM_NODES.has(text)
        : `${text}/`.startsWith('/zookeeper/');
      known = { isSystemNode, counted: countedIn(text), states };
      this.#known[path] = known;
    }
    return known;
  }

  #read(call: Call, seen: number): void {
    const { isSystemNode, counted, states } = this.#knownOf(call.pathNumber);
    if (isSystemNode) return;
    const { error } = call;
    if (error !== undefined && error !== 'NoNode' && !(error === 'NoAuth' && this.#isComplete))
      return;
    const { reads, ownWrites, ephemerals } = this.#findings;
    reads.looked++;
    if (this.#haveWritten[call.connection.session.index] === true) ownWrites.looked++;
    if (call.zxid < call.floor) reads.count('stale reads');
    const { stat } = call;
    if (stat !== NO_STAT) {
      const conflict = this.#stamps.conflict(stat);
      if (conflict !== undefined) this.#add(reads, call, 'time-of-zxid', conflict);
      if (this.#stats.owner(stat) !== '') ephemerals.looked++;
    }
    if (counted !== undefined && error === undefined) {
      this.#summaries.usage(call, counted, seen);
      return;
    }
    if (call.op === 'getAllChildrenNumber' && error === undefined) {
      this.#summaries.descendants(call, this.#paths.at(call.pathNumber), seen);
    }
    const index = states?.placeAt(call.zxid) ?? -1;
    const state = states?.at(index);
    if (this.#isState(call, state)) return;
    for (let at = index - 1; states !== undefined && at >= 0; at--) {
      // The session has seen the change that ended this state, so it can no longer read this state.
      if (states.since(at + 1) <= seen) break;
      if (this.#isState(call, states.at(at))) {
        reads.count('reads behind their own header');
        return;
      }
    }
    const path = this.#paths.at(call.pathNumber);
    if (this.#isInDoubt(call, path, state)) {
      excuse(reads, LOOSELY);
      this.#loose.judge(call, path);
      return;
    }
    const denial = state === undefined ? undefined : this.#permissionDifference(call, state);
    if (denial !== undefined) {
      const kind = call.op === 'exists' ? 'exists-without-permission' : 'permission-ignored';
      this.#add(reads, call, error === 'NoAuth' ? 'permitted-read-refused' : kind, denial);
    } else if (states === undefined) this.#noState(call, path, undefined);
    else this.#breach(call, path, states, index, seen);
  }

  /** True if the part of the state in which the read differs is in doubt. */
  #isInDoubt(call: Call, path: string, state: NodeState | undefined): boolean {
    if (this.#uncertain.node(path, call.zxid)) return true;
    if (!this.#uncertain.children(path, call.zxid)) return false;
    const shown = call.stat;
    const should = state?.stat ?? NO_STAT;
    if (shown === NO_STAT || should === NO_STAT) return false;
    if (state !== undefined && this.#accessDifference(call, state) !== undefined) return false;
    return nodeDifference(this.#stats.at(shown), this.#stats.at(should)) === undefined;
  }

  /** Adds a finding if the reply lists a node that should have gone with its session. */
  #findsOutliving(call: Call, path: string): boolean {
    const { children, connection } = call;
    if (children === undefined) return false;
    const should = this.#timeline.find(path)?.childrenAt(call.zxid) ?? new Set();
    for (const name of namesOf(children)) {
      if (should.has(name)) continue;
      const child = below(path, name);
      const states = this.#timeline.find(child)?.states;
      const place = states?.placeAt(call.zxid) ?? 0;
      const [last, end] = [states?.at(place - 1), states?.at(place)?.by];
      const owner = this.#ownerOf(last?.stat);
      if (owner === '' || end?.op !== 'close') continue;
      const whose = `session ${owner} of ${clientText(this.#sessions.get(owner)?.client ?? 'an unknown client')}`;
      this.#findings.ephemerals.add({
        ...factsOf(call),
        kind: 'ephemeral-outlives-session',
        ...inClauses(
          `${serverText(connection.node)} kept ${child} when ${whose} ended at zxid ${hex(end.zxid)}`,
          `: it lists the node in its response to ${requestText(call)} at ${formatTime(call.endTime)}`,
        ),
      });
      return true;
    }
    return false;
  }

  #breach(call: Call, path: string, states: StateList, index: number, seen: number): void {
    if (this.#findsOutliving(call, path)) return;
    const should = states.at(index);
    const isEphemeral = this.#ownerOf(should?.stat) !== '';
    if (isEphemeral && call.stat === NO_STAT && states.since(index) <= seen) {
      this.#noState(call, path, should);
      return;
    }
    let other = states.length - 1;
    while (other >= 0 && (other === index || !this.#isState(call, states.at(other)))) other--;
    if (other > index) {
      const what = `it is the state of zxid ${hex(states.since(other))}, beyond its header`;
      this.#add(this.#findings.reads, call, 'read-beyond-its-header', what);
      return;
    }
    const missed = worstMissed(states, other + 1, index, call, seen);
    if (other >= 0 && missed !== undefined) {
      this.#missed(call, path, missed, seen);
      return;
    }
    this.#noState(call, path, should);
  }

  /** The state is too old: it misses a change that the session has seen, or that the reply's header covers. */
  #missed(call: Call, path: string, txn: Txn, seen: number): void {
    const { reads, ownWrites, multi, ephemerals } = this.#findings;
    const by = txn.call === undefined ? `the end of session ${txn.session}` : callText(txn.call);
    const what =
      `it is the state before zxid ${hex(txn.zxid)} (${by}), when its session had seen ` +
      `${hex(seen)} and its header says ${hex(call.zxid)}`;
    if (txn.op === 'close') {
      ephemerals.add({
        ...factsOf(call),
        kind: 'ephemeral-outlives-session',
        ...inClauses(
          `${serverText(call.connection.node)} did not change ${path} when session ${txn.session} ended at zxid ${hex(txn.zxid)}`,
          `: ${requestText(call)} at ${formatTime(call.endTime)} shows the state before it`,
        ),
      });
    } else if (txn.session === call.connection.session.id) {
      this.#add(ownWrites, call, 'own-write-not-read', what);
    } else if (txn.op === 'multi') {
      this.#add(multi, call, 'multi-seen-in-part', what);
    } else {
      this.#add(reads, call, 'read-went-back', what);
    }
  }

  /** No transaction ever left the node in this state. */
  #noState(call: Call, path: string, should: NodeState | undefined): void {
    const { reads, ephemerals } = this.#findings;
    const isThere = call.stat !== NO_STAT;
    const owner = this.#ownerOf(isThere ? call.stat : should?.stat);
    const what = this.#differenceOf(call, should) ?? '';
    if (owner !== '' && isThere === ((should?.stat ?? NO_STAT) === NO_STAT)) {
      const kind = isThere ? 'ephemeral-outlives-session' : 'ephemeral-gone-too-early';
      const whose = `it belongs to session ${owner} of ${this.#sessions.get(owner)?.client ?? 'an unknown client'}`;
      this.#add(ephemerals, call, kind, `${what}; ${whose}`);
      return;
    }
    const names = this.#namesDifference(call, path);
    this.#add(reads, call, 'state-that-never-was', names ?? what);
  }

  #isState(call: Call, state: NodeState | undefined): boolean {
    return this.#differenceOf(call, state) === undefined;
  }

  #differenceOf(call: Call, state: NodeState | undefined): string | undefined {
    const stats = this.#stats;
    const { error } = call;
    if (state === undefined || state.stat === NO_STAT) {
      if (error === 'NoNode') return undefined;
      return `the node does not exist at zxid ${hex(call.zxid)}`;
    }
    if (error === 'NoNode') {
      return `there is no node, it says, but there is one at zxid ${hex(call.zxid)}`;
    }
    const access = this.#accessDifference(call, state);
    if (access !== undefined || error !== undefined) return access;
    const { stat, children } = call;
    if (stat !== NO_STAT && !stats.isSame(stat, state.stat)) {
      return statDifference(stats.at(stat), stats.at(state.stat));
    }
    if (call.op === 'getData' && call.data !== state.data) {
      return `its data is ${JSON.stringify(call.data)}, should be ${JSON.stringify(state.data)}`;
    }
    if (children === undefined) return undefined;
    const should = stats.numChildren(state.stat);
    if (children.length !== should) return `it lists ${children.length} children of ${should}`;
    return state.hasChildren(children.sum) ? undefined : 'it lists other children than there are';
  }

  /** Describes a wrong refusal, a missing one, or a wrong answer to getAcl. */
  #accessDifference(call: Call, state: NodeState): string | undefined {
    const denial = this.#permissionDifference(call, state);
    if (denial !== undefined || call.op !== 'getAcl' || call.error !== undefined) return denial;
    const [shown, due] = [call.acl ?? [], shownAcl(state.acl, this.#callers.of(call))].map(aclText);
    return shown === due ? undefined : `its ACL is ${shown}, should be ${due}`;
  }

  #permissionDifference(call: Call, { acl, stat }: NodeState): string | undefined {
    const { error } = call;
    if (acl === OPEN && error === undefined) return undefined;
    if (stat === NO_STAT || error === 'NoNode' || !this.#isComplete) return undefined;
    const wanted = call.op === 'getAcl' ? READ | ADMIN : READ;
    const isPermitted = permits(acl, wanted, this.#callers.of(call));
    if (isPermitted === (error === undefined)) return undefined;
    const [is, should] = isPermitted
      ? ['refused as NoAuth', 'permits']
      : ['not refused', 'forbids'];
    return `it was ${is}, although the ACL ${aclText(acl)} ${should} it`;
  }

  #ownerOf(stat = NO_STAT): string {
    return stat === NO_STAT ? '' : this.#stats.owner(stat);
  }

  #namesDifference(call: Call, path: string): string | undefined {
    const { children } = call;
    if (children === undefined) return undefined;
    const should = this.#timeline.find(path)?.childrenAt(call.zxid) ?? new Set();
    const names = namesOf(children);
    const listed = new Set(names);
    const extra = names.find((name) => !should.has(name));
    const missing = [...should].find((name) => !listed.has(name));
    if (extra !== undefined) return `it lists ${extra}, which is not there`;
    return missing === undefined ? undefined : `it does not list ${missing}, which is there`;
  }

  #add(findings: Findings, call: Call, kind: string, what: string): void {
    findings.add({ ...factsOf(call), kind, ...wrongAnswer(call, what) });
  }
}

/** Chooses the missing change to report: first the session's own, then part of a multi, then the oldest. */
function worstMissed(
  states: StateList,
  from: number,
  until: number,
  { connection: { session } }: Call,
  seen: number,
): Txn | undefined {
  let worst: Txn | undefined;
  for (let at = from; at <= until; at++) {
    const by = states.at(at)?.by;
    if (by === undefined || by.zxid > seen) continue;
    if (by.session === session.id && by.op !== 'close') return by;
    if (worst === undefined || (by.op === 'multi' && worst.op !== 'multi')) worst = by;
  }
  return worst ?? states.at(from)?.by;
}
