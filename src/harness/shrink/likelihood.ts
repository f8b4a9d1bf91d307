/** How likely a plan fails, and how likely without each of its faults. This shows which faults a violation needs. */

import type { NodeWord } from '../../base/node-word.ts';
import { violationsIn } from '../../checker/findings.ts';
import { formatTime } from '../../checker/report.ts';
import type { FaultRecord, Likelihood, RunResult, Share } from '../interfaces/result.ts';
import { faultName } from '../judge/finding-text.ts';
import { beginningOf } from '../judge/met-faults.ts';
import type { Plan } from '../plan/plan.ts';
import { describeCertainty } from './certainty.ts';

const ROUNDS_MAX = 10;
const NAMED_MAX = 3;
/** A fault makes a clear difference if so many more runs fail with it than without it. */
export const CLEAR_DIFFERENCE = 3;

/** Runs one variant of the plan for each value. It yields the counts of all rounds in which every variant has run. */
export function* likelihoods(
  plan: Plan,
  fails: (candidate: Plan) => boolean,
): Generator<Likelihood | undefined, void> {
  const { trunkSeed: _, ...reseeded } = plan;
  const ids = plan.faults.map(({ id }) => id);
  const failed = new Map<string | undefined, number>();
  let known: Likelihood | undefined;
  for (let runs = 1; runs <= ROUNDS_MAX; runs++) {
    const share = (left?: string): Share => ({ failed: failed.get(left) ?? 0, runs });
    for (const left of [...ids, undefined]) {
      const faults = plan.faults.filter(({ id }) => id !== left);
      if (fails({ ...reseeded, seed: `${plan.seed}-${runs}`, faults }))
        failed.set(left, share(left).failed + 1);
      if (left === undefined)
        known = { plan: share(), without: Object.fromEntries(ids.map((id) => [id, share(id)])) };
      yield known;
    }
  }
}

type Explained = Pick<RunResult, 'likelihood' | 'certainty' | 'faults' | 'checks'> & {
  readonly world?: string;
};

/** Undefined if the fault was not measured, or if the plan fails about as often without it. */
export function needOf(fault: FaultRecord, { likelihood, checks }: Explained): string | undefined {
  const share = likelihood?.without[fault.id];
  if (likelihood === undefined || share === undefined) return undefined;
  if (likelihood.plan.failed - share.failed >= CLEAR_DIFFERENCE)
    return share.failed === 0 ? 'is needed' : 'helps';
  const [first] = violationsIn(checks);
  // The time of a loss is that of the acknowledged write, so the fault that destroys the write comes later.
  const shownAt = first?.check.loss === undefined ? first?.anomaly?.time : undefined;
  const isLate = fault.requested > (shownAt ?? Infinity);
  return share.failed === 0 && !isLate ? 'may be needed' : undefined;
}

/** The faults without which the violation was clearly rarer, or never came. Undefined if that was not measured. */
export function neededFaults(result: Explained): readonly FaultRecord[] | undefined {
  return result.likelihood && result.faults.filter((fault) => needOf(fault, result) !== undefined);
}

/** One sentence for each of the `neededFaults`, one for how often the plan fails, and one for when that became certain. */
export function describeLikelihood(result: Explained, word: NodeWord): readonly string[] {
  const { likelihood, certainty, faults } = result;
  if (likelihood === undefined) return [];
  const hasFailed = likelihood.plan.failed > 0;
  const needs = (neededFaults(result) ?? []).map((fault) => {
    const { failed, runs } = likelihood.without[fault.id] as Share;
    const why = hasFailed
      ? `${failed} of ${runs} runs fail without it`
      : 'shrinking did not remove it';
    const after = fault.afterWrite === undefined ? '' : ` after its write to ${fault.afterWrite}`;
    return `${nameOf(fault, word)}${after} ${needOf(fault, result)}: ${why}`;
  });
  const { failed, runs } = likelihood.plan;
  const isReal = (result.world ?? 'simulation') !== 'simulation';
  const usual = `${failed} of ${runs} ${isReal ? 'repeats' : 'runs with other seeds'} fail`;
  if (isReal && runs === 0) return ['the shrink ended before its result was repeated'];
  if (faults.length > 0 && Object.keys(likelihood.without).length === 0)
    return [`its faults were not tried one by one; ${usual}`];
  // Each of several faults may stand in for another one. The kill of the final phase is never left out.
  const isFree =
    faults.length === 0 ||
    (hasFailed &&
      Object.keys(likelihood.without).length <= 1 &&
      faults.every(({ id }) => id in likelihood.without));
  const none = isFree ? 'no fault is needed' : 'no single fault was found to be needed';
  const isUnexplained = needs.length === 0 && !isFree;
  return [
    ...needs,
    needs.length === 0
      ? `${none}: ${usual}`
      : `with ${faults.length === 1 ? 'it' : 'all faults'}, ${usual}`,
    ...(isUnexplained ? [remainingFaults(faults, word)] : []),
    ...(certainty === undefined ? [] : [describeCertainty(certainty, faults)]),
  ];
}

function remainingFaults(faults: readonly FaultRecord[], word: NodeWord): string {
  const named = faults.slice(0, NAMED_MAX).map((fault) => nameOf(fault, word));
  const more = faults.length - named.length;
  return `the shrunk run has ${named.join('; ')}${more === 0 ? '' : `; and ${more} more`}`;
}

/** `kill of server 2 at 3.210 s` */
const nameOf = (fault: FaultRecord, word: NodeWord): string =>
  `${faultName(fault, word)} at ${formatTime(beginningOf(fault))}`;
