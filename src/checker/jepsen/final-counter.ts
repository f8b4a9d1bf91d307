/**
 * A counter that only has to be right in the end. Each final read must be the sum of all acknowledged adds and of some
 * of the adds without an answer. Earlier reads may return anything. Maelstrom: workloads g-counter and pn-counter.
 */

import type { Operation } from '../history.ts';
import { admit } from '../input/admit.ts';
import { checkOptions } from '../options.ts';
import { Findings } from '../report.ts';
import type { CheckResult } from '../verdict.ts';
import { inClauses } from '../wording.ts';
import { factsOf, isOk, isRefused, nameOf, operationText } from './elements.ts';
import { answeredFinalReads, isMarkedFinal, nodeNameOf } from './final-reads.ts';
import { reachableSums, type Sums } from './reachable-sums.ts';

export interface FinalCounterOptions {
  /**
   * True for reads that begin when all adds have arrived everywhere. Default: the reads that the history marks as
   * final. If it marks none: the last read of each process, if no add was invoked or answered after it had begun.
   */
  readonly isFinal?: (read: Operation) => boolean;
}

export interface FinalCounterDetails {
  /** Sum of the acknowledged adds. Above 2^53 it is rounded here, but not in the verdict or its message. */
  readonly certain: number;
  /** Number of adds without an answer. */
  readonly unanswered: number;
}

/** Adds may be negative. */
export function checkPnCounter(
  operations: readonly Operation[],
  options: FinalCounterOptions = {},
): CheckResult {
  return admit('pn-counter', operations, (own) => checkFinalCounter('pn-counter', own, options));
}

/** Leaves the verdict open if an add is negative. */
export function checkGCounter(
  operations: readonly Operation[],
  options: FinalCounterOptions = {},
): CheckResult {
  return admit('g-counter', operations, (own) => checkFinalCounter('g-counter', own, options));
}

function checkFinalCounter(
  name: 'g-counter' | 'pn-counter',
  operations: readonly Operation[],
  options: FinalCounterOptions,
): CheckResult {
  checkOptions('a counter checker', options, { isFinal: 'any' });
  const { isFinal } = options;
  const findings = new Findings();
  const adds = operations.filter((operation) => operation.f === 'add' && !isRefused(operation));
  const amountOf = ({ invoke }: Operation): bigint => BigInt(invoke.value as number | bigint);
  const certain = adds.filter(isOk).reduce((sum, add) => sum + amountOf(add), 0n);
  const possible = adds.filter((add) => !isOk(add)).map(amountOf);
  const sums = reachableSums(certain, possible);
  const values = new Set<string>();
  const reads = operations.filter(({ f }) => f === 'read');
  const finalReads =
    isFinal === undefined && reads.some(isMarkedFinal)
      ? answeredFinalReads(findings, reads.filter(isMarkedFinal))
      : reads.filter(isOk).filter(isFinal ?? finalReadsOf(operations));
  for (const read of finalReads) {
    findings.looked++;
    const value = read.completion?.value;
    values.add(nameOf(value));
    const answer = sums.has(value);
    if (answer === true) continue;
    const node = nodeNameOf(read);
    const where = node === undefined ? '' : ` from node ${node}`;
    const text = `${operationText(read)} got ${nameOf(value)}${where}`;
    if (answer === undefined) {
      findings.leaveOpen(`${text}; too many sums are possible to compute them all`);
      continue;
    }
    const wording = inClauses(text, `; ${possibleText(certain, possible.length, sums)}`);
    findings.add({ ...factsOf(read), kind: 'impossible-sum', ...wording });
  }
  if (values.size > 1) findings.count('different final values', values.size);
  const details: FinalCounterDetails = { certain: Number(certain), unanswered: possible.length };
  return findings.result(name, 'final reads', 'Every final read is a possible sum', details);
}

/** `the acknowledged adds sum to 10, and with the add that got no response, the sum may be 10 or 12` */
function possibleText(certain: bigint, unanswered: number, sums: Sums): string {
  const acknowledged = `the acknowledged adds sum to ${certain}`;
  if (unanswered === 0) return acknowledged;
  const adds = unanswered === 1 ? 'the add' : `some of the ${unanswered} adds`;
  return `${acknowledged}, and with ${adds} that got no response, the sum may be ${sums.text()}`;
}

function finalReadsOf(operations: readonly Operation[]): (read: Operation) => boolean {
  let lastAdd = -1;
  const lastRead = new Map<number, Operation>();
  for (const operation of operations) {
    const { f, process, invoke, completion } = operation;
    if (f === 'read') lastRead.set(process, operation);
    if (f !== 'add') continue;
    const isAnswered = completion !== undefined && completion.type !== 'info';
    lastAdd = Math.max(lastAdd, isAnswered ? completion.index : invoke.index);
  }
  return (read) => lastRead.get(read.process) === read && read.invoke.index > lastAdd;
}
