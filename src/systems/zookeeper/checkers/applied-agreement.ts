/**
 * Checks the transactions that servers report as applied: the same transactions in the same order, each with
 * the same resulting tree. Digests are compared by zxid, across servers and across incarnations of one
 * server.
 */

import { type Findings, formatTime } from '../../../checker/report.ts';
import type { Anomaly } from '../../../checker/verdict.ts';
import { inClauses } from '../../../checker/wording.ts';
import { formatHex } from '../../../wire/zxid.ts';
import { hexOf } from '../contract/hex.ts';
import { reportedCommits } from '../facts/commits.ts';
import type { ServerEvidence } from '../facts/server-evidence.ts';
import { defineChecker, SOME_EVENTS } from './define.ts';

interface Applied {
  readonly node: number;
  readonly op: string;
  readonly digest: string;
  readonly time: number | undefined;
}

export const appliedAgreement = defineChecker<ServerEvidence>(
  {
    name: 'applied-agreement',
    promise: 'all servers apply the same transactions in one order: from events',
    layer: 'replicas',
    needs: [SOME_EVENTS],
    items: 'applied transactions',
    good: 'All servers applied the same transactions in one order and got the same trees',
    isRequired: true,
  },
  (evidence, findings) => {
    const { events } = evidence;
    const first = new Map<bigint, Applied>();
    for (const [node, sequence] of events) {
      for (const event of sequence) {
        if (event.act !== 'TxnApplied') continue;
        const zxid = hexOf(event.args.zxid);
        if (zxid === undefined) continue;
        findings.looked++;
        const { op, digest } = event.args;
        const applied = { node, op, digest, time: event.time };
        const known = first.get(zxid);
        if (known === undefined) first.set(zxid, applied);
        else compare(findings, zxid, known, applied);
      }
    }
    judgeOrder(findings, events, [...reportedCommits(evidence)]);
    judgeRepairs(findings, events);
  },
);

/** A learner that repairs its tree would hide the bug that has made it differ. */
function judgeRepairs(findings: Findings, events: ServerEvidence['events']): void {
  for (const [node, sequence] of events) {
    if (!sequence.some((event) => event.cause?.code === 'diverged')) continue;
    findings.add({
      kind: 'digest-mismatch',
      message: `server ${node} found that its tree differed from its leader's`,
      entries: [],
      nodes: [node],
    });
  }
}

const atTime = (time: number | undefined): string =>
  time === undefined ? '' : ` at ${formatTime(time)}`;

function anomalyAt(
  time: number | undefined,
  zxid: bigint,
  nodes: readonly number[],
): Omit<Anomaly, 'kind' | 'message'> {
  return { entries: [], nodes, zxid: formatHex(zxid), ...(time === undefined ? {} : { time }) };
}

function compare(findings: Findings, zxid: bigint, one: Applied, other: Applied): void {
  if (one.op === other.op && one.digest === other.digest) return;
  const { time } = (one.time ?? 0) > (other.time ?? 0) ? one : other;
  const anomaly = anomalyAt(time, zxid, [one.node, other.node]);
  const servers =
    one.node === other.node
      ? `server ${one.node} before and after its recovery`
      : `server ${one.node} and server ${other.node}`;
  if (one.op !== other.op) {
    findings.add({
      ...anomaly,
      kind: 'applied-divergence',
      message: `${servers} applied different transactions as zxid ${formatHex(zxid)}${atTime(time)}: ${one.op} and ${other.op}`,
    });
  } else if (one.digest !== other.digest && one.digest !== '' && other.digest !== '') {
    findings.add({
      ...anomaly,
      kind: 'digest-mismatch',
      message:
        `the trees of ${servers} differed${atTime(time)}, after the same transaction ${formatHex(zxid)} (${one.op}): ` +
        `digests ${one.digest} and ${other.digest}`,
    });
  }
}

/** Each incarnation applies growing zxids, and skips no transaction that another server committed or applied. */
function judgeOrder(
  findings: Findings,
  events: ServerEvidence['events'],
  all: readonly bigint[],
): void {
  const place = new Map(all.map((zxid, index) => [zxid, index]));
  for (const [node, sequence] of events) {
    let incarnation = -1;
    let base: bigint | undefined;
    for (const event of sequence) {
      if (event.incarnation !== incarnation) base = undefined;
      incarnation = event.incarnation;
      const zxid = event.act === 'TxnApplied' ? hexOf(event.args.zxid) : undefined;
      if (zxid !== undefined && base !== undefined) {
        const index = place.get(zxid);
        judgeStep(
          findings,
          { node, time: event.time },
          base,
          zxid,
          index === undefined ? undefined : all[index - 1],
        );
      }
      base = zxid ?? hexOf(event.post.lastApplied) ?? base;
    }
  }
}

function judgeStep(
  findings: Findings,
  { node, time }: Pick<Applied, 'node' | 'time'>,
  base: bigint,
  zxid: bigint,
  before: bigint | undefined,
): void {
  if (zxid > base && (before === undefined || before <= base)) return;
  const anomaly = anomalyAt(time, zxid, [node]);
  const applied = `server ${node} applied transaction ${formatHex(zxid)}${atTime(time)}`;
  if (zxid <= base) {
    findings.add({
      ...anomaly,
      kind: 'applied-out-of-order',
      ...inClauses(applied, `, although it had already applied all up to ${formatHex(base)}`),
    });
  } else if (before !== undefined && before > base) {
    findings.add({
      ...anomaly,
      kind: 'applied-with-gap',
      ...inClauses(
        `${applied} directly after ${formatHex(base)}`,
        `, and skipped ${formatHex(before)}`,
        ', which another server applied',
      ),
    });
  }
}
