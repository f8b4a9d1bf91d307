/** Names of `umpire/checker` that were renamed, or moved to `umpire/systems`. */
export {
  /** @deprecated Use `describeVerdict`. */
  describeVerdict as tellVerdict,
} from '../../checker/index.ts';
export {
  /** @deprecated Import it from `umpire/systems`. */
  type ContractOptions,
  /** @deprecated Import it from `umpire/systems`. */
  checkFinalReads,
  /** @deprecated Import it from `umpire/systems`. */
  checkServers,
  /** @deprecated Import it from `umpire/systems`. */
  type DiskNode,
  /** @deprecated Import it from `umpire/systems`. */
  type Expiry,
  /** @deprecated Import it from `umpire/systems`. */
  type ExpiryEvidence,
  /** @deprecated Import it from `umpire/systems`. */
  type FaultWindow,
  /** @deprecated Import it from `umpire/systems`. */
  faultWindows,
  /** @deprecated Import it from `umpire/systems`. */
  formatRecord,
  /** @deprecated Import it from `umpire/systems`. */
  JournalError,
  /** @deprecated Import it from `umpire/systems`. */
  JournalFormatError,
  /** @deprecated Import it from `umpire/systems`. */
  type JournalRecord,
  /** @deprecated Import it from `umpire/systems`. */
  type JournalReply,
  /** @deprecated Import it from `umpire/systems`. */
  type JournalRequest,
  /** @deprecated Import it from `umpire/systems`. */
  type LoggedTxn,
  /** @deprecated Import it from `umpire/systems`. */
  type LoggedWrite,
  /** @deprecated Import it from `umpire/systems`. */
  type NodeStat,
  /** @deprecated Import it from `umpire/systems`. */
  PlainTree,
  /** @deprecated Import it from `umpire/systems`. */
  type PlainWrite,
  /** @deprecated Import it from `umpire/systems`. */
  parseJournal,
  /** @deprecated Import it from `umpire/systems`. */
  type ServerDisk,
  /** @deprecated Import it from `umpire/systems`. */
  type ServerEvidence,
  /** @deprecated Import it from `umpire/systems`. */
  SessionCollector,
  /** @deprecated Import it from `umpire/systems`. */
  type Sessions,
  /** @deprecated Import it from `umpire/systems`. */
  type SuspectLog,
  /** @deprecated Import it from `umpire/systems`. */
  type WatchEventName,
} from '../../systems/zookeeper/contract/index.ts';
