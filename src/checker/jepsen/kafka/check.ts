/**
 * A log for each key, as Kafka and Redpanda have them: a record gets the next offset of its key, and consumers read
 * the records in the order of their offsets. Offsets may have gaps, as transactions leave them. Jepsen: tests/kafka.
 * Maelstrom: workload kafka.
 *
 * At the end a consumer has to read every log from its beginning. Otherwise the verdict is `unknown` if a record is
 * missing that a poll without a response may have returned.
 */

import { counted, formatCount } from '../../../base/counted.ts';
import type { Operation } from '../../history.ts';
import { admit } from '../../input/admit.ts';
import { checkOptions, FLAG } from '../../options.ts';
import { Findings } from '../../report.ts';
import type { Anomaly, CheckResult } from '../../verdict.ts';
import { endOf, isOk, isRefused } from '../elements.ts';
import { answeredFinalReads, isMarkedFinal } from '../final-reads.ts';
import { judgeCommitted } from './committed.ts';
import { judgeFinalPolls } from './final-polls.ts';
import { Log, type LostRecord, type Missing } from './log.ts';
import {
  isPlainPoll,
  type LogOperation,
  logOperationOf,
  logOperationsIn,
  MalformedValue,
} from './operations.ts';
import { Consumers, judgeSends } from './order.ts';
import { judgeIsolation } from './transactions.ts';

export interface KafkaOptions {
  /**
   * True if an acknowledged record that no poll returned is a violation, also at the end of a log. Default: true if
   * the history marks polls as final.
   */
  readonly isReadToEnd?: boolean;
}

/** Checks the sends and polls of logs with offsets, as Kafka has them. */
export function checkKafka(
  operations: readonly Operation[],
  options: KafkaOptions = {},
): CheckResult {
  checkOptions('checkKafka', options, { isReadToEnd: FLAG });
  return admit('kafka', operations, (own) => judgeKafka(own, options));
}

function judgeKafka(operations: readonly Operation[], options: KafkaOptions = {}): CheckResult {
  const findings = new Findings();
  let unseen = 0;
  try {
    unseen = judge(findings, operations, options);
  } catch (thrown) {
    if (!(thrown instanceof MalformedValue)) throw thrown;
    findings.leaveOpen(thrown.message);
  }
  const good =
    unseen === 0
      ? 'Every log has one order and lost nothing'
      : `Every log has one order as far as it was polled; ${formatCount(unseen)} later records were not polled, and isReadToEnd would require them`;
  return findings.result('kafka', 'polled records', good);
}

/** Returns the number of acknowledged records after the last polled ones. */
function judge(
  findings: Findings,
  operations: readonly Operation[],
  options: KafkaOptions,
): number {
  const { logs, uncertain, mixed, finalPolls, hasUnansweredPolls, sent, polled } = new Survey(
    operations,
  );
  const committed = commitPolled(uncertain, logs);
  for (const log of logs.values()) log.sort();
  const answered = answeredFinalReads(
    findings,
    finalPolls.map(({ operation }) => operation),
  );
  const isEndRefused = finalPolls.length > 0 && answered.length === 0;
  const isReadToEnd = (options.isReadToEnd ?? finalPolls.length > 0) && !isEndRefused;
  const polls = judgePolls(operations, logs);
  const neverPolled: LostRecord[] = [];
  const perhapsLost: Missing[] = [];
  let unseen = 0;
  // The cause comes first. Consumers also stumble over records that contradict one another.
  for (const log of logs.values()) for (const one of log.contradictions()) findings.add(one);
  for (const log of logs.values()) {
    for (const missing of log.lost(hasUnansweredPolls || isEndRefused)) {
      if (missing.isCertain || isReadToEnd) {
        findings.add(missing.anomaly);
        neverPolled.push(missing.record);
      } else perhapsLost.push(missing);
    }
  }
  for (const one of judgeIsolation(mixed, logs)) findings.add(one);
  const senders = operations.filter(
    (one) => !isPlainPoll(one) && (isOk(one) || committed.has(one)),
  );
  for (const one of judgeSends(logOperationsIn(senders), logs)) findings.add(one);
  for (const one of polls) findings.add(one);
  for (const one of judgeCommitted(operations)) findings.add(one);
  const atEnd = isReadToEnd ? [...judgeFinalPolls(finalPolls, logs)] : [];
  for (const { anomaly } of atEnd) findings.add(anomaly);
  for (const log of logs.values()) {
    for (const one of log.unseen()) {
      unseen++;
      if (!isReadToEnd) continue;
      findings.add(one.anomaly);
      neverPolled.push(one.record);
    }
  }
  const lost = acknowledgementsOf([...neverPolled, ...atEnd.flatMap(({ records }) => records)]);
  findings.noteLoss(lost, sent, {
    isPartial: answered.length > 1 && lost.length > acknowledgementsOf(neverPolled).length,
  });
  if (unseen > 0) findings.count('acknowledged records after the last polled one', unseen);
  const [first] = perhapsLost;
  if (first !== undefined) {
    const others =
      perhapsLost.length === 1 ? '' : ` (and ${counted(perhapsLost.length - 1, 'more record')})`;
    const why = `a poll without a response may have returned it${others}`;
    findings.leaveOpen(`${first.anomaly.message}; ${why}`);
  }
  findings.looked = polled;
  return unseen;
}

/** One for each record, although several rules may have found it missing. */
function acknowledgementsOf(records: readonly LostRecord[]): readonly number[] {
  const entries = records
    .filter(({ send }) => isOk(send))
    .map(({ key, name, send }) => [`${endOf(send)} ${key} ${name}`, endOf(send)] as const);
  return [...new Map(entries).values()];
}

/** What the first pass over the operations finds. */
class Survey {
  readonly logs = new Map<string, Log>();
  /** The operations without an answer that send. */
  readonly uncertain: LogOperation[] = [];
  /** The operations that both send and poll. */
  readonly mixed: LogOperation[] = [];
  readonly finalPolls: LogOperation[] = [];
  hasUnansweredPolls = false;
  // Numbers of acknowledged and of polled records.
  sent = 0;
  polled = 0;

  constructor(operations: readonly Operation[]) {
    for (const one of logOperationsIn(operations)) this.#add(one);
  }

  #add(one: LogOperation): void {
    const { operation, sends, polls } = one;
    for (const record of sends) this.#logOf(record.key).addSent(record, operation);
    for (const { records } of polls) {
      for (const record of records) this.#logOf(record.key).addPolled(record, operation);
      this.polled += records.length;
    }
    if (isOk(operation)) this.sent += sends.length;
    const isUncertain = !isOk(operation) && !isRefused(operation);
    if (isUncertain && sends.length > 0) this.uncertain.push(one);
    if (polls.length === 0) return;
    this.hasUnansweredPolls ||= isUncertain;
    if (sends.length > 0) this.mixed.push(one);
    if (isMarkedFinal(operation)) this.finalPolls.push(one);
  }

  #logOf(key: string): Log {
    return this.logs.getOrInsertComputed(key, () => new Log(key));
  }
}

/**
 * An operation without an answer has committed all its sends if a poll returned one of them. Notes that in the logs,
 * and returns those of the operations that have committed.
 */
function commitPolled(
  uncertain: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
): ReadonlySet<Operation> {
  const committed = uncertain.filter(({ sends }) =>
    sends.some((record) => logs.get(record.key)?.needsEverySend(record)),
  );
  for (const { operation, sends } of committed) {
    for (const record of sends) logs.get(record.key)?.commit(record, operation);
  }
  return new Set(committed.map(({ operation }) => operation));
}

function judgePolls(
  operations: readonly Operation[],
  logs: ReadonlyMap<string, Log>,
): readonly Anomaly[] {
  const consumers = new Consumers(logs);
  for (const operation of operations) {
    const isAssigned = operation.f === 'assign' || operation.f === 'subscribe';
    if (isAssigned && isOk(operation)) consumers.assign(operation);
    const polled = logOperationOf(operation);
    if (polled !== undefined) consumers.poll(polled);
  }
  return consumers.anomalies;
}
