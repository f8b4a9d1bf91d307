/** In a plan with phases, a fault whose links have carried nothing is left out, and its time goes to its substitute. */

import { sleep, type Task } from '../../base/task.ts';
import type { HistoryRecorder } from '../history/history.ts';
import { conditionOf } from '../interfaces/fault-kind.ts';
import type { World } from '../interfaces/world.ts';
import type { Plan, PlanFault } from '../plan/plan.ts';
import type { FaultKinds } from './faults.ts';
import type { PlanClock } from './plan-clock.ts';

/** Nodes may connect only for their first operations. So no fault is left out before so many have succeeded, or so much time has passed. */
const FIRST_OPERATIONS = 50;
const FIRST_TRAFFIC_MS = 3000;
const POLL_MS = 200;

interface Options {
  readonly plan: Plan;
  readonly world: World;
  readonly recorder: HistoryRecorder;
  readonly kinds: FaultKinds;
  readonly clock: PlanClock;
}

type WhyNoTraffic = (world: World) => Task<string | undefined>;

export class Substitutes {
  readonly #options: Options;
  #startNs = 0;
  /** A link that has had traffic counts as used for good, so these kinds are not checked again. */
  readonly #withTraffic = new Set<string>();
  readonly #leftOut = new Set<string>();

  constructor(options: Options) {
    this.#options = options;
  }

  beginWorkload(): void {
    this.#startNs = this.#options.world.nowNs();
  }

  /** Returns the fault itself, a substitute, or undefined if none of them finds traffic. */
  *choose(fault: PlanFault): Task<PlanFault | undefined> {
    const { plan, recorder, kinds, clock } = this.#options;
    const { kind } = fault;
    const ask = conditionOf(kinds.get(kind), 'traffic')?.whyNot;
    if (ask === undefined || plan.phases === undefined || this.#withTraffic.has(kind)) return fault;
    const why = yield* clock.stopDuring(`traffic for ${kind}`, this.#awaitTraffic(ask));
    if (why === undefined) {
      this.#withTraffic.add(kind);
      return fault;
    }
    if (!this.#leftOut.has(kind))
      recorder.add({ process: 'nemesis', type: 'info', f: 'left-out', value: { kind, why } });
    this.#leftOut.add(kind);
    const substitute = plan.faults.find(({ start }) => start.insteadOf === fault.id);
    return substitute && (yield* this.choose(substitute));
  }

  *#awaitTraffic(ask: WhyNoTraffic): Task<string | undefined> {
    const { world, recorder } = this.#options;
    const isEarly = (): boolean =>
      world.nowNs() < this.#startNs + FIRST_TRAFFIC_MS * 1e6 &&
      recorder.entries.filter(({ type }) => type === 'ok').length < FIRST_OPERATIONS;
    for (;;) {
      const why = yield* ask(world);
      if (why === undefined || !isEarly()) return why;
      yield* sleep(world, POLL_MS);
    }
  }
}

/** True if the fault runs only in the place of another one of the plan. */
export const isSubstitute = ({ start }: PlanFault, { faults }: Plan): boolean =>
  start.insteadOf !== undefined && faults.some(({ id }) => id === start.insteadOf);
