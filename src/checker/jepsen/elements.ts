/** Functions that Jepsen's checkers share: names for values, and texts for operations. */

import { canonicalText } from '../history/values.ts';
import type { Operation } from '../history.ts';
import { clientOf, formatTime } from '../report.ts';
import type { Anomaly } from '../verdict.ts';
import { inClauses, type Wording } from '../wording.ts';

/** Values are compared by content, as Clojure and JSON do. */
export function nameOf(value: unknown): string {
  return typeof value === 'string' ? `"${value}"` : canonicalText(value ?? null);
}

export function listOf(value: unknown): readonly unknown[] {
  return Array.isArray(value) ? value : [];
}

export const isOk = ({ completion }: Operation): boolean => completion?.type === 'ok';
/** The operation certainly had no effect. */
export const isRefused = ({ completion }: Operation): boolean => completion?.type === 'fail';

/** Place in the history at which the operation ended; infinite if its end is unknown. */
export function endOf({ completion }: Operation): number {
  const isOver = completion !== undefined && completion.type !== 'info';
  return isOver ? completion.index : Number.POSITIVE_INFINITY;
}

/** `add 17 by client 4 at 12.481 s` */
export function operationText(operation: Operation): string {
  const { f, invoke } = operation;
  const hasValue = invoke.value !== undefined && invoke.value !== null;
  return doneBy(operation, hasValue ? `${f} ${nameOf(invoke.value)}` : f);
}

/** `poll by client 4 at 12.481 s`. The time is left out if the history has none. */
export function doneBy({ invoke, completion }: Operation, what: string): string {
  const entry = completion ?? invoke;
  const time = Number.isNaN(entry.time) ? '' : ` at ${formatTime(entry.time)}`;
  return `${what} by ${clientOf(entry)}${time}`;
}

export function factsOf({ invoke, completion }: Operation): Omit<Anomaly, 'kind' | 'message'> {
  const entries = completion === undefined ? [invoke.index] : [invoke.index, completion.index];
  return { entries, time: (completion ?? invoke).time };
}

/** The anomaly of a write that took effect twice. It has the time of the write, where the fault is, and not that of the reads. */
export function duplicate(
  kind: string,
  message: string,
  write: Operation | undefined,
  ...reads: readonly Operation[]
): Anomaly {
  if (write === undefined) return anomaly(kind, message, ...reads);
  const { time } = write.completion ?? write.invoke;
  return {
    ...anomaly(
      kind,
      inClauses(`${operationText(write)} took effect more than once`, `: ${message}`),
      write,
      ...reads,
    ),
    time,
  };
}

/** An anomaly that these operations show. It has the time of the last one. */
export function anomaly(
  kind: string,
  message: string | Wording,
  ...operations: readonly Operation[]
): Anomaly {
  const facts = operations.map(factsOf);
  const time = facts.at(-1)?.time;
  const entries = [...new Set(facts.flatMap((fact) => fact.entries))];
  const wording = typeof message === 'string' ? { message } : message;
  return { kind, ...wording, entries, ...(time === undefined ? {} : { time }) };
}
