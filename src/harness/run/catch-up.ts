/**
 * Waits before the final reads until the replicas agree and the checkers accept their answers, so that a system that only lags is
 * not blamed for a loss. The wait goes on while the system makes progress. The trial reads are not part of the history.
 */

import { forAll } from '../../base/for-all.ts';
import {
  type CheckResult,
  checkSafely,
  FINAL_CLIENT_ID,
  type HistoryEntry,
} from '../../checker/doors/results.ts';
import type { Unsettled } from '../facts/facts.ts';
import { HistoryRecorder } from '../history/history.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { canonicalJson, toJson } from '../plan/plan-hash.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';

const RETRY_MS = 500;
/** Each round may need a check of the whole history. So its pause grows to this share of the wait so far. */
const PAUSE_SHARE = 0.1;
const CLOSE_TIMEOUT_MS = 3000;
const TRIAL_CLIENT_ID = 2000;
/** Nodes that agree may all lag alike. Unless the workload expects that, they get so long to show it. */
const AGREED_MS = 5000;
/** The whole wait ends after so many times the workload's limit, or after `MIN_UPPER_MS` if that is longer. */
const UPPER_FACTOR = 10;
const MIN_UPPER_MS = 300_000;

/** One round of trial reads. */
interface Trial {
  /** For each read, the endings of all nodes. */
  readonly endings: readonly (readonly Ending[])[];
  readonly entries: readonly HistoryEntry[];
}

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
    if (isAnswered && isDue) violations ??= violationsWith(run, trial);
    if (violations?.length === 0) return true;
    const lost = violations?.find(({ loss }) => loss)?.loss?.lost;
    const isCounted = lost !== undefined && missing.length > 0;
    if (isCounted ? lost < Math.min(...missing) : isChanged) progressNs = world.nowNs();
    if (lost !== undefined) missing.push(lost);
    const patienceMs = isAgreed && !isUntilAccepted ? Math.min(withinMs, AGREED_MS) : withinMs;
    if (msSince(progressNs) >= patienceMs) return true;
    const waitedMs = Math.round(msSince(startNs));
    if (waitedMs < Math.max(MIN_UPPER_MS, UPPER_FACTOR * withinMs)) return false;
    const gained = lost === undefined ? changes : (missing[0] as number) - lost;
    const value: Unsettled = { waitedMs, gained, ...(lost !== undefined && { missing: lost }) };
    recorder.add({ process: 'nemesis', type: 'info', f: 'unsettled', value });
    return true;
  };
  const read = (): void =>
    readEverywhere(run, nodes, reads, (trial) =>
      isOver(trial)
        ? done()
        : world.schedule(Math.max(RETRY_MS, PAUSE_SHARE * msSince(startNs)), read),
    );
  read();
}

function readEverywhere(
  run: RunContext,
  nodes: readonly number[],
  reads: readonly PlanOperation[],
  done: (trial: Trial) => void,
): void {
  // No process of the history has a number as high as its length.
  const unused = run.plan.clients.length + run.recorder.entries.length;
  const recorder = new HistoryRecorder(run.world, unused);
  const unrecorded: RunContext = { ...run, progress: undefined, recorder };
  const endings = reads.map(() => new Map<number, Ending>());
  const readAt = (node: number, ended: () => void): void => {
    const options = { id: TRIAL_CLIENT_ID + node, servers: [node], startNs: 0 };
    const runner = new ClientRunner(unrecorded, {
      ...options,
      firstProcess: recorder.newProcess(),
    });
    const next = (index: number): void => {
      const read = reads[index];
      if (read === undefined) {
        runner.close(CLOSE_TIMEOUT_MS, () => ended());
        return;
      }
      runner.runOne(read, (ending) => {
        endings[index]?.set(node, ending);
        // A silent node would take a timeout for each further read.
        next(ending.type === 'ok' || isRefusal(ending) ? index + 1 : reads.length);
      });
    };
    next(0);
  };
  forAll<number, void>(nodes, readAt, () => {
    const ordered = endings.map((own) => nodes.flatMap((node) => own.get(node) ?? []));
    done({ endings: ordered, entries: recorder.entries });
  });
}

/** Judges the history as if the trial reads were the final ones. */
function violationsWith(
  { plan, recorder, workload }: RunContext,
  { entries }: Trial,
): readonly CheckResult[] {
  const finals = entries.map(({ index, client = 0, ...entry }) => ({
    ...entry,
    index: recorder.entries.length + index,
    client: client - TRIAL_CLIENT_ID + FINAL_CLIENT_ID,
  }));
  const evidence = { plan, history: [...recorder.entries, ...finals], events: new Map() };
  return (workload.checkers ?? [])
    .flatMap((checker) => checkSafely(checker.name, (known) => checker.check(known), evidence))
    .filter(({ verdict }) => verdict === 'violation');
}

/** Some nodes may refuse a read, but not all. */
const areAnswers = (endings: readonly Ending[]): boolean =>
  !endings.every(isRefusal) && endings.every((one) => one.type === 'ok' || isRefusal(one));

function agree(endings: readonly Ending[]): boolean {
  const taken = endings.filter(({ type }) => type === 'ok');
  return areAnswers(endings) && new Set(taken.map(({ value }) => contentOf(value))).size === 1;
}

/** Replicas may list the same elements in different orders. */
function contentOf(answer: unknown): string {
  const plain: unknown = JSON.parse(toJson(answer ?? null));
  return Array.isArray(plain) ? plain.map(canonicalJson).sort().join() : canonicalJson(plain);
}
