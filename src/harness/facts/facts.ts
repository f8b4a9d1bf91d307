/** The facts of a run: what every checker and the report derive from its evidence. Each is derived once, on first use. */

import type { HistoryEntry, Operation } from '../../checker/history.ts';
import { type HistoryError, type Pairing, pairLeniently } from '../../checker/pairing.ts';
import type { CaseCoverage, FailedCase } from '../interfaces/cases.ts';
import type { Observation } from '../interfaces/invariant.ts';
import type { DiskEvent } from '../interfaces/machines.ts';
import type { Searched } from '../interfaces/search.ts';
import type { ServerError } from '../interfaces/workload.ts';
import type { Assertion } from '../output/assertion-line.ts';
import type { ComparedStep } from '../plan/behaviour.ts';
import type { LeadersSeen, RoleSeen } from '../recording/recording.ts';
import type { FactSource } from './faults.ts';
import { Timeline } from './timeline.ts';

/**
 * A node has answered none of so many calls, or of those of one operation, or so many calls have not ended. With `refusals`, it has
 * refused so many calls of an operation that other nodes serve.
 */
export interface Stuck {
  readonly what: 'node' | 'operation' | 'key' | 'call' | 'refusals';
  readonly node: number;
  /** The index of the first invocation. */
  readonly first: number;
  readonly calls: number;
  /** Present if this fault was open, and the system had failed over under it. */
  readonly failover?: { readonly fault: string; readonly leader: number };
}

/** The wait before the final reads has reached its upper limit, although the system made progress. */
export interface Unsettled {
  readonly waitedMs: number;
  /** The writes that arrived in this time. Without `missing`, the changes of the answers. */
  readonly gained: number;
  /** The writes that had not arrived, if a checker counts them. */
  readonly missing?: number;
}

/** The values of the entries that the harness adds to a history beside the steps of faults, by their `f`. */
interface Notes {
  readonly phase: string;
  /** The role that each node reported, by its id. */
  readonly modes: Readonly<Record<number, string>>;
  readonly role: RoleSeen;
  readonly leaders: LeadersSeen;
  /** A fresh client sends a request to this node after a failover. */
  readonly 'old-leader': { readonly node: number };
  readonly stuck: Stuck;
  /** No fault explains it. `entry` is the index of its operation's invocation. */
  readonly 'server-error': ServerError & { readonly entry: number };
  /** The violation for which the workload phase ended early. */
  readonly decided: string;
  readonly unsettled: Unsettled;
  /** The data of a simulation has still changed so many milliseconds after the wait for it began. */
  readonly 'late-work': number;
  /** The data was right when the idle time began, and wrong at `seenMs`. Both times count from the start of the final phase. */
  readonly 'idle-finding': { readonly rightMs: number; readonly seenMs: number };
  readonly invariant: Observation;
  /** A mistake in the test, for which the run ended before its first fault. */
  readonly mistake: string;
  readonly assertion: Assertion & { readonly node: number };
  /** The first fault of this kind that did not run, because its links had carried nothing. */
  readonly 'left-out': { readonly kind: string; readonly why: string };
  readonly disk: DiskEvent;
  readonly step: ComparedStep;
  readonly search: Searched;
  readonly 'failed-case': FailedCase;
  readonly coverage: CaseCoverage;
}

export class Facts {
  readonly #source: FactSource;
  #pairing: Pairing | undefined;
  #timeline: Timeline | undefined;

  constructor(source: FactSource) {
    this.#source = source;
  }

  /** The operations in the order of their invocation. They are not evidence if there is a `historyError`. */
  get operations(): readonly Operation[] {
    return this.#paired().operations;
  }

  /** The operations before the clocks began to skip days. Data may expire after that, which a model or a function does not expect. */
  get timeless(): readonly Operation[] {
    const endNs = this.startOf('time');
    const { operations } = this;
    return endNs === undefined
      ? operations
      : operations.filter(({ invoke }) => invoke.time < endNs);
  }

  /** The first entry that breaks the rules of a history. */
  get historyError(): HistoryError | undefined {
    return this.#paired().error;
  }

  get timeline(): Timeline {
    this.#timeline ??= new Timeline(this.#source);
    return this.#timeline;
  }

  /** The phases of the run, the roles that the harness saw, what faults of disks caused, or the steps of a behaviour. */
  notes<Kind extends keyof Notes>(kind: Kind): readonly (HistoryEntry & { value: Notes[Kind] })[] {
    return this.#source.history.filter(
      (entry): entry is HistoryEntry & { value: Notes[Kind] } =>
        entry.process === 'nemesis' && entry.f === kind && entry.op === undefined,
    );
  }

  /** The lines of a generated program, if the run has searched such programs. The search has shrunk one that fails. */
  get program(): readonly string[] | undefined {
    const [searched] = this.notes('search');
    return searched?.value.isCode === true ? searched.value.story : undefined;
  }

  /** The time at which a phase of the run began, if it did. */
  startOf(phase: string): number | undefined {
    return this.notes('phase').find(({ value }) => value === phase)?.time;
  }

  #paired(): Pairing {
    this.#pairing ??= pairLeniently(this.#source.history);
    return this.#pairing;
  }
}

const derived = new WeakMap<FactSource, Facts>();

/** Returns the same facts for the same object, which must not change afterwards. */
export function factsOf(source: FactSource): Facts {
  const facts = derived.get(source) ?? new Facts(source);
  derived.set(source, facts);
  return facts;
}
