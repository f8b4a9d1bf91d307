/**
 * The tree as it will be when all decided transactions are applied: the database, with one record per
 * pending change on top. New requests are decided against this view, because their transactions are applied
 * after the pending ones. The view also has the digest of that future tree.
 *
 * Records are a queue in order of zxid. The newest record of each node is also in a map, until it is applied.
 * If a multi fails half-way, its changes are taken back, and the map and the queue are as before.
 * Upstream: PrepRequestProcessor.addChangeRecord, rollbackPendingChanges,
 * ZooKeeperServer.outstandingChanges.
 */

import { TransientMap } from '../../../base/transient-map.ts';
import type { Acl } from '../../../wire/client.ts';
import type { NodeSums } from '../../../wire/txn.ts';
import type { Holdings } from '../context/holdings.ts';
import { SessionMap } from '../context/session-map.ts';
import type { Database } from '../tree/database.ts';
import type { FutureStat } from '../tree/future-stat.ts';
import { type MapKey, mapKey } from '../tree/map-key.ts';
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
  /** What the node adds to the digest, and what it added before this change. */
  readonly digest: number;
  readonly digestBefore: number;
  /** The owner of the node, if it has one. */
  readonly owner: bigint | undefined;
}

export class OutstandingChanges {
  readonly #database: Database;
  /** Records before `#head` have been applied, and are undefined. */
  #queue: Array<ChangeRecord | undefined> = [];
  #head = 0;
  readonly #newest = new TransientMap<MapKey, ChangeRecord>();
  /** For each record since the last mark, the one that it replaced. */
  #replaced: Array<ChangeRecord | undefined> = [];
  readonly #digest = new DigestSum();
  /** By the owner of ephemeral nodes: the number of records with such a node. */
  readonly #owners = new SessionMap<{ count: number }>();

  constructor(database: Database) {
    this.#database = database;
  }

  get count(): number {
    return this.#queue.length - this.#head;
  }

  get holdings(): Holdings {
    return {
      'pending changes': this.count,
      'nodes with pending changes': this.#newest.size,
      'owners of pending nodes': this.#owners.size,
    };
  }

  /** The digest of the tree once all of this is applied. */
  get digest(): bigint {
    return this.count === 0 ? this.#database.treeDigest : this.#digest.value;
  }

  /** `pathSum` is CRC-32 of the key of the path. */
  get(path: string, pathSum?: number): FutureNode | undefined {
    const record = this.#find(nodeKey(path));
    if (record !== undefined) return record.node;
    const { tree } = this.#database;
    const node = tree.get(path, pathSum);
    if (node === undefined) return undefined;
    const { futureStat, dataLength, content, childCount } = node;
    return {
      stat: futureStat,
      dataLength,
      pathSum: node.pathSum,
      content,
      acl: tree.acl(node),
      childCount,
    };
  }

  /** Returns the newest record of a node, unless it is applied. */
  #find(key: string): ChangeRecord | undefined {
    return this.#newest.get(mapKey(key));
  }

  /** Sets a node, or deletes it where `node` is undefined. */
  set(zxid: bigint, path: string, node: FutureNode | undefined): void {
    const key = nodeKey(path);
    const { tree } = this.#database;
    const previous = this.#find(key);
    const digestBefore = previous?.digest ?? tree.get(key, node?.pathSum)?.digest ?? 0;
    const digest = node === undefined ? 0 : nodeDigest(key, node.content, node.stat.sum);
    if (this.count === 0) this.#digest.assign(tree.digestSum);
    this.#digest.change(digestBefore, digest);
    const owner =
      node === undefined || node.stat.ephemeralOwner === 0n ? undefined : node.stat.ephemeralOwner;
    const record: ChangeRecord = { zxid, key, node, digest, digestBefore, owner };
    this.#enter(record);
    this.#queue.push(record);
    this.#replaced.push(previous);
    this.#countOwner(record, 1);
  }

  #enter(record: ChangeRecord): void {
    this.#newest.set(mapKey(record.key), record);
  }

  #leave(record: ChangeRecord): void {
    this.#newest.delete(mapKey(record.key));
  }

  /** Drops the applied records. */
  #cut(): void {
    this.#queue = this.#queue.slice(this.#head);
    this.#head = 0;
  }

  #countOwner({ owner }: ChangeRecord, change: 1 | -1): void {
    if (owner === undefined) return;
    const owned = this.#owners.get(owner);
    if (owned === undefined) this.#owners.set(owner, { count: change });
    else if (owned.count + change === 0) this.#owners.delete(owner);
    else owned.count += change;
  }

  /** Ephemerals of a session in the future tree. */
  ephemeralsOf(session: bigint): Set<string> {
    const paths = new Set(this.#database.tree.ephemeralsOf(session));
    if (!this.#owners.has(session)) {
      // Thousands of sessions may end at once. Then there are too many records to look at all of them for each session.
      for (const path of paths) {
        if (this.#find(path) !== undefined) paths.delete(path);
      }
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
      this.#digest.change(record.digest, record.digestBefore);
      this.#leave(record);
      if (previous !== undefined) this.#enter(previous);
      this.#countOwner(record, -1);
    }
    this.#replaced = [];
  }

  /** The transactions up to `zxid` are in the database now. */
  applied(zxid: bigint): void {
    while (this.#head < this.#queue.length) {
      const record = this.#queue[this.#head] as ChangeRecord;
      if (record.zxid > zxid) break;
      this.#countOwner(record, -1);
      if (this.#find(record.key) === record) this.#leave(record);
      this.#queue[this.#head++] = undefined;
    }
    if (this.#head > this.#database.thresholds.appliedChanges && this.#head > 2 * this.count)
      this.#cut();
  }

  reset(): void {
    this.#head = this.#queue.length;
    this.#cut();
    this.#replaced = [];
    this.#newest.clear();
    this.#owners.clear();
  }
}
