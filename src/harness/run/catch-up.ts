/**
 * Waits before the final reads until the replicas agree and the checkers accept their answers, so that a system that only lags is
 * not blamed for a loss. The wait goes on while the system makes progress.
 */

import { sleep, type Task } from '../../base/task.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import type { Unsettled } from '../facts/facts.ts';
import type { Ending } from '../history/outcome.ts';
import { mayBeLag } from '../judge/unsettled.ts';
import { canonicalJson, toJson } from '../plan/plan-hash.ts';
import type { RunContext } from './client-runner.ts';
import { requireRepeatable } from './consuming-reads.ts';
import {
  areAnswers,
  CERTAIN_MS,
  idleMsOf,
  patienceMsOf,
  pauseAfterMs,
  readEverywhere,
  type Trial,
  trialReadsOf,
  violationsWith,
} from './trial-reads.ts';

/** The whole wait ends after so many times the workload's limit, or after `MIN_UPPER_MS` if that is longer. */
const UPPER_FACTOR = 10;
const MIN_UPPER_MS = 300_000;
/** Recorded operations make the history longer, so they are repeated less often than trial reads. */
const REPEAT_MS = 2000;

/** Work that is done later than this may be that of a batch job. */
const LATE_MS = 1000;

/** Follows the progress of a system that may still deliver writes, and decides when the wait for it ends. */
export class Patience {
  readonly #run: RunContext;
  readonly #withinMs: number;
  readonly #upperMs: number;
  readonly #startNs: number;
  /** For each look, the number of missing writes, if a checker counts them. */
  readonly #missing: number[] = [];
  #progressNs: number;
  #changes = -1;
  #hasSeenLateWork = false;

  constructor(run: RunContext, withinMs: number, idleMs = idleMsOf(run)) {
    this.#run = run;
    this.#withinMs = Math.max(withinMs, idleMs);
    this.#upperMs = Math.max(MIN_UPPER_MS, UPPER_FACTOR * withinMs, 2 * idleMs);
    this.#startNs = run.world.nowNs();
    this.#progressNs = this.#startNs;
  }

  get waitedMs(): number {
    return (this.#run.world.nowNs() - this.#startNs) / 1e6;
  }

  #noteProgress(): void {
    const { world, recorder } = this.#run;
    this.#progressNs = world.nowNs();
    if (this.#hasSeenLateWork || this.waitedMs < LATE_MS || idleMsOf(this.#run) === 0) return;
    this.#hasSeenLateWork = true;
    recorder.add({
      process: 'nemesis',
      type: 'info',
      f: 'late-work',
      value: Math.round(this.waitedMs),
    });
  }

  /** `violations` is undefined if the answers were not judged. `isChanged`: they differ from those of the last look. */
  isOver(violations: readonly CheckResult[] | undefined, isChanged: boolean): boolean {
    if (violations?.length === 0) {
      this.#noteProgress();
      return true;
    }
    const { world, recorder } = this.#run;
    const missing = this.#missing;
    if (isChanged) this.#changes++;
    const lost = violations?.find(({ loss }) => loss)?.loss?.lost;
    const isCounted = lost !== undefined && missing.length > 0;
    if (isCounted ? lost < Math.min(...missing) : isChanged) this.#noteProgress();
    if (lost !== undefined) missing.push(lost);
    const stillMs = (world.nowNs() - this.#progressNs) / 1e6;
    if (stillMs >= patienceMsOf(this.#withinMs, violations ?? [])) return true;
    const waitedMs = Math.round(this.waitedMs);
    if (waitedMs < this.#upperMs) return false;
    const gained = lost === undefined ? this.#changes : (missing[0] as number) - lost;
    const value: Unsettled = { waitedMs, gained, ...(lost !== undefined && { missing: lost }) };
    recorder.add({ process: 'nemesis', type: 'info', f: 'unsettled', value });
    return true;
  }
}

/**
 * Waits until the answers to the workload's trial reads are good enough, or no longer get better. `hasWaited`: a look
 * between two phases has already waited in vain for a write, so the same wait would only delay the verdict.
 */
export function* awaitCatchUp(run: RunContext, nodes: readonly number[], hasWaited: boolean): Task {
  const { reads, withinMs: limitMs } = trialReadsOf(run);
  const isUntilAccepted = run.workload.final?.kind === 'until-accepted';
  if (reads.length === 0 || limitMs === 0) return;
  const withinMs = hasWaited ? Math.min(limitMs, CERTAIN_MS) : limitMs;
  const patience = new Patience(run, withinMs, hasWaited ? 0 : idleMsOf(run));
  let lastContent: string | undefined;
  let violations: readonly CheckResult[] | undefined;

  const isOver = (trial: Trial): boolean => {
    const { endings } = trial;
    if (endings.flat().some(({ problem }) => problem !== undefined)) return true;
    const isAnswered = endings.every(areAnswers);
    const content = endings.flatMap((own) => own.map(({ value }) => contentOf(value))).join('\n');
    const isChanged = isAnswered && content !== lastContent;
    if (isChanged) {
      lastContent = content;
      violations = undefined;
    }
    // A check takes time. It is of no use while replicas may still come to agree.
    const isDue = isUntilAccepted || endings.every(agree) || patience.waitedMs >= withinMs;
    if (isAnswered && isDue) violations ??= violationsWith(run, trial.entries);
    return patience.isOver(violations, isChanged);
  };
  let trial = yield* readEverywhere(run, nodes, reads);
  yield* requireRepeatable(run, nodes, trial);
  while (!isOver(trial)) {
    yield* sleep(run.world, pauseAfterMs(patience.waitedMs));
    trial = yield* readEverywhere(run, nodes, reads);
  }
}

/**
 * Runs the final operations. Those that may change the data, such as `drain`, cannot be tried beforehand. So they run again, as
 * part of the history, while writes are missing that may only be late.
 */
export function* runFinals(run: RunContext, runRound: () => Task<boolean>): Task {
  const { final } = run.workload;
  if (final?.kind !== 'repeated') {
    yield* runRound();
    return;
  }
  const patience = new Patience(run, final.withinMs);
  let lastSummary: string | undefined;
  while (yield* runRound()) {
    const late = violationsWith(run, []).filter(mayBeLag);
    const summary = late.map((result) => result.summary).join();
    if (patience.isOver(late, summary !== lastSummary)) return;
    lastSummary = summary;
    yield* sleep(run.world, Math.max(REPEAT_MS, patience.waitedMs / 2));
  }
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
