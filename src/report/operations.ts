/** The operations of a run and their values, as a report shows them. */

export { valueWords } from '../harness/judge/value-words.ts';

import { jsonText } from '../checker/history/values.ts';
import type { Operation } from '../checker/history.ts';
import { factsOf } from '../harness/facts/facts.ts';
import type { FactSource } from '../harness/facts/faults.ts';
import { TEXT_LENGTH_MAX } from '../harness/judge/value-words.ts';

import type { OperationOutcome } from './payload.ts';

export interface ReportOperation extends Operation {
  readonly client: number;
  readonly outcome: OperationOutcome;
}

export function reportOperations(source: FactSource): ReportOperation[] {
  return factsOf(source).operations.map((operation) => ({
    ...operation,
    client: operation.invoke.client ?? operation.process,
    outcome: (operation.completion?.type ?? 'pending') as OperationOutcome,
  }));
}

/** Undefined only for `undefined`. */
export function valueText(value: unknown): string | undefined {
  if (value === undefined) return undefined;
  const text = typeof value === 'string' ? value : jsonText(value);
  return text.length > TEXT_LENGTH_MAX ? `${text.slice(0, TEXT_LENGTH_MAX - 1)}…` : text;
}
