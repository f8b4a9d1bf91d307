/**
 * Reads from a history which groups of servers served under a pattern of failures. The outcomes are:
 *
 *   served    a write began and was acknowledged at a server of the group while the pattern held
 *   refused   all servers of the group answered repeatedly, up to the heal, that they are not serving; no write was
 *             acknowledged there; and the group acknowledged writes before the pattern and after its heal
 *   unclear   anything else; it proves nothing
 *
 * Missing answers never count as a refusal. This file does not know which group may serve.
 */
import type { HistoryEntry } from '../../checker/history.ts';
import type { Facts } from '../facts/facts.ts';
import type { Span } from '../facts/spans.ts';
import type { Pattern } from './pattern.ts';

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
  /** Answers `not serving`, by node. */
  readonly refusals: Readonly<Record<number, number>>;
  /** The group acknowledged a write after the heal. */
  readonly isServedAgain: boolean;
  /** The longest time that a member spent in slow flushes, if that may be why the group did not serve. */
  readonly stalledMs?: number;
  /** In one sentence, for the table. */
  readonly evidence: string;
}

export interface Observation {
  readonly pattern: Pattern;
  /** The server that led when the fault struck. */
  readonly leader: number | null;
  readonly groups: readonly GroupObservation[];
  /** When the observation ended, in nanoseconds of its run. */
  readonly time?: number;
  /** Faults of the harness or of the host: the observation proves nothing. */
  readonly problems: readonly string[];
  /** Says why its run is undecided, as on a machine that stood still. */
  readonly undecided?: string;
  /** Says which other property its run broke. The observation then proves nothing. */
  readonly violation?: string;
}

const WRITES: ReadonlySet<string> = new Set(['write', 'cas']);

const toMs = (ns: number): number => Math.round(ns / 1e6);

/** Returns the acknowledgement of a write that began and ended within the span, at one of these servers. */
export function writeAt(
  facts: Facts,
  members: readonly number[],
  { from, until }: Span,
): HistoryEntry | undefined {
  return facts.operations.find(
    ({ f, invoke, completion }) =>
      WRITES.has(f) &&
      completion?.type === 'ok' &&
      members.includes(completion.node ?? 0) &&
      invoke.time >= from &&
      completion.time <= until,
  )?.completion;
}

function modesWithin(facts: Facts, { from, until }: Span): ReturnType<typeof facts.notes<'modes'>> {
  return facts.notes('modes').filter(({ time }) => from <= time && time <= until);
}

/** Returns for how long, up to the end of the span, all these servers answered only that they are not serving. */
export function refusedForMs(facts: Facts, members: readonly number[], span: Span): number {
  const notes = modesWithin(facts, span);
  const other = notes.findLastIndex(({ value }) =>
    members.some((node) => value[node] !== 'not-serving'),
  );
  const [first, last] = [notes[other + 1], notes.at(-1)];
  return first === undefined || last === undefined ? 0 : toMs(last.time - first.time);
}

/** The outcome as far as the span itself shows it. */
export function outcomeWithin(
  facts: Facts,
  members: readonly number[],
  span: Span,
  patienceMs: number,
): Outcome {
  if (writeAt(facts, members, span) !== undefined) return 'served';
  // On a slow host an election takes longer too, so a refusal must last twice as long as the start of the ensemble.
  const leastMs = Math.max(patienceMs, 2 * toMs(facts.startOf('workload') ?? 0));
  return refusedForMs(facts, members, span) >= leastMs ? 'refused' : 'unclear';
}

/** `span`: from the verification of the pattern until its heal began. */
export function observeGroup(
  facts: Facts,
  members: readonly number[],
  span: Span,
  patienceMs: number,
): Omit<GroupObservation, 'hadLeader'> {
  const hasWrite = (from: number, until: number): boolean =>
    writeAt(facts, members, { from, until }) !== undefined;
  const [wasServed, isServedAgain] = [hasWrite(0, span.from), hasWrite(span.until, Infinity)];
  const seen = outcomeWithin(facts, members, span, patienceMs);
  const outcome = seen === 'refused' && !(wasServed && isServedAgain) ? 'unclear' : seen;
  const write = writeAt(facts, members, span);
  const servedAfterMs = write === undefined ? null : toMs(write.time - span.from);
  const refusedMs = refusedForMs(facts, members, span);
  const modes = modesWithin(facts, span).map(({ value }) => value);
  const refusals = Object.fromEntries(
    members.map((node) => [node, modes.filter((one) => one[node] === 'not-serving').length]),
  );
  const counts = members.map((node) => `${node} ${refusals[node]}×`).join(', ');
  const last = members.map((node) => `${node} ${modes.at(-1)?.[node] ?? 'unreachable'}`).join(', ');
  const evidence = {
    served: `a write was acknowledged and read back ${servedAfterMs} ms into the fault`,
    refused: `not serving for ${refusedMs} ms, answered by ${counts}`,
    unclear: `last seen ${last}; not serving answered by ${counts}; ${wasServed ? '' : 'NOT '}served before the fault`,
  }[outcome];
  return {
    members,
    outcome,
    servedAfterMs,
    refusedForMs: refusedMs,
    watchedMs: toMs(span.until - span.from),
    refusals,
    isServedAgain,
    evidence: `${evidence}; ${isServedAgain ? 'served again' : 'NOT served'} after the heal`,
  };
}
