/** Whether a server answered an operation, and how available the system was. */
import type { HistoryEntry, Operation } from '../../checker/history.ts';

/** A refusal by a server, such as a lost compare-and-set, is an answer. An `info` has one only if its last call was refused. */
export function isAnswered(completion: HistoryEntry | undefined): boolean {
  return completion?.type === 'ok' || completion?.isAnswered === true;
}

export interface Availability {
  /** The share of the completed operations that were answered, from 0 to 1. Null if none completed. */
  readonly share: number | null;
  /** The longest time without any answer between the first and the last request. */
  readonly longestGapNs: number;
  readonly gapStart: number;
}

/** Operations that sent no request are left out. */
export function availability(operations: readonly Operation[]): Availability {
  const asked = operations.filter(({ completion }) => completion?.isIdle !== true);
  const completions = asked.flatMap(({ completion }) => completion ?? []);
  const answers = completions
    .filter(isAnswered)
    .map(({ time }) => time)
    .sort((a, b) => a - b);
  let previous = asked[0]?.invoke.time ?? 0;
  let gap = { longestGapNs: 0, gapStart: previous };
  for (const time of [...answers, asked.at(-1)?.invoke.time ?? 0]) {
    if (time - previous > gap.longestGapNs) {
      gap = { longestGapNs: time - previous, gapStart: previous };
    }
    previous = Math.max(previous, time);
  }
  return { share: completions.length === 0 ? null : answers.length / completions.length, ...gap };
}
