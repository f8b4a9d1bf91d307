/** Decides when a fault that is in effect has lasted long enough. Each case of `FaultEnd` has its own task. */
import { required } from '../../base/assert.ts';
import { nodeWordOf } from '../../base/node-word.ts';
import { forever, sleep, type Task } from '../../base/task.ts';
import type { FaultKind, HeldInjection, Led } from '../interfaces/fault-kind.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan } from '../plan/plan.ts';
import type { FaultEnd, PlanFault } from '../plan/plan-fault.ts';
import type { BoundFaults } from './bound-faults.ts';
import { leavesAlive } from './faults.ts';
import type { PlanClock } from './plan-clock.ts';
import type { ProgressWatch, Reactions } from './reactions.ts';
import { whyDisksAreUnmet } from './traffic.ts';

/** How long a failing disk that began with an operation waits for a call that it can refuse. */
const DISK_CALL_WITHIN_MS = 10_000;
/** How long an old leader stays isolated until a read has reached it. */
const VISIT_WITHIN_MS = 4000;
const POLL_MS = 50;

interface Options {
  readonly plan: Plan;
  readonly world: World;
  readonly clock: PlanClock;
  readonly bound: BoundFaults;
  readonly reactions: Reactions;
  readonly progress: ProgressWatch | undefined;
  /** The nodes that may become the leader. */
  readonly nodes: readonly number[];
}

export interface HeldFault {
  readonly planned: PlanFault;
  readonly kind: FaultKind;
  readonly injections: readonly HeldInjection[];
  /** A failover adds its outcome. */
  readonly record: {
    readonly nodes: readonly number[];
    readonly applied?: number;
    evidence: string;
    newLeader?: number;
  };
}

export class Ends {
  readonly #options: Options;
  /** After a failover, these faults wait for a read that reaches the old leader: see old-leader.ts. */
  readonly #unvisited = new Set<PlanFault>();
  /** These let the plan's clock run again. */
  readonly #resumes = new Map<PlanFault, () => void>();

  constructor(options: Options) {
    this.#options = options;
  }

  /** From now on, a fault that is held for a failover also waits for a call of `visited`. */
  expectVisits(): void {
    for (const fault of this.#options.plan.faults) this.#unvisited.add(fault);
  }

  visited(fault: PlanFault): void {
    this.#unvisited.delete(fault);
  }

  /** Call it when a fault begins, and the returned function when it is over. */
  prepare(fault: PlanFault): () => void {
    if (fault.end.on === 'failover')
      this.#resumes.set(fault, this.#options.clock.stop(`a failover under ${fault.kind}`));
    return () => this.#resumes.get(fault)?.();
  }

  /** Returns when the fault has to be healed. `led`: what its victim has led. */
  *awaitEnd(fault: HeldFault, led: Led | undefined): Task {
    const { plan, clock, reactions } = this.#options;
    const { end, kind } = fault.planned;
    // A length that the user has set is not extended.
    const mayExtend = plan.phases !== undefined;
    switch (end.on) {
      case 'time':
        yield* this.#hold(fault, end.afterMs);
        return yield* this.#awaitClients(kind, mayExtend, end.endsInCall);
      case 'takeover':
        yield* this.#hold(fault, end.afterMs);
        yield* clock.stopDuring(
          `the other nodes to go on under ${kind}`,
          reactions.takeover(fault.record.nodes, end.withinMs),
        );
        return yield* this.#awaitClients(kind, mayExtend, end.endsInCall);
      case 'failover':
        yield* this.#holdForFailover(fault, end, led);
        return yield* this.#awaitClients(kind, true);
      case 'script':
      case 'final':
        return yield* forever();
    }
  }

  /** Waits for the planned length, which counts from the injection, and then for a call that a failing disk needs. */
  *#hold({ planned, record, injections }: HeldFault, lengthMs: number): Task {
    const { world, bound } = this.#options;
    const appliedNs = required(record.applied, 'the time of the injection');
    yield* sleep(world, Math.max(0, lengthMs - (world.nowNs() - appliedNs) / 1e6));

    const ofDisks = bound.has(planned)
      ? injections.filter((one) => one.action === 'fail-disk')
      : [];
    const deadlineNs = appliedNs + DISK_CALL_WITHIN_MS * 1e6;
    while (whyDisksAreUnmet(world, ofDisks) !== undefined && world.nowNs() < deadlineNs)
      yield* sleep(world, POLL_MS);
  }

  *#holdForFailover(
    fault: HeldFault,
    { afterMs, withinMs, leaderlessMs }: Extract<FaultEnd, { on: 'failover' }>,
    led: Led | undefined,
  ): Task {
    const { world } = this.#options;
    let visitMs = 0;
    if (led === undefined) yield* sleep(world, leaderlessMs);
    else if (yield* this.#awaitNewLeader(fault, led, withinMs))
      visitMs = yield* this.#awaitVisit(fault);
    this.#resumes.get(fault.planned)?.();
    yield* sleep(world, Math.max(afterMs / 3, afterMs - visitMs));
  }

  /** Returns true if another node leads in time, and writes the outcome into the record. */
  *#awaitNewLeader({ record }: HeldFault, led: Led, withinMs: number): Task<boolean> {
    const { plan, world, nodes, reactions } = this.#options;
    const word = nodeWordOf(plan);
    const candidates = nodes.filter((node) => !led.leaders.includes(node));
    const leader = yield* reactions.newLeader(candidates, led.groups, withinMs);
    const seconds = (world.nowNs() - required(record.applied, 'the time of the injection')) / 1e9;
    const who = leader === undefined ? `no other ${word}` : `${word} ${leader}`;
    record.evidence += `; ${who} led after ${seconds.toFixed(1)} s`;
    if (leader !== undefined) record.newLeader = leader;
    return leader !== undefined;
  }

  /** Waits for a read that reaches the old leader, and returns the time that this took. */
  *#awaitVisit({ planned, kind }: HeldFault): Task<number> {
    let waitedMs = 0;
    while (leavesAlive(kind) && this.#unvisited.has(planned) && waitedMs < VISIT_WITHIN_MS) {
      yield* sleep(this.#options.world, POLL_MS);
      waitedMs += POLL_MS;
    }
    return waitedMs;
  }

  /** The last waits before a heal: for the other nodes to respond after a failover, and for an open call. */
  *#awaitClients(kind: string, mayExtend: boolean, endsInCall = false): Task {
    const { world, clock, reactions } = this.#options;
    const progress = mayExtend ? this.#options.progress : undefined;
    if (progress?.isPendingAfterFailover !== true && !endsInCall) return;

    function* wait(): Task {
      const startNs = world.nowNs();
      while (progress?.isPendingAfterFailover && world.nowNs() < startNs + progress.waitMs * 1e6)
        yield* sleep(world, POLL_MS);
      if (endsInCall) yield* reactions.openCall();
    }
    yield* clock.stopDuring(`the clients under ${kind}`, wait());
  }
}
