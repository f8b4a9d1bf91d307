/** Reports the outcome of a plan's search. */

import { counted } from '../../base/counted.ts';
import type { Checker } from '../../checker/checker.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import type { RunResult } from '../interfaces/result.ts';
import type { PlanSearch } from '../plan/plan.ts';

export const searchChecker: Checker<Evidence> = {
  name: 'search',
  promise: 'every case of a search ends as its oracle requires',
  layer: 'contract',
  check: (evidence) =>
    factsOf(evidence)
      .notes('search')
      .map(({ value: { property, cases, failure }, index }) => {
        const asked = evidence.plan.search as PlanSearch;
        const result = { checker: 'search', property, looked: cases, items: 'cases' };
        if (failure === undefined) {
          const all = (asked.cases ?? asked.path) === undefined ? 'all ' : '';
          const summary = `${all}${counted(cases, 'case')} of the search ${asked.name} passed`;
          return { ...result, verdict: 'pass', summary, anomalies: [] };
        }
        const wording = inClauses(failure.replace(/\.$/, ''), ` (search ${asked.name})`);
        const anomalies = [{ kind: 'case-failed', ...wording, entries: [index] }];
        return { ...result, verdict: 'violation', summary: wording.message, anomalies };
      }),
};

/** Returns undefined for a run that is no search. Each case has its own servers and faults, so those of the result say nothing. */
export function searchNameOf({ checks, nemesis }: RunResult): string | undefined {
  // A user's checker may have the same name, but it belongs to the application.
  const isSearch = checks.some(
    ({ checker, layer }) => checker === searchChecker.name && layer === searchChecker.layer,
  );
  return isSearch ? nemesis[0] : undefined;
}
