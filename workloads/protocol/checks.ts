/** Reports the wrong answers that visits got, and compares the audit log with what they did. */
import type { Checker } from '../../src/checker/checker.ts';
import { Findings } from '../../src/checker/report.ts';
import type { Evidence } from '../../src/harness/interfaces/evidence.ts';
import type { OwedAudit } from './reports.ts';
import type { VisitValue } from './visits.ts';

function auditProblem(
  { logRecords }: Evidence,
  node: number | undefined,
  { session, lines }: OwedAudit,
): string | undefined {
  if (logRecords === undefined) return undefined;
  const logged = logRecords
    .filter(
      (record) =>
        record.node === node && record.message === 'audit' && record.fields.session === session,
    )
    .map(({ fields }) => Object.values(fields).slice(1).join(' '));
  const at = [...lines, undefined].findIndex((line, index) => line !== logged[index]);
  return at < 0
    ? undefined
    : `line ${at + 1} of session ${session} in the audit log was "${logged[at] ?? ''}", and should be "${lines[at] ?? ''}"`;
}

export const protocolAnswers: Checker<Evidence> = {
  name: 'protocol-answers',
  promise:
    'unusual, invalid and malformed requests get the responses that the protocol and the settings require',
  layer: 'contract',
  check(evidence) {
    const findings = new Findings();
    for (const { type, value, client, node, index, time } of evidence.history) {
      const { visit, wrong, result } = (value ?? {}) as VisitValue;
      if (type !== 'ok' || visit === undefined) continue;
      findings.looked++;
      const problem =
        wrong ??
        (visit === 'audit' ? auditProblem(evidence, node, result as OwedAudit) : undefined);
      if (problem === undefined) continue;
      const message = `${problem} (${visit} of client ${client} on server ${node})`;
      findings.add({ kind: 'wrong-answer', message, entries: [index], time });
    }
    return findings.looked === 0
      ? []
      : [findings.result('protocol-answers', 'visits', 'Every response was correct')];
  },
};
