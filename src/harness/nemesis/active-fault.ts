/**
 * The life of one fault. The history records every step of it. If the fault or its heal cannot be verified, the run proves
 * nothing, even if the checkers find something.
 */

import { required } from '../../base/assert.ts';
import { forever, race, Signal, sleep, type Task } from '../../base/task.ts';
import { messageOf } from '../../base/thrown.ts';
import type {
  FaultEffect,
  FaultKind,
  FaultSteps,
  HeldInjection,
} from '../interfaces/fault-kind.ts';
import { hasCondition, minNodesOf } from '../interfaces/fault-kind.ts';
import { disksOf } from '../interfaces/machines.ts';
import { type Expectation, nameOf, rowOf } from '../interfaces/primitives.ts';
import type { FaultRecord } from '../interfaces/result.ts';
import type { PlanFault } from '../plan/plan.ts';
import { whyNoSteps } from './faults.ts';
import { awaitEnd, awaitFailover, holdAsPlanned, whyUnmet } from './holds.ts';
import { Injector } from './injector.ts';
import type { BegunFault, NemesisContext } from './nemesis-context.ts';
import { runStep, verifyStep } from './own-steps.ts';
import { whyLinksAreSilent } from './traffic.ts';
import { describe, verify } from './verify.ts';
import type { Chosen } from './victims.ts';

const VERIFY_MS = 4000;
/** A node that was killed reads its disk back before it responds. */
const VERIFY_SLOWLY_MS = 15_000;
const DECIDE_POLL_MS = 200;

type Mutable<T> = { -readonly [Key in keyof T]: T[Key] };

export class ActiveFault implements BegunFault {
  readonly planned: PlanFault;
  readonly kind: FaultKind;
  readonly record: Mutable<FaultRecord>;
  state: BegunFault['state'] = 'injecting';
  injections: readonly HeldInjection[] = [];
  /** Fires when the fault is held, or has failed. */
  readonly begun = new Signal();
  /** Fire it to heal the fault as soon as it is held. */
  readonly healRequest = new Signal();
  readonly ended = new Signal();
  readonly #context: NemesisContext;
  readonly #injector: Injector;
  #steps: FaultSteps | undefined;
  /** These let the plan's clock run again. */
  readonly #endFailoverWait: (() => void) | undefined;
  #endStepWait: (() => void) | undefined;

  /** `reporter` is the node whose event has triggered the fault. */
  constructor(context: NemesisContext, planned: PlanFault, kind: FaultKind, reporter?: number) {
    this.planned = planned;
    this.kind = kind;
    this.record = {
      id: planned.id,
      kind: planned.kind,
      nodes: [],
      requested: context.world.nowNs(),
      evidence: '',
      overlappedOperations: 0,
      ...(reporter !== undefined && { triggeredBy: reporter }),
      ...(planned.branch !== undefined && { branch: planned.branch }),
    };
    this.#context = context;
    this.#injector = new Injector(context, planned);
    this.#endFailoverWait = planned.failover && context.clock.stop(`a failover under ${kind.name}`);
  }

  /** True while the fault has a primitive or a step in effect. */
  get isInjected(): boolean {
    return this.#injector.isActive;
  }

  *live(): Task {
    this.#enter('injecting');
    this.#note('requested');
    try {
      const chosen = yield* this.#chooseVictims();
      const effect = this.#effectOn(chosen.victims);
      try {
        yield* this.#inject(effect);
        yield* race(this.#flap(effect), this.#verifyAndHold(effect, chosen));
      } catch (error) {
        this.#disprove(messageOf(error));
      } finally {
        const undone = yield* this.#heal();
        yield* this.#verifyHeal(undone);
      }
    } catch (error) {
      this.#fail(messageOf(error));
    } finally {
      this.#enter('done');
    }
  }

  /** The clock of the plan stands still during the steps of some faults, because they may take any time. */
  #enter(state: BegunFault['state']): void {
    this.state = state;
    this.#endStepWait?.();
    if (this.planned.stopsClock === true && (state === 'injecting' || state === 'healing')) {
      const step = state === 'injecting' ? 'start' : 'heal';
      this.#endStepWait = this.#context.clock.stop(`the ${step} of ${this.kind.name}`);
    }
    if (state !== 'injecting') this.begun.fire();
    if (state !== 'done') return;
    this.ended.fire();
    this.#endFailoverWait?.();
  }

  /** Returns the time of the entry. */
  #note(step: string, details: Readonly<Record<string, unknown>> = {}): number {
    const { id, kind, nodes } = this.record;
    const value = { step, nodes, ...details };
    return this.#context.recorder.add({ process: 'nemesis', type: 'info', f: kind, op: id, value })
      .time;
  }

  *#chooseVictims(): Task<Chosen> {
    const { world, victims, word } = this.#context;
    const why = whyNoSteps(this.kind, world);
    if (why !== undefined) throw new Error(why);
    const chosen = yield* victims.choose(this.planned, this.kind, this.record.triggeredBy);
    if (chosen.victims.length > 0 || this.kind.family === 'none') return chosen;
    const isOfClients = this.kind.family === 'client';
    throw new Error(isOfClients ? 'the plan has no clients' : `no ${word} was left for the fault`);
  }

  #effectOn(victims: readonly number[]): FaultEffect {
    const { nodes: all, exposed, streams, word } = this.#context;
    const { id, target, params } = this.planned;
    const minNodes = minNodesOf(this.kind);
    const prng = streams.stream(`fault/${id}`);
    const nodes = hasCondition(this.kind, 'exposed-nodes') && 'pick' in target ? exposed : all;
    if (nodes.length < Math.min(minNodes, all.length))
      throw new Error(`it needs ${minNodes} ${word}s that take faults`);
    return this.kind.effect({ victims, nodes, exposed, params, prng });
  }

  *#inject({ nodes, injections, steps: makeSteps }: FaultEffect): Task {
    this.record.nodes = nodes;
    this.injections = injections;
    const steps = makeSteps?.(this.#injector.openSite());
    this.#steps = steps;
    try {
      yield* this.#injector.replaceWith(injections);
      if (steps === undefined) return;
      // A script says itself which of its steps wait for the nodes.
      if (steps.prepare) yield* steps.prepare(this.planned.isScripted === true ? [] : nodes);
      yield* runStep(this.#context.world, steps, 'start');
    } finally {
      this.record.applied = this.#note('applied', { injections, ...(steps && { hasSteps: true }) });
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
        throw new Error(`turn ${turn} failed: ${messageOf(cause)}`, { cause });
      }
      const isHeld = injector.held.length > 0;
      if (isHeld !== wasHeld) this.#note(isHeld ? 'renewed' : 'suspended');
    }
  }

  *#verifyAndHold(effect: FaultEffect, chosen: Chosen): Task {
    yield* this.#verify(effect, chosen);
    const { world, recorder } = this.#context;
    const { verified } = this.record;
    while (
      verified !== undefined &&
      effect.isDecided?.(recorder.entries, verified, world.nowNs()) === false
    )
      yield* sleep(world, DECIDE_POLL_MS);
    this.#enter('held');
    yield* race(this.healRequest.wait(), this.#hold(chosen));
  }

  /** Records whether the fault is verified, has missed its victims, or neither. It is held in each case, so later faults keep their times. */
  *#verify({ injections, expectations: all, strobe }: FaultEffect, { lackedRole }: Chosen): Task {
    const { world, word, supervisor } = this.#context;
    const steps = this.#steps;
    const expectations = all.filter(
      (one) => one.probe !== 'damage' || disksOf(world)?.hadNothingToDamage(one.node) !== true,
    );
    const isSlow = injections.some((one) => rowOf(one).isSlowToVerify);
    const timeoutMs = (isSlow ? VERIFY_SLOWLY_MS : VERIFY_MS) + 2 * (strobe?.everyMs ?? 0);
    const isPostponed = (one: Expectation): boolean => this.#awaitsTraffic(one);
    let failures = yield* verify(world, expectations, timeoutMs, { isPostponed, word });
    if (steps !== undefined && failures.length === 0)
      failures = yield* verifyStep(world, steps, 'start');

    const hadExited =
      failures.length > 0
        ? injections.some((one) => supervisor.hasEndedSince(one, this.record.requested))
        : injections.length > 0 &&
          injections.every((one) => supervisor.hasEnded(one, this.record.requested));
    const shown = expectations.map((one) => describe(one, word)).concat(steps?.evidence ?? []);
    const { afterWrite } = this.record;
    if (afterWrite !== undefined) shown.push(`just after its write to ${afterWrite}`);
    if (hadExited) this.#miss(`its ${word} had exited by itself`);
    else if (failures.length > 0 && injections.some((one) => rowOf(one).mayMiss))
      this.#miss(failures.join('; '));
    else if (failures.length > 0) this.#disprove(failures.join('; '));
    else if (expectations.length === 0 && all.length > 0)
      this.#miss(whyUnmet(world, injections) ?? '');
    else if (steps?.isMissed === true) this.#miss(shown.join(', '));
    else if (lackedRole !== undefined)
      this.#miss(`no ${word} was a ${lackedRole}, so it took another ${word}`);
    else {
      this.record.evidence = shown.join(', ');
      this.record.verified = this.#note('verified', { evidence: this.record.evidence });
    }
  }

  /** A node that another fault has stopped has no traffic. In a script, that fault ends only after this one is verified. */
  #awaitsTraffic(expectation: Expectation): boolean {
    const { progress, clock, faults } = this.#context;
    if (expectation.probe !== 'connections') return false;
    if (progress === undefined || clock.waitingFor !== undefined) return false;
    const stopsNode = (one: HeldInjection): boolean =>
      rowOf(one).stops === true && nameOf(one) === nameOf(expectation);
    return faults.some(({ state, injections }) => state !== 'done' && injections.some(stopsNode));
  }

  /** A script or the end of the workload heals the faults that have no length of their own. */
  *#hold({ led }: Chosen): Task {
    const context = this.#context;
    const { failover, heal, isScripted } = this.planned;
    if (failover !== undefined) {
      const waitedMs = yield* awaitFailover(context, this, this.record, led);
      this.#endFailoverWait?.();
      if (heal === 'final') return yield* forever();
      yield* sleep(context.world, Math.max(heal.after / 3, heal.after - waitedMs));
    } else {
      if (heal === 'final' || isScripted === true) return yield* forever();
      yield* holdAsPlanned(context, this, heal.after);
    }
    yield* awaitEnd(context, this.planned);
  }

  /** Undoes the injections also if the steps cannot be healed. Returns the injections whose end has to be verified. */
  *#heal(): Task<readonly HeldInjection[]> {
    const { world } = this.#context;
    const steps = this.#steps;
    this.#enter('healing');
    this.record.healRequested = world.nowNs();
    const errors = steps === undefined ? [] : yield* errorsOf(runStep(world, steps, 'heal'));
    const undone = steps === undefined ? this.injections : this.#injector.held;
    errors.push(...(yield* errorsOf(this.#injector.undoAll())));
    this.record.healed = this.#note('healed', errors.length > 0 ? { errors } : {});
    if (errors.length > 0) throw new Error(errors.join('; '));
    return undone;
  }

  *#verifyHeal(undone: readonly HeldInjection[]): Task {
    const { world, word, ledger, supervisor, oldConnections } = this.#context;
    const { record } = this;
    const steps = this.#steps;
    const ofDisks = whyUnmet(world, undone);
    const expectations = undone.flatMap((one) => ledger.afterHeal(one));
    const why = (yield* whyLinksAreSilent(world, undone)) ?? ofDisks;
    if (why !== undefined) record.whyUnmet = why;

    const isWaived = (one: Expectation): boolean =>
      one.probe === 'process' && supervisor.hasEnded(one);
    let failures = yield* verify(world, expectations, VERIFY_SLOWLY_MS, { isWaived, word });
    // A start that was refused halfway may have left something behind.
    const hasStarted = record.verified !== undefined || steps?.isMissed === true;
    if (steps?.heal !== undefined && hasStarted && failures.length === 0)
      failures = yield* verifyStep(world, steps, 'heal');
    if (failures.length > 0) {
      if (steps?.restartsService === true) record.isStillStarting = true;
      throw new Error(failures.join('; '));
    }
    const lengthNs = required(record.healed, 'healed') - required(record.applied, 'applied');
    yield* oldConnections.awaitAfterHeal(lengthNs / 1e6);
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

function* errorsOf(task: Task): Task<string[]> {
  try {
    yield* task;
    return [];
  } catch (error) {
    return [messageOf(error)];
  }
}
