/**
 * Lets idle time pass after the final reads of a simulation, and checks the data again. A sweep or a batch job may repeat or undo a
 * write many minutes after the fault that left it half done.
 */

import { sleep, type Task } from '../../base/task.ts';
import { runFinalOperations } from './final-operations.ts';
import { isEmptyResult } from './initial-state.ts';
import type { Invariants } from './invariants.ts';
import type { Run } from './run.ts';
import {
  areAnswers,
  idleMsOf,
  readEverywhere,
  trialReadsOf,
  violationsWith,
} from './trial-reads.ts';

const LOOK_EVERY_MS = 20_000;
/** These take a few seconds of processor time. A system that polls a service many times a second uses them up within minutes. */
const AFFORDABLE_EVENTS = 40_000;

const eventsOf = ({ world: { machines } }: Run): number =>
  machines.kind === 'programs' ? machines.eventCount() : 0;

export function* checkAfterIdleTime(run: Run, invariants: Invariants): Task {
  const { plan, world, nemesis, progress, recorder } = run;
  const sinceNs = recorder.entries.findLast(({ f }) => f === 'phase')?.time ?? 0;
  const lastEvent = eventsOf(run) + AFFORDABLE_EVENTS;
  const passedMs = (): number => (world.nowNs() - sinceNs) / 1e6;
  const leftMs = (): number => {
    const busyMs = eventsOf(run) > lastEvent ? plan.final.minIdleMs : undefined;
    return Math.min(idleMsOf(run), busyMs ?? Infinity) - passedMs();
  };
  const hasFinding = (): boolean =>
    run.hasFailed || nemesis.isDecided || progress?.isBroken === true || invariants.isViolated;
  if (leftMs() <= 0 || hasFinding() || violationsWith(run, []).length > 0) return;
  const rightMs = Math.round(passedMs());
  while (leftMs() >= 1 && !hasFinding()) {
    yield* sleep(world, Math.min(LOOK_EVERY_MS, leftMs()));
    yield* invariants.lookWhileIdle();
  }
  const seenMs = Math.round(passedMs());
  const isWrong = hasFinding() ? invariants.isViolated : yield* isWrongAtEnd(run, invariants);
  if (isWrong) run.note('idle-finding', { rightMs, seenMs });
}

function* isWrongAtEnd(run: Run, invariants: Invariants): Task<boolean> {
  const readsAgain = yield* needsFinalsAgain(run);
  if (readsAgain) yield* runFinalOperations(run);
  yield* invariants.settle();
  return invariants.isViolated || (readsAgain && violationsWith(run, []).length > 0);
}

/** Reads are recorded again only if they show something new. If nothing at all is left, the data has expired. */
function* needsFinalsAgain(run: Run): Task<boolean> {
  if (run.workload.final.kind === 'repeated') return true;
  const { reads } = trialReadsOf(run);
  if (reads.length === 0) return false;
  const { endings, entries } = yield* readEverywhere(run, run.clientNodes, reads);
  if (!endings.every(areAnswers)) return false;
  const hasExpired = endings
    .flat()
    .every(({ type, value }) => type !== 'ok' || isEmptyResult(value));
  return !hasExpired && violationsWith(run, entries).length > 0;
}
