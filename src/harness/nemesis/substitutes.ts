/** In a plan with phases, a fault whose links have carried nothing is left out, and its time goes to its substitute. */
import type { HistoryRecorder } from '../history/history.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { FaultKinds } from './faults.ts';
import type { PlanClock } from './plan-clock.ts';

/** Nodes may connect only for their first operations. So no fault is left out before so many have succeeded, or so much time has passed. */
const FIRST_OPERATIONS = 50;
const FIRST_TRAFFIC_MS = 3000;
const POLL_MS = 200;

interface Site {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly kinds: FaultKinds;
  readonly clock: PlanClock;
}

export class Substitutes {
  readonly #site: Site;
  readonly #startNs: number;
  /** Links do not lose their traffic, so these kinds need no further look. */
  readonly #met = new Set<string>();
  readonly #leftOut = new Set<string>();

  /** Call it when the workload begins. */
  constructor(site: Site) {
    this.#site = site;
    this.#startNs = site.world.nowNs();
  }

  /** Calls back with the fault itself, with a substitute, or with nothing. */
  choose(fault: PlanFault, done: (chosen: PlanFault | undefined) => void): void {
    const { plan, world, recorder, kinds, clock } = this.#site;
    const { kind } = fault;
    const ask = kinds.get(kind)?.whyNoTraffic;
    if (ask === undefined || plan.phases === undefined || this.#met.has(kind)) {
      done(fault);
      return;
    }
    const resume = clock.stop(`traffic for ${kind}`);
    const answered = (why: string | undefined): void => {
      const isEarly =
        world.nowNs() < this.#startNs + FIRST_TRAFFIC_MS * 1e6 &&
        recorder.entries.filter(({ type }) => type === 'ok').length < FIRST_OPERATIONS;
      if (why !== undefined && isEarly) {
        world.schedule(POLL_MS, () => ask(world, answered));
        return;
      }
      resume();
      if (why === undefined) {
        this.#met.add(kind);
        done(fault);
        return;
      }
      if (!this.#leftOut.has(kind))
        recorder.add({ process: 'nemesis', type: 'info', f: 'left-out', value: { kind, why } });
      this.#leftOut.add(kind);
      const next = plan.faults.find(({ insteadOf }) => insteadOf === fault.id);
      if (next === undefined) done(undefined);
      else this.choose(next, done);
    };
    ask(world, answered);
  }
}

/** True if the fault runs only in the place of another one of the plan. */
export const isSubstitute = ({ insteadOf }: PlanFault, { faults }: Plan): boolean =>
  insteadOf !== undefined && faults.some(({ id }) => id === insteadOf);
