/** Answers such as `NaN` go to the checkers. A checker that expects a number cannot read them, and that must not hide them. */

import { checkSafely } from '../../checker/compose.ts';
import { jsonText } from '../../checker/history/values.ts';
import type { HistoryEntry, Operation } from '../../checker/history.ts';
import { Findings } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { garbledAnswers } from '../judge/workload-mistakes.ts';

type Judge = (operations: readonly Operation[]) => readonly CheckResult[];

const isUndecided = (results: readonly CheckResult[]): boolean =>
  results.some(({ verdict }) => verdict === 'unknown');

/** The garbled answers are a violation if the check can decide only without them. */
export function judgeWithGarbled(
  name: string,
  judge: Judge,
  all: readonly Operation[],
): readonly CheckResult[] {
  const results = checkSafely(name, judge, all);
  if (!isUndecided(results)) return results;
  const garbled = garbledAnswers(all.flatMap(({ completion }) => completion ?? []));
  const others = all.filter(({ completion }) => !garbled.has(completion as HistoryEntry));
  if (garbled.size === 0 || isUndecided(checkSafely(name, judge, others))) return results;
  const findings = new Findings();
  findings.looked = all.length;
  for (const { f, value, index, time } of garbled) {
    const message = `${f} returned ${jsonText(value)}, which is not a value that the check can accept`;
    findings.add({ kind: 'garbled-answer', message, entries: [index], time });
  }
  return [{ ...findings.result(name, 'operations', ''), property: 'Garbled answer' }];
}
