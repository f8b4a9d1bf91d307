/**
 * Combines several checkers into one. Only `pass` is green. A violation is worse than an undecided check, and
 * an undecided check is worse than one that was not exercised. A run without any check does not pass. If a
 * checker itself fails, this says nothing about the system, so its verdict is unknown. Jepsen:
 * checker/compose, check-safe, merge-valid.
 */
import { produced } from './produced.ts';
import {
  type Anomaly,
  type CheckResult,
  type CheckVerdict,
  mergeVerdicts,
  verdicts,
} from './verdict.ts';

/** A function that judges evidence. */
export type Check<Evidence> = (evidence: Evidence) => CheckResult | readonly CheckResult[];

export interface Composed {
  readonly verdict: CheckVerdict;
  readonly results: readonly CheckResult[];
}

/** Combines several checks into one, whose verdict is the worst of theirs. */
export function compose<Evidence>(
  checkers: Readonly<Record<string, Check<Evidence>>>,
): (evidence: Evidence) => Composed {
  return (evidence) => {
    const results = Object.entries(checkers).flatMap(([name, checker]) =>
      checkSafely(name, checker, evidence),
    );
    const verdicts = results.map(({ verdict }) => verdict);
    const verdict = verdicts.length === 0 ? 'not-exercised' : mergeVerdicts(verdicts);
    return produced(() => ({ verdict, results }));
  };
}

/** Returns the checker's results, or `unknown` if the checker threw an error. */
export function checkSafely<Evidence>(
  name: string,
  checker: Check<Evidence>,
  evidence: Evidence,
): readonly CheckResult[] {
  try {
    const results = checker(evidence);
    return (
      Array.isArray(results) ? (results as readonly CheckResult[]) : [results as CheckResult]
    ).map((result) => honest(name, result));
  } catch (error) {
    const why = error instanceof Error ? `${error.name}: ${error.message}` : String(error);
    return [
      {
        checker: name,
        verdict: 'unknown',
        looked: 0,
        items: 'items',
        summary: `the checker crashed: ${why}`,
        anomalies: [],
      },
    ];
  }
}

/** A checker that looked at nothing does not pass. Throws a TypeError if it returned something else than a result. */
function honest(name: string, given: CheckResult): CheckResult {
  if (!verdicts.includes(given?.verdict) || !Array.isArray(given.anomalies)) {
    throw new TypeError(
      'it must return {checker, verdict, looked, items, summary, anomalies}, ' +
        `but returned ${JSON.stringify(given)}`,
    );
  }
  // No compiler has seen the check of a test file, and a missing text must not hide its verdict.
  const loose: Partial<CheckResult> = given;
  const { checker = name, items = 'items', summary = given.verdict, looked = 0 } = loose;
  const anomalies = given.anomalies.map((one: Partial<Anomaly> | string) => ({
    ...{ kind: 'anomaly', message: typeof one === 'string' ? one : summary, entries: [] },
    ...(typeof one === 'string' ? {} : one),
  }));
  const result = { ...given, checker, items, summary, looked, anomalies };
  if (result.verdict !== 'pass' || result.looked > 0) return result;
  return {
    ...result,
    verdict: 'not-exercised',
    summary: `there were no ${result.items} to check`,
  };
}
