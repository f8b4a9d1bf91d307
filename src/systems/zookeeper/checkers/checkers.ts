/** The checkers that judge every run of ZooKeeper, with any workload. */

import { type Checker, checkersOf } from '../../../checker/checker.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import { checkZooKeeper } from '../contract/contract.ts';
import { contractOptions, suspectLog } from '../facts/contract-evidence.ts';
import type { Evidence } from '../facts/evidence.ts';
import { checkComplaints } from './complaints.ts';
import { checkWireConformance } from './conformance.ts';
import { checkCrashPoints } from './crash-points.ts';
import { checkEndedSessions } from './ended-sessions.ts';
import { checkKeptConnections, checkLonelyLeaders } from './exact-time.ts';
import { checkExceptions } from './exceptions.ts';
import { checkGrantedTimeouts } from './granted-timeouts.ts';
import { checkIdleServers } from './idle-servers.ts';
import { checkMinorityWrites } from './minority-writes.ts';
import { checkModelledEvents } from './modelled-events.ts';
import { checkPurge } from './purge.ts';
import { checkRefusedSessions } from './refused-sessions.ts';
import { checkResumedSessions, promisesResumedSessions } from './resumed-sessions.ts';
import { checkServers } from './server-checks.ts';
import { checkSessionWrites } from './session-writes.ts';
import { checkSilentPartners } from './silent-partners.ts';
import { checkTapClients } from './tap-clients.ts';
import { checkTimelyFlushes, checkTimelyService } from './timely.ts';
import { checkAcceptedClients, checkJoinedLearners } from './turned-away.ts';
import { checkUndamagedFiles } from './undamaged-files.ts';

export const serverCheckers = checkersOf<Evidence>(
  {
    'one-leader-per-epoch': 'each epoch has one established leader at most, made by a quorum',
    durability: 'acknowledged writes are on the disks of a quorum: read from the files',
    'durability-events': 'flushed by a quorum before they are acknowledged: from protocol events',
    'durable-reports':
      'what a server reports as durable survives a loss of power: read from simulated disks',
    'log-agreement': 'the logs of all servers agree entry by entry: read from the files',
    'applied-agreement': 'all servers apply the same transactions in one order: from events',
    'one-transaction-per-zxid': 'a zxid names one transaction',
    'tree-agreement': 'trees and sessions at the same last transaction are equal',
  },
  (evidence) =>
    checkServers(evidence, quorumRuleOf(evidence.plan.cluster)).filter((check) =>
      isOwed(check, evidence),
    ),
  {
    'durable-reports': 'disk',
    'one-leader-per-epoch': 'protocol',
    'durability-events': 'protocol',
    'one-transaction-per-zxid': 'protocol',
    durability: 'replicas',
    'log-agreement': 'replicas',
    'applied-agreement': 'replicas',
    'tree-agreement': 'replicas',
  },
);

export const contractCheckers = checkersOf<Evidence>(
  {
    'zookeeper-writes': "every write's zxid is its own, and later writes have larger ones",
    'zookeeper-replies': 'replaying all transactions in zxid order gives every reply and Stat',
    'zookeeper-multi': 'a multi happens whole or not at all',
    'zookeeper-sequences': 'sequence numbers under a parent grow and never repeat',
    'zookeeper-order': 'answers to a session never go back, across reconnects too',
    'zookeeper-own-writes': 'a session reads what it has written',
    'zookeeper-reads': 'a read is a prefix of the transactions, as new as its header says',
    'zookeeper-sync': "a sync brings its server up to its leader's last commit",
    'zookeeper-ephemerals': 'an ephemeral exists exactly while its session does',
    'zookeeper-expiry':
      'no session is expired early by a server that stayed with one leader, or by a new leader',
    'zookeeper-watches': 'a watch fires once at most, before its change can be seen',
    'zookeeper-sessions': 'session ids are unique',
    'zookeeper-value-order': 'one order of all operations fits values and versions, without zxids',
    'zookeeper-journal': 'the journal of the sessions can be read',
  },
  (evidence) => {
    const { sessions } = evidence;
    if (sessions === undefined) return [];
    // Leave out the checks that found nothing to look at: the workload did not use that part of the contract.
    const results = checkZooKeeper(sessions, contractOptions(evidence));
    return results.filter(({ looked, verdict }) => looked > 0 || verdict === 'unknown');
  },
  'contract',
);

const protocolCheckers: readonly Checker<Evidence>[] = [
  {
    name: 'complaints',
    promise: 'no server gives up its leader, and no client its server, because of a wrong message',
    layer: 'protocol',
    check: checkComplaints,
  },
  {
    name: 'exceptions',
    promise: "the logs of Apache's servers show no mistake in their code",
    layer: 'protocol',
    check: checkExceptions,
  },
  {
    name: 'undamaged-files',
    promise: 'without a fault that damages files, a server can read all that it has flushed',
    layer: 'disk',
    check: checkUndamagedFiles,
  },
  {
    name: 'crash-points',
    promise:
      'after a loss of power between two changes of its files, a server starts with all that was committed: in simulation',
    layer: 'disk',
    check: checkCrashPoints,
  },
  {
    name: 'purge',
    promise: 'a purge keeps as many snapshots as it should, and their logs: in simulation',
    layer: 'disk',
    check: checkPurge,
  },
  {
    name: 'conformance',
    promise: 'every event of the servers is explained by the model of ZAB',
    layer: 'protocol',
    check: checkModelledEvents,
  },
  {
    name: 'wire-conformance',
    promise: 'every message between the servers is explained by the model of ZAB',
    layer: 'protocol',
    check: checkWireConformance,
  },
  {
    name: 'tap-clients',
    promise: 'a write is answered after a quorum has acknowledged it on the wire',
    layer: 'protocol',
    check: ({ plan, wires }) => {
      const isTapped = plan.cluster.nodes > 1 && wires?.links.includes('quorum') === true;
      const { voters, groups } = quorumRuleOf(plan.cluster);
      // The check counts a majority, and the wire does not show other quorums.
      const isMajority =
        groups === undefined && plan.faults.every(({ kind }) => kind !== 'reconfig');
      return isTapped && isMajority ? [checkTapClients(wires, voters.length)] : [];
    },
  },
];

const timeCheckers: readonly Checker<Evidence>[] = [
  {
    name: 'timely-flushes',
    promise: 'a server makes durable what it has logged, also if nothing follows: in simulation',
    layer: 'disk',
    check: checkTimelyFlushes,
  },
  {
    name: 'lonely-leaders',
    promise: 'a leader that has lost its quorum stops in time: in simulation',
    layer: 'protocol',
    check: checkLonelyLeaders,
  },
  {
    name: 'silent-partners',
    promise: 'a server waits for a silent partner as long as its limits say: in simulation',
    layer: 'protocol',
    check: checkSilentPartners,
  },
  {
    name: 'timely-service',
    promise: 'a server that is connected to a quorum serves within a limit: in simulation',
    layer: 'progress',
    check: checkTimelyService,
  },
  {
    name: 'joined-learners',
    promise: 'a server that has joined its leader stays, unless a fault parts them: in simulation',
    layer: 'progress',
    check: checkJoinedLearners,
  },
  {
    name: 'accepted-clients',
    promise: 'a client that servers accept gets answers, unless a fault parts them: in simulation',
    layer: 'progress',
    check: checkAcceptedClients,
  },
  {
    name: 'kept-connections',
    promise: 'after the heal no client loses its connection: in simulation',
    layer: 'progress',
    check: checkKeptConnections,
  },
  {
    name: 'idle-servers',
    promise: 'a server without clients and work keeps no request, watch or proposal: in simulation',
    layer: 'progress',
    check: checkIdleServers,
  },
];

const sessionWrites: Checker<Evidence> = {
  name: 'session-writes',
  promise: 'the writes of a session take effect in the order in which its client sent them',
  layer: 'contract',
  check: (evidence) => [checkSessionWrites(evidence)].filter(({ looked }) => looked > 0),
};

const resumedSessions: Checker<Evidence> = {
  name: 'resumed-sessions',
  promise: "a resumed session sees the outcome of all its earlier writes: on Umpire's servers",
  layer: 'contract',
  check: (evidence) => {
    if (!promisesResumedSessions(evidence)) return [];
    const result = checkResumedSessions(evidence.sessions ?? [], suspectLog(evidence));
    return result.looked > 0 ? [result] : [];
  },
};

const endedSessions: Checker<Evidence> = {
  name: 'ended-sessions',
  promise: 'no server answers a session whose end it has applied',
  layer: 'contract',
  check: (evidence) => [checkEndedSessions(evidence)].filter(({ looked }) => looked > 0),
};

const refusedSessions: Checker<Evidence> = {
  name: 'refused-sessions',
  promise: 'a server reports a session as expired only when a leader has ended it: in simulation',
  layer: 'contract',
  check: checkRefusedSessions,
};

const grantedTimeouts: Checker<Evidence> = {
  name: 'granted-timeouts',
  promise: 'a server grants the session timeout that a client asks for, within its limits',
  layer: 'contract',
  // The owner of a cluster may have set other limits.
  check: (evidence) => (evidence.plan.running === undefined ? checkGrantedTimeouts(evidence) : []),
};

const minorityWrites: Checker<Evidence> = {
  name: 'minority-writes',
  promise: 'servers that are cut off from a quorum acknowledge no write: seen by the clients',
  layer: 'contract',
  check: (evidence) => [checkMinorityWrites(evidence)].filter(({ looked }) => looked > 0),
};

export const zookeeperCheckers = [
  ...contractCheckers,
  sessionWrites,
  resumedSessions,
  endedSessions,
  refusedSessions,
  grantedTimeouts,
  minorityWrites,
  ...timeCheckers,
  ...protocolCheckers,
];

/**
 * Checks of the events that servers report. Apache's servers report none, so only disks and clients are
 * checked.
 */
const reportedByServers: ReadonlySet<string> = new Set([
  'one-leader-per-epoch',
  'durability-events',
  'applied-agreement',
]);
/** This check needs events from a quorum. In a mixed ensemble only some servers report events. */
const REPORTED_BY_QUORUM = 'durability-events';

function isOwed({ checker }: CheckResult, { plan, reports }: Evidence): boolean {
  const { system = 'umpire' } = plan;
  // Servers that are set up as in production report no events either.
  if (reports !== undefined) return !reportedByServers.has(checker);
  if (system === 'umpire') return true;
  return system === 'mixed' ? checker !== REPORTED_BY_QUORUM : !reportedByServers.has(checker);
}
