/** The checkers of the servers' events and disks. Each check of events has a twin that uses only outside evidence. */

import type { QuorumRule } from '../../../base/quorum-rule.ts';
import type { Checker } from '../../../checker/checker.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { serversIn } from '../facts/quorums.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { appliedAgreement } from './applied-agreement.ts';
import { durability, durabilityEvents } from './durability.ts';
import { durableReports } from './durable-reports.ts';
import { oneLeaderPerEpoch, oneTransactionPerZxid } from './leaders.ts';
import { logAgreement } from './log-agreement.ts';
import { checkTreeAgreement } from './tree-agreement.ts';

/** A single server has no leader. */
const amongServers = (checker: Checker<ServerEvidence>): Checker<ServerEvidence> => ({
  ...checker,
  check: (evidence) => (serversIn(evidence).length === 1 ? [] : checker.check(evidence)),
});

export const serverCheckers: readonly Checker<ServerEvidence>[] = [
  amongServers(oneLeaderPerEpoch),
  durability,
  durabilityEvents,
  durableReports,
  logAgreement,
  appliedAgreement,
  oneTransactionPerZxid,
  {
    name: 'tree-agreement',
    promise:
      'trees and sessions at the same transaction are equal, on the servers and in each snapshot',
    layer: 'replicas',
    check(evidence) {
      const result = checkTreeAgreement(evidence);
      return result.looked === 0 && serversIn(evidence).length === 1 ? [] : [result];
    },
  },
];

/** Only the voters of `rule` count in a quorum. They are the servers from 1 on. */
export function checkServers(evidence: ServerEvidence, rule?: QuorumRule): readonly CheckResult[] {
  const { history, sessions, events, disks } = evidence;
  const given = { history, events, disks, rule, ...(sessions && { sessions }) };
  return serverCheckers.flatMap((checker) => checker.check(given));
}
