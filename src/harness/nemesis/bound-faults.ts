/** The faults that begin with an operation. They are due after an amount of work, however long a slow machine needs for it. */
import type { Plan, PlanFault } from '../plan/plan.ts';
import { operationOf } from '../plan/plan-fault.ts';
import type { PlanClock } from './plan-clock.ts';

export class BoundFaults {
  readonly #clock: PlanClock;
  readonly #faults: readonly PlanFault[];
  /** The operations of each client, up to its last one that has a fault. */
  readonly #leading: ReadonlySet<string>;
  #progressNs = 0;

  constructor({ faults, clients }: Plan, clock: PlanClock) {
    const named = faults.filter((fault) => operationOf(fault) !== undefined);
    const awaited = new Set(named.map(operationOf));
    const leading = clients.flatMap(({ ops }) =>
      ops.slice(0, ops.findLastIndex(({ id }) => awaited.has(id)) + 1),
    );
    this.#clock = clock;
    this.#leading = new Set(leading.map(({ id }) => id));
    // A shrunk plan may have lost the operation. Its fault then has a time like any other.
    this.#faults = named.filter((fault) => this.#leading.has(operationOf(fault) as string));
  }

  /** On the plan's clock: when an operation on the way to one of these faults last succeeded. */
  get progressNs(): number {
    return this.#progressNs;
  }

  has(fault: PlanFault): boolean {
    return this.#faults.includes(fault);
  }

  during(operation: string): readonly PlanFault[] {
    return this.#faults.filter((fault) => operationOf(fault) === operation);
  }

  succeeded(operation: string): void {
    if (this.#leading.has(operation)) this.#progressNs = this.#clock.nowNs();
  }
}
