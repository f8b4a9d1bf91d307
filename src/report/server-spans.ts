/**
 * Computes from the protocol events of each server its roles over time, and important steps (elections,
 * synchronization, expiry).
 *
 * Events carry the server's own clocks. If the harness recorded when it received an event, that time is used.
 * Otherwise the server's monotonic clock is shifted, so that the earliest event of the run is at its start.
 */
import type { ProtocolEvent } from '../base/protocol-event.ts';
import type { TimedEvent } from './input.ts';
import type { ServerMark, ServerRole, ServerSpan } from './payload.ts';

/** An event of a ZooKeeper server; other systems have other acts, which get no mark here. */
type PeerEvent = ProtocolEvent & { readonly time?: number };

const NS_PER_MS = 1_000_000;
const MARKS_PER_NODE_MAX = 4_000;
const LOGGED_ACTS = new Set<ProtocolEvent['act']>([
  'LeaderEstablished',
  'LearnerActivated',
  'RoleEnded',
  'SessionExpired',
]);

export interface ServerTimeline {
  readonly spans: readonly ServerSpan[];
  readonly marks: readonly ServerMark[];
}

export function serverTimeline(
  reported: ReadonlyMap<number, readonly TimedEvent[]>,
  end: number,
): ServerTimeline {
  const events = reported as ReadonlyMap<number, readonly PeerEvent[]>;
  const timeOf = timeReader(events);
  const spans: ServerSpan[] = [];
  const marks: ServerMark[] = [];
  for (const [node, lines] of [...events].sort(([a], [b]) => a - b)) {
    spans.push(...spansOf(node, lines, timeOf, end));
    let count = 0;
    for (const line of lines) {
      const text = markText(line);
      if (text === undefined || count++ >= MARKS_PER_NODE_MAX) continue;
      marks.push({ node, time: timeOf(line), text, isLogged: LOGGED_ACTS.has(line.act) });
    }
  }
  return { spans, marks };
}

/** Of an event, on the harness's clock. */
export function timeReader(
  events: ReadonlyMap<number, readonly TimedEvent[]>,
): (event: TimedEvent) => number {
  let originMs = Number.POSITIVE_INFINITY;
  for (const lines of events.values()) {
    for (const line of lines) originMs = Math.min(originMs, line.now);
  }
  return (event) => event.time ?? Math.max(0, (event.now - originMs) * NS_PER_MS);
}

function roleAfter({ act, post: { role } }: PeerEvent, before: ServerRole): ServerRole {
  if (role === 'leading' && before !== 'leading' && act !== 'LeaderEstablished') return 'elected';
  return role === 'stopped' ? 'down' : role;
}

function spansOf(
  node: number,
  lines: readonly PeerEvent[],
  timeOf: (event: TimedEvent) => number,
  end: number,
): ServerSpan[] {
  const spans: ServerSpan[] = [];
  let role: ServerRole = 'down';
  let epoch = 0;
  let from = 0;
  let incarnation = 0;
  let last = 0;
  const close = (to: number) => {
    // The state of a server before its first event is unknown.
    if (to > from && incarnation !== 0) spans.push({ node, from, to, role, epoch });
    from = to;
  };
  for (const line of lines) {
    const time = Math.max(from, timeOf(line));
    if (line.incarnation !== incarnation) {
      // The previous incarnation was last heard of at `last`; from there on it was down.
      if (incarnation === 0) from = time;
      else close(Math.max(from, last));
      role = 'down';
      incarnation = line.incarnation;
    }
    last = time;
    const next = roleAfter(line, role);
    if (next === role && (role === 'down' || line.post.currentEpoch === epoch)) continue;
    close(time);
    role = next;
    epoch = line.post.currentEpoch;
  }
  close(end);
  return spans;
}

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

function markText(event: ProtocolEvent): string | undefined {
  const describe = markTable[event.act] as ((args: unknown) => string) | undefined;
  return describe?.(event.args);
}
