/**
 * Checks conformance with the model of ZAB. No state on the way may break a promise of the model.
 *
 * - `conformance` follows the events that the servers report, one by one. Apache's servers report none.
 * - If the events do not say how the members changed, it checks the quorums of leaders instead (`members.ts`).
 * - `wire-conformance` follows the messages on the wires between the servers, where a world records them. It
 *   trusts no server, but the run is only partially observed.
 */

import { type EnsembleScope, SERVERS_MAX, sidOf } from '../../../../spec/conform/ensemble-model.ts';
import { type Followed, follow, type Rejected } from '../../../../spec/conform/follow.ts';
import type { Observation } from '../../../../spec/conform/observation.ts';
import {
  describeRejection,
  describeWireRejection,
  type RejectionText,
} from '../../../../spec/conform/rejection.ts';
import { type FollowedWires, followWires } from '../../../../spec/conform/wire.ts';
import { formatCount } from '../../../base/counted.ts';
import type { Property } from '../../../base/properties.ts';
import { isQuorum } from '../../../base/quorum-rule.ts';
import { formatTime } from '../../../checker/report.ts';
import type { Anomaly, CheckResult } from '../../../checker/verdict.ts';
import { inClauses, withLabel } from '../../../checker/wording.ts';
import { quorumRuleOf, voterCount } from '../../../harness/plan/voters.ts';
import type { Evidence, TimedEvent } from '../facts/evidence.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import type { TapEvent } from '../nodes/wire-tap/tap-event.ts';
import { knownOnWire } from './known-bugs.ts';
import { checkMembers } from './members.ts';

/** Returns no result if the model does not have an ensemble of this size. */
export function checkConformance({ events, plan }: Evidence): readonly CheckResult[] {
  const scope = scopeOf(plan);
  if (scope === undefined) return [];
  if (plan.cluster.changesMembers !== undefined && hasUnreportedChange(events))
    return [checkMembers({ events })];
  // A client with plain sockets may join as a learner that is not a member.
  const hasObservers =
    voterCount(plan.cluster) < plan.cluster.nodes || plan.cluster.hasRawSockets === 1;
  return [ofAnyVersion(hasObservers ? ofVoters(events, scope.servers) : events, scope)];
}

export function checkWireConformance(evidence: Evidence): readonly CheckResult[] {
  const { plan, wires } = evidence;
  const scope = scopeOf(plan);
  if (scope === undefined || wires === undefined || !isShownByWires(plan)) return [];
  return [ofWires(wires.events, scope, evidence)];
}

/** The tap does not decode changes of the members. A server that is a quorum by itself leads and commits unseen. */
function isShownByWires({ cluster }: Evidence['plan']): boolean {
  const rule = quorumRuleOf(cluster);
  return cluster.changesMembers === undefined && !rule.voters.some((one) => isQuorum(rule, [one]));
}

/** A single server runs no protocol. */
function scopeOf({ cluster }: Evidence['plan']): EnsembleScope | undefined {
  const voters = voterCount(cluster);
  if (voters < 2 || voters > SERVERS_MAX) return undefined;
  const { commitLogCount } = ensembleOf(cluster);
  const rule = quorumRuleOf(cluster);
  const isMajority = rule.groups === undefined && cluster.changesMembers === undefined;
  return {
    servers: voters,
    commitLogCount,
    ...(isMajority ? {} : { members: { ...rule, observers: [] } }),
  };
}

/** True if the members changed, and no event says which members were proposed. */
function hasUnreportedChange(events: Evidence['events']): boolean {
  const all = [...events.values()].flat();
  return (
    all.some(({ act, args }) => act === 'TxnApplied' && args.op === 'reconfig') &&
    !all.some(({ act, args }) => act === 'ProposalSent' && args.members !== undefined)
  );
}

/** The protocol between the servers from 1 to `voters`. The others observe throughout, perhaps behind followers, which the model lacks. */
function ofVoters(events: Evidence['events'], voters: number): Evidence['events'] {
  const own = [...events].filter(([node]) => node <= voters);
  return new Map(own.map(([node, list]) => [node, withoutObservers(list, voters)] as const));
}

/** Leaves out what a leader does for observers, and numbers the rest without gaps. */
function withoutObservers(events: readonly TimedEvent[], voters: number): readonly TimedEvent[] {
  const kept: TimedEvent[] = [];
  let incarnation = 0;
  let dropped = 0;
  for (const event of events) {
    if (event.incarnation !== incarnation) dropped = 0;
    incarnation = event.incarnation;
    if (learnerIn(event.args) > voters) dropped++;
    else kept.push({ ...event, n: event.n - dropped });
  }
  return kept;
}

/** The learner that an event of a leader names; 0 if it names none. */
function learnerIn(args: Readonly<Record<string, unknown>>): number {
  return Number(args.from ?? args.learner ?? args.via ?? 0);
}

/**
 * Events of version 1 do not say on which side of NEWLEADER their leaders send outstanding proposals. One of the two orders
 * must explain the whole run. If neither does, the one that explains more events shows the mistake.
 */
function ofAnyVersion(events: Evidence['events'], scope: EnsembleScope): CheckResult {
  const usual = ofEvents(events, scope);
  const isVersion1 = [...events.values()].every(([first]) => (first?.v ?? 1) === 1);
  if (usual.verdict !== 'violation' || !isVersion1) return usual;
  const other = ofEvents(events, { ...scope, isNewLeaderLast: true });
  return other.verdict === 'pass' || other.looked > usual.looked ? other : usual;
}

function ofEvents(events: Evidence['events'], scope: EnsembleScope): CheckResult {
  const followed = follow(events, scope);
  const common = {
    checker: 'conformance',
    looked: followed.events,
    items: 'protocol events',
    findings: findingsOf(followed),
  };
  const { rejected } = followed;
  if (rejected === undefined) {
    const { steps, silentSteps, silentMax } = followed;
    const summary =
      `Every event is explained by the model: ${formatCount(steps)} steps, of which ${formatCount(silentSteps)} have no ` +
      `event of their own, ${silentMax} at most before one event`;
    return explained(common, summary);
  }
  const { event } = rejected;
  const { time } = event as TimedEvent;
  return violation(common, describeRejection(rejected, scope), {
    kind: kindOf(rejected, 'event-not-explained'),
    property: propertyOf(rejected, event.node, event.act),
    nodes: [event.node],
    ...(time === undefined ? {} : { time }),
    ...('zxid' in event.args ? { zxid: event.args.zxid } : {}),
  });
}

function ofWires(seen: readonly TapEvent[], scope: EnsembleScope, evidence: Evidence): CheckResult {
  // A client with plain sockets may dial the quorum port too.
  const isVoter = (node: number): boolean => node >= 1 && node <= scope.servers;
  const between = observationsOf(seen).filter(({ from, to }) => isVoter(from) && isVoter(to));
  const followed = followWires(between, scope);
  const common = {
    checker: 'wire-conformance',
    looked: followed.messages,
    items: 'messages between servers',
    findings: wireFindingsOf(followed),
  };
  const { rejected } = followed;
  if (rejected === undefined) {
    const { silentMax, silentSteps, steps, unfollowed } = followed;
    const end =
      unfollowed === 0 ? '' : `; ${formatCount(unfollowed)} messages after a gap were not followed`;
    const summary =
      `Every message on the wires is explained by the model, partially observed: ${formatCount(steps)} steps, of ` +
      `which ${formatCount(silentSteps)} are not seen, ${silentMax} at most before one message${end}`;
    return explained(common, summary);
  }
  const { event } = rejected;
  const text = describeWireRejection(rejected, scope);
  const { remark, ...known } = knownOnWire(rejected, evidence);
  return violation(
    common,
    { ...text, clauses: [...text.clauses, remark] },
    {
      ...known,
      kind: kindOf(rejected, 'message-not-explained'),
      property: propertyOf(rejected, event.from, event.message),
      nodes: [event.from],
      ...(event.time === undefined ? {} : { time: event.time }),
      ...('zxid' in event ? { zxid: event.zxid } : {}),
    },
  );
}

type Common = Pick<CheckResult, 'checker' | 'looked' | 'items' | 'findings'>;

/** If there were no events to follow, the check was not exercised. */
function explained(common: Common, summary: string): CheckResult {
  if (common.looked > 0) return { ...common, verdict: 'pass', summary, anomalies: [] };
  const nothing = `There were no ${common.items} to follow`;
  return { ...common, verdict: 'not-exercised', summary: nothing, anomalies: [] };
}

/** A broken promise is more serious than an event that the model cannot explain. */
function kindOf({ refusals }: Pick<Rejected, 'refusals'>, otherwise: string): string {
  return refusals.some(({ kind }) => kind === 'invariant') ? 'promise-broken' : otherwise;
}

type Step = TimedEvent['act'] | Observation['message'];

const stepsOf: readonly (readonly [Property, readonly Step[]])[] = [
  [
    'Leader election broken',
    [
      ...(['ElectionStarted', 'VoteCast', 'Elected', 'EpochProposed', 'EpochKnown'] as const),
      ...(['AcceptedEpochSaved', 'LEADERINFO'] as const),
    ],
  ],
  [
    'Follower synchronization broken',
    [
      ...(['SyncChosen', 'SyncReceived', 'Truncated', 'SnapshotInstalled'] as const),
      ...([
        'NewLeaderReceived',
        'NewLeaderAcked',
        'CurrentEpochSaved',
        'LearnerActivated',
      ] as const),
      ...(['DIFF', 'TRUNC', 'SNAP', 'NEWLEADER', 'UPTODATE'] as const),
    ],
  ],
  ['Recovery from disk broken', ['Recovered', 'Retained']],
];

/** The part of the protocol to which the refused step belongs. */
function propertyOf(
  { refusals: [refusal], state }: Pick<Rejected, 'refusals' | 'state'>,
  node: number,
  step: Step,
): Property {
  if (refusal?.kind === 'lost-log') return 'Data not durable';
  if (refusal?.lacksQuorum === true) return 'Quorum rule broken';
  if (state.servers[sidOf(node)].phase === 'truncated') return 'Follower synchronization broken';
  return stepsOf.find(([, steps]) => steps.includes(step))?.[0] ?? 'ZAB protocol broken';
}

function violation(
  common: Common,
  { chart, reasons, recent, clauses }: RejectionText,
  about: Pick<Anomaly, 'kind' | 'property' | 'nodes' | 'zxid' | 'time' | 'knownBugs'>,
): CheckResult {
  const story = [...reasons, '', ...recent, '', ...chart.split('\n')];
  const when = about.time === undefined ? '' : `at ${formatTime(about.time)} `;
  const wording = withLabel(when, inClauses(...clauses));
  const anomaly: Anomaly = { ...about, ...wording, entries: [], story };
  return { ...common, verdict: 'violation', summary: anomaly.message, anomalies: [anomaly] };
}

const followedKinds: ReadonlySet<string> = new Set<Observation['message']>([
  ...(['FOLLOWERINFO', 'LEADERINFO', 'ACKEPOCH', 'DIFF', 'TRUNC', 'SNAP', 'NEWLEADER'] as const),
  ...(['UPTODATE', 'PROPOSAL', 'ACK', 'COMMIT', 'gap'] as const),
]);

/**
 * Keeps the protocol between voters. Observers take no part in it, and clients' requests do not belong to it.
 */
export function observationsOf(events: readonly TapEvent[]): readonly Observation[] {
  const ofPeers = events.filter(({ link }) => link === 'quorum');
  const observers = new Set(
    ofPeers.filter(({ message }) => message === 'OBSERVERINFO').map(({ connection }) => connection),
  );
  return ofPeers.filter(
    (event): event is TapEvent & Observation =>
      followedKinds.has(event.message) && !observers.has(event.connection),
  );
}

function findingsOf({ frontierMax, silentMax, silentSteps, steps, unheard }: Followed) {
  return {
    'steps of the model': steps,
    'steps without an event': silentSteps,
    'of these before one event at most': silentMax,
    'states at once at most': frontierMax,
    'connections that no leader heard of': unheard,
  };
}

function wireFindingsOf(followed: FollowedWires) {
  return {
    'steps of the model': followed.steps,
    'steps that are not seen': followed.silentSteps,
    'of these before one message at most': followed.silentMax,
    'states at once at most': followed.frontierMax,
    'messages on connections that one side had left': followed.late,
    'acknowledgements of what was committed': followed.again,
    'messages not followed, for bytes that could not be read': followed.unfollowed,
  };
}
