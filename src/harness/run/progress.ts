/**
 * Watches whether each node answers and each call ends while no fault is open. It notes what is stuck in the history at once, because
 * the next restart would erase it. The checker `node-progress` reports these notes.
 *
 * Any open fault excuses all nodes, because a node may wait for a lock or a quorum of the others.
 */

import type { HistoryEntry } from '../../checker/doors/results.ts';
import { isAnswered } from '../facts/answered.ts';
import type { Stuck } from '../facts/facts.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { FaultKind } from '../interfaces/fault-kind.ts';
import { primitives } from '../interfaces/primitives.ts';
import type { System } from '../interfaces/system.ts';
import type { World } from '../interfaces/world.ts';
import { faultKindsOf, primitivesOf } from '../nemesis/faults.ts';
import type { Nemesis } from '../nemesis/nemesis.ts';
import type { ProgressWatch } from '../nemesis/reactions.ts';
import type { Plan } from '../plan/plan.ts';

const POLL_MS = 250;
/** If the harness stands still for so long, the nodes may do so too. That excuses them like a fault. */
const STALL_MS = 1000;
/** Fewer calls may fail by chance. */
const MIN_CALLS = 3;
/** A node that has had no call for so much longer than a timeout has no clients left. */
const IDLE_MS = 5000;

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly system: System;
  nemesis(): Pick<Nemesis, 'records' | 'isDisturbing'>;
}

interface Ended {
  readonly invoke: HistoryEntry;
  readonly completion: HistoryEntry;
}

interface NodeProgress {
  answeredNs: number;
  /** The calls since its last answer. */
  readonly unanswered: Ended[];
}

/** A client may use any node. The steps of a system's own fault may stop one. */
function mayDropCalls(kind: FaultKind): boolean {
  if (kind.family === 'own') return kind.service === undefined;
  return primitivesOf(kind).some((name) => name === 'break' || primitives[name].undo === 'start');
}

export class Progress implements ProgressWatch {
  isBroken = false;
  readonly waitMs: number;
  readonly #site: Site;
  readonly #limitMs: number;
  /** The kinds that may end a node or a client's connection without a sign for the client. */
  readonly #dropping: ReadonlySet<string>;
  /** It has only the nodes that have answered once. The others may be described wrongly. */
  readonly #nodes = new Map<number, NodeProgress>();
  /** The calls that go on, by their invocation. A completion is there once the operation has timed out. */
  readonly #calls = new Map<HistoryEntry, HistoryEntry | undefined>();
  #disturbedNs = 0;
  #isOver = false;

  constructor(site: Site, limitMs: number) {
    this.#site = site;
    this.#limitMs = limitMs;
    this.waitMs = limitMs + MIN_CALLS * site.plan.knobs.operationTimeoutMs + IDLE_MS;
    // A call of a module ends with its node, and no fault of a link touches it.
    const kinds = site.system.module === undefined ? [...faultKindsOf(site.system).values()] : [];
    this.#dropping = new Set(kinds.filter(mayDropCalls).map(({ name }) => name));
  }

  start(): void {
    const { world, nemesis } = this.#site;
    const dueNs = world.nowNs() + POLL_MS * 1e6;
    world.schedule(POLL_MS, () => {
      if (this.#isOver || this.isBroken) return;
      const isStalled = world.nowNs() - dueNs > STALL_MS * 1e6;
      const isRestarting = world.used?.ends().some(({ state }) => state === 'restarting');
      if (isStalled || isRestarting || nemesis().isDisturbing) this.#disturbedNs = world.nowNs();
      this.#look();
      this.start();
    });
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
    const { node = 1, time } = completion;
    const { system, plan } = this.#site;
    if (system.kindOf?.(node, plan.cluster.nodes)?.progress === false) this.#calls.delete(invoke);
    else if (isAnswered(completion)) this.#nodes.set(node, { answeredNs: time, unanswered: [] });
    else this.#nodes.get(node)?.unanswered.push({ invoke, completion });
    if (this.#calls.has(invoke)) this.#calls.set(invoke, completion);
  }

  isPending(sinceNs: number): boolean {
    if (this.isBroken) return false;
    const { world, plan } = this.#site;
    const askedNs = world.nowNs() - (plan.knobs.operationTimeoutMs + IDLE_MS) * 1e6;
    const isBehind = ({ answeredNs, unanswered }: NodeProgress): boolean =>
      answeredNs < sinceNs && (unanswered.at(-1)?.completion.time ?? answeredNs) > askedNs;
    return (
      [...this.#nodes.values()].some(isBehind) ||
      this.#openCalls().some(([invoke]) => invoke.time < sinceNs)
    );
  }

  #openCalls(): readonly (readonly [HistoryEntry, HistoryEntry | undefined])[] {
    const last = this.#site.nemesis().records.filter(({ kind }) => this.#dropping.has(kind));
    const droppedNs = Math.max(-1, ...last.map(({ healVerified = Infinity }) => healVerified));
    return [...this.#calls].filter(([{ time }]) => time > droppedNs);
  }

  #look(): void {
    const { world, nemesis } = this.#site;
    const limitMs = this.#limitMs;
    // A fault may begin and end between two looks.
    const calmNs = Math.max(
      this.#disturbedNs,
      ...nemesis().records.map(({ healed = 0 }) => healed),
    );
    const dueNs = world.nowNs() - limitMs * 1e6;
    if (calmNs > dueNs) return;
    for (const [node, { unanswered }] of this.#nodes) {
      const calm = unanswered.filter(({ invoke }) => invoke.time >= calmNs);
      const spanNs = (calm.at(-1)?.completion.time ?? 0) - (calm[0]?.invoke.time ?? 0);
      if (calm.length < MIN_CALLS || spanNs < limitMs * 1e6) continue;
      const first = unanswered[0]?.invoke.index as number;
      this.#note({ what: 'node', node, first, calls: unanswered.length });
    }
    if (this.isBroken) return;
    const open = this.#openCalls().filter(([{ time }, completion]) => completion && time <= dueNs);
    const [invoke, completion] = open[0] ?? [];
    const node = completion?.node ?? 0;
    // A node that has answered nothing since then explains its open calls, and is reported soon.
    const { answeredNs = 0, unanswered = [] } = this.#nodes.get(node) ?? {};
    if (invoke !== undefined && (answeredNs > dueNs || unanswered.length < MIN_CALLS))
      this.#note({ what: 'call', node, first: invoke.index, calls: open.length });
  }

  #note(value: Stuck): void {
    this.isBroken = true;
    this.#site.recorder.add({ process: 'nemesis', type: 'info', f: 'stuck', value });
  }
}
