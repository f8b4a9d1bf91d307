/**
 * Keys that stored plans have from the time when ZooKeeper was the only system. They cannot be upgraded, because the hash of a plan
 * covers them. This file imports nothing, so that `plan/` can use it.
 */

/** The key of the heartbeat in `ClusterSpec`. */
export const HEARTBEAT_KEY = 'tickTimeMs';
