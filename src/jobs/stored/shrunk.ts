/** What the commands say about plans that were shrunk. */

import { counted } from '../../base/counted.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { hasGeneratedOperations, operationCountOf } from '../../harness/plan/operations.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { ShrinkResult } from '../../harness/shrink/shrink.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import { UsageError } from '../summary/errors.ts';

/** A plan that has failed alike, and has enough operations to pass after a fix. */
export type Regression = Pick<FinishedRun, 'plan' | 'result'>;

export interface ShrunkRun extends ShrinkResult {
  readonly run: FinishedRun;
  readonly regression?: Regression;
  /** Of the plan as it was, in simulation. */
  readonly first?: RunResult;
}

/** With the result of a run, only the part of the plan counts that was performed. */
export function sizeOf(
  { clients, faults, behaviour, search, cases }: Plan,
  result?: RunResult,
): string {
  if ((search?.path ?? cases?.first) !== undefined) return '1 case';
  if (search !== undefined) return search.cases ? counted(search.cases, 'case') : 'all cases';
  if (behaviour !== undefined) return counted(behaviour.steps.length, 'step');
  const planned = clients.reduce((sum, client) => sum + operationCountOf(client), 0);
  const ended =
    result &&
    Object.values(result.counts).reduce((sum, { ok, fail, info }) => sum + ok + fail + info, 0);
  const injected = Math.min(faults.length, result?.faults.length ?? Infinity);
  if (ended === undefined && hasGeneratedOperations({ clients })) return counted(injected, 'fault');
  // The setup and the final reads still run, and may be what fails.
  const operations =
    planned === 0
      ? 'no generated operations'
      : counted(Math.min(planned, ended ?? planned), 'operation');
  // A run can fail before its first fault, and a shrunk plan may need none.
  return injected === 0 ? operations : `${counted(injected, 'fault')} and ${operations}`;
}

/** `isInterrupted`: by the user, and not by the budget. */
export function describeShrunk(
  plan: Plan,
  shrunk: ShrinkResult & Partial<ShrunkRun>,
  isInterrupted = false,
  first = shrunk.first,
): string {
  const stop = isInterrupted ? 'interrupted' : 'stopped by the budget';
  const end = shrunk.isMinimal ? '' : `, ${stop}`;
  const runs = counted(shrunk.tries, 'run');
  const before = sizeOf(plan, first);
  const after = sizeOf(shrunk.plan, shrunk.run?.result);
  if (before === after && !shrunk.isMinimal) return `still ${before} after ${runs}${end}`;
  return `shrunk from ${before} to ${after} in ${runs}${end}`;
}

export function nothingToShrink({ verdict }: RunResult, where: string): UsageError {
  return new UsageError({
    code: 'nothing-to-shrink',
    what: `The plan does not fail ${where}: its verdict is ${verdict}.`,
    next: 'Name a run that has a violation there.',
  });
}
