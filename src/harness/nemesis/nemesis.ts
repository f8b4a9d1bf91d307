/**
 * Decides when each fault of a plan begins. `ActiveFault` then carries it out.
 *
 * Faults of the network, of nodes and of clients may overlap. Two generated faults of one lane never overlap, because a probe
 * could not distinguish them. The later one waits until the earlier one is healed.
 */

import { required } from '../../base/assert.ts';
import { RandomStreams } from '../../base/prng.ts';
import { all, Signal, sleep, type Task, until } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { HistoryRecorder } from '../history/history.ts';
import { actionsOf, type Expectation, type FaultKind } from '../interfaces/fault-kind.ts';
import { disksOf, streamsOf } from '../interfaces/machines.ts';
import { type HeldInjection, nameOf, rowOf } from '../interfaces/primitives.ts';
import { idsUpTo, nodeNameIn } from '../interfaces/processes.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { System } from '../interfaces/system.ts';
import { isReading, type Workload } from '../interfaces/workload.ts';
import type { Injection, World } from '../interfaces/world.ts';
import type { Plan, PlanPhase } from '../plan/plan.ts';
import { ACKNOWLEDGED, type PlanFault } from '../plan/plan-fault.ts';
import { ActiveFault, type Decisions } from './active-fault.ts';
import { BoundFaults } from './bound-faults.ts';
import { Ends } from './ends.ts';
import {
  type FaultKinds,
  faultKindsOf,
  isolatesOne,
  laneOf,
  leavesAlive,
  mustWaitFor,
  mustWrite,
  uses,
} from './faults.ts';
import { Ledger } from './ledger.ts';
import { MIN_SERVING_LIMIT_MS } from './long-faults.ts';
import type { NemesisContext } from './nemesis-context.ts';
import { OldConnections } from './old-connections.ts';
import { PlanClock } from './plan-clock.ts';
import { type ProgressWatch, Reactions } from './reactions.ts';
import { scriptOrder } from './script-order.ts';
import { isRecoveringSlowly } from './slow-recovery.ts';
import { type Cue, ignoresLanes, isAwaited, Starts } from './starts.ts';
import { isSubstitute, Substitutes } from './substitutes.ts';
import { faultsOfServices, Supervisor } from './supervisor.ts';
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
  readonly ends: Ends;
  /** The present phase of the plan. Its silence ends by the plan's clock. */
  phase: { readonly load: PlanPhase['load']; readonly silentUntilNs: number } | undefined;
  /** See `decide`. */
  violation: string | undefined;
  readonly #options: NemesisOptions;
  readonly #context: NemesisContext;
  readonly #kinds: FaultKinds;
  readonly #decisions: Decisions;
  readonly #starts: Starts;
  readonly #reactions: Reactions;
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
    const streams = streamsOf(world) ?? new RandomStreams(plan.seed);
    const names = (node: number): string => world.services?.nameOf(node) ?? nodeNameIn(plan, node);
    const ledger = new Ledger();
    const clock = new PlanClock(world);
    const supervisor = new Supervisor({
      plan,
      world,
      system,
      recorder,
      ledger,
      faults,
      outageKinds: faultsOfServices(kinds, system.nodes.kind === 'compose'),
      spawn,
      onStarted: () => this.#retry(this.#waiting.splice(0)),
    });

    this.clock = clock;
    this.bound = new BoundFaults(plan, clock);
    this.supervisor = supervisor;
    this.#options = options;
    this.#kinds = kinds;
    this.#starts = new Starts(world, clock, () => this.#isClosed);
    this.#substitutes = new Substitutes({ plan, world, recorder, kinds, clock });
    this.#unstartedCount = plan.faults.filter((fault) => !isSubstitute(fault, plan)).length;
    this.#context = { plan, world, recorder, streams, names, clock, ledger, supervisor, spawn };

    const victims = new Victims(this.#context, system, workload?.script, this.#over);
    const hasLostNode = (): boolean => supervisor.finalExit !== undefined;
    const reactions = new Reactions(world, recorder, { progress, hasLostNode, workload });
    const nodes = idsUpTo(plan.cluster.nodes);
    this.#reactions = reactions;
    this.ends = new Ends({ plan, world, clock, bound: this.bound, reactions, progress, nodes });
    this.#decisions = {
      victims,
      isPostponed: (expectation) => this.#awaitsTraffic(expectation),
      ends: this.ends,
      oldConnections: new OldConnections(world, clock, () => faults.some((one) => one.isInjected)),
    };

    const { triggers } = this.#starts;
    world.on('protocol', (event) => {
      victims.observe(event);
      triggers.reached(event.node, event.act);
    });
    world.on('logged-step', ({ node, act }) => triggers.reached(node, act));
  }

  /** The actions that the faults of the plan will inject. */
  get actions(): readonly Injection['action'][] {
    return this.#options.plan.faults.flatMap(({ kind }) => actionsOf(this.#kinds.get(kind)));
  }

  /** The workload begins. `betweenPhases` runs before each later phase of the plan, while its clock is stopped. */
  start(betweenPhases: () => Task): void {
    const { plan, world, spawn } = this.#options;
    const timed = plan.faults.filter((one) => one.start.on !== 'script' && !this.bound.has(one));
    disksOf(world)?.beginWorkload();
    spawn(this.#awaitFirstWrites(timed));
    spawn(this.#playScript());
    this.#substitutes.beginWorkload();
    if (timed.some(({ start }) => start.on === 'write'))
      this.#starts.rareWrites.watch(this.#decisions.victims.exposed);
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
    const kind = required(this.#kinds.get('kill'), 'the fault kill');
    return this.launchUnplanned('last', kind, node).begun.wait();
  }

  /** Begins a fault that is not in the plan. It lasts until its `healRequest`. */
  launchUnplanned(id: string, kind: FaultKind, node: number): ActiveFault {
    const fault: PlanFault = {
      id,
      kind: kind.name,
      target: { nodes: [node] },
      params: {},
      start: { on: 'time', atMs: 0 },
      end: { on: 'final' },
    };
    this.#due.add(fault);
    this.#unstartedCount++;
    return this.#launch(fault, {}, kind);
  }

  /** A client begins the operation with this id. */
  operationBegins(id: string): void {
    for (const fault of this.bound.during(id)) this.#options.spawn(this.#schedule(fault));
  }

  operationSucceeded({ op, f, node }: HistoryEntry): void {
    this.bound.succeeded(required(op, 'the id of the operation'));
    if (node !== undefined && !isReading(this.#options.workload, f))
      this.#starts.triggers.reached(node, ACKNOWLEDGED);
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
    return isolatesOne(only.kind) && only.record.nodes.length === 1
      ? this.isolations[0]
      : undefined;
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

  /** A fault for which the workload waits has not ended yet. */
  get hasUnfinished(): boolean {
    const willRun = (fault: PlanFault): boolean =>
      !this.#leftOut.has(fault) && (fault.start.insteadOf === undefined || this.#due.has(fault));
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
    return this.supervisor.isRestarting || this.supervisor.finalExit !== undefined;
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
    if (!faults.some(({ kind }) => uses(this.#kinds.get(kind), 'power-loss', 'damage'))) return;
    const writes = this.#reactions.firstWrites(disks);
    yield* this.clock.stopDuring('the first write of each node', writes);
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
    yield* sleep(this.clock, planned.start.atMs);
    const fault = yield* this.#substitutes.choose(planned);
    if (fault !== planned) this.#leftOut.add(planned);
    if (fault === undefined) {
      this.#unstartedCount--;
      return;
    }
    yield* this.#awaitServiceFor(fault);
    yield* this.#awaitSlowRecovery();
    const cue = yield* this.#starts.awaitCue(fault.start, {
      rank,
      isBlocked: () => this.#mustWait(fault),
      isLeftOut: () => this.#leftOut.has(fault),
    });
    if (cue !== undefined) yield* this.#begin(fault, cue);
    else {
      this.#leftOut.add(fault);
      this.#unstartedCount--;
    }
  }

  /** A node that another fault has stopped has no traffic. In a script, that fault ends only after this one is verified. */
  #awaitsTraffic(expectation: Expectation): boolean {
    if (expectation.probe !== 'connections') return false;
    if (this.#options.progress === undefined || this.clock.waitingFor !== undefined) return false;
    const stopsNode = (one: HeldInjection): boolean =>
      rowOf(one).stops === true && nameOf(one) === nameOf(expectation);
    return this.#active.some(({ injections }) => injections.some(stopsNode));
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
    const { servingWithinMs, on } = fault.start;
    if (servingWithinMs === undefined || this.#leftOut.has(fault)) return;
    yield* this.#awaitService(servingWithinMs, on === 'script' ? 'at once' : 'after the heals');
  }

  *#awaitSlowRecovery(): Task {
    const { workload, progress } = this.#options;
    if (workload === undefined || progress === undefined || this.#isClosed) return;
    if (yield* isRecoveringSlowly(this.#context, this.#faults, workload, progress))
      yield* this.#awaitService(MIN_SERVING_LIMIT_MS, 'after the heals');
  }

  *#awaitService(withinMs: number, from: 'at once' | 'after the heals'): Task {
    if (this.#over.hasFired) return;
    const { plan, world } = this.#context;
    const resume = this.clock.stop('the system to serve again');
    try {
      while (from === 'after the heals' && !this.#isIdle) {
        yield* sleep(world, IDLE_POLL_MS);
        if (this.#over.hasFired) return;
      }
      yield* this.#reactions.service(idsUpTo(plan.cluster.nodes), withinMs);
    } finally {
      resume();
    }
  }

  /** All faults that were due are healed. A scripted fault does not count, because it cannot end while the clock is stopped. */
  get #isIdle(): boolean {
    return (
      this.#faults.length === this.#due.size &&
      this.#active.every(({ planned }) => planned.start.on === 'script') &&
      !this.#starts.triggers.awaitsWrite
    );
  }

  /** Begins the fault as soon as no other fault excludes it. Returns undefined if it does not run. */
  *#begin(fault: PlanFault, cue?: Cue): Task<ActiveFault | undefined> {
    while (!this.#isClosed && !this.#leftOut.has(fault)) {
      this.#due.add(fault);
      if (!this.#mustWait(fault)) return this.#launch(fault, cue);
      yield* until((retry) => this.#waiting.push({ kind: this.#kindOf(fault), retry }));
    }
    return undefined;
  }

  /** True while a fault is active that this one must not overlap with. */
  #mustWait(fault: PlanFault): boolean {
    if (ignoresLanes(fault)) return false;
    if (this.supervisor.isRestarting) return true;
    const kind = this.#kindOf(fault);
    return this.#active.some((other) => mustWaitFor(kind, other.kind, other.planned.end));
  }

  #launch(planned: PlanFault, cue: Cue = {}, kind = this.#kindOf(planned)): ActiveFault {
    const fault = new ActiveFault(this.#context, this.#decisions, planned, kind, cue);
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
    if ([fault, ...waiting].some(({ kind }) => kind.disturbs !== undefined))
      this.#retry(waiting.splice(0));
  }

  #retry(waiting: readonly { readonly retry: () => void }[]): void {
    for (const { retry } of waiting) this.#options.world.schedule(0, retry);
  }
}
