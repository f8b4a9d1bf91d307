/**
 * At the end of a run the clients have left, and a server must have given up all that it kept for them. A run is too short for a
 * leak or a drifting counter to do harm, so no other check sees one.
 */
import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { isSimulated } from './exact-time.ts';

/** Work that has begun, such as a snapshot, may still need several flushes. */
const IDLE_TICKS = 5;

export function checkIdleServers(evidence: Evidence): readonly CheckResult[] {
  // Only a simulated disk has a known speed.
  if (!isSimulated(evidence)) return [];
  const findings = new Findings();
  for (const [node, own] of evidence.events) {
    const last = own.slice(-IDLE_TICKS);
    const reports = last.flatMap(heldAt);
    if (reports.length < IDLE_TICKS) continue;
    findings.looked++;
    const kept = Object.entries(reports[0] ?? {}).filter(([name, count]) =>
      reports.every((report) => report[name] === count),
    );
    if (kept.length === 0) continue;
    const time = last[0]?.time ?? 0;
    const counts = kept.map(([name, count]) => `${name} = ${count}`).join(', ');
    findings.add({
      kind: 'leak',
      message: `server ${node} leaks: from ${formatTime(time)} on it had no client and no work, but these counts stayed: ${counts}`,
      entries: [],
      time,
      nodes: [node],
    });
  }
  if (findings.looked === 0) return [];
  return [findings.result('idle-servers', 'idle servers', 'They kept nothing for past requests')];
}

function heldAt(event: TimedEvent): Readonly<Record<string, number>>[] {
  return event.act === 'ClockTicked' && event.args.held !== undefined ? [event.args.held] : [];
}
