/**
 * Checks the quorums of an ensemble whose members change, if its events lack the proposed members. The model of ZAB cannot follow such events.
 * A decision of a leader needs a quorum of the members that are in force there. The commit of a change needs one of the new
 * members too.
 */

import { isQuorum } from '../../../base/quorum-rule.ts';
import { Findings, serversOf } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { hexOf } from '../contract/hex.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';

interface Members {
  readonly version: bigint;
  readonly voters: readonly number[];
}

export function checkMembers({ events }: Pick<ServerEvidence, 'events'>): CheckResult {
  const findings = new Findings();
  for (const [node, sequence] of events) {
    let active: Members | undefined;
    for (const [index, event] of sequence.entries()) {
      if (event.act === 'MembersActivated') active = membersIn(event.args);
      const isLeader = event.act === 'LeaderEstablished';
      if (!isLeader && event.act !== 'ProposalCommitted') continue;
      findings.looked++;
      const next = sequence[index + 1];
      const changed = next?.act === 'MembersActivated' ? membersIn(next.args) : undefined;
      const agreed = new Set(isLeader ? event.args.quorum : event.args.acks);
      // A leader completes the change in its history at once. A commit activates the members of its own transaction only.
      const isOwn = isLeader || changed?.version === hexOf(event.args.zxid);
      for (const members of [active, isOwn ? changed : undefined]) {
        if (members === undefined || isQuorum(members, agreed)) continue;
        const decision = isLeader
          ? `became leader of epoch ${event.args.epoch}`
          : `committed zxid ${event.args.zxid}`;
        findings.add({
          kind: 'no-quorum-of-members',
          ...inClauses(
            `server ${node} ${decision} with ${serversOf(agreed)} only`,
            `, which is not a quorum of ${serversOf(new Set(members.voters))}, the members of version ${formatHex(members.version)}`,
          ),
          entries: [],
          nodes: [node],
          ...(event.time === undefined ? {} : { time: event.time }),
        });
      }
    }
  }
  return findings.result(
    'conformance',
    'decisions of leaders',
    'Not compared with the model of ZAB, because the events lack the proposed members. Each decision had a quorum of the members in force',
  );
}

function membersIn(args: {
  readonly version: string;
  readonly voters: readonly number[];
}): Members {
  return { version: hexOf(args.version) ?? 0n, voters: args.voters };
}
