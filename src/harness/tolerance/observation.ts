/** An observation under one pattern of failure. The format is the same for every system. */
import type { Pattern } from './pattern.ts';

/** A problem with these words comes from a busy machine. It leaves the verdict unknown, as it does in a run. */
export const STOOD_STILL = 'the harness stood still';

export type Outcome = 'served' | 'refused' | 'unclear';

export interface GroupObservation {
  readonly members: readonly number[];
  readonly outcome: Outcome;
  /** True if the group contained the leader at the time of the fault. */
  readonly hadLeader: boolean;
  /** Milliseconds from the verified fault to the acknowledged write, where there was one. */
  readonly servedAfterMs: number | null;
  /** For this long every member had answered only that it is not serving. */
  readonly refusedForMs: number;
  /** From the verified fault to its heal. */
  readonly watchedMs: number;
  /** Answers `not serving`, by sid. */
  readonly refusals: Readonly<Record<number, number>>;
  /** The client was served again after the heal. */
  readonly isServedAgain: boolean;
  /** In one sentence, for the table. */
  readonly evidence: string;
}

export interface Observation {
  readonly pattern: Pattern;
  /** The server that led when the fault struck. */
  readonly leader: number | null;
  readonly groups: readonly GroupObservation[];
  /** Faults of the harness or of the host: the observation proves nothing. */
  readonly problems: readonly string[];
}
