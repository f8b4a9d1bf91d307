/**
 * Every value that was put in must come out, in any order. `dequeue` returns one value, `drain` a list of all
 * remaining values. Every acknowledged value must come out, and no value may come out that was never put in.
 * If a value comes out more often than it went in, it is counted, as Jepsen does. With `isOnce` it is a
 * violation. Jepsen: checker/total-queue.
 *
 * A dequeue without an answer may have removed a value that no client got. So as many acknowledged values may be missing
 * as there are such dequeues, unless the queue promises to deliver these values again. Only `isRedelivered` can decide that.
 * If the queue was not drained at the end, it may still hold the missing values, and the verdict is left open.
 */

import { counted, formatCount } from '../../base/counted.ts';
import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { checkOptions, FLAG } from '../options.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import {
  anomaly,
  duplicate,
  endOf,
  factsOf,
  isOk,
  isRefused,
  listOf,
  nameOf,
  operationText,
} from './elements.ts';

export interface TotalQueueOptions {
  /** True if a value may come out only once. */
  readonly isOnce?: boolean;
  /** True if the queue delivers a value again when its dequeue got no answer. Without it, such a missing value gives `unknown`. */
  readonly isRedelivered?: boolean;
}

interface Flow {
  attempts: number;
  acknowledged: number;
  out: number;
  /** The first enqueue that may have happened, and the last acknowledged one. */
  firstPut: Operation | undefined;
  put: Operation | undefined;
  /** The last operation that took the value, and the one that ended first. */
  taken: Operation | undefined;
  firstTaken: Operation | undefined;
}

/** Checks that every acknowledged value comes out of a queue, in any order, and none that was not put in. */
export function checkTotalQueue(
  operations: readonly Operation[],
  options: TotalQueueOptions = {},
): CheckResult {
  checkOptions('checkTotalQueue', options, { isOnce: FLAG, isRedelivered: FLAG });
  return admit('total-queue', operations, (own) => judgeTotalQueue(own, options));
}

function judgeTotalQueue(
  operations: readonly Operation[],
  { isOnce = false, isRedelivered }: TotalQueueOptions = {},
): CheckResult {
  const findings = new Findings();
  const flows = new Map<string, Flow>();
  const flowOf = (value: unknown): Flow => {
    const name = nameOf(value);
    let flow = flows.get(name);
    if (flow === undefined) {
      flow = {
        attempts: 0,
        acknowledged: 0,
        out: 0,
        firstPut: undefined,
        put: undefined,
        taken: undefined,
        firstTaken: undefined,
      };
      flows.set(name, flow);
    }
    return flow;
  };
  const unanswered = { dequeue: 0, drain: 0 };
  for (const operation of operations) {
    if (operation.f === 'enqueue' && !isRefused(operation)) {
      const flow = flowOf(operation.invoke.value);
      flow.attempts++;
      if (isOk(operation)) flow.acknowledged++;
      flow.firstPut ??= operation;
      if (isOk(operation)) flow.put = operation;
    }
    if (operation.f !== 'dequeue' && operation.f !== 'drain') continue;
    if (!isOk(operation)) {
      if (!isRefused(operation)) unanswered[operation.f]++;
      continue;
    }
    const value = operation.completion?.value;
    for (const out of operation.f === 'drain' ? listOf(value) : isEmpty(value) ? [] : [value]) {
      const flow = flowOf(out);
      flow.out++;
      flow.taken = operation;
      if (endOf(operation) <= endOf(flow.firstTaken ?? operation)) flow.firstTaken = operation;
    }
  }
  const excuses = isRedelivered ? { dequeue: 0, drain: 0 } : unanswered;
  const all = [...flows.values()];
  judgeMissing(findings, all, excuses, isLeftUndrained(operations, all));
  const missing = all.reduce((sum, flow) => sum + missingOf(flow), 0);
  if (isRedelivered === undefined && missing > 0 && missing <= unanswered.dequeue) {
    findings.leaveOpen(
      `dequeues without a response may have taken the ${counted(missing, 'missing value')}. Set \`isRedelivered\` to true if the queue must deliver such a value again, and otherwise to false`,
    );
  }
  for (const [name, flow] of flows) judgeFlow(findings, name, flow, isOnce);
  return findings.result('total-queue', 'attempted values', 'Every acknowledged value came out');
}

/** An empty queue may answer a dequeue with null, or with nothing. */
const isEmpty = (value: unknown): boolean => value === undefined || value === null;

/** True if the queue may still hold values: its final drains failed, or it was never empty after a missing value went in. */
function isLeftUndrained(operations: readonly Operation[], flows: readonly Flow[]): boolean {
  const isEmptying = (one: Operation): boolean =>
    isOk(one) && (one.f === 'drain' || (one.f === 'dequeue' && isEmpty(one.completion?.value)));
  const lastPut = operations.findLastIndex((one) => one.f === 'enqueue' && !isRefused(one));
  const drains = operations.slice(lastPut + 1).filter(({ f }) => f === 'drain');
  if (drains.length > 0) return !drains.some(isOk);
  // As in Jepsen, a history that no plan has made counts as drained.
  if (operations[0]?.invoke.op === undefined) return false;
  const emptied = operations.findLast(isEmptying)?.invoke.index ?? -1;
  return flows.every((flow) => missingOf(flow) === 0 || endOf(flow.put as Operation) > emptied);
}

/** Equal values count one by one. */
const missingOf = ({ acknowledged, out }: Flow): number => Math.max(0, acknowledged - out);

/** `unanswered` counts the operations without an answer that may have taken the missing values. */
function judgeMissing(
  findings: Findings,
  flows: readonly Flow[],
  unanswered: { readonly dequeue: number; readonly drain: number },
  isUndrained: boolean,
): void {
  const missing = flows.reduce((sum, flow) => sum + missingOf(flow), 0);
  if (missing <= unanswered.dequeue) {
    if (missing > 0) findings.count('values taken without an answer', missing);
    return;
  }
  if (unanswered.drain > 0) {
    findings.leaveOpen(`a drain without a response may have taken ${formatCount(missing)} values`);
    return;
  }
  if (isUndrained) {
    findings.leaveOpen(
      `no final drain succeeded, so the queue may still hold ${formatCount(missing)} values`,
    );
    return;
  }
  const all = flows.reduce((sum, flow) => sum + flow.acknowledged, 0);
  const entries = flows.flatMap((flow) =>
    flow.put !== undefined && missingOf(flow) > 0 ? [endOf(flow.put)] : [],
  );
  findings.noteLoss(entries, all, { lost: missing - unanswered.dequeue });
  const but =
    unanswered.dequeue === 0
      ? ''
      : `, and dequeues without a response explain only ${unanswered.dequeue}`;
  for (const flow of flows) {
    const { put, acknowledged, out } = flow;
    if (put === undefined || missingOf(flow) === 0) continue;
    const fate =
      acknowledged === 1
        ? ' and never came out'
        : `, and of ${formatCount(acknowledged)} equal values ${out} came out`;
    const wording = inClauses(
      `${operationText(put)} was acknowledged${fate}`,
      `; ${formatCount(missing)} of ${formatCount(all)} values are missing`,
      but,
    );
    findings.add({ ...factsOf(put), kind: 'value-lost', ...wording });
  }
}

function judgeFlow(findings: Findings, name: string, flow: Flow, isOnce: boolean): void {
  const { attempts, acknowledged, out, firstPut, taken, firstTaken } = flow;
  findings.looked++;
  if (firstPut === undefined && taken !== undefined) {
    const message = `${operationText(taken)} took ${name}, which was not put in`;
    findings.add({ ...factsOf(taken), kind: 'value-from-nowhere', message });
    return;
  }
  if (
    firstPut !== undefined &&
    firstTaken !== undefined &&
    endOf(firstTaken) < firstPut.invoke.index
  ) {
    const message = `${operationText(firstTaken)} took ${name} before ${operationText(firstPut)} began`;
    findings.add(anomaly('value-from-nowhere', message, firstPut, firstTaken));
  }
  if (out > acknowledged && out <= attempts) findings.count('values recovered', out - acknowledged);
  if (out <= attempts || taken === undefined) return;
  if (isOnce) {
    const message = `${name} came out ${out} times, last by ${operationText(taken)}`;
    findings.add(duplicate('value-twice', message, firstPut, firstTaken ?? taken, taken));
  } else {
    findings.count('values duplicated', out - attempts);
  }
}
