/**
 * At the end of a run the clients have left, and a server must have given up all that it kept for them. A run is too short for a
 * leak or a drifting counter to do harm, so no other check sees one.
 */

import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import type { TimedEvent } from '../facts/evidence.ts';
import { defineChecker } from './define.ts';

/** Work that has begun, such as a snapshot, may still need several flushes. */
const IDLE_TICKS = 5;

/** Only a simulated disk has a known speed. */
export const idleServers = defineChecker(
  {
    name: 'idle-servers',
    promise: 'a server without clients and work keeps no request, watch or proposal: in simulation',
    layer: 'progress',
    needs: [SIMULATION],
    items: 'idle servers',
    good: 'No idle server kept state for past requests',
  },
  (evidence, findings) => {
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
        ...inClauses(
          `server ${node} had no client and no work from ${formatTime(time)} on`,
          ', but these counts did not return to 0',
          `: ${counts}`,
        ),
        entries: [],
        time,
        nodes: [node],
      });
    }
  },
);

function heldAt(event: TimedEvent): Readonly<Record<string, number>>[] {
  return event.act === 'ClockTicked' && event.args.held !== undefined ? [event.args.held] : [];
}
