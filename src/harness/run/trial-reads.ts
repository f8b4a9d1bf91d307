/** Tries the final reads of a workload, and judges their answers. These reads are not part of the history. */
import { all, type Task } from '../../base/task.ts';
import { checkSafely } from '../../checker/compose.ts';
import { type Finding, isDuplicate, violationsIn } from '../../checker/findings.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { FINAL_CLIENT_ID } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { HistoryRecorder } from '../history/history.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import { hasTrialReads } from '../interfaces/workload.ts';
import { plannedKinds } from '../plan/operations.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { CLOSE_TIMEOUT_MS, ClientRunner, type RunContext } from './client-runner.ts';

export const TRIAL_CLIENT_ID = 2000;
const RETRY_MS = 500;
/** Each round may need a check of the whole history. So its pause grows to this share of the wait so far. */
const PAUSE_SHARE = 0.1;
/** A system may show a duplicate for a moment, such as a row that it is moving. */
export const CERTAIN_MS = 5000;
/** If one of these checkers rejects the beginning of a history, it rejects the whole. */
export const OF_PREFIXES: readonly string[] = [
  'linearizability',
  'unique-ids',
  'list-append',
  'rw-register',
  'bank',
];

/** One round of trial reads. */
export interface Trial {
  /** For each read, the endings of all nodes. */
  readonly endings: readonly (readonly Ending[])[];
  readonly entries: readonly HistoryEntry[];
  readonly hasFailedAssertion: boolean;
}

/** How long the run waits for background work after its last operation. Only a simulation can afford that time. */
export function idleMsOf({ plan, world }: RunContext): number {
  return world.name === 'simulation' ? (plan.final.idleMs ?? 0) : 0;
}

/** The reads that may be tried, and the time without progress after which the wait for good results ends. */
export function trialReadsOf({ plan, workload: { final } }: RunContext): {
  readonly reads: readonly PlanOperation[];
  readonly withinMs: number;
} {
  if (final === undefined || !hasTrialReads(final)) return { reads: [], withinMs: 0 };
  return { reads: final.operations(plan.workloadParams), withinMs: final.withinMs };
}

export const pauseAfterMs = (waitedMs: number): number =>
  Math.max(RETRY_MS, PAUSE_SHARE * waitedMs);

/** The time without progress after which these violations count. A missing write may only be late, but a duplicate stays. */
export function patienceMsOf(withinMs: number, violations: readonly CheckResult[]): number {
  const findings = violationsIn(violations);
  const isLasting = (finding: Finding): boolean =>
    OF_PREFIXES.includes(finding.check.checker) || isDuplicate(finding);
  const isCertain = findings.length > 0 && findings.every(isLasting);
  return isCertain ? Math.min(withinMs, CERTAIN_MS) : withinMs;
}

export function* readEverywhere(
  run: RunContext,
  nodes: readonly number[],
  reads: readonly PlanOperation[],
): Task<Trial> {
  // No process of the history has a number as high as its length.
  const unused = run.plan.clients.length + run.recorder.entries.length;
  const recorder = new HistoryRecorder(run.world, unused);
  let hasFailedAssertion = false;
  const unrecorded: RunContext = {
    ...run,
    progress: undefined,
    serverErrors: undefined,
    // An assertion in a read that only runs at the end may be about data that is still on its way.
    assertionFailed: (node, { entry = -1, ...assertion }) => {
      hasFailedAssertion = true;
      const f = recorder.entries[entry]?.f;
      if (f !== undefined && plannedKinds(run.plan).has(f)) run.assertionFailed?.(node, assertion);
    },
    recorder,
  };
  function* readAt(node: number): Task<Ending[]> {
    const runner = new ClientRunner(unrecorded, {
      id: TRIAL_CLIENT_ID + node,
      servers: [node],
      startNs: 0,
      firstProcess: recorder.newProcess(),
    });
    const endings: Ending[] = [];
    for (const read of reads) {
      const ending = yield* runner.runOne(read);
      endings.push(ending);
      // A silent node would take a timeout for each further read.
      if (ending.error === 'timeout' || ending.error === 'NotConnected') break;
    }
    yield* runner.close(CLOSE_TIMEOUT_MS);
    return endings;
  }
  const ofNodes = yield* all(nodes.map(readAt));
  const endings = reads.map((_, index) => ofNodes.flatMap((own) => own[index] ?? []));
  return { endings, entries: recorder.entries, hasFailedAssertion };
}

/** Returns the history as if the trial reads were the final ones. */
export function historyWith({ recorder }: RunContext, entries: Trial['entries']): HistoryEntry[] {
  const finals = entries.map(({ index, client = 0, ...entry }) => ({
    ...entry,
    index: recorder.entries.length + index,
    client: client - TRIAL_CLIENT_ID + FINAL_CLIENT_ID,
  }));
  return [...recorder.entries, ...finals];
}

export function violationsWith(run: RunContext, entries: Trial['entries']): readonly CheckResult[] {
  const { plan, workload } = run;
  const history = historyWith(run, entries);
  // Only the history is passed on, so the checkers cannot use the evidence of a simulation.
  const evidence = { plan, isSimulated: false, history, events: new Map() };
  return (workload.checkers ?? [])
    .filter(({ invariant, atomic }) => invariant === undefined && atomic === undefined)
    .flatMap((checker) => checkSafely(checker.name, (known) => checker.check(known), evidence))
    .filter(({ verdict }) => verdict === 'violation');
}

/** Some nodes may refuse a read, but not all. */
export const areAnswers = (endings: readonly Ending[]): boolean =>
  !endings.every(isRefusal) && endings.every((one) => one.type === 'ok' || isRefusal(one));
