/**
 * Decides when each fault of a plan begins. `ActiveFault` then carries it out.
 *
 * Faults of the network, of nodes and of clients may overlap. Two generated faults of one lane never overlap, because a probe
 * could not distinguish them. The later one waits until the earlier one is healed.
 */

import { required } from '../../base/assert.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import { RandomStreams } from '../../base/prng.ts';
import { all, Signal, sleep, type Task, until } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { HistoryRecorder } from '../history/history.ts';
import { actionsOf, type FaultKind, hasTag } from '../interfaces/fault-kind.ts';
import { disksOf, streamsOf } from '../interfaces/machines.ts';
import { sparedNodes } from '../interfaces/node-kinds.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { System } from '../interfaces/system.ts';
import { isReading, type Workload } from '../interfaces/workload.ts';
import type { Injection, World } from '../interfaces/world.ts';
import {
  ACKNOWLEDGED,
  type Plan,
  type PlanFault,
  type PlanPhase,
  SERVICE_WRITE,
} from '../plan/plan.ts';
import { ActiveFault } from './active-fault.ts';
import { BoundFaults } from './bound-faults.ts';
import {
  excludeEachOther,
  type FaultKinds,
  faultKindsOf,
  injects,
  laneOf,
  leavesAlive,
  mustWrite,
} from './faults.ts';
import { Ledger } from './ledger.ts';
import { MIN_SERVING_LIMIT_MS } from './long-faults.ts';
import type { NemesisContext } from './nemesis-context.ts';
import { OldConnections } from './old-connections.ts';
import { PlanClock } from './plan-clock.ts';
import { RareWrites } from './rare-writes.ts';
import { type ProgressWatch, Reactions } from './reactions.ts';
import { scriptOrder } from './script-order.ts';
import { isRecoveringSlowly } from './slow-recovery.ts';
import { isSubstitute, Substitutes } from './substitutes.ts';
import { faultsOfServices, Supervisor } from './supervisor.ts';
import { Triggers } from './triggers.ts';
import { Victims } from './victims.ts';

/** Within this time after the start of a fault, the clients have done something, although they pause. */
const OVERLAP_MS = 200;
const IDLE_POLL_MS = 50;

export interface NemesisOptions {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly system: System;
  /** Absent in a run without clients. */
  readonly workload?: Workload | undefined;
  readonly progress?: ProgressWatch | undefined;
  /** Starts a task in the background of the run. */
  spawn(task: Task): void;
}

/** A pause or a partition that is in effect, or a fault of a service that takes a leadership away. */
export interface Isolation {
  readonly fault: PlanFault;
  readonly nodes: readonly number[];
  readonly sinceNs: number;
}

export class Nemesis {
  readonly clock: PlanClock;
  readonly bound: BoundFaults;
  readonly supervisor: Supervisor;
  /** After a failover, these faults wait for a read that reaches the old leader: see old-leader.ts. */
  readonly unvisited = new Set<PlanFault>();
  /** The present phase of the plan. Its silence ends by the plan's clock. */
  phase: { readonly load: PlanPhase['load']; readonly silentUntilNs: number } | undefined;
  /** See `decide`. */
  violation: string | undefined;
  readonly #options: NemesisOptions;
  readonly #context: NemesisContext;
  readonly #kinds: FaultKinds;
  readonly #triggers: Triggers;
  readonly #rareWrites: RareWrites;
  readonly #substitutes: Substitutes;
  /** Fires when the workload is over. No fault of the plan begins afterwards. */
  readonly #over = new Signal();
  readonly #faults: ActiveFault[] = [];
  /** The faults whose time has come, including those that have begun. */
  readonly #due = new Set<PlanFault>();
  /** The due faults that wait for the heal of another fault. */
  readonly #waiting: { readonly kind: FaultKind; readonly retry: () => void }[] = [];
  readonly #leftOut = new Set<PlanFault>();
  #unstartedCount: number;
  #scheduledCount = 0;

  constructor(options: NemesisOptions) {
    const { plan, world, recorder, system, workload, progress, spawn } = options;
    const kinds = faultKindsOf(system);
    const faults = this.#faults;
    const nodes = Array.from({ length: plan.cluster.nodes }, (_, index) => index + 1);
    const spared = sparedNodes(system, nodes.length);
    const exposed = nodes.filter((node) => !spared.includes(node));
    const streams = streamsOf(world) ?? new RandomStreams(plan.seed);
    const ledger = new Ledger();
    const clock = new PlanClock(world);
    const victims = new Victims({
      script: plan.file === undefined ? undefined : workload?.script,
      plan,
      world,
      system,
      streams,
      ledger,
      exposed,
      over: this.#over,
    });
    const hasLostNode = (): boolean => this.supervisor.finalExit !== undefined;

    this.clock = clock;
    this.bound = new BoundFaults(plan, clock);
    this.supervisor = new Supervisor({
      world,
      nodes,
      crashes: system.nodes.crashes,
      othersMs: plan.final.timeoutMs / 3,
      recorder,
      ledger,
      faults,
      outageKinds: faultsOfServices(kinds, system.nodes.kind === 'compose'),
      spawn,
      onStarted: () => this.#retry(this.#waiting.splice(0)),
    });
    this.#options = options;
    this.#kinds = kinds;
    this.#triggers = new Triggers(world);
    this.#rareWrites = new RareWrites(world, clock, () => this.#isClosed);
    this.#substitutes = new Substitutes({ plan, world, recorder, kinds, clock });
    this.#unstartedCount = plan.faults.filter((fault) => !isSubstitute(fault, plan)).length;
    this.#context = {
      plan,
      world,
      recorder,
      streams,
      word: nodeWordOf(plan),
      nodes,
      exposed,
      faults,
      unvisited: this.unvisited,
      clock,
      ledger,
      victims,
      bound: this.bound,
      reactions: new Reactions(world, recorder, { progress, hasLostNode, workload }),
      oldConnections: new OldConnections(world, clock, () => faults.some((one) => one.isInjected)),
      supervisor: this.supervisor,
      progress,
      spawn,
    };

    world.on('protocol', (event) => {
      victims.observe(event);
      this.#triggers.reached(event.node, event.act);
    });
    world.on('logged-step', ({ node, act }) => this.#triggers.reached(node, act));
  }

  /** The actions that the faults of the plan will inject. */
  get actions(): readonly Injection['action'][] {
    return this.#options.plan.faults.flatMap(({ kind }) => actionsOf(this.#kinds.get(kind)));
  }

  /** The workload begins. `betweenPhases` runs before each later phase of the plan, while its clock is stopped. */
  start(betweenPhases: () => Task): void {
    const { plan, world, spawn } = this.#options;
    const timed = plan.faults.filter((one) => one.isScripted !== true && !this.bound.has(one));
    disksOf(world)?.beginWorkload();
    spawn(this.#awaitFirstWrites(timed));
    spawn(this.#playScript());
    this.#substitutes.beginWorkload();
    if (timed.some(({ when }) => when?.act === SERVICE_WRITE))
      this.#rareWrites.watch(this.#kinds, this.#context.exposed);
    for (const phase of plan.phases?.slice(1) ?? []) spawn(this.#enterPhase(phase, betweenPhases));
    for (const fault of timed) if (!isSubstitute(fault, plan)) spawn(this.#schedule(fault));
  }

  /** Heals all active faults, and returns when all heals are verified. No fault of the plan begins afterwards. */
  *healAll(): Task {
    this.#over.fire();
    for (const fault of this.#faults) fault.healRequest.fire();
    yield* all(this.#faults.map(({ ended }) => ended.wait()));
    yield* sleep(this.#options.world, 0);
  }

  /** Kills a node after everything was healed, and returns when that is verified. The next `healAll` starts it again. */
  killLast(node: number): Task {
    const target = { nodes: [node] };
    const fault = this.#launch({ id: 'last', kind: 'kill', target, params: {}, heal: 'final' });
    return fault.begun.wait();
  }

  /** A client begins the operation with this id. */
  operationBegins(id: string): void {
    for (const fault of this.bound.during(id)) this.#options.spawn(this.#schedule(fault));
  }

  operationSucceeded({ op, f, node }: HistoryEntry): void {
    this.bound.succeeded(required(op, 'the id of the operation'));
    if (node !== undefined && !isReading(this.#options.workload, f))
      this.#triggers.reached(node, ACKNOWLEDGED);
  }

  /** The run has shown a violation for certain. No further fault begins. */
  decide(violation: string): void {
    if (this.violation !== undefined) return;
    this.violation = violation;
    if (this.#over.hasFired) return;
    const { recorder } = this.#options;
    recorder.add({ process: 'nemesis', type: 'info', f: 'decided', value: violation });
  }

  /** Leaves out the faults of the plan that have not begun. */
  leaveOutTheRest(): void {
    for (const fault of this.#options.plan.faults) {
      if (this.#find(fault) !== undefined) continue;
      this.#leftOut.add(fault);
      this.#due.delete(fault);
    }
    this.#unstartedCount = 0;
  }

  get records(): readonly FaultRecord[] {
    return this.#faults.map(({ record }) => record);
  }

  /** The kinds of the faults that have begun and are not healed yet. */
  get open(): readonly string[] {
    return this.#active.map(({ record }) => record.kind);
  }

  get isolations(): readonly Isolation[] {
    return this.#faults
      .filter(({ state, kind }) => state === 'held' && leavesAlive(kind))
      .map(({ planned, record }) => ({
        fault: planned,
        nodes: record.nodes,
        sinceNs: required(record.applied, 'the time of the injection'),
      }));
  }

  /** The only disturbance, if it takes one node away and leaves it alive. A replicated system should tolerate that. */
  get soleIsolation(): Isolation | undefined {
    const [only, other] = this.#active;
    if (only === undefined || other !== undefined || this.#isNodeDown) return undefined;
    const { kind, record } = only;
    const isolates = kind.isolating !== undefined || hasTag(kind, 'deposes');
    return isolates && record.nodes.length === 1 ? this.isolations[0] : undefined;
  }

  /** A fault is active, or a node is down after a failed start or a crash. */
  get isDisturbing(): boolean {
    return this.#active.length > 0 || this.#isNodeDown;
  }

  /** Some faults of the plan have not begun yet, or so recently that they may have overlapped no operation. */
  get hasMore(): boolean {
    const recentNs = this.#options.world.nowNs() - OVERLAP_MS * 1e6;
    const isRecent = ({ state, record }: ActiveFault): boolean =>
      state === 'injecting' ||
      (state === 'held' && required(record.applied, 'the time of the injection') > recentNs);
    return this.#unstartedCount > 0 || this.#faults.some(isRecent);
  }

  /** A fault that is scripted, begins a branch, follows a write or is held for a failover has not ended yet. The workload waits for it. */
  get hasUnfinished(): boolean {
    const isAwaited = ({ failover, branch, isScripted, heal, when }: PlanFault): boolean =>
      when?.act === SERVICE_WRITE ||
      failover !== undefined ||
      branch !== undefined ||
      (isScripted === true && heal !== 'final');
    const willRun = (fault: PlanFault): boolean =>
      !this.#leftOut.has(fault) && (fault.insteadOf === undefined || this.#due.has(fault));
    return this.#options.plan.faults.some(
      (fault) => isAwaited(fault) && willRun(fault) && this.#find(fault)?.state !== 'done',
    );
  }

  /**
   * Further faults cannot change the verdict: a violation is certain, a service is not back, or a node crashes in a loop. In a plan
   * with phases it is enough that a node is stuck or stays down, or that there were many crashes.
   */
  get isDecided(): boolean {
    const { plan, progress } = this.#options;
    const { finalExit, hasSeenEnough } = this.supervisor;
    if (this.violation !== undefined || finalExit?.loopLength !== undefined) return true;
    if (this.#faults.some(({ record }) => record.isStillStarting)) return true;
    if (plan.phases === undefined) return false;
    return progress?.isBroken === true || finalExit !== undefined || hasSeenEnough;
  }

  get #isClosed(): boolean {
    return this.#over.hasFired || this.isDecided;
  }

  get #active(): readonly ActiveFault[] {
    return this.#faults.filter(({ state }) => state !== 'done');
  }

  get #isNodeDown(): boolean {
    return this.supervisor.waiting.size > 0 || this.supervisor.finalExit !== undefined;
  }

  #find(fault: PlanFault): ActiveFault | undefined {
    return this.#faults.find(({ planned }) => planned === fault);
  }

  #kindOf({ kind }: PlanFault): FaultKind {
    return required(this.#kinds.get(kind), `the fault ${kind}`);
  }

  /** A power loss or damage tests nothing before its victim has written, and a slow node may take seconds for that. */
  *#awaitFirstWrites(faults: readonly PlanFault[]): Task {
    const { plan, world, system } = this.#options;
    const disks = disksOf(world);
    if (disks === undefined || !mustWrite(plan, system)) return;
    if (!faults.some(({ kind }) => injects(kind, 'power-loss', 'damage'))) return;
    const { reactions } = this.#context;
    yield* this.clock.stopDuring('the first write of each node', reactions.firstWrites(disks));
  }

  *#enterPhase({ at, load, silentMs = 0 }: PlanPhase, betweenPhases: () => Task): Task {
    yield* sleep(this.clock, at);
    yield* this.#awaitService(MIN_SERVING_LIMIT_MS, 'after the heals');
    if (this.#isClosed) return;
    yield* this.clock.stopDuring('the checks between two phases', betweenPhases());
    this.phase = { load, silentUntilNs: this.clock.nowNs() + silentMs * 1e6 };
  }

  /** A generated fault waits for its time, for traffic, for a serving system, for its trigger, and for its lane. */
  *#schedule(planned: PlanFault): Task {
    const rank = this.#scheduledCount++;
    yield* sleep(this.clock, planned.at ?? 0);
    const fault = yield* this.#substitutes.choose(planned);
    if (fault !== planned) this.#leftOut.add(planned);
    if (fault === undefined) {
      this.#unstartedCount--;
      return;
    }
    yield* this.#awaitServiceFor(fault);
    yield* this.#awaitSlowRecovery();
    const isBlocked = (): boolean => this.#mustWait(fault);
    if (fault.when?.act === SERVICE_WRITE) return yield* this.#beginAfterWrite(fault, fault.when);
    const reporter = fault.when && (yield* this.#triggers.wait(fault.when, rank, isBlocked));
    yield* this.#begin(fault, reporter);
  }

  *#beginAfterWrite(fault: PlanFault, when: NonNullable<PlanFault['when']>): Task {
    const isBlocked = (): boolean => this.#mustWait(fault) || this.#leftOut.has(fault);
    const write = yield* this.#rareWrites.wait(when, isBlocked);
    if (write === undefined) {
      this.#leftOut.add(fault);
      this.#unstartedCount--;
      return;
    }
    const active = yield* this.#begin(fault, write.node);
    if (active !== undefined) active.record.afterWrite = write.kind;
  }

  /** Each action of a script waits until the one before it is verified. */
  *#playScript(): Task {
    const startNs = this.clock.nowNs();
    for (const { action, fault, atMs } of scriptOrder(this.#options.plan.faults)) {
      yield* sleep(this.clock, Math.max(0, atMs - (this.clock.nowNs() - startNs) / 1e6));
      if (action === 'begin') {
        yield* this.#awaitServiceFor(fault);
        if (this.#isClosed) return;
        const active = yield* this.#begin(fault);
        if (active !== undefined) yield* active.begun.wait();
      } else {
        const active = this.#find(fault);
        if (active?.state !== 'held') continue;
        active.healRequest.fire();
        yield* active.ended.wait();
      }
    }
  }

  *#awaitServiceFor(fault: PlanFault): Task {
    const { servingWithinMs, isScripted } = fault;
    if (servingWithinMs === undefined || this.#leftOut.has(fault)) return;
    yield* this.#awaitService(servingWithinMs, isScripted === true ? 'at once' : 'after the heals');
  }

  *#awaitSlowRecovery(): Task {
    const { workload } = this.#options;
    if (workload === undefined || this.#isClosed) return;
    if (yield* isRecoveringSlowly(this.#context, workload))
      yield* this.#awaitService(MIN_SERVING_LIMIT_MS, 'after the heals');
  }

  *#awaitService(withinMs: number, from: 'at once' | 'after the heals'): Task {
    if (this.#over.hasFired) return;
    const { world, nodes, reactions } = this.#context;
    const resume = this.clock.stop('the system to serve again');
    try {
      while (from === 'after the heals' && !this.#isIdle) {
        yield* sleep(world, IDLE_POLL_MS);
        if (this.#over.hasFired) return;
      }
      yield* reactions.service(nodes, withinMs);
    } finally {
      resume();
    }
  }

  /** All faults that were due are healed. A scripted fault does not count, because it cannot end while the clock is stopped. */
  get #isIdle(): boolean {
    return (
      this.#faults.length === this.#due.size &&
      this.#active.every(({ planned }) => planned.isScripted) &&
      !this.#triggers.awaitsWrite
    );
  }

  /** Begins the fault as soon as no other fault excludes it. Returns undefined if it does not run. */
  *#begin(fault: PlanFault, reporter?: number): Task<ActiveFault | undefined> {
    while (!this.#isClosed && !this.#leftOut.has(fault)) {
      this.#due.add(fault);
      if (!this.#mustWait(fault)) return this.#launch(fault, reporter);
      yield* until((retry) => this.#waiting.push({ kind: this.#kindOf(fault), retry }));
    }
    return undefined;
  }

  /** True while a fault is active that this one must not overlap with. */
  #mustWait(fault: PlanFault): boolean {
    if (fault.isScripted === true || fault.branch !== undefined) return false;
    if (this.supervisor.waiting.size > 0) return true;
    const kind = this.#kindOf(fault);
    // An old leader shows its mistakes only briefly, and only to requests that reach it.
    const disturbs = (other: ActiveFault): boolean =>
      excludeEachOther(kind, other.kind) ||
      (kind.family === 'connection' && other.planned.failover !== undefined);
    return this.#active.some(disturbs);
  }

  #launch(planned: PlanFault, reporter?: number): ActiveFault {
    const fault = new ActiveFault(this.#context, planned, this.#kindOf(planned), reporter);
    this.#unstartedCount--;
    this.#faults.push(fault);
    this.#options.spawn(this.#runToEnd(fault));
    return fault;
  }

  /** After the heal, the next waiting fault of the same lane gets its turn. */
  *#runToEnd(fault: ActiveFault): Task {
    yield* fault.live();
    const waiting = this.#waiting;
    const index = waiting.findIndex(({ kind }) => laneOf(kind) === laneOf(fault.kind));
    if (index >= 0) this.#retry(waiting.splice(index, 1));
    // These faults also wait for other lanes, and other lanes wait for them.
    const crossesLanes = ({ kind }: { kind: FaultKind }): boolean =>
      hasTag(kind, 'alone') || kind.family === 'connection';
    if ([fault, ...waiting].some(crossesLanes)) this.#retry(waiting.splice(0));
  }

  #retry(waiting: readonly { readonly retry: () => void }[]): void {
    for (const { retry } of waiting) this.#options.world.schedule(0, retry);
  }
}
