/**
 * A client whose session is refused gives up its locks and ephemeral nodes for good. So a server may refuse a session only when a leader
 * has ended it. No fault excuses an earlier refusal: a server that is in doubt has to close the connection instead.
 */

import type { Need } from '../../../checker/checker.ts';
import { formatTime } from '../../../checker/report.ts';
import { SIMULATION } from '../../../harness/facts/needs.ts';
import { clientText } from '../contract/journal/journal.ts';
import type { Evidence } from '../facts/evidence.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { sessionEndsOf } from '../facts/terms.ts';
import { defineChecker } from './define.ts';

/** Other servers rightly refuse a local session. */
const GLOBAL_SESSIONS: Need<Evidence> = {
  name: 'global-sessions',
  description: 'an ensemble without local sessions',
  isMetBy: ({ plan }) => plan.cluster.localSessions !== 1,
};

/** Real servers report their events later than their clients see the effects. */
export const refusedSessions = defineChecker(
  {
    name: 'refused-sessions',
    promise: 'a server reports a session as expired only when a leader has ended it: in simulation',
    layer: 'contract',
    needs: [SIMULATION, GLOBAL_SESSIONS],
    items: 'refusals',
    good: 'Each refused session had ended',
  },
  (evidence, findings) => {
    const ends = sessionEndsOf(evidence);
    const created = new Set(
      [...evidence.events.values()]
        .flat()
        .flatMap(({ act, args }) => (act === 'SessionCreated' ? args.session : [])),
    );
    for (const { client, session, node, time } of sessionsOf(evidence).refusals) {
      // A session that began without a leader is never reported as created.
      if (!created.has(session)) continue;
      findings.looked++;
      if ((ends.get(session) ?? Infinity) <= time) continue;
      findings.add({
        kind: 'living-session-refused',
        message: `server ${node ?? '?'} refused session ${session} of ${clientText(client)} as expired at ${formatTime(time)}, before any leader had proposed its end`,
        entries: [],
        time,
        ...(node === undefined ? {} : { nodes: [node] }),
      });
    }
  },
);
