/**
 * When ZAB promises progress: after the links, the servers and the disks have stayed unchanged for a bound that follows from the
 * plan. Every check of progress takes its times from here, so that no check needs exceptions of its own.
 */
import { factsOf } from '../../../harness/facts/facts.ts';
import { contains, type Span } from '../../../harness/facts/spans.ts';
import type { Calm } from '../../../harness/facts/timeline.ts';
import { type RecoveryPhase, recoverySince } from '../../../harness/judge/recovery-phase.ts';
import type { Plan } from '../../../harness/plan/plan.ts';
import { ensembleOf, progressBoundMs } from '../nodes/cluster.ts';
import { neededInitLimit, withTimeLimits } from '../nodes/time-limits.ts';
import { quorumsOf } from './quorums.ts';
import type { ServerEvidence } from './server-evidence.ts';
import { isEpochUsedUp, roleEndsDuring } from './terms.ts';

/** A client notices within this time that the role of its server has ended. */
const NOTICED_NS = 1e9;

/** How long after a change a connected quorum may need to commit. Infinity if every new leader may give up at `initLimit`. */
export function progressBoundNs(plan: Plan): number {
  if (neededInitLimit(plan) > ensembleOf(plan.cluster).initLimit) return Infinity;
  return 1e6 * progressBoundMs(ensembleOf(withTimeLimits(plan).cluster));
}

/** The periods without a change, in which the servers without a fault were a connected quorum. */
export function stablePeriods(evidence: ServerEvidence): readonly Calm[] {
  const calms = factsOf(evidence).timeline.calms(quorumsOf(evidence).first);
  return calms.flatMap((calm) => {
    const starts = [calm.from, ...epochEndsDuring(evidence, calm)];
    return starts.map((from, at) => ({ ...calm, from, until: starts[at + 1] ?? calm.until }));
  });
}

/**
 * The time from which the clients must make progress after the last heal. The recovery begins when every server was seen to serve,
 * so the faults need no further bound. The end of an epoch does, and so does a role that ends while a healed link is still silent.
 */
export function stableSince(evidence: ServerEvidence): number {
  const facts = factsOf(evidence);
  const from = facts.startOf('recovery') ?? 0;
  const until = facts.startOf('final') ?? Infinity;
  const backoffs = evidence.isSimulated === true ? facts.timeline.backoffs() : [];
  const lateEnds = roleEndsDuring(evidence, { from: from - NOTICED_NS, until })
    .map(({ time = 0 }) => time)
    .filter((time) => backoffs.some((backoff) => contains(backoff, time)));
  const changes = [...epochEndsDuring(evidence, { from: 0, until }), ...lateEnds];
  if (changes.length === 0 || evidence.plan === undefined) return from;
  return Math.max(from, Math.max(...changes) + progressBoundNs(evidence.plan));
}

/** The part of the recovery in which progress is due. Undefined if there is none. */
export function stableRecovery(evidence: ServerEvidence): RecoveryPhase | undefined {
  return recoverySince(evidence, stableSince(evidence));
}

/** A leader steps down when the zxids of its epoch are used up, which changes the servers as a fault does. */
function epochEndsDuring(evidence: ServerEvidence, span: Span): readonly number[] {
  return roleEndsDuring(evidence, span)
    .filter(isEpochUsedUp)
    .map(({ time = 0 }) => time)
    .sort((one, other) => one - other);
}
