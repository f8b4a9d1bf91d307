/**
 * The properties that a violation can break, in the words of a system's users. A violation's first sentence begins with one, and
 * a job groups its failures by them. All systems share the names.
 */

/** Each property with the general checkers that test it, and with the kinds of anomalies that break it whichever checker finds them. */
export const properties = {
  'Split brain': { kinds: ['split-brain', 'two-leaders', 'two-groups-served'] },
  'Quorum rule broken': {
    checkers: ['who-served', 'quorum-model', 'observed-groups'],
    kinds: ['served-without-quorum', 'no-quorum-of-members'],
  },
  'Leader election broken': { checkers: ['single-leader'], kinds: ['epoch-order'] },
  'Follower synchronization broken': {},
  'ZAB protocol broken': {},
  // The servers may differ from their model without breaking a property of their own.
  'Differs from the model': { checkers: ['lockstep'] },
  'Acknowledged write lost': {
    kinds: [
      ...['acknowledged-write-lost', 'acknowledged-write-replaced', 'element-lost'],
      ...['element-missing-at-end', 'value-lost', 'item-lost', 'edit-lost'],
      ...['lost-increment', 'lost-write', 'unseen-record', 'record-missing-at-end'],
    ],
  },
  'Data not durable': {},
  'Recovery from disk broken': {},
  'Replicas differ': { checkers: ['final-reads', 'agreement'] },
  'Not linearizable': { checkers: ['linearizability'] },
  'Isolation broken': { checkers: ['list-append', 'rw-register', 'bank', 'long-fork'] },
  'Order broken': { checkers: ['unique-ids', 'kafka', 'causal', 'causal-reverse'] },
  'Stale read': {
    checkers: ['current-lists', 'fresh-reads'],
    kinds: ['element-stale', 'read-went-back'],
  },
  Duplicate: {
    kinds: [
      ...['element-twice', 'value-twice', 'duplicate-record', 'duplicate-elements'],
      ...['item-delivered-twice', 'duplicated-increment', 'edit-written-twice', 'id-twice'],
      ...['duplicate-id', 'id-given-twice', 'sequence-twice'],
    ],
  },
  'Wrong answer': {
    checkers: [
      ...['replies', 'echo', 'set-full', 'total-queue'],
      ...['counter', 'counter-bounds', 'g-counter', 'pn-counter'],
    ],
  },
  'Watch broken': {},
  'Session expired early': {},
  'Session guarantee broken': {},
  'Mutual exclusion broken': { checkers: ['permits'] },
  'Recipe broken': { checkers: ['queue'] },
  'Client broken': { checkers: ['search'] },
  'Runtime broken': {},
  'Setting ignored': {},
  'Limit exceeded': {},
  'Refused without a reason': {},
  'Assertion broken': {},
  'Invariant broken': {},
  'Not atomic': {},
  Crash: { checkers: ['servers-lived'] },
  'Server error': {},
  'Resource leak': {},
  Unavailable: {
    checkers: [
      ...['availability', 'answers', 'failover', 'nodes-answer'],
      ...['success-share', 'stats'],
    ],
    kinds: ['refused-with-quorum'],
  },
} as const;

export type Property = keyof typeof properties;

/** Gives a name the type `Property`, so that the compiler finds a misspelt one. */
export const property = (name: Property): Property => name;
