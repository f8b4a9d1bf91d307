/**
 * Counts how often each kind of operation succeeded, and finds unexpected errors. A kind that never succeeded
 * was not exercised. After an unknown error the run has no verdict. Jepsen: checker/stats,
 * checker/unhandled-exceptions.
 */

import type { HistoryEntry, Operation } from '../history.ts';
import { produced } from '../produced.ts';
import { Findings, whenAndWhere } from '../report.ts';
import { checkOperations, operationStats } from '../stats.ts';
import type { CheckResult } from '../verdict.ts';

/** The entries of a history, or its paired operations, which the other checkers take. */
type Recorded = readonly HistoryEntry[] | readonly Operation[];

function entriesOf(recorded: Recorded): readonly HistoryEntry[] {
  return recorded.flatMap((item) => {
    if ('type' in item) return item;
    return item.completion === undefined ? item.invoke : [item.invoke, item.completion];
  });
}

/** Every kind of operation in the history must have succeeded at least once. */
export function checkStats(recorded: Recorded): CheckResult {
  return produced(() => {
    const history = entriesOf(recorded);
    const owedKinds = Object.keys(operationStats(history).byKind);
    return { ...checkOperations(history, { owedKinds }), checker: 'stats' };
  });
}

/** Reports the errors of operations that are not in `known`. */
export function checkUnhandledErrors(recorded: Recorded, known: ReadonlySet<string>): CheckResult {
  const findings = new Findings();
  const first = new Map<string, HistoryEntry>();
  for (const entry of entriesOf(recorded)) {
    if (entry.process === 'nemesis' || entry.type === 'invoke') continue;
    findings.looked++;
    const { error } = entry;
    if (error === undefined || known.has(error)) continue;
    findings.count(error);
    if (!first.has(error)) first.set(error, entry);
  }
  for (const [error, entry] of first) {
    findings.leaveOpen(
      `unhandled error ${error}, first of ${entry.f} ${whenAndWhere(entry, 'node')}`,
    );
  }
  return findings.result('unhandled-errors', 'completions', 'All errors are known ones');
}
