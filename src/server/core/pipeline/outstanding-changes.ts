/**
 * The tree as it will be when all decided transactions are applied: the database, with one record per
 * pending change on top. New requests are decided against this view, because their transactions are applied
 * after the pending ones. The view also has the digest of that future tree.
 *
 * Records are a queue in order of zxid, and a map from each path to its newest record. If a multi fails
 * half-way, its changes are taken back, and the map and the queue are exactly as before.
 * Upstream: PrepRequestProcessor.addChangeRecord, rollbackPendingChanges,
 * ZooKeeperServer.outstandingChanges.
 */

import { TransientMap } from '../../../base/transient-map.ts';
import type { Acl } from '../../../wire/client.ts';
import type { NodeSums } from '../../../wire/txn.ts';
import type { Database } from '../database.ts';
import type { FutureStat } from '../tree/future-stat.ts';
import { DigestSum, nodeDigest } from '../tree/node-digest.ts';
import { nodeKey } from '../tree/path.ts';

/** One node of the future tree. Never changed: a newer record replaces it. */
export interface FutureNode extends NodeSums {
  readonly stat: FutureStat;
  readonly dataLength: number;
  readonly acl: readonly Acl[];
  readonly childCount: number;
}

interface ChangeRecord {
  readonly zxid: bigint;
  readonly key: string;
  /** Undefined: the node is deleted. */
  readonly node: FutureNode | undefined;
  /** What the node adds to the digest. */
  readonly digest: number;
  /** The owner of the node, if it has one. */
  readonly owner: bigint | undefined;
  /** True if there is a newer record of the same node. */
  isReplaced: boolean;
}

export class OutstandingChanges {
  readonly #database: Database;
  #queue: ChangeRecord[] = [];
  /** Records before this index have been applied; cut off now and then. */
  #head = 0;
  readonly #newest = new TransientMap<string, ChangeRecord>();
  /** For each record since the last mark, the one that it replaced. */
  #replaced: Array<ChangeRecord | undefined> = [];
  readonly #digest = new DigestSum();
  /** By the owner of ephemeral nodes: the number of records with such a node. */
  readonly #owners = new Map<bigint, number>();

  constructor(database: Database) {
    this.#database = database;
  }

  get count(): number {
    return this.#queue.length - this.#head;
  }

  /** The digest of the tree once all of this is applied. */
  get digest(): bigint {
    return this.count === 0 ? this.#database.treeDigest : this.#digest.value;
  }

  get(path: string): FutureNode | undefined {
    const key = nodeKey(path);
    const record = this.#newest.get(key);
    if (record !== undefined) return record.node;
    const { tree } = this.#database;
    const node = tree.get(key);
    if (node === undefined) return undefined;
    const { futureStat, dataLength, pathSum, content, childCount } = node;
    return { stat: futureStat, dataLength, pathSum, content, acl: tree.acl(node), childCount };
  }

  /** Sets a node, or deletes it where `node` is undefined. */
  set(zxid: bigint, path: string, node: FutureNode | undefined): void {
    const key = nodeKey(path);
    const previous = this.#newest.get(key);
    const before = previous?.digest ?? this.#database.tree.get(key)?.digest ?? 0;
    const digest = node === undefined ? 0 : nodeDigest(key, node.content, node.stat);
    if (this.count === 0) this.#digest.assign(this.#database.tree.digestSum);
    this.#digest.change(before, digest);
    const owner = node?.stat.hasOwner === true ? node.stat.ephemeralOwner : undefined;
    const record = { zxid, key, node, digest, owner, isReplaced: false };
    if (previous !== undefined) previous.isReplaced = true;
    this.#queue.push(record);
    this.#replaced.push(previous);
    this.#newest.set(key, record);
    this.#countOwner(record, 1);
  }

  #countOwner({ owner }: ChangeRecord, change: 1 | -1): void {
    if (owner === undefined) return;
    const count = (this.#owners.get(owner) ?? 0) + change;
    if (count === 0) this.#owners.delete(owner);
    else this.#owners.set(owner, count);
  }

  /** Ephemerals of a session in the future tree. */
  ephemeralsOf(session: bigint): Set<string> {
    const paths = new Set(this.#database.tree.ephemeralsOf(session));
    if (!this.#owners.has(session)) {
      // Thousands of sessions may end at once. Then there are too many records to look at all of them for each session.
      for (const path of paths) if (this.#newest.has(path)) paths.delete(path);
      return paths;
    }
    for (let index = this.#head; index < this.#queue.length; index++) {
      const { key, owner } = this.#queue[index] as ChangeRecord;
      if (owner === session) paths.add(key);
      else paths.delete(key);
    }
    return paths;
  }

  /** From here on changes can be taken back. */
  mark(): void {
    this.#replaced = [];
  }

  /** Takes back every change since the last mark. */
  rollback(): void {
    for (const previous of this.#replaced.reverse()) {
      const record = this.#queue.pop() as ChangeRecord;
      const { key, digest } = record;
      const before = previous?.digest ?? this.#database.tree.get(key)?.digest ?? 0;
      this.#digest.change(digest, before);
      if (previous === undefined) this.#newest.delete(key);
      else {
        previous.isReplaced = false;
        this.#newest.set(key, previous);
      }
      this.#countOwner(record, -1);
    }
    this.#replaced = [];
  }

  /** The transactions up to `zxid` are in the database now. */
  applied(zxid: bigint): void {
    while (this.#head < this.#queue.length) {
      const record = this.#queue[this.#head] as ChangeRecord;
      if (record.zxid > zxid) break;
      if (!record.isReplaced) this.#newest.delete(record.key);
      this.#countOwner(record, -1);
      this.#head++;
    }
    if (this.#head > 1024 && this.#head * 2 > this.#queue.length) {
      this.#queue = this.#queue.slice(this.#head);
      this.#head = 0;
    } else if (this.#head === this.#queue.length) {
      this.#queue.length = 0;
      this.#head = 0;
    }
  }

  reset(): void {
    this.#queue = [];
    this.#replaced = [];
    this.#head = 0;
    this.#newest.clear();
    this.#owners.clear();
  }
}
