/**
 * Waits before the final reads until the replicas agree and the checkers accept their answers, so that a system that only lags is
 * not blamed for a loss. The wait goes on while the system makes progress.
 */

import type { CheckResult } from '../../checker/doors/results.ts';
import type { Unsettled } from '../facts/facts.ts';
import type { Ending } from '../history/outcome.ts';
import { canonicalJson, toJson } from '../plan/plan-hash.ts';
import type { RunContext } from './client-runner.ts';
import {
  areAnswers,
  patienceMsOf,
  pauseAfterMs,
  readEverywhere,
  type Trial,
  violationsWith,
} from './trial-reads.ts';

/** The whole wait ends after so many times the workload's limit, or after `MIN_UPPER_MS` if that is longer. */
const UPPER_FACTOR = 10;
const MIN_UPPER_MS = 300_000;

/** Calls back when the answers to the workload's trial reads are good enough, or no longer get better. */
export function awaitCatchUp(run: RunContext, nodes: readonly number[], done: () => void): void {
  const { world, recorder } = run;
  const { reads = [], withinMs = 0, isUntilAccepted = false } = run.workload.catchUp ?? {};
  if (reads.length === 0 || withinMs === 0) {
    done();
    return;
  }
  const startNs = world.nowNs();
  const msSince = (timeNs: number): number => (world.nowNs() - timeNs) / 1e6;
  const missing: number[] = [];
  let [progressNs, changes] = [startNs, -1];
  let lastContent: string | undefined;
  let violations: readonly CheckResult[] | undefined;

  const isOver = (trial: Trial): boolean => {
    const { endings } = trial;
    if (endings.flat().some(({ problem }) => problem !== undefined)) return true;
    const isAgreed = endings.every(agree);
    const isAnswered = endings.every(areAnswers);
    const content = endings.flatMap((own) => own.map(({ value }) => contentOf(value))).join('\n');
    const isChanged = isAnswered && content !== lastContent;
    if (isChanged) {
      changes++;
      lastContent = content;
      violations = undefined;
    }
    // A check takes time. It is of no use while replicas may still come to agree.
    const isDue = isUntilAccepted || isAgreed || msSince(startNs) >= withinMs;
    if (isAnswered && isDue) violations ??= violationsWith(run, trial.entries);
    if (violations?.length === 0) return true;
    const lost = violations?.find(({ loss }) => loss)?.loss?.lost;
    const isCounted = lost !== undefined && missing.length > 0;
    if (isCounted ? lost < Math.min(...missing) : isChanged) progressNs = world.nowNs();
    if (lost !== undefined) missing.push(lost);
    if (msSince(progressNs) >= patienceMsOf(run, isAgreed)) return true;
    const waitedMs = Math.round(msSince(startNs));
    if (waitedMs < Math.max(MIN_UPPER_MS, UPPER_FACTOR * withinMs)) return false;
    const gained = lost === undefined ? changes : (missing[0] as number) - lost;
    const value: Unsettled = { waitedMs, gained, ...(lost !== undefined && { missing: lost }) };
    recorder.add({ process: 'nemesis', type: 'info', f: 'unsettled', value });
    return true;
  };
  const read = (): void =>
    readEverywhere(run, nodes, reads, (trial) =>
      isOver(trial) ? done() : world.schedule(pauseAfterMs(msSince(startNs)), read),
    );
  read();
}

function agree(endings: readonly Ending[]): boolean {
  const taken = endings.filter(({ type }) => type === 'ok');
  return areAnswers(endings) && new Set(taken.map(({ value }) => contentOf(value))).size === 1;
}

/** Replicas may list the same elements in different orders. */
function contentOf(answer: unknown): string {
  const plain: unknown = JSON.parse(toJson(answer ?? null));
  return Array.isArray(plain) ? plain.map(canonicalJson).sort().join() : canonicalJson(plain);
}
