/** What an engine can run. The property `workload` of a plan has its name. */

import type { Behaviour, ComparedStep } from '../plan/behaviour.ts';
import type { Plan } from '../plan/plan.ts';
import type { Search } from './search.ts';
import type { Workload } from './workload.ts';
import type { World } from './world.ts';

/** A workload is the usual case, so it needs no tag. */
export type Runnable = (Workload & { readonly kind?: undefined }) | Lockstep | Searches;

type Named = Pick<Workload, 'name' | 'title' | 'system'>;

/** Its plans are behaviours of a model, which the nodes follow step by step. The harness itself imports no model. */
export interface Lockstep extends Named {
  readonly kind: 'lockstep';
  /** Returns why the model does not allow the behaviour of this plan, or undefined if it does. */
  mistakeIn(plan: Plan): string | undefined;
  /** Called before the world starts. The result yields each step that has ended, and undefined to let time pass. */
  follow(plan: Plan, world: World): Iterator<ComparedStep | undefined, void>;
  /** Yields shorter behaviours. It is resumed with the number of steps after which each one failed, if it did. */
  shorten(failing: Behaviour): Generator<Behaviour, void, number | undefined>;
}

/** Each of its plans runs one of these searches, without a world. */
export interface Searches extends Named {
  readonly kind: 'search';
  readonly searches: ReadonlyMap<string, Search>;
}

/** Returns undefined for the cases that have no clients. */
export function asWorkload(runnable: Runnable): Workload | undefined {
  return runnable.kind === undefined ? runnable : undefined;
}
