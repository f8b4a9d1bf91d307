/**
 * A server gives up its leader when that leader breaks the protocol, and a client its server. Correct ones never give each other
 * a reason. Both try again afterwards, and mostly it works then, so that the data shows nothing.
 */

import { property } from '../../../base/properties.ts';
import { formatTime } from '../../../checker/report.ts';
import { inClauses } from '../../../checker/wording.ts';
import { clientText } from '../contract/journal/journal.ts';
import { defineChecker, OWN_SERVERS } from './define.ts';

/** Apache's leaders are known to break the protocol in this way. */
export const complaints = defineChecker(
  {
    name: 'complaints',
    promise:
      'no server disconnects from its leader, and no client from its server, because of an invalid message',
    layer: 'protocol',
    needs: [OWN_SERVERS],
    items: 'ends of roles and connections',
    good: 'No role or connection ended because of an invalid message',
  },
  ({ events, history, sessions = [] }, findings) => {
    for (const [node, own] of events) {
      for (const event of own) {
        if (event.act !== 'RoleEnded') continue;
        findings.looked++;
        if (event.cause.code !== 'protocol-broken') continue;
        const { args, time = 0 } = event;
        findings.add({
          kind: 'protocol-broken',
          property: property('ZAB protocol broken'),
          ...inClauses(
            `server ${node} gave up its leader at ${formatTime(time)}, because a message did not fit`,
            `: ${args.reason}`,
          ),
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
      if (record.cause !== 'protocol-broken') continue;
      findings.add({
        kind: 'protocol-broken',
        message: `${clientText(client)} left its server at ${formatTime(time)}, because that server ${reason}`,
        entries: [],
        time,
      });
    }
    for (const { process, f, value, time, index } of history) {
      if (process !== 'nemesis' || f !== 'complaint') continue;
      findings.looked++;
      const wording = inClauses(
        `an operator got a wrong response by ${formatTime(time)}`,
        `: ${value}`,
      );
      findings.add({ kind: 'protocol-broken', ...wording, entries: [index], time });
    }
  },
);
