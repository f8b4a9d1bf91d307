/** Gives each property one verdict from all runs of a job. */

import { propertyOfCheck } from '../checker/properties.ts';
import { type CheckResult, isWorse } from '../checker/verdict.ts';
import type { RunResult } from '../harness/interfaces/result.ts';
import type { FailureGroup } from '../harness/judge/failure-groups.ts';

/** `count` is the number of runs with this verdict. The sentence and the command are those of the first. */
export type PropertyVerdict = Pick<FailureGroup, 'property' | 'verdict' | 'count' | 'sentence'> & {
  readonly command?: string | undefined;
};

type Finding = Omit<PropertyVerdict, 'count'>;

/**
 * The groups of failed runs come first. A run belongs only to the group of its cause, but the other properties that it broke fail
 * too. One run that exercises a property makes up for those that do not.
 */
export function propertyVerdicts(
  results: readonly RunResult[],
  failures: readonly FailureGroup[],
): PropertyVerdict[] {
  const all = new Map<string, PropertyVerdict>();
  for (const { checks, replay } of results) {
    const own = new Map<string, Finding>();
    for (const one of checks.flatMap((check) => findingsOf(check, replay[0])))
      if (outranks(one, own.get(one.property))) own.set(one.property, one);
    for (const [property, one] of own) {
      const known = all.get(property);
      if (outranks(one, known)) all.set(property, { ...one, count: 1 });
      else if (known?.verdict === one.verdict)
        all.set(property, { ...known, count: known.count + 1 });
    }
  }
  for (const { property } of failures) all.delete(property);
  const others = [...all.values()].sort((a, b) => (a.property < b.property ? -1 : 1));
  return [...failures, ...others];
}

function outranks({ verdict }: Finding, other: Finding | undefined): boolean {
  if (other === undefined) return true;
  if (verdict === 'not-exercised') return false;
  return other.verdict === 'not-exercised' || isWorse(verdict, other.verdict);
}

function findingsOf(check: CheckResult, command: string | undefined): Finding[] {
  const { verdict, anomalies, summary } = check;
  const property = propertyOfCheck(check);
  if (verdict === 'pass') return [{ property, verdict, sentence: check.promise ?? summary }];
  if (verdict !== 'violation' || anomalies.length === 0)
    return [{ property, verdict, sentence: summary, command }];
  return anomalies.map((anomaly) => {
    return {
      property: propertyOfCheck(check, anomaly),
      verdict,
      sentence: anomaly.message,
      command,
    };
  });
}
