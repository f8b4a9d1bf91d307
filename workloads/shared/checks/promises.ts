/** The promises and the layers that the checks of several workloads share. */
import type { Layer } from '../../../src/checker/verdict.ts';

export const promises = {
  linearizability: 'writes, compare-and-set and quorum reads of each key have one order',
  'final-reads': 'all servers return the same data at the end, including every acknowledged write',
  'session-expiry': 'the session of a dead client expires if a leader is stable for long enough',
} as const;

/** Of checks that do not belong to the workload's own layer, `application`. */
export const layers: Readonly<Record<string, Layer>> = {
  'session-expiry': 'contract',
  'lock-progress': 'progress',
  'leader-progress': 'progress',
};
