/** The content of a server's disk, indexed for questions about single transactions. */
import type { LoggedTxn, ServerDisk } from './server-disk.ts';

export class DiskIndex {
  readonly node: number;
  readonly disk: ServerDisk;
  readonly #byZxid = new Map<bigint, LoggedTxn>();

  constructor(node: number, disk: ServerDisk) {
    this.node = node;
    this.disk = disk;
    for (const txn of disk.log) this.#byZxid.set(txn.zxid, txn);
  }

  /** No file could be read, so this disk proves nothing. */
  get isUnreadable(): boolean {
    const { log, snapshotZxid, problems } = this.disk;
    return problems.length > 0 && log.length === 0 && snapshotZxid < 0n;
  }

  logged(zxid: bigint): LoggedTxn | undefined {
    return this.#byZxid.get(zxid);
  }

  /**
   * True if the transaction is in the log. Also true if the newest snapshot is at or after it and does not
   * contradict it: a node that the transaction wrote cannot be older in a later snapshot.
   */
  holds(zxid: bigint, path: string | undefined): boolean {
    if (this.#byZxid.has(zxid)) return true;
    if (this.disk.snapshotZxid < zxid) return false;
    const node = path === undefined ? undefined : this.disk.tree.get(path);
    return node === undefined || node.mzxid >= zxid;
  }
}

export function indexDisks(disks: ReadonlyMap<number, ServerDisk>): readonly DiskIndex[] {
  return [...disks].sort(([a], [b]) => a - b).map(([node, disk]) => new DiskIndex(node, disk));
}
