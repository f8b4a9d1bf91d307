/**
 * Looks between two phases for a violation that no later operation can undo. No fault is open then, and the clients go on working.
 */

import { sleep, type Task } from '../../base/task.ts';
import { duplicatesIn, type Finding, isAboutWrite, violationsIn } from '../../checker/findings.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { PlanOperation } from '../plan/plan.ts';
import type { RunContext } from './client-runner.ts';
import {
  areAnswers,
  idleMsOf,
  OF_PREFIXES,
  patienceMsOf,
  pauseAfterMs,
  readEverywhere,
  trialReadsOf,
  violationsWith,
} from './trial-reads.ts';

/** The history must have grown by this factor since the last look. So all looks together cost about three checks. */
const GROWTH = 1.5;
/** A system that needed so long to deliver a write would hold up each later look too. */
const SLOW_MS = 5000;

/** Returns the task that looks. It returns the finding, if there is one. */
export function betweenPhases(
  run: RunContext,
  nodes: readonly number[],
): () => Task<Finding | undefined> {
  const { world, recorder } = run;
  const { reads, withinMs } = trialReadsOf(run);
  let triesReads = reads.length > 0 && withinMs > 0;
  let lookedAt = 0;
  return function* () {
    const { length } = recorder.entries;
    if (length < GROWTH * lookedAt) return undefined;
    lookedAt = length;
    const isOfPrefix = ({ checker }: CheckResult): boolean => OF_PREFIXES.includes(checker);
    const [certain] = violationsIn(violationsWith(run, []).filter(isOfPrefix));
    if (certain !== undefined || !triesReads) return certain;
    const startNs = world.nowNs();
    const finding = yield* awaitStandstill(run, nodes, reads, Math.max(withinMs, idleMsOf(run)));
    triesReads = world.nowNs() - startNs < SLOW_MS * 1e6;
    return finding;
  };
}

/** Finds writes that are missing or repeated, and stay so for as long as the final reads would wait. Any progress ends the wait. */
function* awaitStandstill(
  run: RunContext,
  nodes: readonly number[],
  reads: readonly PlanOperation[],
  withinMs: number,
): Task<Finding | undefined> {
  const { world, recorder } = run;
  const startNs = world.nowNs();
  const startIndex = recorder.entries.length;
  // A write that is acknowledged from now on may be too late for a read.
  const countWrong = ({ check, anomaly }: Finding): number =>
    (check.loss?.entries ?? anomaly?.entries ?? []).filter((index) => index < startIndex).length;
  let firstCount: number | undefined;
  for (;;) {
    const { endings, entries } = yield* readEverywhere(run, nodes, reads);
    const checks = endings.every(areAnswers) ? violationsWith(run, entries) : [];
    // Such late writes look lost, which must not hide a duplicate in the same check.
    const findings = [...duplicatesIn(checks), ...violationsIn(checks)];
    const finding = findings.find((one) => isAboutWrite(one) && countWrong(one) > 0);
    if (finding === undefined) return undefined;
    firstCount ??= countWrong(finding);
    if (countWrong(finding) < firstCount) return undefined;
    const waitedMs = (world.nowNs() - startNs) / 1e6;
    if (waitedMs >= patienceMsOf(withinMs, [finding.check])) return finding;
    yield* sleep(world, pauseAfterMs(waitedMs));
  }
}
