/** Decides when a fault that is in effect has lasted long enough. Some faults wait for a reaction of the system. */
import type { NodeWord } from '../../base/node-word.ts';
import type { HeldInjection } from '../interfaces/fault-kind.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { ActiveFault } from './active-fault.ts';
import type { BoundFaults } from './bound-faults.ts';
import { leavesAlive } from './faults.ts';
import type { PlanClock } from './plan-clock.ts';
import type { ProgressWatch, Reactions } from './reactions.ts';

/** A failing disk that began with an operation waits so long for a call that it can refuse. */
const MEET_DISK_MS = 10_000;
const POLL_MS = 50;
const VISIT_MS = 4000;

interface Site {
  readonly plan: Plan;
  readonly progress: ProgressWatch | undefined;
  readonly world: World;
  readonly clock: PlanClock;
  readonly bound: BoundFaults;
  readonly reactions: Reactions;
  readonly unvisited: ReadonlySet<PlanFault>;
  readonly nodes: readonly number[];
  readonly word: NodeWord;
  heal(active: ActiveFault): void;
}

/** A fault of disks has met the program if it did so on one of its victims. */
export function whyUnmet(world: World, injections: readonly HeldInjection[]): string | undefined {
  const reasons = injections.map((injection) => world.disks?.whyUnmet(injection));
  return reasons.includes(undefined) ? undefined : reasons[0];
}

export class Holds {
  readonly #site: Site;

  constructor(site: Site) {
    this.#site = site;
  }

  healWhenMet(active: ActiveFault): void {
    const { fault, held, record } = active;
    const isAwaited =
      this.#site.bound.has(fault) &&
      whyUnmet(
        this.#site.world,
        held.filter(({ action }) => action === 'fail-disk'),
      ) !== undefined &&
      this.#site.world.nowNs() < (record.applied ?? 0) + MEET_DISK_MS * 1e6;
    if (isAwaited) this.#site.world.schedule(POLL_MS, () => this.healWhenMet(active));
    else if (fault.takeoverMs === undefined || active.state !== 'held') this.#end(active);
    else {
      const resume = this.#site.clock.stop(`the other nodes to go on under ${fault.kind}`);
      this.#site.reactions.takeover(record.nodes, fault.takeoverMs, () => {
        resume();
        this.#end(active);
      });
    }
  }

  holdForFailover(
    active: ActiveFault,
    { withinMs, leaderlessMs }: NonNullable<PlanFault['failover']>,
  ): void {
    const { fault, record, led } = active;
    const goOn = (waitedMs = 0): void => {
      if (
        record.newLeader !== undefined &&
        leavesAlive(active.kind) &&
        this.#site.unvisited.has(fault) &&
        waitedMs < VISIT_MS
      ) {
        this.#site.world.schedule(POLL_MS, () => goOn(waitedMs + POLL_MS));
        return;
      }
      active.resume?.();
      if (fault.heal === 'final') return;
      const { after } = fault.heal;
      this.#site.world.schedule(Math.max(after / 3, after - waitedMs), () => this.#end(active));
    };
    if (led === undefined) {
      this.#site.world.schedule(leaderlessMs, goOn);
      return;
    }
    const candidates = this.#site.nodes.filter((node) => !led.leaders.includes(node));
    this.#site.reactions.newLeader(candidates, led.groups, withinMs, (leader) => {
      const seconds = ((this.#site.world.nowNs() - (record.applied ?? 0)) / 1e9).toFixed(1);
      if (leader !== undefined) record.newLeader = leader;
      record.evidence += `; ${leader === undefined ? `no other ${this.#site.word}` : `${this.#site.word} ${leader}`} led after ${seconds} s`;
      goOn();
    });
  }

  /** The last waits before the heal. A length that the user has set gets none. */
  #end(active: ActiveFault): void {
    const { plan, world, clock, progress, reactions, heal } = this.#site;
    const { fault, state } = active;
    const mayWait = (plan.phases ?? fault.failover) !== undefined;
    const isPending = (): boolean => mayWait && progress?.isPendingAfterFailover === true;
    if (state !== 'held' || (!isPending() && fault.endsInCall !== true)) {
      heal(active);
      return;
    }
    const resume = clock.stop(`the clients under ${fault.kind}`);
    const untilNs = world.nowNs() + (progress?.waitMs ?? 0) * 1e6;
    const end = (): void => {
      resume();
      heal(active);
    };
    const look = (): void => {
      if (isPending() && world.nowNs() < untilNs) world.schedule(POLL_MS, look);
      else if (fault.endsInCall === true) reactions.openCall(end);
      else end();
    };
    look();
  }
}
