/**
 * The life of one fault. The history records every step of it. If the fault or its heal cannot be verified, the run proves
 * nothing, even if the checkers find something.
 */

import { required } from '../../base/assert.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import { forever, race, Signal, sleep, type Task } from '../../base/task.ts';
import { failureMessageOf, isBug, messageOf } from '../../base/thrown.ts';
import type {
  Aim,
  FaultEffect,
  FaultKind,
  FaultSteps,
  HeldInjection,
} from '../interfaces/fault-kind.ts';
import { disksOf } from '../interfaces/machines.ts';
import { type Expectation, type ProbeResult, rowOf } from '../interfaces/primitives.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import { branchOf, type PlanFault } from '../plan/plan-fault.ts';
import type { Ends } from './ends.ts';
import { whyNoSteps } from './faults.ts';
import { Injector } from './injector.ts';
import type { NemesisContext } from './nemesis-context.ts';
import type { OldConnections } from './old-connections.ts';
import { runStep, SERVICE_START_MS, verifyStep, withinLimit } from './own-steps.ts';
import type { Cue } from './starts.ts';
import { whyDisksAreUnmet, whyLinksAreSilent } from './traffic.ts';
import { describeHeld, verify } from './verify.ts';
import type { Victims } from './victims.ts';

const VERIFY_MS = 4000;
/** A node that was killed reads its disk back before it responds. */
const VERIFY_SLOWLY_MS = 15_000;
const DECIDE_POLL_MS = 200;

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

/** The parts of the nemesis that take the decisions of a fault, in the order of its life. */
export interface Decisions {
  readonly victims: Victims;
  /** True while an expectation cannot hold because of another fault. */
  isPostponed(expectation: Expectation): boolean;
  readonly ends: Ends;
  readonly oldConnections: OldConnections;
}

export class ActiveFault {
  readonly planned: PlanFault;
  readonly kind: FaultKind;
  readonly record: Mutable<FaultRecord>;
  state: 'injecting' | 'held' | 'healing' | 'done' = 'injecting';
  /** All that it injects at its start. */
  injections: readonly HeldInjection[] = [];
  /** Fires when the fault is held, or has failed. */
  readonly begun = new Signal();
  /** Fire it to heal the fault as soon as it is held. */
  readonly healRequest = new Signal();
  readonly ended = new Signal();
  readonly #context: NemesisContext;
  readonly #decisions: Decisions;
  readonly #injector: Injector;
  #steps: FaultSteps | undefined;
  /** These let the plan's clock run again. */
  readonly #endOwnWait: () => void;
  #endStepWait: (() => void) | undefined;
  /** It is thrown when the fault has been healed as far as possible. */
  #bug: Error | undefined;

  constructor(
    context: NemesisContext,
    decisions: Decisions,
    planned: PlanFault,
    kind: FaultKind,
    { node, write }: Cue,
  ) {
    const branch = branchOf(planned);
    this.planned = planned;
    this.kind = kind;
    this.record = {
      id: planned.id,
      kind: planned.kind,
      nodes: [],
      requested: context.world.nowNs(),
      evidence: '',
      overlappedOperations: 0,
      ...(node !== undefined && { triggeredBy: node }),
      ...(write !== undefined && { afterWrite: write }),
      ...(branch !== undefined && { branch }),
    };
    this.#context = context;
    this.#decisions = decisions;
    this.#injector = new Injector(context, planned);
    this.#endOwnWait = decisions.ends.prepare(planned);
  }

  /** True while the fault has a primitive or a step in effect. */
  get isInjected(): boolean {
    return this.#injector.isActive;
  }

  *live(): Task {
    this.#enter('injecting');
    this.#note('requested');
    try {
      const aim = yield* this.#aim();
      const effect = this.#effectOf(aim);
      try {
        yield* this.#inject(effect);
        yield* race(this.#flap(effect), this.#verifyAndHold(effect, aim));
      } catch (error) {
        this.#disprove(this.#textOf(error));
      } finally {
        const undone = yield* this.#heal();
        yield* this.#verifyHeal(undone, effect);
      }
    } catch (error) {
      this.#fail(this.#textOf(error));
    } finally {
      this.#enter('done');
    }
    if (this.#bug !== undefined) throw this.#bug;
  }

  /** Returns the message of an error, and keeps the error if it is a bug of the harness. */
  #textOf(error: unknown): string {
    if (isBug(error)) this.#bug ??= error;
    return messageOf(error);
  }

  /** The clock of the plan stands still during the steps of some faults, because they may take any time. */
  #enter(state: ActiveFault['state']): void {
    this.state = state;
    this.#endStepWait?.();
    if (this.planned.stopsClock === true && (state === 'injecting' || state === 'healing')) {
      const step = state === 'injecting' ? 'start' : 'heal';
      this.#endStepWait = this.#context.clock.stop(`the ${step} of ${this.kind.name}`);
    }
    if (state !== 'injecting') this.begun.fire();
    if (state !== 'done') return;
    this.ended.fire();
    this.#endOwnWait();
  }

  /** Returns the time of the entry. */
  #note(step: string, details: Readonly<Record<string, unknown>> = {}): number {
    const { id, kind, nodes } = this.record;
    const value = { step, nodes, ...details };
    return this.#context.recorder.add({ process: 'nemesis', type: 'info', f: kind, op: id, value })
      .time;
  }

  *#aim(): Task<Aim> {
    const why = whyNoSteps(this.kind, this.#context.world);
    if (why !== undefined) throw new Error(why);
    return yield* this.#decisions.victims.aim(this.planned, this.kind, this.record.triggeredBy);
  }

  #effectOf({ victims, nodes, exposed }: Aim): FaultEffect {
    const { id, params } = this.planned;
    const prng = this.#context.streams.stream(`fault/${id}`);
    return this.kind.effect({ victims, nodes, exposed, params, prng });
  }

  *#inject({ nodes, injections, steps: makeSteps }: FaultEffect): Task {
    const serving = this.#context.plan.cluster.nodes;
    this.record.nodes = nodes;
    if (nodes.some((node) => node > serving)) this.record.isInBackground = true;
    this.injections = injections;
    const steps = makeSteps?.(this.#injector.openSite());
    this.#steps = steps;
    try {
      yield* this.#injector.replaceWith(injections);
      if (steps === undefined) return;
      // A script says itself which of its steps wait for the nodes.
      if (steps.prepare) yield* steps.prepare(this.planned.start.on === 'script' ? [] : nodes);
      yield* runStep(this.#context.world, steps, 'start');
    } finally {
      // The checkers know only the system's nodes. To those, the fault of a service may do anything.
      const applied =
        this.kind.service === undefined
          ? { injections, ...(steps && { hasSteps: true }) }
          : { injections: [], hasSteps: true };
      this.record.applied = this.#note('applied', applied);
    }
  }

  /** Changes the injections of a periodic fault, until it is cancelled. */
  *#flap({ strobe }: FaultEffect): Task {
    if (strobe === undefined) return yield* forever();
    const injector = this.#injector;
    for (let turn = 1; ; turn++) {
      yield* sleep(this.#context.world, strobe.everyMs);
      const wasHeld = injector.held.length > 0;
      try {
        yield* injector.replaceWith(strobe.turn(turn));
      } catch (cause) {
        throw new Error(`turn ${turn} failed: ${failureMessageOf(cause)}`, { cause });
      }
      const isHeld = injector.held.length > 0;
      if (isHeld !== wasHeld) this.#note(isHeld ? 'renewed' : 'suspended');
    }
  }

  *#verifyAndHold(effect: FaultEffect, aim: Aim): Task {
    yield* this.#verify(effect, aim);
    const { world, recorder } = this.#context;
    const { verified } = this.record;
    while (
      verified !== undefined &&
      effect.isDecided?.(recorder.entries, verified, world.nowNs()) === false
    )
      yield* sleep(world, DECIDE_POLL_MS);
    this.#enter('held');
    yield* race(this.healRequest.wait(), this.#decisions.ends.awaitEnd(this, aim.led));
  }

  /** Records whether the fault is verified, has missed its victims, or neither. It is held in each case, so later faults keep their times. */
  *#verify(effect: FaultEffect, { whyMissed }: Aim): Task {
    const { injections, expectations: all, strobe, verifyMs = VERIFY_MS } = effect;
    const { plan, world, names, supervisor } = this.#context;
    const steps = this.#steps;
    const expectations = all.filter(
      (one) => one.probe !== 'damage' || disksOf(world)?.hadNothingToDamage(one.node) !== true,
    );
    const isSlow = injections.some((one) => rowOf(one).isSlowToVerify);
    const timeoutMs = (isSlow ? VERIFY_SLOWLY_MS : verifyMs) + 2 * (strobe?.everyMs ?? 0);
    const results = new Map<Expectation, ProbeResult>();
    let failures = yield* verify(world, expectations, timeoutMs, {
      names,
      isPostponed: this.#decisions.isPostponed,
      onHold: (one, result) => results.set(one, result),
    });
    if (steps !== undefined && failures.length === 0)
      failures = yield* verifyStep(world, steps, 'start');

    const hadExited =
      failures.length > 0
        ? injections.some((one) => supervisor.hasEndedSince(one, this.record.requested))
        : injections.length > 0 &&
          injections.every((one) => supervisor.hasEnded(one, this.record.requested));
    const shown = expectations
      .map((one) => describeHeld(one, results.get(one), names))
      .concat(steps?.evidence ?? []);
    const { afterWrite } = this.record;
    if (afterWrite !== undefined) shown.push(`just after its write to ${afterWrite}`);
    if (hadExited) this.#miss(`its ${nodeWordOf(plan)} had exited by itself`);
    else if (failures.length > 0 && injections.some((one) => rowOf(one).mayMiss))
      this.#miss(whyMissed ?? failures.join('; '));
    else if (failures.length > 0) this.#disprove(failures.join('; '));
    else if (expectations.length === 0 && all.length > 0)
      this.#miss(whyDisksAreUnmet(world, injections) ?? '');
    else if (whyMissed !== undefined) this.#miss(whyMissed);
    else if (steps?.isMissed === true) this.#miss(shown.join(', '));
    else {
      this.record.evidence = shown.join(', ');
      this.record.verified = this.#note('verified', { evidence: this.record.evidence });
    }
  }

  /** Undoes the injections also if the steps cannot be healed. Returns the injections whose end has to be verified. */
  *#heal(): Task<readonly HeldInjection[]> {
    const { world } = this.#context;
    const steps = this.#steps;
    this.#enter('healing');
    this.record.healRequested = world.nowNs();
    const errors = steps === undefined ? [] : yield* this.#errorsOf(runStep(world, steps, 'heal'));
    const undone = steps === undefined ? this.injections : this.#injector.held;
    errors.push(...(yield* this.#errorsOf(this.#injector.undoAll())));
    this.record.healed = this.#note('healed', errors.length > 0 ? { errors } : {});
    if (errors.length > 0) throw new Error(errors.join('; '));
    return undone;
  }

  *#errorsOf(task: Task): Task<string[]> {
    try {
      yield* task;
      return [];
    } catch (error) {
      return [this.#textOf(error)];
    }
  }

  *#verifyHeal(undone: readonly HeldInjection[], { recover }: FaultEffect): Task {
    const { world, names, ledger, supervisor } = this.#context;
    const { record } = this;
    const steps = this.#steps;
    const ofDisks = whyDisksAreUnmet(world, undone);
    const expectations = undone.flatMap((one) => ledger.afterHeal(one));
    const why = (yield* whyLinksAreSilent(world, undone)) ?? ofDisks;
    if (why !== undefined) record.whyUnmet = why;

    const isWaived = (one: Expectation): boolean =>
      one.probe === 'process' && supervisor.hasEnded(one);
    let failures = yield* verify(world, expectations, VERIFY_SLOWLY_MS, { isWaived, names });
    // A start that was refused halfway may have left something behind.
    const hasStarted = record.verified !== undefined || steps?.isMissed === true;
    if (steps?.heal !== undefined && hasStarted && failures.length === 0)
      failures = yield* verifyStep(world, steps, 'heal');
    if (failures.length > 0) throw new Error(failures.join('; '));
    const giveUp = (): never => {
      record.isStillStarting = true;
      throw new Error(`${this.kind.service} does not serve`);
    };
    if (recover !== undefined) yield* withinLimit(world, SERVICE_START_MS, recover(world), giveUp);
    const lengthNs = required(record.healed, 'healed') - required(record.applied, 'applied');
    yield* this.#decisions.oldConnections.awaitAfterHeal(lengthNs / 1e6);
    record.healVerified = this.#note('heal verified');
  }

  /** The fault found nothing to act on. It does not count, and that is no error. */
  #miss(evidence: string): void {
    this.record.isMissed = true;
    this.record.evidence = evidence;
    this.#note('missed', { evidence });
  }

  #disprove(evidence: string): void {
    delete this.record.verified;
    delete this.record.isMissed;
    this.record.evidence = evidence;
    this.#note('not verified', { evidence });
  }

  /** The fault could not begin, or could not be healed. */
  #fail(reason: string): void {
    if (this.state === 'healing') {
      this.record.evidence += `; not healed: ${reason}`;
      this.#note('heal not verified', { evidence: reason });
    } else {
      this.record.evidence = reason;
      this.#note('failed', { reason });
    }
  }
}
