/** What the commands say about plans that were shrunk. */

import { counted } from '../../base/counted.ts';
import type { Plan, RunResult } from '../../harness/index.ts';
import { toJson } from '../../harness/plan/plan-hash.ts';
import type { FinishedRun } from '../../harness/runner/context.ts';
import type { ShrinkResult } from '../../harness/shrink/shrink.ts';
import { zooEntries } from '../../systems/zookeeper/zoo.ts';
import { UsageError } from '../errors.ts';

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

/**
 * A file for `test/regressions`. Its test fails until the bug is fixed. A bug of the zoo is put into the file, because its text
 * is known.
 */
export function regressionOf({ zoo = [], ...plan }: Plan, { sentence }: RunResult): string {
  const [first, ...also] = zooEntries(zoo)
    .flatMap((entry) => [entry, ...(entry.also ?? [])])
    .map(({ file, find, replace }) => ({ file, find, replace }));
  const bug = also.length === 0 ? first : { ...first, also };
  return formatRegression({ why: sentence, bug }, plan);
}

/** The plan takes one line, because only programs read it. */
export function formatRegression(description: object, plan: Plan): string {
  return `${toJson(description, 2).slice(0, -2)},\n  "plan": ${toJson(plan)}\n}\n`;
}
