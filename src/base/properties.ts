/**
 * The properties that a violation can break, in the words of a system's users. A violation's first sentence begins with one, and
 * a job groups its failures by them. All systems share the table, because a stored result is read without its system.
 */

/** Each property with the checkers that test it, and with the kinds of anomalies that break it whichever checker finds them. */
export const properties = {
  'Split brain': { kinds: ['split-brain', 'two-leaders', 'two-groups-served'] },
  'Quorum rule broken': {
    checkers: [
      ...['one-leader-per-epoch', 'durability-events', 'minority-writes', 'lonely-leaders'],
      ...['tap-clients', 'who-served', 'quorum-model', 'observed-groups'],
    ],
    kinds: ['served-without-quorum', 'no-quorum-of-members'],
  },
  'Leader election broken': { checkers: ['single-leader'], kinds: ['epoch-order'] },
  'Follower synchronization broken': { checkers: ['joined-learners'] },
  'ZAB protocol broken': { checkers: ['conformance', 'wire-conformance', 'paxos'] },
  // The servers may differ from their model without breaking a property of ZooKeeper.
  'Differs from the model': { checkers: ['lockstep'] },
  'Acknowledged write lost': {
    checkers: ['durability', 'one-transaction-per-zxid'],
    kinds: [
      ...['acknowledged-write-lost', 'acknowledged-write-replaced', 'zxid-used-twice'],
      ...['element-lost', 'element-missing-at-end', 'value-lost', 'item-lost', 'edit-lost'],
      ...['lost-increment', 'lost-write', 'unseen-record', 'record-missing-at-end'],
    ],
  },
  'Data not durable': { checkers: ['durable-reports', 'timely-flushes'] },
  'Recovery from disk broken': { checkers: ['crash-points', 'undamaged-files', 'purge'] },
  'Replicas differ': {
    checkers: ['log-agreement', 'applied-agreement', 'tree-agreement', 'final-reads', 'agreement'],
  },
  'Not linearizable': {
    checkers: ['linearizability', 'zookeeper-writes', 'zookeeper-value-order'],
  },
  'Isolation broken': {
    checkers: [...['list-append', 'rw-register', 'bank', 'long-fork']],
  },
  'Order broken': {
    checkers: [
      ...['zookeeper-order', 'session-writes', 'zookeeper-sequences'],
      ...['unique-ids', 'snowflake-ids', 'kafka', 'causal', 'causal-reverse'],
    ],
  },
  'Stale read': {
    checkers: [
      ...['zookeeper-own-writes', 'zookeeper-sync', 'resumed-sessions'],
      ...['current-lists', 'registration', 'configuration'],
    ],
    kinds: ['element-stale', 'read-went-back'],
  },
  Duplicate: {
    checkers: ['segments'],
    kinds: [
      ...['element-twice', 'value-twice', 'duplicate-record', 'duplicate-elements'],
      ...['item-delivered-twice', 'duplicated-increment', 'edit-written-twice'],
      ...['id-twice', 'duplicate-id', 'id-given-twice', 'sequence-twice'],
    ],
  },
  'Wrong answer': {
    checkers: [
      ...['zookeeper-replies', 'zookeeper-reads', 'zookeeper-journal', 'protocol-answers'],
      ...[
        'zookeeper-multi',
        'returned-reads',
        'returned-errors',
        'alone',
        'complaints',
        'replies',
        'echo',
      ],
      ...['set-full', 'total-queue', 'counter', 'counter-bounds', 'g-counter', 'pn-counter'],
    ],
  },
  'Watch broken': { checkers: ['zookeeper-watches', 'watch-delivery'] },
  'Session expired early': { checkers: ['zookeeper-expiry', 'refused-sessions'] },
  'Session guarantee broken': {
    checkers: [
      ...['zookeeper-sessions', 'zookeeper-ephemerals', 'ended-sessions', 'session-expiry'],
      'granted-timeouts',
    ],
  },
  'Mutual exclusion broken': {
    checkers: [
      ...['lock-grants', 'lock-beliefs', 'fenced-store', 'permits', 'fencing', 'edit-log'],
      ...['leader-grants', 'leader-beliefs', 'leader-terms'],
    ],
  },
  'Recipe broken': {
    checkers: [
      ...['queue', 'barriers', 'noticed-changes', 'left-behind', 'kept-registration'],
      'leader-records',
    ],
  },
  'Client broken': { checkers: ['search'] },
  'Setting ignored': {
    checkers: [
      ...['production-settings', 'production-files', 'production-peers', 'silent-partners'],
      'passing-nodes',
    ],
  },
  Crash: { checkers: ['servers-lived', 'exceptions'] },
  'Resource leak': { checkers: ['idle-servers'] },
  Unavailable: {
    checkers: [
      ...['availability', 'answers', 'timely-service', 'accepted-clients', 'kept-connections'],
      ...['lock-progress', 'leader-progress', 'failover', 'nodes-answer', 'success-share', 'stats'],
    ],
    kinds: ['refused-with-quorum'],
  },
} as const;

export type Property = keyof typeof properties;

/** Gives a name the type `Property`, so that the compiler finds a misspelt one. */
export const property = (name: Property): Property => name;
