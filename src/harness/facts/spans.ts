/** Spans of time in a run. */
import type { Operation } from '../../checker/history.ts';

/** Nanoseconds. `until` is Infinity if the span never ended. */
export interface Span {
  readonly from: number;
  readonly until: number;
}

export const contains = ({ from, until }: Span, timeNs: number): boolean =>
  from <= timeNs && timeNs < until;

/** Spans that only touch each other also overlap. */
export const overlaps = (one: Span, other: Span): boolean =>
  one.from <= other.until && other.from <= one.until;

export const spanOf = ({ invoke, completion }: Operation): Span => ({
  from: invoke.time,
  until: completion?.time ?? Infinity,
});
