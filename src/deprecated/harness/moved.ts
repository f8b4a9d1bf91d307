/** The parts of `umpire/harness` that are specific to ZooKeeper. */
import type { ServerDisk } from '../../systems/zookeeper/facts/server-disk.ts';

export {
  /** @deprecated Use the `disks` of a run's `ZooKeeperEvidence`. */
  readServerDisk,
} from '../../systems/zookeeper/facts/disk-evidence.ts';
export type {
  /** @deprecated Not in the documented API. */ LoggedTxn,
  /** @deprecated Not in the documented API. */ ServerDisk,
} from '../../systems/zookeeper/facts/server-disk.ts';
export type {
  /** @deprecated `Plan.system` may be any string. */
  SystemName,
} from '../../systems/zookeeper/system.ts';

declare module '../../harness/interfaces/evidence.ts' {
  interface Evidence {
    /** Only runs of ZooKeeper have it. See `ZooKeeperEvidence` of `umpire/systems`. */
    readonly disks?: ReadonlyMap<number, ServerDisk>;
  }
}

declare module '../../harness/plan/plan.ts' {
  // Only clusters of ZooKeeper have these parameters.
  interface ClusterSpec {
    readonly initLimit?: number | undefined;
    readonly syncLimit?: number | undefined;
    readonly snapCount?: number | undefined;
    readonly commitLogCount?: number | undefined;
  }
}

declare module '../../harness/interfaces/workload.ts' {
  interface OperationResult {
    /** A workload of ZooKeeper reports the zxid of the reply here, as hex text. */
    readonly zxid?: unknown;
  }
}
