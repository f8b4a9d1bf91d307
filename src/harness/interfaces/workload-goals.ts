/** Builds and reads the list of a workload's goals. */

import { plannedKinds } from '../plan/operations.ts';
import type { Plan } from '../plan/plan.ts';
import type { Evidence } from './evidence.ts';
import type { Goal } from './result.ts';
import { asWorkload, type Runnable } from './runnable.ts';
import type { WorkloadGoal } from './workload.ts';

type GoalOfKind<Kind> = Extract<WorkloadGoal, { readonly kind: Kind }>;

/** A run in which one of these kinds of operations never succeeds is not exercised. */
export function mustSucceed(...operations: readonly string[]): WorkloadGoal {
  return { kind: 'success', operations };
}

/** At least one run of a job has to have this situation in its history. */
export function inSomeRun(name: string, countIn: GoalOfKind<'sometimes'>['countIn']): WorkloadGoal {
  return { kind: 'sometimes', name, countIn };
}

export function goalsOfKind<Kind extends WorkloadGoal['kind']>(
  runnable: Runnable,
  kind: Kind,
): readonly GoalOfKind<Kind>[] {
  const goals = asWorkload(runnable)?.goals ?? [];
  return goals.filter((goal): goal is GoalOfKind<Kind> => goal.kind === kind);
}

/** The kinds of operations that must each succeed in a run of this plan. Without a plan, those that every run requires. */
export function requiredKinds(runnable: Runnable, plan?: Plan): readonly string[] {
  const named = goalsOfKind(runnable, 'success').flatMap(({ operations }) => operations);
  if (plan === undefined || goalsOfKind(runnable, 'planned-success').length === 0) return named;
  return [...new Set([...named, ...plannedKinds(plan)])];
}

export function derivedGoals(runnable: Runnable, evidence: Evidence): readonly Goal[] {
  return goalsOfKind(runnable, 'derived').flatMap((goal) => goal.goalsIn(evidence));
}
