/** Judges a stored run with today's checkers, which may ask for operations that its version did not have. */

import { isThisVersion } from '../../build/umpire-version.ts';
import type { Checker } from '../../checker/checker.ts';
import { checkSafely } from '../../checker/compose.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Evidence } from '../../harness/interfaces/evidence.ts';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { WorkloadGoal } from '../../harness/interfaces/workload.ts';
import { mustSucceed, requiredKinds } from '../../harness/interfaces/workload-goals.ts';
import { operationGoal } from '../../harness/judge/goals.ts';
import { type Judgement, judge } from '../../harness/judge/judge.ts';
import { plannedKinds } from '../../harness/plan/operations.ts';
import type { StoredRun } from '../stored/stored-run.ts';
import { unjudgedFinding } from '../summary/unjudged.ts';
import { TimeBudget } from './time-budget.ts';

/**
 * A run that passed need not have the operations and checks that were added after it. The sentence and the reasons name them. A new
 * checker that finds something to look at judges like every other. All checkers share the budget.
 */
export function judgeAgain(
  { plan, result, recording }: StoredRun,
  workload: Runnable,
  budgetMs: number,
): Judgement {
  const mayLack = result.verdict === 'pass' && !isThisVersion(result.umpireVersion);
  const planned = plannedKinds(plan);
  const isRequired = (f: string): boolean =>
    !mayLack || planned.has(f) || result.goals.some(({ name }) => name === operationGoal(f));
  const unjudged = new Map<string, string>(
    requiredKinds(workload)
      .filter((kind) => !isRequired(kind))
      .map((kind) => [`operation ${kind}`, 'the plan has no such operation']),
  );
  const isJudged = ({ checker, verdict, summary }: CheckResult): boolean => {
    const isNew = mayLack && !result.checks.some((earlier) => earlier.checker === checker);
    if (!isNew || verdict !== 'not-exercised') return true;
    unjudged.set(`checker ${checker}`, summary);
    return false;
  };
  const budget = new TimeBudget(budgetMs);
  const limited = (checker: Checker<Evidence>): Checker<Evidence> => ({
    ...checker,
    check(evidence) {
      const check = () => checkSafely(checker.name, () => checker.check(evidence), evidence);
      return budget.limit(checker.name, check).filter(isJudged);
    },
  });
  const system = {
    ...workload.system,
    observers: workload.system.observers.map(({ causes = [], checkers = [], ...observer }) => ({
      ...observer,
      causes: causes.map(limited),
      checkers: checkers.map(limited),
    })),
  };
  const relaxed = (goal: WorkloadGoal): WorkloadGoal =>
    goal.kind === 'success' ? mustSucceed(...goal.operations.filter(isRequired)) : goal;
  const ofThatVersion: Runnable =
    workload.kind === undefined
      ? {
          ...workload,
          system,
          checkers: workload.checkers.map(limited),
          goals: workload.goals.map(relaxed),
        }
      : { ...workload, system };
  const judged = judge(plan, ofThatVersion, recording, Date.now);
  const lost = judged.verdict === 'pass' ? unjudgedFinding(result, [judged]) : undefined;
  if (lost !== undefined)
    return { ...judged, verdict: 'not-exercised', sentence: lost, reasons: [lost] };
  if (unjudged.size === 0) return judged;
  const notes = [...unjudged].map(
    ([name, why]) => `not checked: ${name} is newer than this run: ${why}`,
  );
  const limit =
    judged.verdict === 'pass' ? ` Not checked: ${[...unjudged.keys()].join(', ')}.` : '';
  return { ...judged, sentence: judged.sentence + limit, reasons: [...judged.reasons, ...notes] };
}
