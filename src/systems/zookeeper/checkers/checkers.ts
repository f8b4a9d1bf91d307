/** The checkers that judge every run of ZooKeeper, with any workload. */

import { type Checker, checkersOf, needing } from '../../../checker/checker.ts';
import { quorumRuleOf } from '../../../harness/plan/voters.ts';
import { whoServed } from '../../../harness/tolerance/who-served.ts';
import { checkZooKeeper, judgeZooKeeper } from '../contract/contract.ts';
import { contractOptions } from '../facts/contract-evidence.ts';
import type { Evidence } from '../facts/evidence.ts';
import { hasJournal, sessionsOf } from '../facts/sessions.ts';
import { wordOf } from '../scenarios/quorum-patterns.ts';
import { complaints } from './complaints.ts';
import { checkWireConformance } from './conformance.ts';
import { ALL_EVENTS, QUORUM_WIRES } from './define.ts';
import { endedSessions } from './ended-sessions.ts';
import { keptConnections, lonelyLeaders } from './exact-time.ts';
import { exceptions } from './exceptions.ts';
import { grantedTimeouts } from './granted-timeouts.ts';
import { idleServers } from './idle-servers.ts';
import { keptLimits } from './kept-limits.ts';
import { namingKnownAnswers } from './known-bugs.ts';
import { minorityWrites } from './minority-writes.ts';
import { checkModelledEvents } from './modelled-events.ts';
import { paxos } from './paxos.ts';
import { purge } from './purge.ts';
import { refusedSessions } from './refused-sessions.ts';
import { resumedSessions } from './resumed-sessions.ts';
import { sessionWrites } from './session-writes.ts';
import { silentPartners } from './silent-partners.ts';
import { checkTapClients } from './tap-clients.ts';
import { timelyService } from './timely.ts';
import { trueReasons } from './true-reasons.ts';
import { joinedLearners } from './turned-away.ts';
import { undamagedFiles } from './undamaged-files.ts';

export const contractCheckers = checkersOf<Evidence>(
  {
    'zookeeper-writes': 'every write has a unique zxid, and later writes have larger zxids',
    'zookeeper-replies': 'replaying all transactions in zxid order gives every reply and Stat',
    'zookeeper-multi': 'a multi is applied completely or not at all',
    'zookeeper-sequences': 'sequence numbers under a parent grow and never repeat',
    'zookeeper-order': 'a session never sees an older state than before, even after reconnecting',
    'zookeeper-own-writes': 'a session reads what it has written',
    'zookeeper-reads':
      'a read is a prefix of the transactions, as new as its header says, and obeys the ACL',
    'zookeeper-sync': "a sync brings its server up to its leader's last commit",
    'zookeeper-ephemerals': 'an ephemeral node exists for exactly as long as its session',
    'zookeeper-expiry':
      'no session is expired early by a server that stayed with one leader, or by a new leader',
    'zookeeper-watches': 'a watch fires once at most, before its change can be seen',
    'zookeeper-sessions': 'session ids are unique, and a client keeps its identities',
    'zookeeper-value-order': 'one order of all operations fits values and versions, without zxids',
    'passing-nodes':
      'a server deletes containers and nodes with a TTL when they are due, and never earlier',
    'watch-delivery':
      'a client passes each event to its watches, and sets them again on a new connection',
    'zookeeper-journal': 'the journal of the sessions can be read',
  },
  (evidence) => {
    const { sessions } = evidence;
    if (sessions === undefined) return [];
    // Leave out the checks that found nothing to look at: the workload did not use that part of the contract.
    const results = hasJournal(evidence)
      ? judgeZooKeeper(sessionsOf(evidence), contractOptions(evidence))
      : checkZooKeeper(sessions);
    return results
      .filter(({ looked, verdict }) => looked > 0 || verdict === 'unknown')
      .map((result) => namingKnownAnswers(result, evidence));
  },
  'contract',
);

const conformance = needing<Evidence>(
  [ALL_EVENTS],
  [
    {
      name: 'conformance',
      promise: 'every event of the servers is explained by the model of ZAB',
      layer: 'protocol',
      check: checkModelledEvents,
    },
  ],
);

const ofWires = needing<Evidence>(
  [QUORUM_WIRES],
  [
    {
      name: 'wire-conformance',
      promise: 'every message between the servers is explained by the model of ZAB',
      layer: 'protocol',
      check: checkWireConformance,
    },
    {
      name: 'tap-clients',
      promise:
        'a client gets the response to a write only after a quorum has acknowledged it on the wire',
      layer: 'protocol',
      check: ({ plan: { cluster }, wires }) => {
        const { voters, groups } = quorumRuleOf(cluster);
        // The check counts a majority, and the wire does not show other quorums.
        const isMajority = groups === undefined && cluster.changesMembers === undefined;
        return wires && cluster.nodes > 1 && isMajority
          ? [checkTapClients(wires, voters.length)]
          : [];
      },
    },
  ],
);

/** In the order of the report, after `serverCheckers` and the checkers of the workload. */
export const zookeeperCheckers: readonly Checker<Evidence>[] = [
  ...contractCheckers,
  ...[sessionWrites, resumedSessions, endedSessions, refusedSessions, grantedTimeouts],
  ...[minorityWrites, lonelyLeaders, silentPartners, timelyService, joinedLearners],
  ...[
    keptConnections,
    trueReasons,
    keptLimits,
    idleServers,
    complaints,
    exceptions,
    undamagedFiles,
  ],
  ...[purge, whoServed(wordOf()), ...conformance, ...ofWires, paxos],
];
