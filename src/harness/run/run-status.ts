/** How far a run is, for the status line. */
import { errorsIn } from '../judge/workload-mistakes.ts';
import { quietMsOf } from './final-phase.ts';
import { MIN_RECOVERY_MS } from './heal-phase.ts';
import type { AnyRun } from './run.ts';

/** After this time without a success, the status has the errors of the operations. */
const FAILING_MS = 3000;

export interface RunStatus {
  /** Set while the run waits for the system. */
  readonly waitingFor: string | undefined;
  /** The number of operations that clients have begun. */
  readonly operations: number;
  /** Set if operations have ended for a while, and none has succeeded. It has their errors. */
  readonly errors?: string;
  /** Set if a violation is certain. The run then goes on to its final reads. */
  readonly violation?: string;
  /** The kinds of the active faults. */
  readonly faults: readonly string[];
  /** The estimated time to the end of the run, without its checks. */
  readonly leftMs: number;
}

export function statusOf(run: AnyRun): RunStatus {
  const { entries } = run.recorder;
  const { violation, open } = run.nemesis;
  const [startNs] = run.workloadNs;
  const isFailing =
    startNs > 0 &&
    run.world.nowNs() - startNs > FAILING_MS * 1e6 &&
    !entries.some(({ type }) => type === 'ok');
  const errors = isFailing ? errorsIn(entries.filter(({ process }) => process !== 'nemesis')) : '';
  return {
    ...(errors !== '' && { errors }),
    ...(violation !== undefined && { violation }),
    waitingFor: run.waitingFor ?? awaitedByNemesis(run),
    operations: entries.filter(({ type }) => type === 'invoke').length,
    faults: open,
    leftMs: leftMsOf(run),
  };
}

function awaitedByNemesis({
  nemesis,
  workloadNs: [startNs, endNs],
  isHealing,
}: AnyRun): string | undefined {
  if (startNs === 0 || isHealing) return undefined;
  const isLate = nemesis.hasMore && nemesis.clock.nowNs() > endNs;
  return nemesis.clock.waitingFor ?? (isLate ? 'the remaining faults' : undefined);
}

function leftMsOf({
  plan,
  world,
  nemesis,
  workloadNs: [startNs, endNs],
  isHealing,
}: AnyRun): number {
  const afterwardsMs = plan.final.settleMs + MIN_RECOVERY_MS + quietMsOf(plan);
  if (startNs === 0) return plan.knobs.timeLimitMs + afterwardsMs;
  if (isHealing) return Math.max(0, (endNs - world.nowNs()) / 1e6 + afterwardsMs);
  return Math.max(0, (endNs - nemesis.clock.nowNs()) / 1e6) + afterwardsMs;
}
