/** Lets faults wait for a protocol step of a node, or for the acknowledgement of a write. */
import type { World } from '../interfaces/world.ts';
import { ACKNOWLEDGED, type PlanFault } from '../plan/plan.ts';
import type { Due } from './active-fault.ts';

export interface Trigger {
  fault: PlanFault;
  seen: number;
  isArmed: boolean;
  fallback: { cancel(): void } | undefined;
}

interface Site {
  readonly world: World;
  mustWait(fault: PlanFault): boolean;
  request(due: Due): void;
}

export class Triggers {
  readonly #site: Site;
  readonly #all: Trigger[] = [];

  constructor(site: Site) {
    this.#site = site;
  }

  get awaitsWrite(): boolean {
    return this.#all.some(({ isArmed, fault }) => isArmed && fault.when?.act === ACKNOWLEDGED);
  }

  /** Triggers that wait for the same event fire in the order of these calls. */
  add(fault: PlanFault): Trigger {
    const trigger: Trigger = { fault, seen: 0, isArmed: false, fallback: undefined };
    this.#all.push(trigger);
    return trigger;
  }

  /** `fault` may be a substitute of the planned one. */
  arm(trigger: Trigger, fault: PlanFault): void {
    Object.assign(trigger, { fault, isArmed: true });
    const { withinMs } = fault.when ?? {};
    if (withinMs === undefined) return;
    const wait = (): void => {
      trigger.fallback = this.#site.world.schedule(withinMs, () => {
        if (this.#site.mustWait(fault)) wait();
        else this.#fire(trigger);
      });
    };
    wait();
  }

  /** A node has taken a protocol step. */
  reached(node: number, act: string): void {
    for (const trigger of this.#all) {
      const { when } = trigger.fault;
      if (!trigger.isArmed || when === undefined || when.act !== act) continue;
      if (when.node !== undefined && when.node !== node) continue;
      if (this.#site.mustWait(trigger.fault)) continue;
      if (++trigger.seen === when.nth)
        this.#site.world.schedule(when.afterMs ?? 0, () => this.#fire(trigger, node));
    }
  }

  disarmAll(): void {
    for (const trigger of this.#all) {
      trigger.isArmed = false;
      trigger.fallback?.cancel();
    }
  }

  #fire(trigger: Trigger, reporter?: number): void {
    if (!trigger.isArmed) return;
    trigger.isArmed = false;
    trigger.fallback?.cancel();
    this.#site.request({ fault: trigger.fault, reporter });
  }
}
