/** The phase after all faults, in which clients must make progress. The harness records it in the history. */

import { factsOf } from '../facts/facts.ts';
import type { FactSource } from '../facts/faults.ts';
import type { SessionRecord } from '../interfaces/evidence.ts';

/** In nanoseconds. */
export interface RecoveryPhase {
  /** Start: every fault is healed, every server serves, and the clients continue. */
  readonly from: number;
  /** End: the clients stop. */
  readonly until: number;
  /** The longest session timeout that a server granted. */
  readonly timeoutNs: number;
}

/**
 * Undefined if no progress is required: the run was cut short, or the ensemble did not serve again.
 * `askedMs`: the requested session timeout, used if the system keeps no journal of the granted ones.
 */
export function recoveryPhase(
  evidence: FactSource & { readonly sessions?: readonly SessionRecord[] | undefined },
  askedMs = 0,
): RecoveryPhase | undefined {
  const { sessions } = evidence;
  const from = factsOf(evidence).startOf('recovery');
  const until = factsOf(evidence).startOf('final');
  if (from === undefined || until === undefined) return undefined;
  let timeoutMs = sessions === undefined ? askedMs : 0;
  for (const session of sessions ?? []) {
    if (session.time <= until) timeoutMs = Math.max(timeoutMs, session.timeoutMs ?? 0);
  }
  if (timeoutMs === 0) return undefined;
  return { from, until, timeoutNs: timeoutMs * 1e6 };
}

/** The part of the recovery from `stableNs` on. Undefined if the recovery ended earlier. */
export function recoverySince(
  evidence: Parameters<typeof recoveryPhase>[0],
  stableNs: number,
  askedMs?: number,
): RecoveryPhase | undefined {
  const phase = recoveryPhase(evidence, askedMs);
  if (phase === undefined || phase.until < stableNs) return undefined;
  return { ...phase, from: Math.max(phase.from, stableNs) };
}
