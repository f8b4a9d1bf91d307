/**
 * The tree of znodes. Beside the nodes it keeps what must be found without a search (ephemerals of a session,
 * containers), and values that must be known at every moment (digest, sizes). Its
 * methods are the effects of transactions. They accept every input, and repeating them does no harm:
 * replaying a log over a newer snapshot gives the same tree.
 * Upstream: DataTree, NodeHashMapImpl.
 */

import { assert } from '../../../base/assert.ts';
import { type Acl, Permission } from '../../../wire/client.ts';
import { ErrorCode } from '../../../wire/error-code.ts';
import { type JuteWriter, MalformedError } from '../../../wire/jute.ts';
import type { SnapshotNode } from '../context/snapshot-port.ts';
import { defaultThresholds } from '../context/thresholds.ts';
import { AclCache, OPEN_ACL_KEY } from './acl-cache.ts';
import { Ephemerals } from './ephemerals.ts';
import { type MapKey, mapKey } from './map-key.ts';
import { DigestSum } from './node-digest.ts';
import type { Znode } from './node-row.ts';
import { type CreatedNode, type NewNode, NodeTable } from './node-table.ts';
import { CONFIG_PATH, nodeKey, parentPath, QUOTA_PATH, ROOT, ZOOKEEPER_PATH } from './path.ts';
import { Quotas } from './quotas.ts';
import { TreeView } from './tree-view.ts';
import { SHARED_MAX_BYTES } from './value-store.ts';
import { ownerKind, raisedCversion, zeroStat } from './znode.ts';

const CONFIG_ACL: readonly Acl[] = [
  { perms: Permission.read, id: { scheme: 'world', id: 'anyone' } },
];

export interface Creation extends CreatedNode {
  readonly acl: readonly Acl[];
  readonly parentCversion: number;
}

export type TreeError = 0 | typeof ErrorCode.NoNode | typeof ErrorCode.NodeExists;

export class DataTree {
  readonly #nodes: NodeTable;
  readonly #acls = new AclCache();
  readonly #ephemerals: Ephemerals;
  readonly #containers = new Map<MapKey, string>();
  readonly #ttls = new Map<MapKey, string>();
  readonly quotas = new Quotas(this);
  readonly digestSum = new DigestSum();
  #dataSizeBytes = 0;
  #view: TreeView | undefined;
  /** The parent of the node that was loaded last. */
  #lastParent: Znode | undefined;

  constructor(thresholds = defaultThresholds) {
    this.#nodes = new NodeTable(thresholds);
    this.#ephemerals = new Ephemerals(this.#nodes);
  }

  /** A tree without nodes. Those of a snapshot follow, and then `finishLoad`. */
  static toLoad(thresholds = defaultThresholds): DataTree {
    const tree = new DataTree(thresholds);
    tree.#nodes.beginLoad();
    return tree;
  }

  /** A tree with the nodes that exist from the start. */
  static fresh(thresholds = defaultThresholds): DataTree {
    const tree = new DataTree(thresholds);
    const empty = new Uint8Array(0);
    for (const path of [ROOT, ZOOKEEPER_PATH, CONFIG_PATH, QUOTA_PATH]) {
      tree.#insert({ path, data: empty, aclKey: OPEN_ACL_KEY, stat: zeroStat() });
    }
    tree.#restrictConfig();
    return tree;
  }

  /** In upstream's eyes the ACL of the configuration was set once, with version -1. */
  #restrictConfig(): void {
    const config = this.#nodes.get(CONFIG_PATH) as Znode;
    this.#replaceAcl(config, CONFIG_ACL);
    config.aversion = -1;
  }

  /** `pathSum` is CRC-32 of the key of the path, if it is known. */
  get(path: string, pathSum?: number): Znode | undefined {
    return this.#nodes.get(nodeKey(path), pathSum);
  }
  /** The path of a node with this CRC-32. Undefined does not prove that there is none. */
  pathWith(pathSum: number): string | undefined {
    return this.#nodes.pathWith(pathSum);
  }
  acl(node: Znode): readonly Acl[] {
    return this.#acls.get(node.aclKey);
  }

  /** The distinct ACLs that protect the nodes of clients. The configuration is not one of those. */
  clientAcls(): (readonly Acl[])[] {
    return this.#acls.inUse(this.get(CONFIG_PATH)?.aclKey);
  }
  /** Paths of a session's ephemerals, in order of creation. */
  ephemeralsOf(session: bigint): string[] {
    return this.#ephemerals.pathsOf(session);
  }
  /** Sessions that own ephemerals. */
  ephemeralOwners(): IterableIterator<bigint> {
    return this.#ephemerals.owners();
  }
  get containers(): Iterable<string> {
    return this.#containers.values();
  }
  get ttls(): Iterable<string> {
    return this.#ttls.values();
  }
  get size(): number {
    return this.#nodes.size;
  }
  get digest(): bigint {
    return this.digestSum.value;
  }
  get ephemeralCount(): number {
    return this.#ephemerals.count;
  }
  /** Characters of paths and bytes of data, as `mntr` counts them. */
  get dataSizeBytes(): number {
    return this.#dataSizeBytes;
  }
  /** All nodes, in no order that means anything. */
  *nodes(): Generator<Znode, void> {
    for (let row = 0; row < this.#nodes.rowCount; row++) {
      const node = this.#nodes.at(row);
      if (node !== undefined) yield node;
    }
  }
  parentOf(node: Znode): Znode | undefined {
    return this.#nodes.parentOf(node);
  }
  /** In the order of their creation. */
  children(node: Znode): Generator<Znode, void> {
    return this.#nodes.children(node);
  }
  /** The number of all nodes below this one. */
  countBelow(node: Znode): number {
    return this.#nodes.countBelow(node);
  }
  /** Writes their names, in the order of their creation. */
  writeChildNames(node: Znode, writer: JuteWriter): void {
    this.#nodes.writeChildNames(node, writer);
  }

  /**
   * An existing node means that a log is replayed over a newer snapshot: the node keeps its data,
   * takes the ACL (its own may be missing in a fuzzy snapshot), and the parent's counters are
   * raised all the same.
   */
  create(path: string, creation: Creation): TreeError {
    const parent = this.#above(path);
    const existing = this.#nodes.get(nodeKey(path), creation.sums?.pathSum);
    if (parent !== undefined && existing?.path !== ROOT) this.#raiseParent(parent, creation);
    if (existing !== undefined) {
      this.#beforeChange(existing);
      this.#replaceAcl(existing, creation.acl);
      return ErrorCode.NodeExists;
    }
    if (parent === undefined) return ErrorCode.NoNode;
    const aclKey = this.#acls.intern(creation.acl);
    this.#inserted(this.#nodes.addCreated(path, creation, aclKey, parent));
    return 0;
  }

  #raiseParent(parent: Znode, { parentCversion, zxid }: Creation): void {
    const cversion = raisedCversion(parent.cversion, parentCversion);
    if (cversion === undefined) return;
    this.#beforeChange(parent);
    parent.cversion = cversion;
    parent.pzxid = zxid;
    this.#redigest(parent);
  }

  /**
   * A missing node still raises the parent's pzxid. Children exist only when a log is replayed
   * over a newer snapshot; they go too, and later transactions make them again.
   */
  delete(path: string, zxid: bigint): TreeError {
    const parent = this.#above(path);
    if (parent === undefined || nodeKey(path) === ROOT) return ErrorCode.NoNode;
    if (zxid > parent.pzxid) {
      this.#beforeChange(parent);
      parent.pzxid = zxid;
      this.#redigest(parent);
    }
    const node = this.#nodes.get(path);
    if (node === undefined) return ErrorCode.NoNode;
    const doomed = [node];
    for (let index = 0; index < doomed.length; index++) {
      for (const child of this.#nodes.children(doomed[index] as Znode)) doomed.push(child);
    }
    for (const lower of doomed.reverse()) this.#remove(lower);
    return 0;
  }

  setData(
    path: string,
    data: Uint8Array | null,
    change: Pick<Creation, 'zxid' | 'timeMs' | 'sums'> & { readonly version: number },
  ): TreeError {
    const node = this.#nodes.get(nodeKey(path), change.sums?.pathSum);
    if (node === undefined) return ErrorCode.NoNode;
    this.#beforeChange(node);
    const addedBytes = (data?.length ?? 0) - node.dataLength;
    this.#dataSizeBytes += addedBytes;
    node.setData(data, change.sums?.content);
    this.quotas.changed(path, addedBytes);
    node.setModified(change.zxid, change.timeMs, change.version, change.sums?.stat.sum);
    this.#redigest(node);
    return 0;
  }

  /** Replaces the data of a node that is outside of the digest, and leaves its stat as it is. */
  replaceData(node: Znode, data: Uint8Array): void {
    this.#beforeChange(node);
    this.#dataSizeBytes += data.length - node.dataLength;
    node.setData(data);
  }

  setAcl(path: string, acl: readonly Acl[], aversion: number): TreeError {
    const node = this.get(path);
    if (node === undefined) return ErrorCode.NoNode;
    this.#beforeChange(node);
    this.#replaceAcl(node, acl);
    node.aversion = aversion;
    this.#redigest(node);
    return 0;
  }

  /** The configuration node of an ensemble; trees that come from before 3.5 lack it. */
  ensureConfig(): void {
    if (this.get(CONFIG_PATH) !== undefined) return;
    for (const path of [ZOOKEEPER_PATH, CONFIG_PATH]) {
      if (this.get(path) === undefined) {
        this.#insert({
          path,
          data: new Uint8Array(0),
          aclKey: OPEN_ACL_KEY,
          stat: zeroStat(),
        });
      }
    }
    this.#restrictConfig();
  }

  get isViewOpen(): boolean {
    return this.#view !== undefined;
  }

  openView(): TreeView {
    assert(this.#view === undefined, 'one view of the tree at a time');
    this.#nodes.keepRows();
    this.#view = new TreeView(this.#nodes);
    return this.#view;
  }

  closeView(): void {
    this.#view = undefined;
    this.#nodes.releaseRows();
  }

  aclEntries(): Array<readonly [key: bigint, acl: readonly Acl[]]> {
    return this.#acls.entries();
  }

  loadAcl(key: bigint, acl: readonly Acl[]): void {
    this.#acls.load(key, acl);
  }

  /** Adds a node of a snapshot. */
  loadNode({ path, data, aclKey, stat }: SnapshotNode): void {
    const parent = this.#checkPlace(path);
    this.#acls.claim(aclKey);
    this.#insert({ path, data, aclKey, stat }, parent);
  }

  /** The same for a node whose numbers are still encoded; see `SnapshotSink`. */
  loadEncodedNode(
    path: string,
    data: Uint8Array,
    view: DataView,
    at: number,
    pathSum?: number,
  ): void {
    const kept = data.length > SHARED_MAX_BYTES ? data.slice() : data;
    const node = this.#nodes.addEncoded(path, kept, view, at, this.#checkPlace(path), pathSum);
    this.#acls.claim(node.aclKey);
    this.#inserted(node);
  }

  /** Returns the parent of a node that is loaded. Throws if the node cannot come now. */
  #checkPlace(path: string): Znode | undefined {
    const isRoot = path === ROOT;
    const parent = this.#loadedParent(path);
    if (isRoot !== (this.#nodes.size === 0)) {
      throw malformed(isRoot ? 'the root comes twice' : 'the root does not come first');
    }
    if (!isRoot && parent === undefined) throw malformed(`the parent of ${path} is missing`);
    return parent;
  }

  /** Snapshots often have the children of a node one after the other. */
  #loadedParent(path: string): Znode | undefined {
    const key = parentPath(path);
    if (key === undefined) return undefined;
    if (this.#lastParent?.path !== key) this.#lastParent = this.#nodes.get(key);
    return this.#lastParent;
  }

  #above(path: string): Znode | undefined {
    const key = parentPath(path);
    return key === undefined ? undefined : this.#nodes.get(key);
  }

  finishLoad(): void {
    this.#lastParent = undefined;
    if (this.#nodes.size === 0) throw malformed('the root is missing');
    const repeated = this.#nodes.endLoad();
    if (repeated !== undefined) throw malformed(`${repeated} comes twice`);
    this.#acls.purge();
    this.quotas.load();
  }

  #insert(added: NewNode, parent = this.#above(added.path)): void {
    this.#inserted(this.#nodes.add(added, parent));
  }

  #inserted(node: Znode): void {
    const { path } = node;
    this.#dataSizeBytes += path.length + node.dataLength;
    if (node.hasOwner) this.#index(node);
    this.#redigest(node);
  }

  #index({ path, row, ephemeralOwner }: Znode): void {
    const kind = ownerKind(ephemeralOwner);
    if (kind === 'session') this.#ephemerals.add(ephemeralOwner, row);
    else if (kind === 'container') this.#containers.set(mapKey(path), path);
    else this.#ttls.set(mapKey(path), path);
  }

  #remove(node: Znode): void {
    const { path, row, ephemeralOwner, dataLength } = node;
    this.#acls.release(node.aclKey);
    this.#dataSizeBytes -= path.length + dataLength;
    this.digestSum.change(node.digest, 0);
    const kind = ownerKind(ephemeralOwner);
    if (kind === 'session') this.#ephemerals.remove(ephemeralOwner, row);
    else if (kind === 'container') this.#containers.delete(mapKey(path));
    else if (kind === 'ttl') this.#ttls.delete(mapKey(path));
    this.#nodes.remove(node);
    this.quotas.deleted(path, dataLength);
  }

  #beforeChange(node: Znode): void {
    this.#view?.beforeChange(node);
  }

  #redigest(node: Znode): void {
    const before = node.digest;
    this.digestSum.change(before, node.renewDigest());
  }

  /** Interns first: a list that replaces itself must keep its key. */
  #replaceAcl(node: Znode, acl: readonly Acl[]): void {
    const key = this.#acls.intern(acl);
    this.#acls.release(node.aclKey);
    node.aclKey = key;
  }
}

function malformed(problem: string): MalformedError {
  return new MalformedError(problem, { record: 'Snapshot', field: 'nodes', offset: 0 });
}
