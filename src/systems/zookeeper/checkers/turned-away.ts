/**
 * A leader that has taken a server, and a server that has taken a client, do not turn it away without a reason. A mistake in a
 * handshake shows only so: both sides try again until they succeed, and no data is wrong.
 */

import { Findings, formatTime } from '../../../checker/report.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import type { JournalRecord } from '../contract/journal/journal.ts';
import { causeOf } from '../facts/causes.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { isSimulated, reignsIn } from './exact-time.ts';

/** In nanoseconds. */
interface Span {
  readonly from: number;
  readonly until: number;
}

/** Whether a fault was open that can end connections of servers, or of clients. Other faults only delay messages. */
function isDisturbed(
  { faults = [], plan }: Evidence,
  who: 'servers' | 'clients',
  span: Span,
): boolean {
  return faults.some(
    ({ id, kind, requested, applied, healed = Infinity, healVerified = Infinity }) => {
      const { family = '', needs = [] } = faultKinds.get(kind) ?? {};
      // Each change of the members may end roles, also the change that heals.
      if (family === 'members' || kind === 'reconfig')
        return requested <= span.until && healVerified >= span.from;
      const isMeant =
        who === 'clients'
          ? family === 'client' && !needs.includes('set-clock')
          : ['partition', 'process', 'disk'].includes(family);
      // A clean stop closes connections at once, and is applied only when the process has ended.
      const isClean = plan.faults.some((fault) => fault.id === id && 'graceMs' in fault.params);
      const from = isClean ? requested : applied;
      return isMeant && from !== undefined && from <= span.until && healed >= span.from;
    },
  );
}

/**
 * A server that has received NEWLEADER is a member. Only a fault, the end of its leader or silence can send it back to an
 * election, and nothing counts as silence before `syncLimit` ticks. So what ends its role earlier is a mistake of one of them.
 */
export function checkJoinedLearners(evidence: Evidence): readonly CheckResult[] {
  const { plan, events } = evidence;
  if (!isSimulated(evidence) || plan.cluster.nodes === 1) return [];
  const { syncLimit, tickTimeMs } = ensembleOf(plan.cluster);
  const findings = new Findings();
  for (const [node, own] of events) {
    for (const { leader, ...stay } of staysIn(own)) {
      findings.looked++;
      const isShort = stay.until - stay.from < syncLimit * tickTimeMs * 1e6;
      if (!isShort || isDisturbed(evidence, 'servers', stay)) continue;
      if (handshakesIn(events.get(leader) ?? [], node, stay) > 1) continue;
      if (hasLostFollower(events, node, stay)) continue;
      const reigns = reignsIn(events.get(leader) ?? []);
      if (!reigns.some(({ from, until }) => from < stay.from && until > stay.until)) continue;
      findings.add({
        kind: 'learner-turned-away',
        message:
          `server ${node} joined leader ${leader} at ${formatTime(stay.from)} and lost it again at ` +
          `${formatTime(stay.until)}, without a fault`,
        entries: [],
        time: stay.until,
        nodes: [node, leader],
      });
    }
  }
  for (const [node, own] of events) judgeSilences(findings, evidence, node, own);
  if (findings.looked === 0) return [];
  return [
    findings.result(
      'joined-learners',
      'servers that joined',
      'None was turned away while no fault was open',
    ),
  ];
}

/** Without any fault, an established leader answers each server that has connected to it, also before NEWLEADER. */
function judgeSilences(
  findings: Findings,
  { events, faults = [] }: Evidence,
  node: number,
  own: readonly TimedEvent[],
): void {
  let connected: { readonly from: number; readonly leader: number } | undefined;
  for (const event of own) {
    const { act, args, time: until = 0 } = event;
    if (act === 'Connected') connected = { from: until, leader: args.leader };
    if (act !== 'RoleEnded' || connected === undefined) continue;
    const { from, leader } = connected;
    connected = undefined;
    if (causeOf(event)?.code !== 'leader-silent') continue;
    findings.looked++;
    const isOpen = ({ requested, healVerified = Infinity }: (typeof faults)[number]): boolean =>
      requested <= until && healVerified >= from;
    const ofLeader = events.get(leader) ?? [];
    // The leader may still have been gathering its quorum when the server connected.
    const hasReigned = reignsIn(ofLeader).some(
      (reign) => reign.from < (from + until) / 2 && reign.until > until,
    );
    if (faults.some(isOpen) || !hasReigned || handshakesIn(ofLeader, node, { from, until }) !== 1)
      continue;
    findings.add({
      kind: 'learner-ignored',
      message:
        `server ${node} connected to leader ${leader} at ${formatTime(from)} and gave up at ${formatTime(until)}, ` +
        `without a fault: ${args.reason}`,
      entries: [],
      time: until,
      nodes: [node, leader],
    });
  }
}

/** Counts them. A late one, of a connection that the server has given up, makes its leader close the present connection. */
function handshakesIn(events: readonly TimedEvent[], node: number, { from, until }: Span): number {
  return events.filter(
    ({ act, args, time = 0 }) =>
      act === 'FollowerInfoReceived' && args.from === node && time >= from && time <= until,
  ).length;
}

/** Whether an observer got its data from a follower whose own role has ended. */
function hasLostFollower(events: Evidence['events'], node: number, { from, until }: Span): boolean {
  return [...events.values()].some((own) => {
    const during = own.filter(({ time = 0 }) => time >= from && time <= until);
    const begin = during.findIndex(
      ({ act, args }) => act === 'SyncChosen' && args.learner === node,
    );
    return begin >= 0 && during.slice(begin).some(({ act }) => act === 'RoleEnded');
  });
}

/** A server may learn from its leader's history that an earlier change of the members gave it another role. */
const hasNewRole = (event: TimedEvent): boolean => causeOf(event)?.code === 'role-changed';

/** From the connection of a server to its leader until its role ended, if ever, where it got as far as NEWLEADER. */
function staysIn(events: readonly TimedEvent[]): readonly (Span & { readonly leader: number })[] {
  const stays: (Span & { readonly leader: number })[] = [];
  let connected: { readonly from: number; readonly leader: number } | undefined;
  let isMember = false;
  for (const event of events) {
    const { act, args, time = 0 } = event;
    if (act === 'Connected') connected = { from: time, leader: args.leader };
    else if (act === 'NewLeaderReceived') isMember = true;
    else if (act === 'Recovered' || act === 'RoleEnded') {
      if (act === 'RoleEnded' && isMember && connected !== undefined && !hasNewRole(event)) {
        stays.push({ ...connected, until: time });
      }
      connected = undefined;
      isMember = false;
    }
  }
  if (isMember && connected !== undefined) {
    stays.push({ ...connected, until: Number.POSITIVE_INFINITY });
  }
  return stays;
}

/** One server may have a reason to close a connection at once, and a client that moves fast may give it one. */
const REFUSALS = 3;

/** A client whose connections are all closed before the first answer can do nothing, however often it tries. */
export function checkAcceptedClients(evidence: Evidence): readonly CheckResult[] {
  const { sessions = [], events } = evidence;
  if (!isSimulated(evidence)) return [];
  const findings = new Findings();
  /** By client: its last connections, as long as all of them were refused. */
  const refusals = new Map<string, readonly Stay[]>();
  for (const stay of connectionsIn(sessions)) {
    findings.looked++;
    const { client, until, node } = stay;
    const isRefused = stay.isRefused && !hasLostRole(events.get(node) ?? [], stay);
    const last = isRefused ? [...(refusals.get(client) ?? []), stay].slice(-REFUSALS) : [];
    refusals.set(client, last);
    const from = last[0]?.from ?? 0;
    if (last.length < REFUSALS || isDisturbed(evidence, 'clients', { from, until })) continue;
    const nodes = last.map((one) => one.node);
    findings.add({
      kind: 'client-turned-away',
      message:
        `servers ${nodes.join(', ')} accepted ${client} one after the other from ${formatTime(from)} on, and each ` +
        'closed the connection without an answer',
      entries: [],
      time: until,
      nodes: [...new Set(nodes)],
    });
  }
  if (findings.looked === 0) return [];
  return [findings.result('accepted-clients', 'connections', 'No client was turned away')];
}

/** A connection of a client to a server that had accepted its session. */
interface Stay extends Span {
  readonly client: string;
  readonly node: number;
  /** The client sent a request, and the server closed the connection without an answer. */
  readonly isRefused: boolean;
}

/** A client leaves a server that is silent for two thirds of the session timeout. A write that waits for a quorum is silence. */
const isPatient = ({ from, until }: Span, timeoutMs: number): boolean =>
  until - from < 0.5 * timeoutMs * 1e6;

function connectionsIn(records: readonly JournalRecord[]): readonly Stay[] {
  const stays: Stay[] = [];
  const open = new Map<
    string,
    { node: number; from?: number; timeoutMs: number; asked: boolean }
  >();
  for (const record of records) {
    const { client, type, time } = record;
    const connection = open.get(client);
    if (type === 'connecting') {
      open.set(client, { node: record.node ?? 0, timeoutMs: 0, asked: false });
    } else if (type === 'connected' && connection !== undefined) {
      connection.from = time;
      connection.timeoutMs = record.timeoutMs;
    } else if (type === 'request' && connection !== undefined) {
      connection.asked = true;
    } else if (type === 'reply' || type === 'disconnected') {
      // The first answer settles that the client is served.
      open.delete(client);
      if (connection?.from === undefined) continue;
      const { node, from, timeoutMs, asked } = connection;
      const isRefused =
        type === 'disconnected' && asked && isPatient({ from, until: time }, timeoutMs);
      stays.push({ client, node, from, until: time, isRefused });
    }
  }
  return stays;
}

/** The server restarted, or its role ended. The client may see the loss a moment later. */
function hasLostRole(events: readonly TimedEvent[], { from, until }: Span): boolean {
  return events.some(
    ({ act, time = 0 }) =>
      (act === 'RoleEnded' || act === 'Recovered') && time >= from - 1e9 && time <= until,
  );
}
