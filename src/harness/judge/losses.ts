/**
 * Relates lost writes to the faults of a run. The writes that one node lost in a row form a gap between two that survived. A fault
 * counts for a gap if it met that node at the beginning of the gap or at its end.
 */

import type { HistoryEntry, Operation } from '../../checker/history.ts';
import type { Loss } from '../../checker/verdict.ts';
import type { Fault } from '../facts/faults.ts';
import { spanOf } from '../facts/spans.ts';
import { faultsThatMet, placeOf } from './met-faults.ts';

export interface Gap {
  /** In the order of their acknowledgements. */
  readonly writes: readonly [Operation, ...Operation[]];
  /** These may have broken the node. */
  readonly opening: readonly Fault[];
  /** These may have taken what the node had not stored or sent yet. */
  readonly closing: readonly Fault[];
}

export const faultsOf = ({ opening, closing }: Gap): readonly Fault[] => [...opening, ...closing];

/** The times of the acknowledgements, ascending. */
export function timesOfLoss(
  { entries }: Loss,
  history: readonly HistoryEntry[],
): readonly number[] {
  const times = new Map(history.map(({ index, time }) => [index, time] as const));
  return entries.flatMap((index) => times.get(index) ?? []).sort((a, b) => a - b);
}

export const untilOf = (operation: Operation): number => spanOf(operation).until;

/** Returns the gaps in the order of their beginnings. */
export function gapsOf(
  loss: Loss,
  operations: readonly Operation[],
  faults: readonly Fault[],
): readonly Gap[] {
  const entries = new Set(loss.entries);
  const isLost = ({ completion }: Operation): boolean => entries.has(completion?.index ?? -1);
  const kinds = new Set(operations.filter(isLost).map(({ f }) => f));
  const writes = operations
    .filter((one) => isLost(one) || (one.completion?.type === 'ok' && kinds.has(one.f)))
    .sort((a, b) => untilOf(a) - untilOf(b));
  const gaps: Gap[] = [];
  for (const node of new Set(writes.map(({ completion }) => completion?.node))) {
    const own = writes.filter(({ completion }) => completion?.node === node);
    for (let from = 0, to = 0; from < own.length; from = ++to) {
      while (to < own.length && isLost(own[to] as Operation)) to++;
      const lost = own.slice(from, to) as [Operation, ...Operation[]];
      if (to > from) gaps.push(gapOf(lost, own[from - 1], own[to], faults));
    }
  }
  return gaps.sort((a, b) => untilOf(a.writes[0]) - untilOf(b.writes[0]));
}

function gapOf(
  writes: Gap['writes'],
  before: Operation | undefined,
  after: Operation | undefined,
  faults: readonly Fault[],
): Gap {
  const [first, last] = [writes[0], writes.at(-1) as Operation];
  const met = (from: number, until: number): readonly Fault[] =>
    faultsThatMet(faults, placeOf(first), { from, until });
  const from = Math.min(first.invoke.time, before === undefined ? Infinity : untilOf(before));
  const opening = met(from, untilOf(first));
  const next = met(last.invoke.time, after ? untilOf(after) : Infinity).slice(
    0,
    after ? undefined : 1,
  );
  const closing = next.filter((fault) => !opening.includes(fault));
  return { writes, opening, closing };
}
