/** What the commands say about plans that were shrunk. */

import { counted } from '../../base/counted.ts';
import type { Plan, RunResult } from '../../harness/doors/basics.ts';
import type { ShrinkResult } from '../../harness/doors/judging.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import { UsageError } from '../summary/errors.ts';

export interface ShrunkRun extends ShrinkResult {
  readonly run: FinishedRun;
}

export function sizeOf({ clients, faults, behaviour, search }: Plan): string {
  if (search?.path !== undefined) return '1 case';
  if (search !== undefined) return search.cases ? counted(search.cases, 'case') : 'all cases';
  if (behaviour !== undefined) return counted(behaviour.steps.length, 'step');
  const operations = clients.reduce((sum, { ops }) => sum + ops.length, 0);
  return `${counted(faults.length, 'fault')} and ${counted(operations, 'operation')}`;
}

/** `isInterrupted`: by the user, and not by the budget. */
export function describeShrunk(plan: Plan, shrunk: ShrinkResult, isInterrupted = false): string {
  const stop = isInterrupted ? 'interrupted' : 'stopped by the budget';
  const end = shrunk.isMinimal ? '' : `, ${stop}`;
  const runs = counted(shrunk.tries, 'run');
  return `shrunk from ${sizeOf(plan)} to ${sizeOf(shrunk.plan)} in ${runs}${end}`;
}

export function nothingToShrink({ verdict }: RunResult, where: string): UsageError {
  return new UsageError({
    code: 'nothing-to-shrink',
    what: `The plan does not fail ${where}: it ends as ${verdict}.`,
    next: 'Name a run that violates there.',
  });
}
