/** Judges the operations of each key separately, and merges the results. Jepsen: independent/checker. */

import { counted } from '../../base/counted.ts';
import type { Operation } from '../history.ts';
import { isRecord } from '../models/forms.ts';
import { describeLooked } from '../report.ts';
import { anomalyCounts, type CheckResult, mergeVerdicts } from '../verdict.ts';
import { withLabel } from '../wording.ts';

export type JudgeOperations = (operations: readonly Operation[]) => CheckResult;

const MOST_ANOMALIES = 100;

/** `needsJudging`: a key with such an operation does not pass if the checker found nothing to look at. */
export function judgeByKey(
  operations: readonly Operation[],
  judge: JudgeOperations,
  needsJudging: (operation: Operation) => boolean,
): CheckResult {
  const firstKey = operations[0]?.key;
  if (operations.every(({ key }) => key === firstKey) || spansKeys(operations))
    return judge(operations);
  const groups = new Map<string | undefined, Operation[]>();
  for (const operation of operations) {
    const group = groups.get(operation.key);
    if (group === undefined) groups.set(operation.key, [operation]);
    else group.push(operation);
  }
  const results = [...groups].flatMap(([key, group]) => {
    const result = judge(group);
    const isIdle = result.verdict === 'not-exercised' && !group.some(needsJudging);
    return isIdle ? [] : [withKey(result, key)];
  });
  return results.length === 0 ? judge([]) : merged(results);
}

/** True if some kinds never have a key and the others always, such as one read of all shards. That is one object. */
function spansKeys(operations: readonly Operation[]): boolean {
  const keyless = new Set(operations.filter(({ key }) => key === undefined).map(({ f }) => f));
  return keyless.size > 0 && !operations.some(({ key, f }) => key !== undefined && keyless.has(f));
}

function withKey(result: CheckResult, key: string | undefined): CheckResult {
  if (result.verdict === 'pass') return result;
  const where = key === undefined ? 'without a key' : `key ${key}`;
  const anomalies = result.anomalies.map((one) => ({
    ...one,
    ...withLabel(`${where}: `, one),
    ...(one.example !== undefined && { example: `${where}: ${one.example}` }),
  }));
  return { ...result, summary: `${where}: ${result.summary}`, anomalies };
}

function merged(results: readonly CheckResult[]): CheckResult {
  const verdict = mergeVerdicts(results.map((result) => result.verdict));
  const worst = results.filter((result) => result.verdict === verdict);
  const first = worst[0] as CheckResult;
  const looked = results.reduce((sum, result) => sum + result.looked, 0);
  const findings = totalOf(results.map((result) => result.findings));
  const details = totalOf(results.map((result) => result.details));
  const anomalies = results.flatMap((result) => result.anomalies);
  const hasKinds =
    anomalies.length > MOST_ANOMALIES || results.some(({ kinds }) => kinds !== undefined);
  return {
    ...first,
    looked,
    summary:
      verdict === 'pass'
        ? first.summary.replace(
            /\([^(]*\)$/,
            `(${describeLooked(looked, first.items)} in ${counted(results.length, 'key')})`,
          )
        : `${first.summary} (${worst.length} of ${counted(results.length, 'key')})`,
    anomalies: anomalies.slice(0, MOST_ANOMALIES),
    ...(hasKinds && { kinds: totalOf(results.map(anomalyCounts)) as Record<string, number> }),
    ...(findings === undefined ? {} : { findings: findings as Record<string, number> }),
    ...(details === undefined ? {} : { details }),
  };
}

/** Adds the numbers and joins the lists of the same name. */
function totalOf(all: readonly unknown[]): Record<string, unknown> | undefined {
  let total: Record<string, unknown> | undefined;
  for (const [name, value] of all.filter(isRecord).flatMap((one) => Object.entries(one))) {
    total ??= {};
    const before = total[name];
    if (typeof before === 'number' && typeof value === 'number') total[name] = before + value;
    else if (Array.isArray(before) && Array.isArray(value)) before.push(...value);
    else total[name] = value;
  }
  return total;
}
