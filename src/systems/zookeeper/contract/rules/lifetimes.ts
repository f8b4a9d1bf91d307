/**
 * Servers delete some nodes by themselves: containers that have lost their last child, and nodes that were not written for
 * their TTL. The log shows each deletion, and the replay shows whether it was due.
 */

import { Findings, formatTime } from '../../../../checker/report.ts';
import { inClauses } from '../../../../checker/wording.ts';
import { hex } from '../journal/sessions.ts';
import type { PlainNode, PlainTree } from '../plain-tree.ts';
import type { UncertainNodes } from '../transactions.ts';

/** A leader's report of a transaction that it has decided. */
export interface Decision {
  readonly node: number;
  /** On the leader's clock. */
  readonly wallMs: number;
  /** Nanoseconds on the journal's clock. */
  readonly time?: number;
}

export interface LifetimeEvidence {
  /** A container that never had a child stays this long. */
  readonly unusedContainerMs: number;
  readonly decisionOf: (zxid: number) => Decision | undefined;
  /** Returns true if a leader ran undisturbed after this time, for long enough to delete a node. */
  readonly couldDelete: (dueNs: number) => boolean;
}

export class LifetimeJudge {
  readonly findings = new Findings();
  readonly #tree: PlainTree;
  readonly #uncertain: UncertainNodes;
  readonly #evidence: LifetimeEvidence | undefined;

  constructor(tree: PlainTree, uncertain: UncertainNodes, evidence: LifetimeEvidence | undefined) {
    this.#tree = tree;
    this.#uncertain = uncertain;
    this.#evidence = evidence;
  }

  /** The tree must still have the state before the deletion. */
  deleted(path: string, zxid: number): void {
    const node = this.#tree.get(path);
    if (node === undefined) return;
    this.findings.looked++;
    if (this.#uncertain.children(path, zxid)) {
      this.findings.excuse('deletions of nodes whose children are in doubt');
      return;
    }
    const decision = this.#evidence?.decisionOf(zxid);
    const why = this.#whyTooEarly(path, node, zxid, decision);
    if (why === undefined) return;
    const server = decision === undefined ? 'a server' : `server ${decision.node}`;
    this.findings.add({
      ...{ kind: 'node-deleted-early', entries: [], path, zxid: hex(zxid) },
      ...inClauses(`${server} deleted ${path} by itself`, `, although ${why}`),
      ...(decision && { nodes: [decision.node] }),
      ...(decision?.time === undefined ? {} : { time: decision.time }),
    });
  }

  #whyTooEarly(
    path: string,
    node: Readonly<PlainNode>,
    zxid: number,
    decision: Decision | undefined,
  ): string | undefined {
    const [child] = node.children ?? [];
    if (child !== undefined) return `it has the child ${child}`;
    if (!isTemporary(node)) {
      return this.#uncertain.node(path, zxid) ? undefined : 'it is not a container and has no TTL';
    }
    const written = this.#evidence?.decisionOf(node.mzxid);
    // Clocks of different servers cannot be compared.
    if (decision === undefined || written?.node !== decision.node) return undefined;
    const [idleMs, lifeMs] = [decision.wallMs - written.wallMs, this.#lifeMs(node)];
    return lifeMs === 0 || idleMs > lifeMs ? undefined : `it was written ${idleMs} ms before`;
  }

  /** Reports the nodes that are left after the last transaction, and should be gone. */
  finish(): void {
    const evidence = this.#evidence;
    if (evidence === undefined) return;
    for (const [path, node] of this.#tree.nodes) {
      if (!isTemporary(node) || (node.children?.size ?? 0) > 0) continue;
      if (this.#uncertain.subtree(path, Infinity)) continue;
      const writtenNs = evidence.decisionOf(Math.max(node.mzxid, node.pzxid))?.time;
      const time = (writtenNs ?? Infinity) + this.#lifeMs(node) * 1e6;
      if (!evidence.couldDelete(time)) continue;
      this.findings.looked++;
      const state = node.isContainer ? 'an empty container' : 'beyond its TTL';
      const message = `the leader did not delete ${path}, which is ${state} since ${formatTime(time)}`;
      this.findings.add({ kind: 'node-stays', message, entries: [], path, time });
    }
  }

  /** How long a node without children stays after its last write. */
  #lifeMs({ isContainer, ttlMs, childrenCreated }: Readonly<PlainNode>): number {
    if (!isContainer) return ttlMs;
    return childrenCreated > 0 ? 0 : (this.#evidence?.unusedContainerMs ?? 0);
  }
}

const isTemporary = ({ isContainer, ttlMs }: Readonly<PlainNode>): boolean =>
  isContainer || ttlMs > 0;
