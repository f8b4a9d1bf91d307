/** Runs the cases of a plan's search. The run is then stored, replayed, shrunk and reported like any other. */

import { NO_GAPS, type Support } from '../interfaces/primitives.ts';
import type { Searches } from '../interfaces/runnable.ts';
import {
  type Case,
  ChoiceError,
  everyCase,
  replayCase,
  type Searched,
  type Subject,
  sampleCases,
} from '../interfaces/search.ts';
import type { Plan, PlanSearch } from '../plan/plan.ts';
import { TraceHash } from '../world/simulation/trace-hash.ts';

function* casesOf(
  subject: Subject,
  path: PlanSearch['path'],
  cases: number | undefined,
  seed: string,
): Generator<Case> {
  if (path !== undefined) yield replayCase(subject, path);
  else yield* cases === undefined ? everyCase(subject) : sampleCases(subject, seed, cases);
}

/** It stands in for the world of the run. Each step is one case, and the first failure is the last step. */
export class SearchRun {
  readonly name = 'simulation';
  readonly machines = { kind: 'cores' } as const;
  readonly isResumable?: true;
  readonly primitives: Support = NO_GAPS;
  isDone = false;
  searched: Searched;
  readonly #cases: Generator<Case>;
  readonly #hash = new TraceHash();

  constructor({ search, seed }: Plan, { searches }: Searches) {
    const named = search && searches.get(search.name);
    if (search === undefined || named === undefined)
      throw new Error(`No search is called ${search?.name}.`);
    const { subject, property, sample, isCode, isOnSite = false } = named;
    if (!isOnSite) this.isResumable = true;
    const cases = search.cases ?? (isOnSite ? sample : undefined);
    this.#cases = casesOf(subject, search.path, cases, seed);
    this.searched = {
      property,
      ...(isCode && { isCode }),
      cases: 0,
      path: [],
      story: [],
      faults: [],
      isMerged: false,
    };
  }

  drive(isDone: () => boolean): string | undefined {
    try {
      while (!isDone()) this.#step();
      return undefined;
    } catch (error) {
      if (error instanceof ChoiceError) return error.message;
      throw error;
    }
  }

  #step(): void {
    const next = this.#cases.next();
    this.isDone = next.done === true || next.value.failure !== undefined;
    if (next.done === true) return;
    this.#hash.value(next.value.story);
    this.searched = { ...this.searched, ...next.value, cases: this.searched.cases + 1 };
  }

  traceHash(): string {
    return this.#hash.hex();
  }

  nowNs(): number {
    return 0;
  }
}
