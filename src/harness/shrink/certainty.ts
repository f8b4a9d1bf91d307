/**
 * Finds when a violation became certain, by bisecting the time of a fork. A fork begins no new fault, because a shrunk plan with
 * all its faults often fails from the start.
 */

import { violationsIn } from '../../checker/findings.ts';
import { formatTime } from '../../checker/report.ts';
import type { Certainty, RunResult, Share } from '../interfaces/result.ts';
import { beginningOf } from '../judge/met-faults.ts';
import type { Fork } from '../plan/fork.ts';

type Point = Certainty['curve'][number];

/** The step of a simulated clock. */
const TICK_NS = 1000;
/** The search ends when it knows the moment so well. A moment that it knows less well than `COARSEST_NS` is not reported. */
const FINEST_NS = 10e6;
const COARSEST_NS = 1e9;
/** The search goes on after so many failed forks at one time. The time that it ends with gets `CONFIRMING_FORKS`. */
const FAILED_FORKS = 4;
const CONFIRMING_FORKS = 10;
const FORKS_MAX = 100;

/** At least two forks, and more than a fifth of them, did not fail. */
const isOpen = ({ failed, runs }: Share): boolean => runs - failed >= 2 && failed < 0.8 * runs;

/** Runs one fork for each value, and yields what is known after it. `fails` runs the plan of `result`, which ends at `endNs`. */
export function* certainties(
  result: Pick<RunResult, 'seed' | 'faults' | 'checks'>,
  endNs: number,
  fails: (fork: Fork) => boolean,
): Generator<Certainty | undefined, void> {
  const landmarks = landmarksOf(result);
  const points = new Map<number, Point>();
  let time: number | undefined = landmarks[0];
  for (let forks = 0; time !== undefined && forks < FORKS_MAX; forks++) {
    const { failed = 0, runs = 0 } = points.get(time) ?? {};
    const isFailed = fails({ time, seed: `${result.seed}/fork-${forks}`, endsFaults: true });
    points.set(time, { time, failed: failed + (isFailed ? 1 : 0), runs: runs + 1 });
    const curve = [...points.values()].sort((one, other) => one.time - other.time);
    const open = curve.findLast(isOpen);
    const fromNs = open?.time ?? -TICK_NS;
    const certain = curve.find((point) => point.time > fromNs && point.failed >= FAILED_FORKS);
    const toNs = certain?.time ?? endNs;
    const isKnown = open !== undefined && certain !== undefined && toNs - fromNs <= COARSEST_NS;
    yield isKnown ? { time: toNs, curve } : undefined;
    if (toNs - fromNs > FINEST_NS) {
      const middleNs = Math.round((fromNs + toNs) / 2 / TICK_NS) * TICK_NS;
      time = landmarks.find((landmark) => landmark > fromNs && landmark < toNs) ?? middleNs;
    } else time = (certain?.runs ?? Infinity) < CONFIRMING_FORKS ? toNs : undefined;
  }
}

/** The times that are tried before any other, the likeliest first: both sides of each fault, the start, and the violation. */
function landmarksOf({ faults, checks }: Pick<RunResult, 'faults' | 'checks'>): readonly number[] {
  const shownNs = violationsIn(checks)[0]?.anomaly?.time;
  const sides = faults
    .filter(({ requested }) => requested <= (shownNs ?? Infinity))
    .reverse()
    .flatMap(({ requested, applied = requested }) => [applied + TICK_NS, requested]);
  return [...sides, 0, ...(shownNs === undefined ? [] : [shownNs + TICK_NS])];
}

/** Names the last time at which it was still open too, if the budget ended before the two were close. */
export function describeCertainty(
  { time, curve }: Certainty,
  faults: RunResult['faults'] = [],
): string {
  // A fork does not take back a fault that was requested, so that fault is the cause from its request on.
  const pending = faults.find((fault) => fault.requested < time && time < beginningOf(fault));
  const fromNs = curve.findLast((point) => point.time < time && isOpen(point))?.time ?? time;
  const { failed = 0, runs = 0 } = curve.find((point) => point.time === time) ?? {};
  return pending === undefined && time - fromNs > FINEST_NS
    ? `the failure became certain between ${formatTime(fromNs)} and ${formatTime(time)}: ${failed} of ${runs} later reruns fail`
    : `the failure became certain at ${formatTime(pending?.applied ?? time)}: ${failed} of ${runs} reruns from then on fail`;
}
