/**
 * Checks that at most one leader is established per epoch. The evidence is the servers' events, the clients'
 * replies (no two writes have the same zxid), and the epochs on the disks.
 */

import { property } from '../../../base/properties.ts';
import { describeRule, isQuorum, type QuorumRule } from '../../../base/quorum-rule.ts';
import { formatTime, serversOf, whenAndWhere } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { hexOf } from '../contract/hex.ts';
import { type AcknowledgedWrite, acknowledgedWrites } from '../facts/acknowledged.ts';
import { quorumsOf } from '../facts/quorums.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { termsOf } from '../facts/terms.ts';
import { defineChecker, SOME_EVENTS } from './define.ts';

export const oneLeaderPerEpoch = defineChecker<ServerEvidence>(
  {
    name: 'one-leader-per-epoch',
    promise: 'each epoch has at most one established leader, elected by a quorum',
    layer: 'protocol',
    needs: [SOME_EVENTS],
    items: 'established leaders',
    good: 'Each epoch had at most one established leader, elected by a quorum',
    isRequired: true,
  },
  (evidence, findings) => {
    const all = establishments(evidence);
    findings.looked = all.length;
    const lacking = new Set(all.filter(({ rule, voters }) => !isQuorum(rule, voters)));
    // A split brain includes the leaders without a quorum that came before it, and says more than each of them.
    const causeTime = Math.min(...[...lacking].map(({ time }) => time ?? Infinity));
    const add = (anomaly: Anomaly): void =>
      findings.add(
        causeTime <= (anomaly.time ?? 0) && anomaly.kind !== 'leader-without-quorum'
          ? { ...anomaly, causeTime }
          : anomaly,
      );
    const reported = new Set<Establishment>();
    for (const [index, one] of all.entries()) {
      for (const other of all.slice(index + 1)) {
        const problem = conflict(one, other);
        if (problem === undefined) continue;
        reported.add(one).add(other);
        add({ ...problem, ...since(one, other), entries: [], nodes: [one.node, other.node] });
      }
    }
    for (const one of lacking) {
      if (!reported.has(one)) add(withoutQuorum(one, evidence));
    }
  },
);

interface Establishment {
  readonly node: number;
  readonly epoch: number;
  /** Milliseconds of the server's own clock. */
  readonly now: number;
  /** Nanoseconds since the run began. */
  readonly time: number | undefined;
  readonly voters: ReadonlySet<number>;
  readonly lastLogged: bigint;
  /** The members at the end of its history. */
  readonly rule: QuorumRule;
}

function establishments(evidence: ServerEvidence): Establishment[] {
  const quorums = quorumsOf(evidence);
  return termsOf(evidence).map(({ node, start: { args, post, now, time } }) => {
    const lastLogged = hexOf(post.lastLogged) ?? 0n;
    const [voters, rule] = [quorums.votersAmong(args.quorum), quorums.at(lastLogged)];
    return { node, epoch: args.epoch, now, time, voters, lastLogged, rule };
  });
}

/** The time from which all of these leaders were established. */
function since(...leaders: readonly Establishment[]): { readonly time?: number } {
  const time = Math.max(...leaders.map((leader) => leader.time ?? Number.NaN));
  return Number.isNaN(time) ? {} : { time };
}

/** `server 4 became leader of epoch 1 at 1.142 s with servers 1 and 4` */
function describeLeader({ node, epoch, time, now, voters }: Establishment): string {
  const when = time === undefined ? `${formatTime(now * 1e6)} of its own clock` : formatTime(time);
  return `server ${node} became leader of epoch ${epoch} at ${when} with ${serversOf(voters)}`;
}

/** A leader with less than a quorum is a split brain as soon as another leader continues without it. */
function withoutQuorum(one: Establishment, evidence: ServerEvidence): Anomaly {
  const { node, lastLogged } = one;
  const established = [
    `${describeLeader(one)} only`,
    `, which is not a quorum of ${describeRule(one.rule)}`,
  ];
  const unknown = commitUnknownTo(one, evidence);
  if (unknown === undefined) {
    const kind = 'leader-without-quorum';
    return { kind, ...inClauses(...established), ...since(one), entries: [], nodes: [node] };
  }
  return {
    kind: 'split-brain',
    ...inClauses(
      ...established,
      `, while server ${unknown.node} led epoch ${unknown.zxid >> 32n} and committed writes after ${formatHex(lastLogged)} that server ${node} lacked`,
    ),
    ...since(one),
    entries: [],
    nodes: [node, unknown.node],
    zxid: formatHex(unknown.zxid),
  };
}

/**
 * The last commit of an earlier epoch that another server made and that this leader did not have at its
 * start.
 */
function commitUnknownTo(
  leader: Establishment,
  { events }: ServerEvidence,
): { readonly node: number; readonly zxid: bigint } | undefined {
  let unknown: { readonly node: number; readonly zxid: bigint } | undefined;
  for (const [node, sequence] of events) {
    if (node === leader.node) continue;
    for (const event of sequence) {
      if (event.act !== 'ProposalCommitted') continue;
      const zxid = hexOf(event.args.zxid) ?? 0n;
      if (zxid >> 32n >= BigInt(leader.epoch) || zxid <= leader.lastLogged) continue;
      if (unknown === undefined || zxid > unknown.zxid) unknown = { node, zxid };
    }
  }
  return unknown;
}

/**
 * True for two leaders of one epoch, or two whose quorums share no server: the second could not learn of the
 * first.
 */
function conflict(
  one: Establishment,
  other: Establishment,
): Pick<Anomaly, 'kind' | 'message' | 'clauses' | 'property'> | undefined {
  const isInOrder = (one.epoch - other.epoch || (one.time ?? 0) - (other.time ?? 0)) <= 0;
  const [earlier, later] = isInOrder ? [one, other] : [other, one];
  const both = `${describeLeader(earlier)}, and ${describeLeader(later)}`;
  if (one.epoch === other.epoch) {
    const problem = {
      kind: 'two-leaders',
      ...inClauses(`epoch ${one.epoch} was led twice`, `: ${both}`),
    };
    // One server that has forgotten its epoch is not a split brain.
    const isOneServer = one.node === other.node;
    return isOneServer ? { ...problem, property: property('Leader election broken') } : problem;
  }
  // The later leader has the change of the members that lies between them, so it has learned of the earlier one.
  if (earlier.rule !== later.rule && later.lastLogged > earlier.lastLogged) return undefined;
  if ([...one.voters].some((sid) => other.voters.has(sid))) return undefined;
  const hasNone = [one, other].every(({ rule, voters }) => !isQuorum(rule, voters));
  const why = hasNone ? `. Neither group is a quorum of ${describeRule(one.rule)}` : '';
  const what = `servers ${earlier.node} and ${later.node} were elected by groups that share no server`;
  return { kind: 'split-brain', ...inClauses(what, `: ${both}${why}`) };
}

/** The check from outside: the zxids that clients received, and the epochs on the disks. */
export const oneTransactionPerZxid = defineChecker<ServerEvidence>(
  {
    name: 'one-transaction-per-zxid',
    promise: 'each zxid identifies only one transaction',
    layer: 'protocol',
    items: 'acknowledged zxids and epochs',
    good: 'No two writes were acknowledged under one zxid, and epochs on disk are in order',
    isRequired: true,
  },
  (evidence, findings) => {
    const first = new Map<bigint, AcknowledgedWrite>();
    for (const write of acknowledgedWrites(evidence)) {
      findings.looked++;
      const known = first.get(write.zxid);
      first.set(write.zxid, known ?? write);
      if (known !== undefined) findings.add(sharedZxid(known, write));
    }
    for (const [node, disk] of evidence.disks) {
      const { acceptedEpoch, currentEpoch, lastZxid } = disk;
      if (currentEpoch === undefined) continue;
      findings.looked++;
      if (acceptedEpoch !== undefined && currentEpoch > acceptedEpoch) {
        findings.add({
          kind: 'epoch-order',
          message: `server ${node} is in epoch ${currentEpoch} but accepted only ${acceptedEpoch}`,
          entries: [],
          nodes: [node],
        });
      }
      // This is allowed for the moment between writing a leader's snapshot and writing its epoch.
      if (Number(lastZxid >> 32n) > currentEpoch) findings.count('disks ahead of their epoch');
    }
  },
);

function sharedZxid(one: AcknowledgedWrite, other: AcknowledgedWrite) {
  const describe = ({ op, path, client, ...answer }: AcknowledgedWrite): string =>
    `${[op, path].filter(Boolean).join(' ')} (${client}, ${whenAndWhere(answer)})`;
  const nodes = [one.node, other.node].filter((node) => node !== undefined);
  return {
    kind: 'zxid-acknowledged-twice',
    ...inClauses(
      `zxid ${formatHex(one.zxid)} was acknowledged for two writes, so one has replaced the other`,
      `: ${describe(one)} and ${describe(other)}`,
    ),
    entries: [one, other].flatMap(({ entry }) => entry?.index ?? []),
    time: other.time,
    nodes,
    zxid: formatHex(one.zxid),
  };
}
