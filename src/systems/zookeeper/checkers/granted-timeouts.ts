/** A server grants the session timeout that a client asks for, unless it is shorter than 2 ticks or longer than 20. */

import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { OWN_CLUSTER } from '../../../harness/facts/needs.ts';
import { clientText } from '../contract/journal/journal.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { defineChecker } from './define.ts';

const MIN_TICKS = 2;
const MAX_TICKS = 20;

/** The owner of a running cluster may have set other limits. */
export const grantedTimeouts = defineChecker(
  {
    name: 'granted-timeouts',
    promise: 'a server grants the session timeout that a client asks for, within its limits',
    layer: 'contract',
    needs: [OWN_CLUSTER],
    items: 'handshakes',
    good: 'Each timeout was as agreed',
  },
  (evidence, findings) => {
    const { tickTimeMs } = evidence.plan.cluster;
    for (const { client, node, time, askedMs, timeoutMs } of sessionsOf(evidence).connections) {
      if (askedMs === undefined) continue;
      findings.looked++;
      const due = Math.min(MAX_TICKS * tickTimeMs, Math.max(MIN_TICKS * tickTimeMs, askedMs));
      if (timeoutMs === due) continue;
      findings.add({
        kind: 'wrong-timeout',
        ...inClauses(
          `server ${node} granted ${clientText(client)} a session timeout of ${timeoutMs} ms at ${formatTime(time)}`,
          `: the client asked for ${askedMs} ms`,
          `, and ${due} ms would be right`,
        ),
        entries: [],
        time,
      });
    }
  },
);
