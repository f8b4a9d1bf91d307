/** How reports show the events of ZooKeeper's servers. */

import type { ProtocolView } from '../../harness/interfaces/protocol-view.ts';
import type { ProtocolEvent } from '../../wire/protocol-event.ts';

const LOGGED_ACTS = new Set<ProtocolEvent['act']>([
  'LeaderEstablished',
  'LearnerActivated',
  'RoleEnded',
  'SessionExpired',
]);

type MarkTable = {
  readonly [A in ProtocolEvent['act']]?: (
    args: Extract<ProtocolEvent, { act: A }>['args'],
  ) => string;
};

const markTable: MarkTable = {
  Recovered: (args) => `recovered to ${args.lastZxid}, epoch ${args.currentEpoch}`,
  Retained: (args) => `kept its memory, up to ${args.lastZxid}`,
  ElectionStarted: (args) => `election round ${args.round} started`,
  Elected: (args) => `elected server ${args.leader} with ${args.zxid}`,
  EpochProposed: (args) => `epoch ${args.epoch} proposed`,
  SyncChosen: (args) => `${args.mode} chosen for server ${args.learner} at ${args.learnerZxid}`,
  SyncReceived: (args) => `${args.mode} received, to ${args.zxid}`,
  Truncated: (args) => `log truncated to ${args.zxid}`,
  SnapshotInstalled: (args) => `snapshot installed at ${args.zxid}`,
  LeaderEstablished: (args) => `leader of epoch ${args.epoch}, quorum ${args.quorum.join(' ')}`,
  LearnerActivated: (args) => `follows server ${args.leader} in epoch ${args.epoch}`,
  SessionExpired: (args) => `session ${args.session} expired`,
  SessionMoved: (args) => `session ${args.session} moved`,
  RoleEnded: (args) => `stopped ${args.role}: ${args.reason}`,
};

export const protocolView: ProtocolView = {
  position: 'zxid',
  searchExample: 'path:/r/3 zxid:0x2 client:4 server:2 f:write err:ConnectionLoss outcome:info',
  stepLegend: '2.1 is the first zxid of epoch 2.',
  roleAfter({ act, post: { role } }: ProtocolEvent, before) {
    if (role === 'leading' && before !== 'leading' && act !== 'LeaderEstablished') return 'elected';
    return role === 'stopped' ? 'down' : role;
  },
  epochAfter: ({ post }: ProtocolEvent) => post.currentEpoch,
  markOf({ act, args }: ProtocolEvent) {
    const describe = markTable[act] as ((args: unknown) => string) | undefined;
    return describe && { text: describe(args), isLogged: LOGGED_ACTS.has(act) };
  },
};
