/** The content of a server's disk. The harness decodes it from the files, without the server's help. */
export interface LoggedTxn {
  readonly zxid: bigint;
  readonly session: bigint;
  readonly cxid: number;
  /** `create`, `setData`, `multi`, … */
  readonly op: string;
  /** Paths that it touches, in order. */
  readonly paths: readonly string[];
  /** Size and checksums of the whole entry: equal entries are equal transactions. */
  readonly fingerprint: string;
  readonly file: string;
  /** A multi that failed: it is in the log, but no part of it took effect. */
  readonly isRefused?: boolean;
}

export interface DiskNode {
  readonly path: string;
  readonly data: Uint8Array | null;
  readonly czxid: bigint;
  readonly mzxid: bigint;
  readonly pzxid: bigint;
  readonly version: number;
  readonly cversion: number;
  /** The session of an ephemeral node; 0 for all other nodes. */
  readonly ephemeralOwner: bigint;
  readonly ctime?: number;
  readonly mtime?: number;
  readonly aversion?: number;
  readonly isContainer?: boolean;
  readonly ttlMs?: number;
  /** As `aclText` writes it. */
  readonly acl?: string;
}

/** The snapshots and logs that are present. */
export interface KeptFiles {
  /** Their zxids, oldest first. */
  readonly snapshots: readonly bigint[];
  /** Counted only where the world keeps removed files. */
  readonly removedSnapshots: number;
  /** The logs continue the oldest snapshot without a gap up to this transaction. */
  readonly reachedZxid: bigint;
}

export interface ServerDisk {
  readonly acceptedEpoch: number | undefined;
  readonly currentEpoch: number | undefined;
  /** The whole log in the order of the files, as recovery reads it. */
  readonly log: readonly LoggedTxn[];
  /** A log file continues a transaction that `log` lacks, as after a purge. */
  readonly hasLogGap?: boolean;
  /** Present if the server purges. */
  readonly kept?: KeptFiles;
  /** Log files with a broken end that a later log file follows, each with the place. */
  readonly tornLogs?: readonly string[];
  /** The open sessions that newest snapshot + log give, with their timeouts. */
  readonly sessions?: ReadonlyMap<bigint, number>;
  /** Newest valid snapshot's zxid; -1 without one. */
  readonly snapshotZxid: bigint;
  /** The tree that newest snapshot + log give, by path. */
  readonly tree: ReadonlyMap<string, DiskNode>;
  /** The last zxid that `tree` includes. */
  readonly lastZxid: bigint;
  /** Files that could not be read, with the reason. */
  readonly problems: readonly string[];
}
