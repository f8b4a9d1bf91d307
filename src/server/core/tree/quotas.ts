/**
 * Counts the nodes and bytes below each path that has a quota. The limits are in a node that clients write, and the
 * counts in the node beside it. Every server changes the counts by itself, without a transaction.
 * Upstream: DataTree.updateQuotaStat, updateQuotaForPath, setupQuota.
 */
import {
  formatQuota,
  LIMITS_NAME,
  parseQuota,
  STATS_NAME,
  statsPath,
} from '../../../wire/quota.ts';
import type { Znode } from './node-row.ts';
import { childName, parentPath, QUOTA_PATH, ROOT } from './path.ts';

interface Tree {
  get(path: string): Znode | undefined;
  children(node: Znode): Iterable<Znode>;
  /** Replaces the data and nothing else. */
  replaceData(node: Znode, data: Uint8Array): void;
}

const encoder = new TextEncoder();

export class Quotas {
  readonly #tree: Tree;
  readonly #paths = new Set<string>();

  constructor(tree: Tree) {
    this.#tree = tree;
  }

  /** The deepest path with a quota that the node belongs to. */
  pathFor(path: string): string | undefined {
    if (this.#paths.size === 0) return undefined;
    for (let key = path; key !== ROOT; key = parentPath(key) ?? ROOT) {
      if (this.#paths.has(key)) return key;
    }
    return undefined;
  }

  created(path: string, sizeBytes: number): void {
    if (path.startsWith(QUOTA_PATH)) this.#quotaCreated(path);
    this.changed(path, sizeBytes, 1);
  }

  #quotaCreated(path: string): void {
    const subject = subjectOf(path);
    if (subject !== undefined) {
      const name = childName(path);
      if (name === LIMITS_NAME) this.#paths.add(subject);
      if (name === STATS_NAME) this.#count(subject);
    }
  }

  deleted(path: string, sizeBytes: number): void {
    const subject = subjectOf(path);
    if (subject !== undefined && childName(path) === LIMITS_NAME) this.#paths.delete(subject);
    this.changed(path, -sizeBytes, -1);
  }

  /** Adds differences to the counts. */
  changed(path: string, bytes: number, count = 0): void {
    const subject = this.pathFor(path);
    const node = subject === undefined ? undefined : this.#tree.get(statsPath(subject));
    if (node === undefined) return;
    const before = parseQuota(node.data);
    const after = { count: (before.count ?? -1) + count, bytes: (before.bytes ?? -1) + bytes };
    this.#tree.replaceData(node, encoder.encode(formatQuota({ ...before, ...after })));
  }

  /** Counts everything again. */
  #count(subject: string): void {
    const stats = this.#tree.get(statsPath(subject));
    if (stats === undefined) return;
    let count = 0;
    let bytes = 0;
    for (const node of this.#below(subject)) {
      count++;
      bytes += node.dataLength;
    }
    this.#tree.replaceData(stats, encoder.encode(formatQuota({ count, bytes })));
  }

  /** Finds the quotas of a tree that was just loaded. */
  load(): void {
    for (const { path } of this.#below(QUOTA_PATH)) {
      const subject = subjectOf(path);
      if (subject === undefined || childName(path) !== LIMITS_NAME) continue;
      this.#count(subject);
      this.#paths.add(subject);
    }
  }

  /** A node and all nodes below it. */
  *#below(path: string): Generator<Znode, void> {
    const root = this.#tree.get(path);
    const nodes = root === undefined ? [] : [root];
    for (let node = nodes.pop(); node !== undefined; node = nodes.pop()) {
      yield node;
      for (const child of this.#tree.children(node)) nodes.push(child);
    }
  }
}

/** True for a node with counts. A server that restarts counts again, so it would drop what a client has written there. */
export function isStatsPath(path: string): boolean {
  return subjectOf(path) !== undefined && childName(path) === STATS_NAME;
}

/** The path that a node below `/zookeeper/quota` is about. The root cannot have a quota. */
function subjectOf(path: string): string | undefined {
  if (!path.startsWith(`${QUOTA_PATH}/`)) return undefined;
  const subject = (parentPath(path) ?? ROOT).slice(QUOTA_PATH.length);
  return subject === ROOT ? undefined : subject;
}
