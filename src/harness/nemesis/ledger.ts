/**
 * Overlapping faults may need the same primitive: two partitions that share a link, two faults on one server.
 * The ledger records which faults hold each primitive. The first one injects it, and the last one undoes it.
 */
import {
  type Expectation,
  type HeldInjection,
  type Injection,
  nameOf,
  type Party,
  placeOf,
  rowOf,
} from '../interfaces/primitives.ts';

type SetClock = Extract<HeldInjection, { action: 'set-clock' }>;

export class Ledger {
  readonly #holders = new Map<string, number>();
  /** Wrong clocks, by their slot and then by holder: offsets add up, the newest wrong rate counts. */
  readonly #clocks = new Map<string, Map<string, SetClock>>();

  /** Returns the injection to carry out, or undefined if it already holds. */
  acquire(holder: string, injection: HeldInjection): Injection | undefined {
    const slot = slotOf(injection);
    if (injection.action === 'set-clock') {
      const clocks = this.#clocks.get(slot) ?? new Map<string, SetClock>();
      this.#clocks.set(slot, clocks.set(holder, injection));
      return this.#clock(injection);
    }
    const count = this.#holders.get(slot) ?? 0;
    this.#holders.set(slot, count + 1);
    return count === 0 || rowOf(injection).isRepeated ? injection : undefined;
  }

  /** Returns the injection that undoes it, or undefined if another fault still holds it or nothing has to be undone. */
  release(holder: string, injection: HeldInjection): Injection | undefined {
    const slot = slotOf(injection);
    if (injection.action === 'set-clock') {
      this.#clocks.get(slot)?.delete(holder);
      return this.#clock(injection);
    }
    const count = (this.#holders.get(slot) ?? 0) - 1;
    this.#holders.set(slot, Math.max(count, 0));
    if (count !== 0) return undefined;
    const { undo, amount } = rowOf(injection);
    if (undo !== undefined) return { action: undo, ...placeOf(injection) } as Injection;
    return amount && { ...injection, [amount]: 0 };
  }

  holds(injection: HeldInjection): boolean {
    return (this.#holders.get(slotOf(injection)) ?? 0) > 0;
  }

  /** True if a fault keeps the server or client down or paused. */
  isStopped(party: Party): boolean {
    const isDown = party.node !== undefined && this.holds({ action: 'kill', node: party.node });
    return isDown || this.holds({ action: 'pause', ...party });
  }

  /** The answers that probes must give after the injection is released. There are none while another fault holds it. */
  afterHeal(injection: HeldInjection): readonly Expectation[] {
    const place = placeOf(injection);
    if (injection.action === 'set-clock')
      return [{ probe: 'clock', ...(place as Party), offsetMs: this.#clock(injection).offsetMs }];
    if (this.holds(injection)) return [];
    const { healed = [], stops } = rowOf(injection);
    const mustRun = stops === true && !this.isStopped(place as Party);
    const answers = mustRun ? [...healed, { probe: 'process', state: 'running' }] : healed;
    return answers.map((answer) => Object.assign({}, answer, place) as Expectation);
  }

  #clock(injection: SetClock): SetClock {
    const { ratePerMille: _, ...clock } = injection;
    const held = [...(this.#clocks.get(slotOf(injection))?.values() ?? [])];
    const ratePerMille = held.findLast((one) => one.ratePerMille !== undefined)?.ratePerMille;
    const offsetMs = held.reduce((sum, one) => sum + one.offsetMs, 0);
    return { ...clock, offsetMs, ...(ratePerMille === undefined ? {} : { ratePerMille }) };
  }
}

/** Two injections of one slot replace each other. A killed server and one without power share one: both are down. */
export function slotOf(injection: HeldInjection): string {
  const state = rowOf(injection).undo === 'start' ? 'down' : injection.action;
  return `${state} ${nameOf(injection)}`;
}
