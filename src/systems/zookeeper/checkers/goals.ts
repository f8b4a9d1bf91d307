/**
 * Situations that at least one run of a portfolio should reach. The servers' events and the history show
 * them.
 */

import { factsOf } from '../../../harness/facts/facts.ts';
import { quorumRuleOf, voterCount } from '../../../harness/plan/voters.ts';
import type { ProtocolAct, RoleEndCode, RoleName, SyncMode } from '../../../wire/protocol-event.ts';
import { counterOf, parseHex, zxidFrom } from '../../../wire/zxid.ts';
import { isDone } from '../contract/transactions.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { createsWithLostAnswer } from '../facts/lost-answers.ts';
import { sessionsOf } from '../facts/sessions.ts';
import { deposedLeadersAsked, readersOfUncommittedLogs } from '../facts/stale-servers.ts';
import { rolesIn, termsOf } from '../facts/terms.ts';
import { type EnsembleSpec, ensembleOf } from '../nodes/cluster.ts';

type Count = (evidence: Evidence) => number;

interface ZooKeeperGoal {
  readonly name: string;
  countIn(evidence: Evidence): number | undefined;
}

/** Each shows that a feature was used that few ensembles have. */
export const featureGoals: readonly ZooKeeperGoal[] = [
  { name: 'observer synchronized', countIn: reported(observersActivated) },
  {
    name: 'observer synchronized by a follower',
    countIn: where(
      (cluster) => cluster.observerMasterPort !== undefined && cluster.observers !== undefined,
      reported(observersOfFollowers),
    ),
  },
  { name: 'node deleted after its TTL', countIn: ttlNodesDeleted },
  {
    name: 'members of the ensemble changed',
    countIn: whereMembersChange(reported(memberChanges)),
  },
  {
    name: 'leader handed over to a successor',
    countIn: whereMembersChange(endsOfRoles('handed-over')),
  },
  {
    name: 'server changed between voter and observer',
    countIn: whereMembersChange(votersObserving),
  },
  { name: 'change of the members refused', countIn: whereMembersChange(changesRefused) },
  {
    name: 'commit by a weighted quorum',
    countIn: where(
      (cluster) => quorumRuleOf(cluster).groups !== undefined,
      countOf('ProposalCommitted'),
    ),
  },
  {
    name: 'snapshot restored',
    countIn: where(
      ({ restores }) => restores === 1,
      ({ history }) =>
        history.filter(({ f, value }) => f === 'phase' && value === 'restore').length,
    ),
  },
  {
    name: 'read answered by a server without a leader',
    countIn: where(({ readOnlyMode }) => readOnlyMode === 1, readOnlyAnswers),
  },
  {
    name: 'session known to one server alone',
    countIn: where(({ localSessions }) => localSessions === 1, localSessions),
  },
  {
    name: 'epoch ended because its zxids were used up',
    countIn: where(
      ({ txnsPerEpoch }) => txnsPerEpoch !== undefined,
      reported(endsOfRoles('zxids-used-up')),
    ),
  },
];

export const zookeeperGoals: readonly ZooKeeperGoal[] = [
  { name: 'learner synchronized by DIFF', countIn: reported(diffsChosen) },
  { name: 'learner synchronized by TRUNC', countIn: reported(countOf('Truncated')) },
  { name: 'learner synchronized by SNAP', countIn: reported(countOf('SnapshotInstalled')) },
  {
    name: 'leader killed with proposals outstanding',
    countIn: reported(leadersKilledWithProposals),
  },
  { name: 'session moved to another server', countIn: sessionsMoved },
  { name: 'session expired on a live client', countIn: sessionsExpired },
  {
    name: 'leader changed',
    countIn: reported(leaderChanges),
  },
  { name: 'snapshot taken under load', countIn: reported(countOf('SnapshotTaken')) },
  { name: 'create committed and its answer lost', countIn: createsWithLostAnswer },
  aimed('leader found no quorum in time', endsOfRoles('no-quorum')),
  aimed('leader gave way to a later accepted epoch', endsOfRoles('later-epoch')),
  aimed('leader refused a learner with a longer history', learnersAhead),
  aimed('leader gave up because of its disk', endsOfRoles('disk-stalled', 'leading')),
  aimed('transfer of a snapshot broke off', brokenTransfers('SNAP')),
  aimed('transfer of transactions broke off', brokenTransfers('DIFF', 'TRUNC')),
  aimed('server learned of other members during an election', membersLearnedByVotes),
  aimed('deposed leader asked for a session that it never saw', deposedLeadersAsked),
  aimed(
    'reads served over an uncommitted log after a failed synchronization',
    readersOfUncommittedLogs,
  ),
  ...featureGoals,
];

function where(
  isPossible: (cluster: EnsembleSpec) => boolean,
  count: ZooKeeperGoal['countIn'],
): ZooKeeperGoal['countIn'] {
  return (evidence) =>
    isPossible(ensembleOf(evidence.plan.cluster)) ? count(evidence) : undefined;
}

function whereMembersChange(count: ZooKeeperGoal['countIn']): ZooKeeperGoal['countIn'] {
  return where(({ changesMembers }) => changesMembers === 1, count);
}

/** Any run may reach such a goal, but only a run whose scenario aims at it can miss it. */
function aimed(name: string, count: Count): ZooKeeperGoal {
  return {
    name,
    countIn(evidence) {
      const found = count(evidence);
      return found > 0 || evidence.plan.goals?.includes(name) ? found : undefined;
    },
  };
}

function endsOfRoles(code: RoleEndCode, role?: RoleName): Count {
  return ({ events }) =>
    countEvents(events, (event) => {
      if (event.act !== 'RoleEnded' || event.cause.code !== code) return false;
      return role === undefined || event.args.role === role;
    });
}

/** The role of a learner ended after the first packet of its synchronization, and before the last. */
function brokenTransfers(...modes: readonly SyncMode[]): Count {
  return ({ events }) =>
    [...events.values()].flatMap(rolesIn).filter((role) => {
      const last = role.findLast(
        ({ act }) =>
          act === 'SyncReceived' || act === 'SnapshotInstalled' || act === 'NewLeaderReceived',
      );
      return last?.act === 'SyncReceived' && modes.includes(last.args.mode);
    }).length;
}

function membersLearnedByVotes({ events }: Evidence): number {
  return [...events.values()].flatMap(rolesIn).filter((role) => {
    const election = role.slice(role.findIndex(({ act }) => act === 'ElectionStarted'));
    return election.some(({ act, post }) => act === 'MembersActivated' && post.role === 'looking');
  }).length;
}

function votersObserving({ events, plan }: Evidence): number {
  return countEvents(
    events,
    ({ act, node, post }) =>
      act === 'LearnerActivated' && post.role === 'observing' && node <= voterCount(plan.cluster),
  );
}

function changesRefused({ events }: Evidence): number {
  return countEvents(
    events,
    ({ act, args }) =>
      act === 'ProposalSent' && args.op === 'reconfig' && args.members === undefined,
  );
}

function learnersAhead({ events }: Evidence): number {
  return countEvents(events, ({ act, args, post }) => {
    if (act !== 'EpochAckReceived' || post.currentEpoch === post.acceptedEpoch) return false;
    const isLonger = (parseHex(args.zxid) ?? 0n) > (parseHex(post.lastLogged) ?? 0n);
    return args.epoch > post.currentEpoch || (args.epoch === post.currentEpoch && isLonger);
  });
}

/** Apache's servers report no events. With such a server, a count of 0 does not show that the goal was missed. */
function reported(count: Count): ZooKeeperGoal['countIn'] {
  return (evidence) => {
    const found = count(evidence);
    const reporters = [...evidence.events.values()].filter(({ length }) => length > 0).length;
    return found > 0 || reporters >= evidence.plan.cluster.nodes ? found : undefined;
  };
}

/** Each epoch in a log had a leader, also if that leader reported no event. */
function leaderChanges(evidence: Evidence): number {
  const epochs = new Set<bigint>();
  for (const { log } of evidence.disks.values())
    for (const { zxid } of log) epochs.add(zxid >> 32n);
  return Math.max(1, epochs.size, termsOf(evidence).length) - 1;
}

function countOf(act: ProtocolAct): Count {
  return ({ events }) => countEvents(events, (event) => event.act === act);
}

/** Leaves out clients that pose as learners. */
function syncsChosen({ events, plan }: Evidence): Extract<TimedEvent, { act: 'SyncChosen' }>[] {
  return [...events.values()]
    .flat()
    .filter((event) => event.act === 'SyncChosen')
    .filter(({ args }) => args.learner <= plan.cluster.nodes);
}

function diffsChosen(evidence: Evidence): number {
  return syncsChosen(evidence).filter(({ args }) => args.mode === 'DIFF').length;
}

function observersActivated({ events }: Evidence): number {
  return countEvents(
    events,
    ({ act, post }) => act === 'LearnerActivated' && post.role === 'observing',
  );
}

function observersOfFollowers(evidence: Evidence): number {
  return syncsChosen(evidence).filter(({ post }) => post.role === 'following').length;
}

/** As the log of one server shows it. */
function ttlNodesDeleted({ disks }: Evidence): number {
  const counts = [...disks.values()].map(({ log }) => {
    const made = new Set(log.filter(({ op }) => op === 'createTTL').flatMap(({ paths }) => paths));
    const deleted = log.filter(({ op }) => op === 'deleteContainer').flatMap(({ paths }) => paths);
    return deleted.filter((path) => made.has(path)).length;
  });
  return Math.max(0, ...counts);
}

/** The version of a change is the zxid of its transaction. The first members get a version without a transaction. */
function memberChanges({ events }: Evidence): number {
  const changes = new Set<string>();
  for (const { act, args } of [...events.values()].flat()) {
    if (act !== 'MembersActivated') continue;
    if (counterOf(zxidFrom(parseHex(args.version) ?? 0n)) > 0) changes.add(args.version);
  }
  return changes.size;
}

function readOnlyAnswers(evidence: Evidence): number {
  return [...sessionsOf(evidence).calls].filter(
    (call) => call.connection.session.isReadOnly && isDone(call),
  ).length;
}

/** The leader has never heard of them, so no server created them in a transaction. */
function localSessions(evidence: Evidence): number {
  const known = new Set<string>();
  for (const { act, args } of [...evidence.events.values()].flat()) {
    if (act === 'SessionCreated') known.add(args.session);
  }
  const sessions = [...sessionsOf(evidence).sessions.values()];
  return sessions.filter(({ id, isReadOnly }) => !isReadOnly && !known.has(id)).length;
}

function countEvents(events: Evidence['events'], isMeant: (event: TimedEvent) => boolean): number {
  let count = 0;
  for (const lines of events.values()) for (const line of lines) if (isMeant(line)) count++;
  return count;
}

/** A leader was killed after it had proposed a transaction that it never committed. */
function leadersKilledWithProposals(evidence: Evidence): number {
  return factsOf(evidence)
    .timeline.faults.filter(({ effects }) => effects.includes('stop'))
    .flatMap(({ nodes, applied }) =>
      nodes.filter((node) => hasOutstanding(evidence.events.get(node) ?? [], applied)),
    ).length;
}

function hasOutstanding(lines: readonly TimedEvent[], killedNs: number): boolean {
  const before = lines.filter(({ time = 0 }) => time <= killedNs);
  const last = before.at(-1);
  if (last?.post.role !== 'leading') return false;
  const life = before.filter((line) => line.incarnation === last.incarnation);
  const sent = life.findLast((line) => line.act === 'ProposalSent');
  const committed = life.findLast((line) => line.act === 'ProposalCommitted');
  if (sent?.act !== 'ProposalSent') return false;
  return committed?.act !== 'ProposalCommitted' || committed.args.zxid !== sent.args.zxid;
}

/** Two servers answered the same session. */
function sessionsMoved({ history }: Evidence): number {
  const nodes = new Map<string, Set<number>>();
  for (const { session, node, type } of history) {
    if (type !== 'ok' || session === undefined || node === undefined) continue;
    const seen = nodes.get(session) ?? new Set<number>();
    nodes.set(session, seen.add(node));
  }
  return [...nodes.values()].filter((seen) => seen.size > 1).length;
}

/** Counts clients that received SessionExpired: they were still running. */
function sessionsExpired({ history }: Evidence): number {
  return history.filter((entry) => entry.error === 'SessionExpired').length;
}
