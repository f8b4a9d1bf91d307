/**
 * A server gives up its leader when that leader breaks the protocol, and a client its server. Correct ones never give each other
 * a reason. Both try again afterwards, and mostly it works then, so that the data shows nothing.
 */

import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { causeOf, causeOfDisconnection } from '../facts/causes.ts';
import type { Evidence } from '../facts/evidence.ts';

export function checkComplaints({
  plan,
  events,
  history,
  sessions = [],
}: Evidence): readonly CheckResult[] {
  // Apache's leaders are known to do so.
  if (plan.system !== undefined && plan.system !== 'umpire') return [];
  const findings = new Findings();
  for (const [node, own] of events) {
    for (const event of own) {
      if (event.act !== 'RoleEnded') continue;
      findings.looked++;
      if (causeOf(event)?.code !== 'protocol-broken') continue;
      const { args, time = 0 } = event;
      findings.add({
        kind: 'protocol-broken',
        message: `server ${node} gave up its leader at ${formatTime(time)}, because it broke the protocol: ${args.reason}`,
        entries: [],
        time,
        nodes: [node],
      });
    }
  }
  for (const record of sessions) {
    if (record.type !== 'disconnected') continue;
    findings.looked++;
    const { client, time, complaint: reason } = record;
    if (causeOfDisconnection(record) !== 'protocol-broken') continue;
    findings.add({
      kind: 'protocol-broken',
      message: `${client} left its server at ${formatTime(time)}, because that server ${reason}`,
      entries: [],
      time,
    });
  }
  for (const { process, f, value, time, index } of history) {
    if (process !== 'nemesis' || f !== 'complaint') continue;
    findings.looked++;
    const message = `an operator got a wrong answer by ${formatTime(time)}: ${value}`;
    findings.add({ kind: 'protocol-broken', message, entries: [index], time });
  }
  if (findings.looked === 0) return [];
  const looked = 'ends of roles and connections';
  return [findings.result('complaints', looked, 'None was because of a wrong message')];
}
