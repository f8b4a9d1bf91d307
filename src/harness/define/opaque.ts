/**
 * Users hold systems, workloads and plans only to pass them on. These types hide the harness's own interfaces of the same objects,
 * so that those can change.
 */
import type { System } from '../interfaces/system.ts';
import type { Workload } from '../interfaces/workload.ts';

/** These properties exist only for the compiler. */
declare const KIND: unique symbol;
declare const TYPES: unique symbol;

/** A system under test. `defineSystem` makes one. */
export interface OpaqueSystem {
  readonly name: string;
  /** @hidden */
  readonly [KIND]?: 'system';
}

/** A system whose clients are known by their type. `Fault` has the names of its own faults and of those of its services. */
export interface DefinedSystem<Client, Fault extends string = string> extends OpaqueSystem {
  /** @hidden */
  readonly [TYPES]?: { readonly client: Client; readonly fault: Fault };
}

/** The operations of clients on a system, and the checks of their results. `defineWorkload` makes one. */
export interface OpaqueWorkload {
  readonly name: string;
  /** @hidden */
  readonly [KIND]?: 'workload';
}

/** The cluster, the operations and the faults of one run. `generatePlan` makes one. */
export interface OpaquePlan {
  readonly seed: string;
  /** @hidden */
  readonly [KIND]?: 'plan';
}

export const systemIn = (system: OpaqueSystem): System => system as System;
export const workloadIn = (workload: OpaqueWorkload): Workload => workload as Workload;
