/**
 * Carries out the faults of a plan. Each fault goes through the same steps: requested, applied, verified by a
 * probe from the victim's side, held, healed, verified healed. The history records every step. If a fault could
 * not be verified, the run is untrustworthy, even if the checkers found something else.
 *
 * Faults of the network, of servers and of clients may overlap. Two drawn faults of one lane never overlap, because a probe
 * could not distinguish them. The later one waits until the earlier one is healed.
 */

import { type NodeWord, nodeWordOf } from '../../base/node-word.ts';
import { RandomStreams } from '../../base/prng.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import type { HistoryRecorder } from '../history/history.ts';
import type { FaultEffect, FaultKind, FaultSteps } from '../interfaces/fault-kind.ts';
import { sparedNodes } from '../interfaces/node-kinds.ts';
import { type Expectation, nameOf, rowOf } from '../interfaces/primitives.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { System } from '../interfaces/system.ts';
import { isReading } from '../interfaces/workload.ts';
import type { ServerExit, World } from '../interfaces/world.ts';
import { ACKNOWLEDGED, type Plan, type PlanFault, type PlanPhase } from '../plan/plan.ts';
import type { ActiveFault, Due, Mutable } from './active-fault.ts';
import { BoundFaults } from './bound-faults.ts';
import { FailedStarts, faultsOfServices } from './failed-starts.ts';
import {
  excludeEachOther,
  type FaultKinds,
  injects,
  laneOf,
  leavesAlive,
  mustWrite,
  whyNoSteps,
} from './faults.ts';
import { Holds, whyUnmet } from './holds.ts';
import { Injector } from './injector.ts';
import { Ledger } from './ledger.ts';
import { MIN_SERVING_LIMIT_MS } from './long-faults.ts';
import { OldConnections } from './old-connections.ts';
import { prepareSteps, runStep, verifyStep } from './own-steps.ts';
import { PlanClock } from './plan-clock.ts';
import { playScript } from './play-script.ts';
import { type ProgressWatch, Reactions } from './reactions.ts';
import { isSubstitute, Substitutes } from './substitutes.ts';
import { whyLinksAreSilent } from './traffic.ts';
import { Triggers } from './triggers.ts';
import { describe, verify } from './verify.ts';
import { Victims } from './victims.ts';

const VERIFY_MS = 4000;
/** A server that was killed reads its disk back before it answers. */
const VERIFY_HEAL_MS = 15_000;
/** So long after a fault began, clients have done something, although they pause. */
const MEET_MS = 200;
const IDLE_POLL_MS = 50;
/** Within this time it is known whether an exit was that of a failed start. */
const EXCUSE_MS = 3000;
const DECIDE_POLL_MS = 200;

export class Nemesis {
  readonly clock: PlanClock;
  readonly bound: BoundFaults;
  /** After a failover, these faults wait for a read that reaches the old leader: see old-leader.ts. */
  readonly unvisited = new Set<PlanFault>();
  /** Present if the nodes have services. */
  readonly failedStarts: FailedStarts | undefined;
  /** The present phase of the plan. Its silence ends by the plan's clock. */
  phase: { readonly load: PlanPhase['load']; readonly silentUntilNs: number } | undefined;
  /** See `decide`. */
  violation: string | undefined;
  readonly #progress: ProgressWatch | undefined;
  readonly #reactions: Reactions;
  readonly #oldConnections: OldConnections;
  readonly #plan: Plan;
  readonly #word: NodeWord;
  readonly #mustWrite: boolean;
  readonly #kinds: FaultKinds;
  readonly #world: World;
  readonly #recorder: HistoryRecorder;
  readonly #ledger = new Ledger();
  readonly #active: ActiveFault[] = [];
  readonly #triggers: Triggers;
  readonly #victims: Victims;
  readonly #injector: Injector;
  readonly #holds: Holds;
  readonly #waiting: Due[] = [];
  readonly #due = new Set<PlanFault>();
  readonly #leftOut = new Set<PlanFault>();
  readonly #streams: RandomStreams;
  #unstarted: number;
  readonly #nodes: readonly number[];
  /** The nodes that a rule may choose as victims. */
  readonly #exposed: readonly number[];
  #substitutes: Substitutes | undefined;
  #isOver = false;
  #whenHealed: (() => void) | undefined;
  #whenHeld: (() => void) | undefined;

  constructor(
    plan: Plan,
    world: World,
    recorder: HistoryRecorder,
    kinds: FaultKinds,
    system: Pick<System, 'kindOf' | 'compose' | 'disk'> = {},
    progress?: ProgressWatch,
  ) {
    this.#kinds = kinds;
    this.#plan = plan;
    this.#word = nodeWordOf(plan);
    this.#mustWrite = mustWrite(plan, system);
    this.#world = world;
    this.#recorder = recorder;
    this.#streams = world.streams ?? new RandomStreams(plan.seed);
    this.clock = new PlanClock(world);
    this.bound = new BoundFaults(plan, this.clock);
    this.#nodes = Array.from({ length: plan.cluster.nodes }, (_, index) => index + 1);
    const spared = sparedNodes({ name: '', ...system }, plan.cluster.nodes);
    this.#exposed = this.#nodes.filter((node) => !spared.includes(node));
    this.#unstarted = plan.faults.filter((fault) => !isSubstitute(fault, plan)).length;
    this.#progress = progress;
    this.#reactions = new Reactions(world, recorder, {
      progress,
      hasCrashed: () => this.#crashes().length > 0,
    });
    this.#oldConnections = new OldConnections(world, this.clock, () =>
      this.#active.some(
        ({ state, held, steps }) => state !== 'done' && (held.length > 0 || steps !== undefined),
      ),
    );
    const ofServices = faultsOfServices(kinds, system.compose !== undefined);
    if (ofServices.length > 0)
      this.failedStarts = new FailedStarts({
        ...{ world, recorder, ledger: this.#ledger },
        outagesSince: (timeNs) =>
          this.#active
            .filter(({ state, record }) => state !== 'done' || (record.healVerified ?? 0) >= timeNs)
            .flatMap(({ record }) => (ofServices.includes(record.kind) ? record : [])),
        onStarted: () => this.#free(this.#waiting.splice(0)),
      });
    const site = {
      ...{ plan, world, recorder, kinds, clock: this.clock, streams: this.#streams },
      ...{ ledger: this.#ledger, nodes: this.#nodes, exposed: this.#exposed, word: this.#word },
    };
    this.#victims = new Victims({ ...site, isOver: () => this.#isOver });
    this.#injector = new Injector({ ...site, failedStarts: this.failedStarts });
    this.#triggers = new Triggers({
      world,
      mustWait: (fault) => this.#mustWait(fault),
      request: (due) => this.#request(due),
    });
    this.#holds = new Holds({
      ...site,
      ...{ bound: this.bound, reactions: this.#reactions, unvisited: this.unvisited },
      progress,
      heal: (active) => this.#heal(active),
    });
    world.expect?.(plan.faults.flatMap(({ kind }) => kinds.get(kind)?.needs ?? []));
    world.onEvent((event) => {
      this.#victims.observe(event);
      this.#triggers.reached(event.node, event.act);
    });
    world.onLoggedStep?.((node, act) => this.#triggers.reached(node, act));
  }

  get records(): readonly FaultRecord[] {
    return this.#active.map((active) => active.record);
  }

  /** Kinds of the faults that have begun and are not healed yet. */
  get open(): readonly string[] {
    return this.#active.filter(({ state }) => state !== 'done').map(({ record }) => record.kind);
  }

  /** The pauses and partitions that hold now, and the faults of services that take a leadership away. */
  get isolations(): readonly { fault: PlanFault; nodes: readonly number[]; sinceNs: number }[] {
    return this.#active
      .filter(({ state, kind }) => state === 'held' && leavesAlive(kind))
      .map(({ fault, record: { nodes, applied = 0 } }) => ({ fault, nodes, sinceNs: applied }));
  }

  /** The only disturbance, if that takes one node away and leaves it alive. A replicated system should tolerate that. */
  get soleIsolation(): FaultRecord | undefined {
    const [only, other] = this.#active.filter(({ state }) => state !== 'done');
    const { kind, record, state } = only ?? {};
    const isAlone =
      other === undefined && !this.failedStarts?.waiting.size && this.#crashes().length === 0;
    const isOfOne = (kind?.isolates ?? kind?.deposes) !== undefined && record?.nodes.length === 1;
    return state === 'held' && isAlone && isOfOne && leavesAlive(kind) ? record : undefined;
  }

  /** Some faults of the plan have not begun yet, or not long ago: clients that pause must still meet them. */
  get hasMore(): boolean {
    const meetNs = this.#world.nowNs() - MEET_MS * 1e6;
    return (
      this.#unstarted > 0 ||
      this.#active.some(
        ({ state, record: { applied = 0 } }) =>
          state === 'applying' || (state === 'held' && applied > meetNs),
      )
    );
  }

  /** A fault of the plan that is scripted, begins a branch or is held for a failover has not ended yet. */
  get hasOwedLeft(): boolean {
    return this.#plan.faults.some(
      (fault) =>
        ((fault.failover ?? fault.branch) !== undefined ||
          (fault.isScripted === true && fault.heal !== 'final')) &&
        !this.#leftOut.has(fault) &&
        (fault.insteadOf === undefined || this.#due.has(fault)) &&
        !this.#active.some((active) => active.fault === fault && active.state === 'done'),
    );
  }

  /** The workload phase begins. `betweenPhases` runs before each later phase of the plan, while its clock stands still. */
  start(betweenPhases = (next: () => void): void => next()): void {
    this.#world.disks?.beginWorkload();
    this.#awaitFirstWrites();
    this.#playScript();
    const [plan, world, recorder, kinds] = [this.#plan, this.#world, this.#recorder, this.#kinds];
    this.#substitutes = new Substitutes({ plan, world, recorder, kinds, clock: this.clock });
    for (const { at, load, silentMs = 0 } of plan.phases?.slice(1) ?? []) {
      this.clock.schedule(at, () =>
        this.#awaitService(MIN_SERVING_LIMIT_MS, false, () => {
          if (this.#isOver || this.isDecided) return;
          const resume = this.clock.stop('the checks between two phases');
          betweenPhases(() => {
            resume();
            this.phase = { load, silentUntilNs: this.clock.nowNs() + silentMs * 1e6 };
          });
        }),
      );
    }
    for (const fault of plan.faults) {
      if (fault.isScripted !== true && !this.bound.has(fault) && !isSubstitute(fault, plan))
        this.#schedule(fault);
    }
  }

  /** The run has shown a violation for certain. No further fault begins. */
  decide(violation: string): void {
    if (this.violation !== undefined) return;
    this.violation = violation;
    if (!this.#isOver)
      this.#recorder.add({ process: 'nemesis', type: 'info', f: 'decided', value: violation });
  }

  /**
   * Further faults cannot change the verdict: a violation is certain, a service is not back, or in a plan with phases a node has
   * crashed or is stuck.
   */
  get isDecided(): boolean {
    if (this.violation !== undefined) return true;
    if (this.#active.some(({ record }) => record.isStillStarting)) return true;
    if (this.#plan.phases === undefined) return false;
    const excusedNs = this.#world.nowNs() - EXCUSE_MS * 1e6;
    return (
      this.#progress?.isBroken === true || this.#crashes().some(({ time }) => time < excusedNs)
    );
  }

  #crashes(): readonly ServerExit[] {
    return this.#world.exits().filter((exit) => this.failedStarts?.excuses.has(exit) !== true);
  }

  /** A fault is open, or a node is down after a failed start or a crash. */
  get isDisturbing(): boolean {
    return this.open.length + (this.failedStarts?.waiting.size ?? 0) + this.#crashes().length > 0;
  }

  /** A client's operation has succeeded on this node. */
  operationSucceeded({ op = '', f, node }: HistoryEntry): void {
    this.bound.succeeded(op);
    if (node !== undefined && !isReading(f)) this.#triggers.reached(node, ACKNOWLEDGED);
  }

  /** A power loss or damage tests nothing before its victim has written, and a slow node may take seconds for that. */
  #awaitFirstWrites(): void {
    if (this.#world.disks?.haveAllWritten === undefined || !this.#mustWrite) return;
    const needsWrites = (fault: PlanFault): boolean =>
      fault.isScripted !== true &&
      !this.bound.has(fault) &&
      injects(fault.kind, 'power-loss', 'damage');
    if (this.#plan.faults.some(needsWrites))
      this.#reactions.firstWrites(this.clock.stop('the first write of each node'));
  }

  /** A client begins the operation with this id. */
  operationBegins(id: string): void {
    for (const fault of this.bound.during(id)) this.#schedule(fault);
  }

  /** Leaves out the faults of the plan that have not begun. */
  leaveOutTheRest(): void {
    for (const fault of this.#plan.faults) {
      if (this.#active.some((active) => active.fault === fault)) continue;
      this.#leftOut.add(fault);
      this.#due.delete(fault);
    }
    this.#unstarted = 0;
  }

  #schedule(planned: PlanFault): void {
    // A substitute may wait for an event although the planned fault does not.
    const trigger = (planned.when ?? this.#plan.phases) && this.#triggers.add(planned);
    const begin = (fault: PlanFault): void => {
      if (fault.when === undefined) this.#request({ fault, reporter: undefined });
      else if (!this.#isOver) this.#triggers.arm(trigger ?? this.#triggers.add(fault), fault);
    };
    this.clock.schedule(planned.at ?? 0, () => {
      this.#substitutes?.choose(planned, (fault) => {
        if (fault !== planned) this.#leftOut.add(planned);
        if (fault === undefined) this.#unstarted--;
        else this.#whenServing(fault, () => begin(fault));
      });
    });
  }

  #playScript(): void {
    const scripted = this.#plan.faults.filter(({ isScripted }) => isScripted === true);
    playScript(scripted, this.clock, {
      begin: (fault, begun) =>
        this.#whenServing(fault, () => this.#request({ fault, reporter: undefined, begun })),
      heal: (fault, healed) => {
        const active = this.#active.find((one) => one.fault === fault && one.state === 'held');
        if (active === undefined) healed();
        else {
          active.whenSettled.push(healed);
          this.#heal(active);
        }
      },
    });
  }

  #whenServing(fault: PlanFault, begin: () => void): void {
    const { servingWithinMs, isScripted = false } = fault;
    if (servingWithinMs === undefined || this.#leftOut.has(fault)) begin();
    else this.#awaitService(servingWithinMs, isScripted, begin);
  }

  /** `isAtOnce`: the wait begins also while faults are open. */
  #awaitService(withinMs: number, isAtOnce: boolean, next: () => void): void {
    if (this.#isOver) {
      next();
      return;
    }
    const resume = this.clock.stop('the system to serve again');
    const wait = (): void =>
      this.#reactions.service(this.#nodes, withinMs, () => {
        resume();
        next();
      });
    if (isAtOnce) wait();
    else this.#whenIdle(wait);
  }

  /** Calls back when all faults that were due are healed. */
  #whenIdle(next: () => void): void {
    if (this.#isOver) return;
    // A scripted fault does not end while the clock stands still.
    const isIdle = this.#active.every(({ state, fault }) => state === 'done' || fault.isScripted);
    if (this.#active.length === this.#due.size && isIdle && !this.#triggers.awaitsWrite) next();
    else this.#world.schedule(IDLE_POLL_MS, () => this.#whenIdle(next));
  }

  /** True while a fault is open that it must not overlap with. */
  #mustWait(fault: PlanFault): boolean {
    if (fault.isScripted === true || fault.branch !== undefined) return false;
    if (this.failedStarts?.waiting.size) return true;
    const kind = this.#kinds.get(fault.kind);
    // An old leader shows its mistakes only briefly, and only to requests that reach it.
    const disturbs = (other: ActiveFault): boolean =>
      excludeEachOther(kind, other.kind) ||
      (kind?.family === 'connection' && other.fault.failover !== undefined);
    return this.#active.some((other) => other.state !== 'done' && disturbs(other));
  }

  /** Heals all open faults, starts no new ones, and calls back when all heals are verified. */
  healAll(done: () => void): void {
    this.#isOver = true;
    this.#triggers.disarmAll();
    this.#whenHealed = done;
    for (const active of this.#active) this.#heal(active);
    this.#checkHealed();
  }

  /**
   * Kills a server after everything was healed, and calls back when that is verified. The next call of `healAll` starts it
   * again.
   */
  killLast(node: number, done: () => void): void {
    this.#isOver = false;
    this.#whenHeld = done;
    const id = 'last';
    const fault: PlanFault = {
      id,
      kind: 'kill',
      target: { nodes: [node] },
      params: {},
      heal: 'final',
    };
    this.#request({ fault, reporter: undefined });
  }

  #checkHealed(): void {
    const done = this.#whenHealed;
    if (done === undefined || this.#active.some(({ state }) => state !== 'done')) return;
    this.#whenHealed = undefined;
    this.#world.schedule(0, done);
  }

  #note(active: ActiveFault, step: string, detail: Readonly<Record<string, unknown>> = {}): number {
    const { fault, record } = active;
    return this.#recorder.add({
      process: 'nemesis',
      type: 'info',
      f: fault.kind,
      op: fault.id,
      value: { step, nodes: record.nodes, ...detail },
    }).time;
  }

  #request(due: Due): void {
    if (this.#isOver || this.isDecided) return;
    const { fault } = due;
    if (this.#leftOut.has(fault)) {
      due.begun?.();
      return;
    }
    this.#due.add(fault);
    this.failedStarts?.noticeExits();
    if (this.#mustWait(fault)) {
      this.#waiting.push(due);
      return;
    }
    const kind = this.#kinds.get(fault.kind);
    this.#unstarted--;
    const record: Mutable<FaultRecord> = {
      id: fault.id,
      kind: fault.kind,
      nodes: [],
      requested: this.#world.nowNs(),
      evidence: '',
      overlappedOperations: 0,
      ...(due.reporter === undefined ? {} : { triggeredBy: due.reporter }),
      ...(fault.branch === undefined ? {} : { branch: fault.branch }),
    };
    const active: ActiveFault = {
      fault,
      kind,
      record,
      effect: undefined,
      held: [],
      whenSettled: due.begun === undefined ? [] : [due.begun],
      state: 'applying',
      strobing: undefined,
      turns: 0,
      healWhenHeld: false,
      led: undefined,
      resume: fault.failover && this.clock.stop(`a failover under ${fault.kind}`),
    };
    this.#active.push(active);
    this.#note(active, 'requested');
    this.#stopClock(active, 'start');
    const why = kind && whyNoSteps(kind, this.#world);
    if (kind === undefined || why !== undefined) {
      this.#fail(active, why ?? `no fault is called ${fault.kind}`);
      return;
    }
    this.#victims.resolve(due, (victims, led) => {
      active.led = led;
      this.#apply(active, kind, victims);
    });
  }

  #stopClock({ fault, whenSettled }: ActiveFault, step: string): void {
    if (fault.stopsClock === true)
      whenSettled.push(this.clock.stop(`the ${step} of ${fault.kind}`));
  }

  #settle(active: ActiveFault, state: 'held' | 'done'): void {
    active.state = state;
    for (const next of active.whenSettled.splice(0)) next();
  }

  #finish(active: ActiveFault): void {
    this.#settle(active, 'done');
    active.resume?.();
    const index = this.#waiting.findIndex(
      ({ fault }) => laneOf(this.#kinds.get(fault.kind)) === laneOf(active.kind),
    );
    const freed = index < 0 ? [] : this.#waiting.splice(index, 1);
    // These faults also wait for other lanes, and other lanes wait for them.
    const kinds = [active, ...this.#waiting].map(({ fault }) => this.#kinds.get(fault.kind));
    if (kinds.some((kind) => kind?.isAlone || kind?.family === 'connection')) {
      freed.push(...this.#waiting.splice(0));
    }
    this.#free(freed);
    this.#checkHealed();
  }

  #free(waiting: readonly Due[]): void {
    for (const next of waiting) this.#world.schedule(0, () => this.#request(next));
  }

  #fail(active: ActiveFault, reason: string): void {
    active.record.evidence = reason;
    this.#note(active, 'failed', { reason });
    this.#finish(active);
  }

  #apply(active: ActiveFault, kind: FaultKind, victims: readonly number[]): void {
    const { fault, record } = active;
    if (victims.length === 0 && kind.family !== 'none') {
      this.#fail(
        active,
        kind.family === 'client'
          ? 'the plan has no clients'
          : `no ${this.#word} was left for the fault`,
      );
      return;
    }
    const prng = this.#streams.stream(`fault/${fault.id}`);
    const { params } = fault;
    const exposed = this.#exposed;
    const nodes = kind.splitsAll === true && 'pick' in fault.target ? exposed : this.#nodes;
    if (nodes.length < Math.min(kind.minNodes, this.#nodes.length)) {
      this.#fail(active, `it needs ${kind.minNodes} ${this.#word}s that take faults`);
      return;
    }
    const effect = kind.effect({ victims, nodes, exposed, params, prng });
    active.effect = effect;
    record.nodes = effect.nodes;
    const steps = effect.steps?.(this.#injector.siteOf(active));
    active.steps = steps;
    const applied = (errors: readonly string[]): void => {
      record.applied = this.#note(active, 'applied', {
        injections: effect.injections,
        ...(steps && { hasSteps: true }),
      });
      if (effect.strobe !== undefined) this.#strobe(active, effect.strobe);
      if (errors.length > 0) record.evidence = errors.join('; ');
      this.#verifyApplied(active, effect, errors.length === 0);
    };
    this.#injector.injectAll(this.#injector.exchange(active, effect.injections), (errors) => {
      if (steps === undefined || errors.length > 0) applied(errors);
      else this.#startSteps(active, steps, applied);
    });
  }

  #startSteps(
    active: ActiveFault,
    steps: FaultSteps,
    done: (errors: readonly string[]) => void,
  ): void {
    const start = (prepared: FaultSteps): void => {
      active.steps = prepared;
      runStep(this.#world, prepared, 'start', done);
    };
    // A script says itself which of its steps wait.
    const awaited = active.fault.isScripted === true ? [] : active.record.nodes;
    if (steps.needsPreparation === true) prepareSteps(this.#world, steps, awaited, start);
    else start(steps);
  }

  #strobe(active: ActiveFault, strobe: NonNullable<FaultEffect['strobe']>): void {
    active.strobing = this.#world.schedule(strobe.everyMs, () => {
      if (active.state === 'healing' || active.state === 'done') return;
      const wasHeld = active.held.length > 0;
      const wanted = this.#injector.exchange(active, strobe.turn(++active.turns));
      this.#injector.injectAll(wanted, (errors) => {
        if (errors.length > 0) return this.#disprove(active, errors);
        const isHeld = active.held.length > 0;
        if (isHeld !== wasHeld) this.#note(active, isHeld ? 'renewed' : 'suspended');
        this.#strobe(active, strobe);
      });
    });
  }

  /** A later turn of a flapping fault has failed, so the fault no longer counts. */
  #disprove(active: ActiveFault, errors: readonly string[]): void {
    const { record } = active;
    active.hasFailedTurn = true;
    delete record.verified;
    record.evidence = `turn ${active.turns} failed: ${errors.join('; ')}`;
    this.#note(active, 'not verified', { evidence: record.evidence });
  }

  #verifyApplied(active: ActiveFault, effect: FaultEffect, isApplied: boolean): void {
    const { record } = active;
    const isSlow = effect.injections.some((one) => rowOf(one).isSlowToVerify);
    const timeoutMs = (isSlow ? VERIFY_HEAL_MS : VERIFY_MS) + 2 * (effect.strobe?.everyMs ?? 0);
    const { steps } = active;
    const expectations = effect.expectations.filter(
      (one) => one.probe !== 'damage' || this.#world.disks?.hadNothingToDamage(one.node) !== true,
    );
    const hasNoTarget = expectations.length === 0 && effect.expectations.length > 0;
    const verified = (failures: readonly string[]): void => {
      const { injections } = effect;
      const isInVain =
        failures.length > 0
          ? injections.some((one) => this.failedStarts?.hasEndedSince(one, record.requested))
          : injections.length > 0 && injections.every((one) => this.failedStarts?.hasEnded(one));
      if (isApplied && isInVain) {
        record.isMissed = true;
        record.evidence = `its ${this.#word} had already exited during its start`;
        this.#note(active, 'missed', { evidence: record.evidence });
      } else if (failures.length === 0 && isApplied && active.hasFailedTurn !== true) {
        record.evidence = expectations
          .map((one) => describe(one, this.#word))
          .concat(steps?.evidence ?? [])
          .join(', ');
        if (hasNoTarget) record.evidence = whyUnmet(this.#world, effect.injections) ?? '';
        if (steps?.isMissed === true || hasNoTarget) {
          record.isMissed = true;
          this.#note(active, 'missed', { evidence: record.evidence });
        } else record.verified = this.#note(active, 'verified', { evidence: record.evidence });
      } else {
        record.evidence = [record.evidence, ...failures].filter((text) => text !== '').join('; ');
        if (isApplied && effect.injections.some((one) => rowOf(one).mayMiss))
          record.isMissed = true;
        this.#note(active, record.isMissed ? 'missed' : 'not verified', {
          evidence: record.evidence,
        });
      }
      this.#hold(active, effect);
    };
    const probed = (failures: readonly string[]): void => {
      if (steps === undefined || !isApplied || failures.length > 0) verified(failures);
      else verifyStep(this.#world, steps, 'start', verified);
    };
    // A node that another fault has stopped has no traffic. In a script that fault ends only after this one is verified.
    const isPostponed = (one: Expectation): boolean =>
      one.probe === 'connections' &&
      this.#progress !== undefined &&
      this.clock.waitingFor === undefined &&
      this.#active.some(
        ({ state, effect: other }) =>
          state !== 'done' &&
          other?.injections.some((item) => rowOf(item).stops && nameOf(item) === nameOf(one)),
      );
    verify(this.#world, expectations, timeoutMs, probed, { isPostponed, word: this.#word });
  }

  #hold(active: ActiveFault, effect: FaultEffect): void {
    const { fault, record } = active;
    const { verified, applied = 0 } = record;
    const nowNs = this.#world.nowNs();
    if (
      verified !== undefined &&
      effect.isDecided?.(this.#recorder.entries, verified, nowNs) === false
    ) {
      this.#world.schedule(DECIDE_POLL_MS, () => this.#hold(active, effect));
      return;
    }
    this.#settle(active, 'held');
    if (active.healWhenHeld) this.#heal(active);
    else if (fault.failover !== undefined) this.#holds.holdForFailover(active, fault.failover);
    else if (fault.heal === 'final') {
      const done = this.#whenHeld;
      this.#whenHeld = undefined;
      done?.();
    } else if (fault.isScripted !== true) {
      const delayMs = Math.max(0, fault.heal.after - (this.#world.nowNs() - applied) / 1e6);
      this.#world.schedule(delayMs, () => this.#holds.healWhenMet(active));
    }
  }

  #heal(active: ActiveFault): void {
    if (active.state === 'applying') {
      active.healWhenHeld = true;
      return;
    }
    if (active.state !== 'held') return;
    active.state = 'healing';
    active.strobing?.cancel();
    active.record.healRequested = this.#world.nowNs();
    this.#stopClock(active, 'heal');
    if (active.steps === undefined) this.#undo(active, []);
    else runStep(this.#world, active.steps, 'heal', (errors) => this.#undo(active, errors));
  }

  #undo(active: ActiveFault, stepErrors: readonly string[]): void {
    const { fault, record, steps } = active;
    const undone = steps === undefined ? (active.effect as FaultEffect).injections : active.held;
    // A step that has run out of time must not stop a node later.
    active.steps = undefined;
    this.#injector.undoAll(fault, this.#injector.exchange(active, []), (undoErrors) => {
      const errors = [...stepErrors, ...undoErrors];
      record.healed = this.#note(active, 'healed', errors.length > 0 ? { errors } : {});
      const ofDisks = whyUnmet(this.#world, undone);
      if (ofDisks !== undefined) record.whyUnmet = ofDisks;
      const expectations = undone.flatMap((item) => this.#ledger.afterHeal(item));
      const verified = (failures: readonly string[]): void => {
        if (failures.length === 0 && errors.length === 0) {
          const faultMs = ((record.healed ?? 0) - (record.applied ?? 0)) / 1e6;
          this.#oldConnections.awaitAfterHeal(faultMs, () => {
            record.healVerified = this.#note(active, 'heal verified');
            this.#finish(active);
          });
          return;
        }
        if (errors.length === 0 && steps?.restartsService === true) record.isStillStarting = true;
        const text = [...errors, ...failures].join('; ');
        record.evidence = `${record.evidence}; not healed: ${text}`;
        this.#note(active, 'heal not verified', { evidence: text });
        this.#finish(active);
      };
      const isWaived = (one: Expectation): boolean =>
        one.probe === 'process' && this.failedStarts?.hasEnded(one) === true;
      const probed = (failures: readonly string[]): void => {
        // A start that was refused halfway may have left something behind.
        const hasStarted = record.verified !== undefined || steps?.isMissed === true;
        const isSound = hasStarted && errors.length + failures.length === 0;
        if (steps?.heal !== undefined && isSound) verifyStep(this.#world, steps, 'heal', verified);
        else verified(failures);
      };
      whyLinksAreSilent(this.#world, undone, (why) => {
        if (why !== undefined) record.whyUnmet = why;
        verify(this.#world, expectations, VERIFY_HEAL_MS, probed, { isWaived, word: this.#word });
      });
    });
  }
}
