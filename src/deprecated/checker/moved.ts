/** Names of `umpire/checker` that were renamed, or moved to `umpire/systems`. */

export {
  /** @deprecated Use `describeVerdict`. */
  describeVerdict as tellVerdict,
} from '../../checker/index.ts';
export {
  /** @deprecated Import it from `umpire/systems`. */
  checkServers,
} from '../../systems/zookeeper/checkers/server-checks.ts';
export type {
  /** @deprecated Not in the documented API. */ ContractOptions,
} from '../../systems/zookeeper/contract/contract.ts';
export {
  /** @deprecated Not in the documented API. */ JournalError,
  /** @deprecated Not in the documented API. */ type JournalRecord,
  /** @deprecated Not in the documented API. */ type JournalReply,
  /** @deprecated Not in the documented API. */ type JournalRequest,
  /** @deprecated Not in the documented API. */ type LoggedWrite,
  /** @deprecated Not in the documented API. */ type SuspectLog,
  /** @deprecated Not in the documented API. */ type WatchEventName,
} from '../../systems/zookeeper/contract/journal/journal.ts';
export {
  /** @deprecated Not in the documented API. */ formatRecord,
  /** @deprecated Not in the documented API. */ JournalFormatError,
  /** @deprecated Import it from `umpire/systems`. */
  parseJournal,
} from '../../systems/zookeeper/contract/journal/journal-format.ts';
export {
  /** @deprecated Import it from `umpire/systems`. */
  SessionCollector,
  /** @deprecated Not in the documented API. */ type Sessions,
} from '../../systems/zookeeper/contract/journal/sessions.ts';
export {
  /** @deprecated Not in the documented API. */ type NodeStat,
  /** @deprecated Not in the documented API. */ PlainTree,
  /** @deprecated Not in the documented API. */ type PlainWrite,
} from '../../systems/zookeeper/contract/plain-tree.ts';
export type {
  /** @deprecated Not in the documented API. */ Expiry,
  /** @deprecated Not in the documented API. */ ExpiryEvidence,
} from '../../systems/zookeeper/contract/rules/expiry.ts';
export {
  /** @deprecated Not in the documented API. */ checkFinalReads,
} from '../../systems/zookeeper/contract/rules/final-reads.ts';
export type {
  /** @deprecated Not in the documented API. */ DiskNode,
  /** @deprecated Not in the documented API. */ LoggedTxn,
  /** @deprecated Not in the documented API. */ ServerDisk,
} from '../../systems/zookeeper/facts/server-disk.ts';
export type {
  /** @deprecated Not in the documented API. */ ServerEvidence,
} from '../../systems/zookeeper/facts/server-evidence.ts';
export {
  /** @deprecated Not in the documented API. */ type FaultWindow,
  /** @deprecated Not in the documented API. */ faultWindows,
} from './fault-windows.ts';
