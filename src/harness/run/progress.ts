/**
 * Watches whether each node answers, still serves its operations, and ends each call while no fault is open. It notes what is stuck
 * in the history at once, because the next restart would erase it. The checker `node-progress` reports these notes.
 *
 * Any open fault excuses all nodes, because a node may wait for a lock or a quorum of the others. The exception is one old leader
 * that is paused or cut off, once it has a successor.
 */

import { required } from '../../base/assert.ts';
import { sleep, type Task } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { Stuck } from '../facts/facts.ts';
import { MIN_CALLS, NodeAnswers, type Track } from '../facts/node-answers.ts';
import type { HistoryRecorder } from '../history/history.ts';
import { speaksHttp } from '../interfaces/client-driver.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { primitives } from '../interfaces/primitives.ts';
import type { Workload } from '../interfaces/workload.ts';
import type { World } from '../interfaces/world.ts';
import { faultKindsOf, primitivesOf } from '../nemesis/faults.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { ProgressWatch } from '../nemesis/reactions.ts';
import type { Plan } from '../plan/plan.ts';
import { stuckRefusals } from './refusing-nodes.ts';

const POLL_MS = 250;
/** If the harness stands still for so long, the nodes may do so too. That excuses them like a fault. */
export const STALL_MS = 1000;
/** A node that has had no call for so much longer than a timeout has no clients left. */
const IDLE_MS = 5000;
/** Among many keys, a few calls of one may fail by chance. */
const MIN_KEY_CALLS = 10;

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly workload: Workload;
  nemesis(): Pick<Nemesis, 'clock' | 'records' | 'isDisturbing' | 'soleIsolation' | 'supervisor'>;
}

interface Failover extends NonNullable<Stuck['failover']> {
  readonly old: number;
  readonly sinceNs: number;
}

/** A client may use any node. The steps of a system's own fault may stop one. */
function mayDropCalls(kind: FaultKind): boolean {
  if (kind.family === 'own') return kind.service === undefined;
  return primitivesOf(kind).some((name) => name === 'break' || primitives[name].undo === 'start');
}

export class Progress implements ProgressWatch {
  isBroken = false;
  /** The node that the clients of the other nodes should try too. See refusing-nodes.ts. */
  nodeToVisit: number | undefined;
  readonly waitMs: number;
  readonly #site: Site;
  readonly #limitMs: number;
  /** The kinds that may end a node or a client's connection without a sign for the client. */
  readonly #dropping: ReadonlySet<string>;
  readonly #nodeAnswers: NodeAnswers;
  /** The calls that go on, by their invocation. A completion is there once the operation has timed out. */
  readonly #calls = new Map<HistoryEntry, HistoryEntry | undefined>();
  #disturbedNs = 0;
  /** Present while the only open fault has caused a failover. */
  #failover: Failover | undefined;
  #isOver = false;

  constructor(site: Site, limitMs: number) {
    const { plan, workload } = site;
    const { system } = workload;
    this.#site = site;
    this.#limitMs = limitMs;
    this.#nodeAnswers = new NodeAnswers(workload, plan);
    const { failoverProgressMs = 0, operationTimeoutMs } = plan.knobs;
    this.waitMs = Math.max(limitMs, failoverProgressMs) + MIN_CALLS * operationTimeoutMs + IDLE_MS;
    // A call of a module ends with its node, and no fault of a link touches it. A call with a limit ends anyway.
    const mayDrop =
      system.nodes.kind !== 'module' && workload.limits?.progress?.callMs === undefined;
    const kinds = mayDrop ? [...faultKindsOf(system).values()] : [];
    this.#dropping = new Set(kinds.filter(mayDropCalls).map(({ name }) => name));
  }

  get #answers(): NodeAnswers {
    return this.#nodeAnswers.follow(this.#site.recorder.entries);
  }

  /** Ends after `stop`, or when something is stuck. */
  *watch(): Task {
    const { world, nemesis } = this.#site;
    for (;;) {
      const dueNs = world.nowNs() + POLL_MS * 1e6;
      yield* sleep(world, POLL_MS);
      if (this.#isOver || this.isBroken) return;
      const isStalled = world.nowNs() - dueNs > STALL_MS * 1e6;
      const isRestarting = world.services?.ends().some(({ state }) => state === 'restarting');
      if (isStalled || isRestarting || nemesis().isDisturbing) this.#disturbedNs = world.nowNs();
      if (isStalled || isRestarting) this.#failover = undefined;
      const isWaiting = nemesis().clock.waitingFor !== undefined && !nemesis().isDisturbing;
      this.nodeToVisit = isWaiting ? this.#refusing[0]?.node : undefined;
      this.#look();
    }
  }

  stop(): void {
    this.#isOver = true;
  }

  /** Returns the function that reports the end of the call. */
  beginCall(invoke: HistoryEntry): () => void {
    this.#calls.set(invoke, undefined);
    return () => void this.#calls.delete(invoke);
  }

  completed(invoke: HistoryEntry, completion: HistoryEntry): void {
    const { workload, plan } = this.#site;
    const kind = workload.system.kindOf?.(completion.node ?? 1, plan.cluster.nodes);
    if (kind?.progress === false) this.#calls.delete(invoke);
    if (this.#calls.has(invoke)) this.#calls.set(invoke, completion);
  }

  isPending(sinceNs: number): boolean {
    if (this.isBroken) return false;
    if (this.#refusing.some(({ succeededNs }) => succeededNs < sinceNs)) return true;
    return (
      this.#behind(sinceNs).length > 0 || this.#openCalls().some(([{ time }]) => time < sinceNs)
    );
  }

  hasAnswered(node: number, sinceNs: number): boolean {
    return (this.#answers.ofNode(node)?.answeredNs ?? 0) > sinceNs;
  }

  /** The operations that a node has served before, and now refuses although other nodes serve them. Only an HTTP client can change its node. */
  get #refusing(): readonly Track[] {
    const { workload, world, plan } = this.#site;
    if (!speaksHttp(workload.system)) return [];
    const answers = this.#answers;
    const recentNs = world.nowNs() - (plan.knobs.operationTimeoutMs + IDLE_MS) * 1e6;
    const isStillServed = (f: string | undefined): boolean =>
      answers.tracks.some((other) => other.f === f && other.succeededNs > recentNs);
    return answers.refusing.filter(({ f, hasServed }) => hasServed && isStillServed(f));
  }

  get isPendingAfterFailover(): boolean {
    const failover = this.#followFailover();
    if (this.isBroken || failover === undefined) return false;
    return this.#behind(failover.sinceNs).some(({ node }) => node !== failover.old);
  }

  #behind(sinceNs: number): readonly Track[] {
    const answers = this.#answers;
    // A wait for each rare operation would make the run long, so only one that fails holds it up.
    return [...answers.tracks, ...answers.silentKeys].filter(
      (track) =>
        track.answeredNs < sinceNs &&
        (track.f === undefined || track.unanswered.length > 0) &&
        answers.isRequired(track) &&
        this.#isAsked(track),
    );
  }

  #followFailover(): Failover | undefined {
    const { plan, world, nemesis } = this.#site;
    const isolation = plan.knobs.failoverProgressMs ? nemesis().soleIsolation : undefined;
    const old = isolation && required(isolation.nodes[0], 'the isolated node');
    const leader = isolation && old && this.#answers.successorOf(old, isolation.sinceNs);
    if (isolation === undefined || old === undefined || leader === undefined)
      this.#failover = undefined;
    else if (this.#failover?.fault !== isolation.fault.id)
      this.#failover = { fault: isolation.fault.id, leader, old, sinceNs: world.nowNs() };
    return this.#failover;
  }

  /**
   * True until each node has answered since that time, also to each operation that its clients still call, and while they call an
   * operation of `lacking`, which have not succeeded.
   */
  lacksAnswers(sinceNs: number, lacking: readonly string[]): boolean {
    const answers = this.#answers;
    return [...answers.tracks, ...answers.silentKeys].some((track) => {
      const isBehind = track.answeredNs < sinceNs && !answers.isOfReplica(track);
      if (track.f === undefined) return isBehind;
      return (isBehind || lacking.includes(track.f)) && this.#isAsked(track);
    });
  }

  #isAsked({ answeredNs, unanswered }: Track): boolean {
    const { world, plan } = this.#site;
    const askedNs = world.nowNs() - (plan.knobs.operationTimeoutMs + IDLE_MS) * 1e6;
    return (unanswered.at(-1)?.completion.time ?? answeredNs) > askedNs;
  }

  #openCalls(): readonly (readonly [HistoryEntry, HistoryEntry | undefined])[] {
    const { records, supervisor } = this.#site.nemesis();
    const last = records.filter(({ kind }) => this.#dropping.has(kind));
    // A crash drops the same calls as a kill.
    const crash = this.#dropping.has('kill') ? supervisor.exits.at(-1) : undefined;
    const droppedNs = Math.max(
      crash?.restart === undefined ? -1 : crash.time,
      ...last.map(({ healVerified = Infinity }) => healVerified),
    );
    return [...this.#calls].filter(([{ time }]) => time > droppedNs);
  }

  #look(): void {
    const { plan, world, nemesis } = this.#site;
    const failover = this.#followFailover();
    const limitNs = ((failover && plan.knobs.failoverProgressMs) ?? this.#limitMs) * 1e6;
    // A fault may begin and end between two looks.
    const calmNs =
      failover?.sinceNs ??
      Math.max(this.#disturbedNs, ...nemesis().records.map(({ healed = 0 }) => healed));
    const dueNs = world.nowNs() - limitNs;
    if (calmNs > dueNs) return;
    const answers = this.#answers;
    for (const track of [
      ...answers.tracks.filter((one) => answers.isRequired(one)),
      ...answers.silentKeys,
    ]) {
      const { node, f, key, unanswered } = track;
      if (node === failover?.old) continue;
      const calm = unanswered.filter(({ invoke }) => invoke.time >= calmNs);
      const spanNs = (calm.at(-1)?.completion.time ?? 0) - (calm[0]?.invoke.time ?? 0);
      if (calm.length < (key === undefined ? MIN_CALLS : MIN_KEY_CALLS) || spanNs < limitNs)
        continue;
      const calls = {
        node,
        first: required(unanswered[0], 'the first unanswered call').invoke.index,
        calls: unanswered.length,
        ...(failover && { failover: { fault: failover.fault, leader: failover.leader } }),
      };
      if (f === undefined) this.#note({ what: 'node', ...calls });
      // A node that is silent as a whole is reported soon.
      else if (!this.isBroken && (answers.ofNode(node)?.answeredNs ?? 0) > dueNs + limitNs / 2)
        this.#note({ what: key === undefined ? 'operation' : 'key', ...calls });
    }
    if (this.isBroken || failover !== undefined) return;
    for (const track of this.#refusing) {
      const stuck = stuckRefusals(track, this.#site.recorder.entries, calmNs, limitNs);
      if (stuck !== undefined) this.#note(stuck);
    }
    if (this.isBroken) return;
    const open = this.#openCalls().filter(([{ time }, completion]) => completion && time <= dueNs);
    const [invoke, completion] = open[0] ?? [];
    const node = completion?.node ?? 0;
    // A node that has answered nothing since then explains its open calls, and is reported soon.
    const { answeredNs = 0, unanswered = [] } = answers.ofNode(node) ?? {};
    if (invoke !== undefined && (answeredNs > dueNs || unanswered.length < MIN_CALLS))
      this.#note({ what: 'call', node, first: invoke.index, calls: open.length });
  }

  #note(value: Stuck): void {
    this.isBroken = true;
    this.#site.recorder.add({ process: 'nemesis', type: 'info', f: 'stuck', value });
  }
}
