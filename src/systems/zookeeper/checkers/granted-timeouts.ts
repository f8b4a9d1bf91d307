/** A server grants the session timeout that a client asks for, unless it is shorter than 2 ticks or longer than 20. */
import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { Evidence } from '../facts/evidence.ts';

const MIN_TICKS = 2;
const MAX_TICKS = 20;

export function checkGrantedTimeouts({ plan, sessions = [] }: Evidence): readonly CheckResult[] {
  const { tickTimeMs } = plan.cluster;
  const findings = new Findings();
  const asked = new Map<string, { readonly askedMs?: number; readonly node?: number }>();
  for (const record of sessions) {
    const { client, time } = record;
    if (record.type === 'connecting') asked.set(client, record);
    if (record.type !== 'connected') continue;
    const { askedMs, node } = asked.get(client) ?? {};
    if (askedMs === undefined) continue;
    findings.looked++;
    const due = Math.min(MAX_TICKS * tickTimeMs, Math.max(MIN_TICKS * tickTimeMs, askedMs));
    if (record.timeoutMs === due) continue;
    findings.add({
      kind: 'wrong-timeout',
      message:
        `server ${node} granted ${client} a session timeout of ${record.timeoutMs} ms at ${formatTime(time)}: the client ` +
        `asked for ${askedMs} ms, and ${due} ms would be right`,
      entries: [],
      time,
    });
  }
  if (findings.looked === 0) return [];
  return [findings.result('granted-timeouts', 'handshakes', 'Each timeout was as agreed')];
}
