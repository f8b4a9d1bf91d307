/** Judges a stored run with today's checkers, which may ask for operations that its version did not have. */

import { isThisVersion } from '../../../build/umpire-version.ts';
import type { Checker } from '../../../checker/checker.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { Evidence } from '../../../harness/evidence.ts';
import { type Judgement, judge } from '../../../harness/judge/judge.ts';
import type { Workload } from '../../../harness/workload.ts';
import type { StoredRun } from '../../../pipeline/stored/stored-run.ts';

/**
 * A run that passed does not owe operations and checks that were added after it. The sentence and the reasons name them. A new
 * checker that finds something to look at judges like every other.
 */
export function judgeAgain({ plan, result, recording }: StoredRun, workload: Workload): Judgement {
  if (result.verdict !== 'pass' || isThisVersion(result.umpireVersion)) {
    return judge(plan, workload, recording, Date.now);
  }
  const planned = new Set(plan.clients.flatMap(({ ops }) => ops.map(({ f }) => f)));
  const isOwed = (kind: string): boolean =>
    planned.has(kind) || result.goals.some(({ name }) => name === `operation ${kind} succeeded`);
  const unjudged = new Map<string, string>(
    workload.owedKinds
      .filter((kind) => !isOwed(kind))
      .map((kind) => [`operation ${kind}`, 'the plan has no such operation']),
  );
  const isJudged = ({ checker, verdict, summary }: CheckResult): boolean => {
    const isNew = !result.checks.some((earlier) => earlier.checker === checker);
    if (!isNew || verdict !== 'not-exercised') return true;
    unjudged.set(`checker ${checker}`, summary);
    return false;
  };
  const whereAble = (checker: Checker<Evidence>): Checker<Evidence> => ({
    ...checker,
    check: (evidence) => checker.check(evidence).filter(isJudged),
  });
  const { system } = workload;
  const ofThatVersion: Workload = {
    ...workload,
    owedKinds: workload.owedKinds.filter(isOwed),
    checkers: workload.checkers.map(whereAble),
    system: {
      ...system,
      causes: system.causes.map(whereAble),
      checkers: system.checkers.map(whereAble),
    },
  };
  const judged = judge(plan, ofThatVersion, recording, Date.now);
  if (unjudged.size === 0) return judged;
  const notes = [...unjudged].map(
    ([name, why]) => `not judged: ${name} is newer than this run: ${why}`,
  );
  const limit = judged.verdict === 'pass' ? ` Not judged: ${[...unjudged.keys()].join(', ')}.` : '';
  return { ...judged, sentence: judged.sentence + limit, reasons: [...judged.reasons, ...notes] };
}
