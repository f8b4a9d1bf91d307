/**
 * All checks of the servers' events and disks. Each check of events has a counterpart that uses only outside
 * evidence.
 */

import type { QuorumRule } from '../../../base/quorum-rule.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { type ServerEvidence, serverCount } from '../facts/server-evidence.ts';
import { checkAppliedAgreement } from './applied-agreement.ts';
import { checkDurability, checkDurabilityEvents } from './durability.ts';
import { checkDurableReports } from './durable-reports.ts';
import { checkEpochs, checkLeaders } from './leaders.ts';
import { checkLogAgreement } from './log-agreement.ts';
import { checkTreeAgreement } from './tree-agreement.ts';

export type { ServerEvidence };

/** Only the voters of `rule` count in a quorum. They are the servers from 1 on. */
export function checkServers(evidence: ServerEvidence, rule?: QuorumRule): readonly CheckResult[] {
  const voters = rule?.voters.length ?? Number.POSITIVE_INFINITY;
  const ofVoters = {
    ...evidence,
    rule,
    events: upTo(voters, evidence.events),
    disks: upTo(voters, evidence.disks),
  };
  const alone = [
    checkDurability(ofVoters),
    checkDurabilityEvents(ofVoters),
    ...checkDurableReports(evidence),
    checkLogAgreement(evidence),
    checkAppliedAgreement(evidence),
    checkEpochs(evidence),
  ];
  // A single server has no other server to agree with, and no leader.
  if (serverCount(evidence) === 1) return alone;
  return [checkLeaders(ofVoters), ...alone, checkTreeAgreement(evidence)];
}

function upTo<T>(last: number, byNode: ReadonlyMap<number, T>): ReadonlyMap<number, T> {
  return new Map([...byNode].filter(([node]) => node <= last));
}
