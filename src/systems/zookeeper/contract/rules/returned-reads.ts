/**
 * Checks that the client returns to its program what a server answered while the operation ran. The journal
 * of sessions records answers as they arrive, so the contract's checks cannot see a client that returns an
 * older answer.
 */

import type { HistoryEntry, Operation } from '../../../../checker/history.ts';
import { clientOf, Findings, field, textField, whenAndWhere } from '../../../../checker/report.ts';
import type { CheckResult } from '../../../../checker/verdict.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { parseHex } from '../../../../wire/zxid.ts';
import type { JournalRecord, JournalRequest } from '../journal/journal.ts';
import { hex } from '../journal/sessions.ts';
import { readOf } from '../register-entries.ts';

export function checkReturnedReads(
  operations: readonly Operation[],
  journal: readonly JournalRecord[],
): CheckResult {
  const findings = new Findings();
  /** When each answer last arrived at any client. */
  const arrivals = new Map<string, number>();
  for (const record of journal) {
    if (record.type !== 'reply' || record.reply.stat === undefined) continue;
    const { data, stat } = record.reply;
    arrivals.set(nameOf(record.zxid, stat.mzxid, stat.version, data), record.time);
  }
  for (const operation of operations) {
    const read = readOf(operation);
    if (read === undefined) continue;
    findings.looked++;
    const { entry, mzxid, path, value, version } = read;
    const name = nameOf(Number(parseHex(entry.zxid ?? '')), Number(mzxid), version, value);
    if ((arrivals.get(name) ?? -1) >= operation.invoke.time) continue;
    findings.add({
      kind: 'answer-from-nowhere',
      ...inClauses(
        `${operation.f} of ${path} by ${clientOf(entry)} returned ${JSON.stringify(value)} ${whenAndWhere(entry)}`,
        ', but no server had sent that result since the read began',
      ),
      entries: [operation.invoke.index, entry.index],
      time: entry.time,
      path,
    });
  }
  return findings.result('returned-reads', 'reads', 'Every read returned the response of a server');
}

/** A refusal as a program has caught it. An operation lists such texts in the field `refusals` of its value. */
export const refusalText = (error: string, path: string | undefined, zxid: number): string =>
  `${error} for ${path} at zxid ${hex(zxid)}`;

/** The error of a multi is that of its first part that failed. */
export function checkReturnedErrors(
  history: readonly HistoryEntry[],
  journal: readonly JournalRecord[],
): CheckResult {
  const findings = new Findings();
  const requests = new Map<string, JournalRequest>();
  const answered = new Set<string>();
  for (const record of journal) {
    if (record.type === 'request') requests.set(nameOf(record.client, record.xid), record.request);
    if (record.type !== 'reply') continue;
    const request = requests.get(nameOf(record.client, record.xid));
    const replies = record.reply.results ?? [record.reply];
    const at = replies.findIndex(({ error = 'Ok' }) => error !== 'Ok');
    const part = request?.op === 'multi' ? request.operations[at] : request;
    const error = replies[at]?.error;
    if (error !== undefined) answered.add(refusalText(error, textField(part, 'path'), record.zxid));
  }
  for (const entry of history) {
    for (const refusal of (field(entry.value, 'refusals') ?? []) as readonly string[]) {
      findings.looked++;
      if (answered.has(refusal)) continue;
      const message = `${clientOf(entry)} threw ${refusal}, but no server had returned that error`;
      findings.add({
        kind: 'error-from-nowhere',
        message,
        entries: [entry.index],
        time: entry.time,
      });
    }
  }
  return findings.result('returned-errors', 'errors', 'Every error came from a server');
}

const nameOf = (...parts: readonly unknown[]): string => parts.map((part) => part ?? '').join(' ');
