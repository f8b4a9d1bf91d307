/** The promises and the layers that the checks of several workloads share. */
import type { Layer } from '../../../src/checker/verdict.ts';

export const promises = {
  linearizability: 'writes, compare-and-set and quorum reads of each key have one order',
  'final-reads': 'all servers give the same answers in the end, and what was acknowledged is there',
  'session-expiry': 'a session ends with its client, where a leader has the quiet for it',
} as const;

/** Of checks that do not belong to the workload's own layer, `application`. */
export const layers: Readonly<Record<string, Layer>> = {
  'session-expiry': 'contract',
  'lock-progress': 'progress',
  'leader-progress': 'progress',
};
