/**
 * Checks the test itself at the start of a default run, so that a typo costs seconds. The faults wait until each kind of operation
 * has worked once. Then each check runs on the operations so far.
 */

import { sleep, type Task } from '../../base/task.ts';
import type { HistoryEntry } from '../../checker/history.ts';
import { reportsRoles } from '../interfaces/roles.ts';
import type { FirstCalls } from '../interfaces/workload.ts';
import { errorsIn } from '../judge/workload-mistakes.ts';
import { hasGeneratedOperations, plannedKinds } from '../plan/operations.ts';
import type { Run } from './run.ts';
import { areAnswers, historyWith, readEverywhere, trialReadsOf } from './trial-reads.ts';

const POLL_MS = 100;
/** No generated fault begins earlier, so a test that works at once keeps the times of its plan. */
const FIRST_FAULT_MS = 290;
/** The faults wait so long for a rare kind of operation to begin. */
const RARE_MS = 2000;
/** Fewer calls may fail by chance. */
const MIN_FAILURES = 3;
/** A call that waits may do so by design, as for a message that has not been sent yet. */
const isTimeout = ({ error }: HistoryEntry): boolean => error === 'timeout';

export function* checkFirstCalls(run: Run): Task {
  const { plan, world, workload, nemesis } = run;
  const rule = workload.limits?.firstCalls;
  // Shrinking keeps the times of the faults only in a plan with phases.
  if (rule === undefined || plan.phases === undefined || !hasGeneratedOperations(plan)) return;
  yield* sleep(world, FIRST_FAULT_MS);
  const operations = awaitOperations(run, plan.cases === undefined ? rule : { ...rule, calmMs: 0 });
  const mistake =
    (yield* nemesis.clock.stopDuring('the first operations without faults', operations)) ??
    (yield* tryChecks(run, rule));
  if (mistake === undefined) return;
  run.note('mistake', mistake);
  run.aborted.fire();
}

/** Returns the description of a mistake, if an operation keeps failing. */
export function* awaitOperations(run: Run, rule: FirstCalls): Task<string | undefined> {
  const { plan, world, recorder, workload, nemesis } = run;
  const startNs = world.nowNs();
  const hasWorked = ({ type, isAnswered }: HistoryEntry): boolean =>
    type === 'ok' || (isAnswered === true && !rule.mustSucceed);
  for (;;) {
    // The problem is recorded, such as a TypeError of an operation. Such a run can no longer have another verdict.
    if (run.hasProblem) return 'the run ended before its first fault';
    if (nemesis.supervisor.exits.length > 0 || nemesis.isDecided) return undefined;
    const waitedMs = (world.nowNs() - startNs) / 1e6;
    const open = [...plannedKinds(plan)]
      .map((f) => recorder.entries.filter((one) => one.f === f && one.process !== 'nemesis'))
      .filter((own) => !own.some(hasWorked) && (own.length > 0 || waitedMs < RARE_MS));
    if (open.length === 0 && waitedMs >= rule.calmMs) return undefined;
    if (waitedMs >= rule.withinMs) {
      // An operation may work only on a leader that no client has reached yet.
      if (reportsRoles(workload.system)) return undefined;
      return open.map(describeFailures).find(Boolean);
    }
    yield* sleep(world, POLL_MS);
  }
}

function describeFailures(entries: readonly HistoryEntry[]): string | undefined {
  const failures = entries.filter((one) => one.type !== 'invoke' && !isTimeout(one));
  const [first] = failures;
  if (first === undefined || failures.length < MIN_FAILURES) return undefined;
  return `the operation ${first.f} never succeeded, although no fault had begun: ${errorsIn(failures)}`;
}

/** Returns the description of a mistake, if a check cannot be applied to the operations. A violation is left to the end of the run. */
export function* tryChecks(run: Run, rule: FirstCalls): Task<string | undefined> {
  const { plan, workload, nemesis } = run;
  const { reads } = trialReadsOf(run);
  // A check may rely on the final operations, and those that change the data cannot be tried.
  if (reads.length < workload.final.operations(plan.workloadParams).length) return undefined;
  const trial = readEverywhere(run, run.clientNodes, reads);
  const { endings, entries } = yield* nemesis.clock.stopDuring('the first final reads', trial);
  const failed = reads.find((_, index) => !areAnswers(endings[index] ?? []));
  if (failed !== undefined) {
    const refusals = entries.filter(({ f, type }) => f === failed.f && type === 'fail');
    if (!rule.mustSucceed || refusals.length < run.clientNodes.length) return undefined;
    return `the final operation ${failed.f} fails, although no fault has begun: ${errorsIn(refusals)}`;
  }

  const evidence = {
    plan,
    isSimulated: false,
    history: historyWith(run, entries),
    events: new Map(),
  };
  for (const checker of workload.checkers) {
    const [mistake] = checker.mistakesIn?.(evidence.history) ?? [];
    if (mistake !== undefined) return mistake;
    try {
      checker.check(evidence);
    } catch (error) {
      // Only a misspelt name is certain. Any other error may be due to the short history.
      if (isMisspelling(error)) return `the check ${checker.name} throws ${error}`;
    }
  }
  return undefined;
}

const isMisspelling = (error: unknown): boolean =>
  error instanceof ReferenceError ||
  (error instanceof TypeError && error.message.endsWith('is not a function'));
