/** The part of the database that storage uses, so that neither imports the other. */

import type { Txn } from '../../../wire/txn.ts';
import type { Zxid } from '../../../wire/zxid.ts';
import type { SnapshotLoader, SnapshotView } from '../context/snapshot-port.ts';

export interface StorageTarget {
  readonly lastProcessedZxid: Zxid;
  readonly treeDigest: bigint;
  clear(): void;
  /** Nothing is visible before the loader's `finish`. */
  beginLoad(): SnapshotLoader;
  openSnapshot(): SnapshotView;
  /**
   * Applies a transaction. It never throws, and applying twice does no harm: upstream's snapshots may hold
   * the effect already.
   */
  apply(txn: Txn): unknown;
}

export interface ReplayedTxn {
  readonly zxid: Zxid;
  readonly bytes: Uint8Array;
}

export type RecoveryResult =
  | {
      readonly ok: true;
      readonly lastZxid: Zxid;
      readonly snapshotZxid: Zxid;
      readonly acceptedEpoch: number;
      readonly currentEpoch: number;
      /** The newest transactions in the logs, without a gap. They become the window for DIFF. */
      readonly replayed: readonly ReplayedTxn[];
      /** Size of all transactions after the snapshot. */
      readonly replayedBytes: number;
    }
  | {
      readonly ok: false;
      readonly reason: string;
      /** Data is damaged or missing. Other causes are a wrong configuration, a newer format and a failing disk. */
      readonly isLoss?: boolean;
    };

export type StorageResult = { readonly ok: true } | { readonly ok: false; readonly reason: string };
