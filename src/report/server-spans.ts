/**
 * Computes from the protocol events of each server its roles over time, and important steps (elections,
 * synchronization, expiry).
 *
 * Events carry the server's own clocks. If the harness recorded when it received an event, that time is used.
 * Otherwise the server's monotonic clock is shifted, so that the earliest event of the run is at its start.
 */
import type { ProtocolView } from '../harness/interfaces/protocol-view.ts';
import type { ReportInput, TimedEvent } from './input.ts';
import type { ServerMark, ServerRole, ServerSpan } from './payload.ts';

const NS_PER_MS = 1_000_000;
const MARKS_PER_NODE_MAX = 4_000;

export interface ServerTimeline {
  readonly spans: readonly ServerSpan[];
  readonly marks: readonly ServerMark[];
}

/** Without a `protocol` the events cannot be read, so the timeline is empty. */
export function serverTimeline(
  { events, protocol }: Pick<ReportInput, 'events' | 'protocol'>,
  end: number,
): ServerTimeline {
  if (protocol === undefined) return { spans: [], marks: [] };
  const timeOf = timeReader(events);
  const spans: ServerSpan[] = [];
  const marks: ServerMark[] = [];
  for (const [node, lines] of [...events].sort(([a], [b]) => a - b)) {
    spans.push(...spansOf(node, lines, protocol, timeOf, end));
    let count = 0;
    for (const line of lines) {
      const mark = protocol.markOf(line);
      if (mark === undefined || count++ >= MARKS_PER_NODE_MAX) continue;
      marks.push({ node, time: timeOf(line), ...mark });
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

function spansOf(
  node: number,
  lines: readonly TimedEvent[],
  protocol: ProtocolView,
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
    const next = protocol.roleAfter(line, role);
    const nextEpoch = protocol.epochAfter(line);
    if (next === role && (role === 'down' || nextEpoch === epoch)) continue;
    close(time);
    role = next;
    epoch = nextEpoch;
  }
  close(end);
  return spans;
}
