/**
 * The key of the heartbeat in `ClusterSpec`. Every stored plan has it, and the hash of a plan covers it, so it cannot be renamed.
 * Shared code reads it only through `heartbeatMsOf`.
 */

export const HEARTBEAT_KEY = 'tickTimeMs';
