/** Finds the property that a check tests. */
import { properties, property } from '../base/properties.ts';
import { isolationLevels } from './transactions/levels.ts';
import type { Anomaly, CheckResult } from './verdict.ts';

function indexBy(column: 'checkers' | 'kinds'): ReadonlyMap<string, string> {
  const rows = Object.entries<Partial<Record<typeof column, readonly string[]>>>(properties);
  return new Map(rows.flatMap(([name, row]) => (row[column] ?? []).map((key) => [key, name])));
}

/** Maelstrom names a check of transactions after its level. */
const byChecker = new Map([
  ...indexBy('checkers'),
  ...isolationLevels.map((level) => [level, property('Isolation broken')] as const),
]);
const byKind = indexBy('kinds');

/** A combined workload puts the name of its part before that of a checker, and Maelstrom an order before an isolation level. */
const PREFIX = /^.*\.|^strong-(session-)?/;

/** The property that a check tests, or that one of its anomalies breaks. A declared property comes before those of the table. */
export function propertyOfCheck(
  check: Pick<CheckResult, 'checker' | 'property' | 'loss' | 'tests'>,
  anomaly?: Anomaly,
): string {
  return (
    anomaly?.property ??
    check.property ??
    (check.loss === undefined ? undefined : property('Acknowledged write lost')) ??
    byKind.get(anomaly?.kind ?? '') ??
    check.tests ??
    byChecker.get(String(check.checker).replace(PREFIX, '')) ??
    `Checker ${check.checker}`
  );
}

/** Notes in each check what it tests. `table` has that by the name of the checker. */
export function withProperties<Check extends Pick<CheckResult, 'checker'>>(
  checks: readonly Check[],
  table: ReadonlyMap<string, string> | undefined,
): Check[] {
  return checks.map((check) => {
    const tests = table?.get(String(check.checker).replace(PREFIX, ''));
    return tests === undefined ? check : { ...check, tests };
  });
}
