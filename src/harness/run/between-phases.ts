/**
 * Looks between two phases for a violation that no later operation can undo. No fault is open then, and the clients go on working.
 */

import { type Finding, isAboutWrite, violationsIn } from '../../checker/findings.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { RunContext } from './client-runner.ts';
import {
  areAnswers,
  OF_PREFIXES,
  patienceMsOf,
  pauseAfterMs,
  readEverywhere,
  violationsWith,
} from './trial-reads.ts';

/** The history must have grown by this factor since the last look. So all looks together cost about three checks. */
const GROWTH = 1.5;
/** A system that needed so long to deliver a write would hold up each later look too. */
const SLOW_MS = 5000;

type Found = (finding: Finding | undefined) => void;

/** Returns the function that looks. It calls back with the finding, if there is one. */
export function betweenPhases(run: RunContext, nodes: readonly number[]): (found: Found) => void {
  const { world, recorder, workload } = run;
  const { reads = [], withinMs = 0 } = workload.catchUp ?? {};
  let triesReads = reads.length > 0 && withinMs > 0;
  let lookedAt = 0;
  return (found) => {
    const { length } = recorder.entries;
    if (length < GROWTH * lookedAt) return found(undefined);
    lookedAt = length;
    const isOfPrefix = ({ checker }: CheckResult): boolean => OF_PREFIXES.includes(checker);
    const [certain] = violationsIn(violationsWith(run, []).filter(isOfPrefix));
    if (certain !== undefined || !triesReads) return found(certain);
    const startNs = world.nowNs();
    awaitStandstill(run, nodes, (finding) => {
      triesReads = world.nowNs() - startNs < SLOW_MS * 1e6;
      found(finding);
    });
  };
}

/** Finds writes that are missing or repeated, and stay so for as long as the final reads would wait. Any progress ends the wait. */
function awaitStandstill(run: RunContext, nodes: readonly number[], found: Found): void {
  const { world, recorder, workload } = run;
  const [startNs, { length }] = [world.nowNs(), recorder.entries];
  // A write that is acknowledged from now on may be too late for a read.
  const wrongIn = ({ check, anomaly }: Finding): readonly number[] =>
    (check.loss?.entries ?? anomaly?.entries ?? []).filter((index) => index < length);
  let first: number | undefined;
  const read = (): void =>
    readEverywhere(run, nodes, workload.catchUp?.reads ?? [], ({ endings, entries }) => {
      const checks = endings.every(areAnswers) ? violationsWith(run, entries) : [];
      const finding = violationsIn(checks).find(
        (one) => isAboutWrite(one) && wrongIn(one).length > 0,
      );
      if (finding === undefined) return found(undefined);
      first ??= wrongIn(finding).length;
      if (wrongIn(finding).length < first) return found(undefined);
      const waitedMs = (world.nowNs() - startNs) / 1e6;
      if (waitedMs >= patienceMsOf(workload.catchUp?.withinMs ?? 0, [finding.check]))
        found(finding);
      else world.schedule(pauseAfterMs(waitedMs), read);
    });
  read();
}
