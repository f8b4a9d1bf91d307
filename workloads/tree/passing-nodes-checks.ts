/**
 * Servers delete some nodes by themselves: containers that have lost their last child, and nodes that were not written for
 * their TTL. The log shows every deletion. The leader's own clock at the last write and at the deletion shows whether it
 * was due.
 */
import type { Checker } from '../../src/checker/checker.ts';
import { Findings, formatTime } from '../../src/checker/report.ts';
import type { Evidence, TimedEvent } from '../../src/systems/zookeeper/facts/evidence.ts';
import { ensembleOf } from '../../src/systems/zookeeper/nodes/cluster.ts';
import { quietReigns } from '../shared/checks/session-expiry.ts';

export const TTL_MS = 1500;

interface Passing {
  readonly path: string;
  readonly isContainer: boolean;
  /** The names of its children. */
  readonly children: Set<string>;
  wasUsed: boolean;
  /** The leader's event when it decided the last write. */
  lastWrite: TimedEvent;
}

export const passingNodes: Checker<Evidence> = {
  name: 'passing-nodes',
  promise: 'a server deletes containers and nodes with a TTL when they are due, and never earlier',
  layer: 'contract',
  check(evidence) {
    const findings = new Findings();
    const nodes = new Map<string, Passing>();
    for (const { op, path, decision } of decidedWrites(evidence)) {
      const node = nodes.get(path);
      const [, above = '', name = ''] = /^(.*)\/([^/]*)$/.exec(path) ?? [];
      const parent = nodes.get(above);
      if (parent !== undefined) {
        if (op.startsWith('create')) parent.children.add(name);
        else if (op.startsWith('delete')) parent.children.delete(name);
        parent.wasUsed = true;
        parent.lastWrite = decision;
      }
      if (op === 'createContainer' || op === 'createTTL') {
        const isContainer = op === 'createContainer';
        const fresh = { children: new Set<string>(), wasUsed: false, lastWrite: decision };
        nodes.set(path, { path, isContainer, ...fresh });
      } else if (node === undefined) {
      } else if (op === 'deleteContainer') {
        findings.looked++;
        const why = whyTooEarly(node, decision, evidence);
        nodes.delete(path);
        if (why !== undefined) findings.add(early(path, why, decision));
      } else if (op === 'delete') nodes.delete(path);
      else node.lastWrite = decision;
    }
    for (const node of nodes.values()) {
      const since = overdueSince(node, evidence);
      if (since === undefined) continue;
      findings.looked++;
      findings.add({
        kind: 'node-stays',
        message:
          `the leader did not delete ${node.path}, which is ${node.isContainer ? 'an empty container' : 'beyond its TTL'} ` +
          `since ${formatTime(since)}`,
        entries: [],
        path: node.path,
        time: since,
      });
    }
    return findings.looked === 0
      ? []
      : [findings.result('passing-nodes', 'deletions by servers', 'All were due')];
  },
};

function early(path: string, why: string, { node, time }: TimedEvent) {
  return {
    kind: 'node-deleted-early',
    message: `server ${node} deleted ${path} by itself, although ${why}`,
    entries: [],
    path,
    nodes: [node],
    ...(time === undefined ? {} : { time }),
  };
}

interface Decided {
  readonly op: string;
  readonly path: string;
  readonly decision: TimedEvent;
}

/** Writes of one node that took effect, in the order of their zxids, with the event of the leader that decided them. */
function decidedWrites({ events, disks }: Evidence): readonly Decided[] {
  const decisions = new Map<string, TimedEvent>();
  for (const event of [...events.values()].flat()) {
    if (event.act === 'ProposalSent') decisions.set(event.args.zxid, event);
  }
  const txns = new Map([...disks.values()].flatMap(({ log }) => log.map((txn) => [txn.zxid, txn])));
  return [...txns.values()]
    .sort((a, b) => (a.zxid < b.zxid ? -1 : 1))
    .flatMap(({ zxid, op, paths }) => {
      const [path, ...others] = paths;
      const decision = decisions.get(`0x${zxid.toString(16)}`);
      const isSingle = path !== undefined && others.length === 0 && op !== 'closeSession';
      return isSingle && decision !== undefined ? [{ op, path, decision }] : [];
    });
}

function whyTooEarly(
  { isContainer, children, wasUsed, lastWrite }: Passing,
  decision: TimedEvent,
  { plan }: Evidence,
): string | undefined {
  if (children.size > 0) return `it has the child ${[...children][0]}`;
  // Clocks of different servers cannot be compared.
  if (lastWrite.node !== decision.node || (isContainer && wasUsed)) return undefined;
  const { containerCheckMs = 0 } = ensembleOf(plan.cluster);
  const idleMs = decision.wallMs - lastWrite.wallMs;
  const limitMs = isContainer ? 5 * containerCheckMs : TTL_MS;
  return idleMs > limitMs ? undefined : `it was written ${idleMs} ms before`;
}

/** Returns since when the node should be gone, if a leader had the quiet to delete it. */
function overdueSince(
  { isContainer, children, wasUsed, lastWrite }: Passing,
  evidence: Evidence,
): number | undefined {
  const { plan, faults = [] } = evidence;
  const { containerCheckMs } = ensembleOf(plan.cluster);
  const hasWrongClocks = faults.some(({ kind }) => kind.startsWith('clock'));
  if (containerCheckMs === undefined || hasWrongClocks || children.size > 0) return undefined;
  const lifeMs = isContainer ? (wasUsed ? 0 : 5 * containerCheckMs) : TTL_MS;
  const dueNs = (lastWrite.time ?? 0) + lifeMs * 1e6;
  const patienceNs = (2 * containerCheckMs + 1500) * 1e6;
  const isDue = quietReigns(evidence).some(
    ({ from, until }) => Math.max(from, dueNs) + patienceNs < until,
  );
  return isDue ? dueNs : undefined;
}
