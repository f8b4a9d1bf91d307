/**
 * A client whose session is refused gives up its locks and ephemeral nodes for good. So a server may refuse a session only when a leader
 * has ended it. No fault excuses an earlier refusal: a server that is in doubt has to close the connection instead.
 */
import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { Evidence } from '../facts/evidence.ts';
import { isSimulated } from './exact-time.ts';

export function checkRefusedSessions(evidence: Evidence): readonly CheckResult[] {
  // Real servers report their events later than their clients see the effects.
  if (!isSimulated(evidence)) return [];
  const { events, sessions = [] } = evidence;
  const findings = new Findings();
  const created = new Set<string>();
  // A recovery applies transactions without reporting them, so only the proposal of an end is always known.
  const ends = new Map<string, number>();
  for (const own of events.values()) {
    for (const { act, args, time = 0 } of own) {
      if (act === 'SessionCreated') created.add(args.session);
      if (act !== 'ProposalSent' || args.op !== 'closeSession') continue;
      ends.set(args.session, Math.min(time, ends.get(args.session) ?? time));
    }
  }
  const nodeOf = new Map<string, number | undefined>();
  // Other servers refuse a local session. One that began without a leader is never reported as created.
  const mayBeLocal = evidence.plan.cluster.localSessions === 1;
  for (const record of sessions) {
    if (record.type === 'connecting') nodeOf.set(record.client, record.node);
    if (record.type !== 'refused' || mayBeLocal || !created.has(record.session)) continue;
    const { client, session, time } = record;
    findings.looked++;
    if ((ends.get(session) ?? Infinity) <= time) continue;
    const node = nodeOf.get(client);
    findings.add({
      kind: 'living-session-refused',
      message: `server ${node ?? '?'} refused session ${session} of client ${client} as expired at ${formatTime(time)}, before any leader had proposed its end`,
      entries: [],
      time,
      ...(node === undefined ? {} : { nodes: [node] }),
    });
  }
  if (findings.looked === 0) return [];
  return [findings.result('refused-sessions', 'refusals', 'Each refused session had ended')];
}
