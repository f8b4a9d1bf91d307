/**
 * Checks a cache or a replica: a read shows at least what was acknowledged before it began. This is Lamport's regular register,
 * which allows two reads during one write to disagree. It takes time proportional to the size of the history.
 */

import type { Operation } from '../history.ts';
import { checkOptions } from '../options.ts';
import { produced } from '../produced.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { anomaly, doneBy, endOf, isOk, isRefused, nameOf, operationText } from './elements.ts';

export interface FreshReadsOptions {
  /** Kinds of operations; `write` and `read` by default. */
  readonly write?: string;
  readonly read?: string;
}

/**
 * Checks that no read returns a value that an acknowledged write had replaced before the read began. Each key is checked
 * separately, and each write of a key should have a value of its own.
 *
 * @example
 * ```ts
 * import { checkFreshReads, type Operation } from 'umpire/checker';
 * export const check = (operations: readonly Operation[]) =>
 *   checkFreshReads(operations, { write: 'setPrice', read: 'getPrice' });
 * ```
 */
export function checkFreshReads(
  operations: readonly Operation[],
  options: FreshReadsOptions = {},
): CheckResult {
  checkOptions('checkFreshReads', options, { write: 'any', read: 'any' });
  return produced(() => checkAllKeys(operations, options));
}

function checkAllKeys(
  operations: readonly Operation[],
  { write = 'write', read = 'read' }: FreshReadsOptions,
): CheckResult {
  const findings = new Findings();
  const byKey = new Map<string | undefined, { writes: Operation[]; reads: Operation[] }>();
  for (const operation of operations) {
    const own = byKey.get(operation.key) ?? { writes: [], reads: [] };
    byKey.set(operation.key, own);
    if (operation.f === write && !isRefused(operation)) own.writes.push(operation);
    if (operation.f === read && isOk(operation)) own.reads.push(operation);
  }
  let matched = 0;
  for (const { writes, reads } of byKey.values()) matched += checkKey(findings, writes, reads);
  const good = 'Each read showed the writes that were acknowledged before it';
  const result = findings.result('fresh-reads', 'reads', good);
  if (result.verdict !== 'violation' || matched > 0) return result;
  const summary = `no ${read} returned the value of any ${write}: let it return that value alone. ${result.summary}`;
  return { ...result, verdict: 'unknown', isMistake: true, summary, anomalies: [] };
}

/** Returns the number of reads that returned a written value. The operations are in the order of their invocation. */
function checkKey(
  findings: Findings,
  writes: readonly Operation[],
  reads: readonly Operation[],
): number {
  const acknowledged = writes.filter(isOk).sort((a, b) => endOf(a) - endOf(b));
  /** The writes by their values. */
  const writers = new Map<string, Operation[]>();
  for (const one of writes) {
    const name = nameOf(one.invoke.value);
    const same = writers.get(name) ?? [];
    same.push(one);
    writers.set(name, same);
  }
  let matched = 0;
  let next = 0;
  /** Among the writes that were acknowledged before the present read, the one that began last. */
  let newest: Operation | undefined;
  for (const read of reads) {
    for (; next < acknowledged.length; next++) {
      const one = acknowledged[next] as Operation;
      if (endOf(one) > read.invoke.index) break;
      if (one.invoke.index > (newest?.invoke.index ?? -1)) newest = one;
    }
    const name = nameOf(read.completion?.value);
    const sources = writers.get(name) ?? [];
    matched += Math.min(1, sources.length);
    if (newest === undefined) continue;
    findings.looked++;
    const replacedAt = newest.invoke.index;
    const source = sources.findLast((one) => one.invoke.index < endOf(read));
    const mayBeCurrent = (one: Operation): boolean =>
      one.invoke.index < endOf(read) && endOf(one) > replacedAt;
    if (sources.findLast(mayBeCurrent) !== undefined) continue;
    const what = read.key === undefined ? read.f : `${read.f} of ${read.key}`;
    const wording = inClauses(
      `${doneBy(read, what)} returned ${name}`,
      `, although ${operationText(newest)} was acknowledged before it began`,
    );
    findings.add(anomaly('stale-value', wording, ...(source ? [source] : []), newest, read));
  }
  return matched;
}
