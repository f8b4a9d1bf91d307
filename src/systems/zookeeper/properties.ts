/** The property that each checker of ZooKeeper and of its workloads tests. */
import type { Property } from '../../base/properties.ts';

const checkers: Readonly<Partial<Record<Property, readonly string[]>>> = {
  'Quorum rule broken': [
    ...['one-leader-per-epoch', 'durability-events', 'minority-writes', 'lonely-leaders'],
    ...['tap-clients'],
  ],
  'Follower synchronization broken': ['joined-learners'],
  'ZAB protocol broken': ['conformance', 'wire-conformance', 'paxos'],
  'Acknowledged write lost': ['durability', 'one-transaction-per-zxid'],
  'Data not durable': ['durable-reports', 'timely-flushes'],
  'Recovery from disk broken': ['crash-points', 'undamaged-files', 'purge'],
  'Replicas differ': ['log-agreement', 'applied-agreement', 'tree-agreement'],
  'Not linearizable': ['zookeeper-writes', 'zookeeper-value-order'],
  'Order broken': ['zookeeper-order', 'session-writes', 'zookeeper-sequences', 'snowflake-ids'],
  'Stale read': [
    ...['zookeeper-own-writes', 'zookeeper-sync', 'resumed-sessions', 'registration'],
    ...['configuration'],
  ],
  Duplicate: ['segments'],
  'Wrong answer': [
    ...['zookeeper-replies', 'zookeeper-reads', 'zookeeper-journal', 'protocol-answers'],
    ...['zookeeper-multi', 'returned-reads', 'returned-errors', 'alone'],
    ...['complaints'],
  ],
  'Watch broken': ['zookeeper-watches', 'watch-delivery'],
  'Session expired early': ['zookeeper-expiry', 'refused-sessions'],
  'Session guarantee broken': [
    ...['zookeeper-sessions', 'zookeeper-ephemerals', 'ended-sessions', 'session-expiry'],
    ...['granted-timeouts'],
  ],
  'Mutual exclusion broken': [
    ...['lock-grants', 'lock-beliefs', 'fenced-store', 'fencing'],
    ...['edit-log', 'leader-grants', 'leader-beliefs', 'leader-terms'],
  ],
  'Recipe broken': [
    ...['barriers', 'noticed-changes', 'left-behind', 'kept-registration'],
    ...['leader-records'],
  ],
  'Setting ignored': [
    ...['production-settings', 'production-files', 'production-peers', 'silent-partners'],
    ...['passing-nodes'],
  ],
  'Limit exceeded': ['kept-limits'],
  'Refused without a reason': ['true-reasons'],
  Crash: ['exceptions'],
  'Resource leak': ['idle-servers'],
  Unavailable: [
    ...['timely-service', 'accepted-clients', 'kept-connections', 'lock-progress'],
    ...['leader-progress'],
  ],
};

export const checkerProperties: ReadonlyMap<string, string> = new Map(
  Object.entries(checkers).flatMap(([property, names]) => names.map((name) => [name, property])),
);
