/**
 * A log for each key, as Kafka and Redpanda have them: a record gets the next offset of its key, and consumers read
 * the records in the order of their offsets. Offsets may have gaps, as transactions leave them. Jepsen: tests/kafka.
 * Maelstrom: workload kafka.
 *
 * At the end a consumer has to read every log from its beginning. Otherwise the verdict is `unknown` if a record is
 * missing that a poll without an answer may have returned.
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
import { type LogOperation, logOperationOf, MalformedValue } from './operations.ts';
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
  const found = operations.map(logOperationOf);
  const known = found.filter((operation) => operation !== undefined);
  const logs = logsOf(known);
  const committed = commitPolled(known, logs);
  for (const log of logs.values()) log.sort();
  const finalPolls = known.filter((one) => one.polls.length > 0 && isMarkedFinal(one.operation));
  const answered = answeredFinalReads(
    findings,
    finalPolls.map(({ operation }) => operation),
  );
  const isEndRefused = finalPolls.length > 0 && answered.length === 0;
  const isReadToEnd = (options.isReadToEnd ?? finalPolls.length > 0) && !isEndRefused;
  const polls = judgePolls(operations, found, logs);
  const hasUnansweredPolls = known.some(
    ({ operation, polls }) => polls.length > 0 && !isOk(operation) && !isRefused(operation),
  );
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
  for (const one of judgeIsolation(known, logs)) findings.add(one);
  for (const one of judgeSends(committed, logs)) findings.add(one);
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
  const sent = known.reduce(
    (sum, { operation, sends }) => sum + (isOk(operation) ? sends.length : 0),
    0,
  );
  findings.noteLoss(lost, sent, {
    isPartial: answered.length > 1 && lost.length > acknowledgementsOf(neverPolled).length,
  });
  if (unseen > 0) findings.count('acknowledged records after the last polled one', unseen);
  const [first] = perhapsLost;
  if (first !== undefined) {
    const others =
      perhapsLost.length === 1 ? '' : ` (and ${counted(perhapsLost.length - 1, 'more record')})`;
    const why = `a poll without an answer may have returned it${others}`;
    findings.leaveOpen(`${first.anomaly.message}; ${why}`);
  }
  findings.looked = known.reduce(
    (sum, { polls }) => sum + polls.reduce((records, poll) => records + poll.records.length, 0),
    0,
  );
  return unseen;
}

/** One for each record, although several rules may have found it missing. */
function acknowledgementsOf(records: readonly LostRecord[]): readonly number[] {
  const entries = records
    .filter(({ send }) => isOk(send))
    .map(({ key, name, send }) => [`${endOf(send)} ${key} ${name}`, endOf(send)] as const);
  return [...new Map(entries).values()];
}

function logsOf(operations: readonly LogOperation[]): ReadonlyMap<string, Log> {
  const logs = new Map<string, Log>();
  const logOf = (key: string): Log => {
    let log = logs.get(key);
    if (log === undefined) {
      log = new Log(key);
      logs.set(key, log);
    }
    return log;
  };
  for (const { operation, sends, polls } of operations) {
    for (const record of sends) logOf(record.key).addSent(record, operation);
    for (const { records } of polls) {
      for (const record of records) logOf(record.key).addPolled(record, operation);
    }
  }
  return logs;
}

/**
 * An operation without an answer has committed all its sends if a poll returned one of them. Notes that in the logs,
 * and returns all operations that have committed.
 */
function commitPolled(
  operations: readonly LogOperation[],
  logs: ReadonlyMap<string, Log>,
): readonly LogOperation[] {
  const committed = operations.filter(
    ({ operation, sends }) =>
      isOk(operation) ||
      (!isRefused(operation) &&
        sends.some((record) => logs.get(record.key)?.needsEverySend(record))),
  );
  for (const { operation, sends } of committed) {
    if (!isOk(operation)) for (const record of sends) logs.get(record.key)?.commit(record);
  }
  return committed;
}

function judgePolls(
  operations: readonly Operation[],
  found: readonly (LogOperation | undefined)[],
  logs: ReadonlyMap<string, Log>,
): readonly Anomaly[] {
  const consumers = new Consumers(logs);
  for (const [at, operation] of operations.entries()) {
    const isAssigned = operation.f === 'assign' || operation.f === 'subscribe';
    if (isAssigned && isOk(operation)) consumers.assign(operation);
    const polled = found[at];
    if (polled !== undefined) consumers.poll(polled);
  }
  return consumers.anomalies;
}
