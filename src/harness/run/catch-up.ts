/**
 * Waits before the final reads until the replicas agree or the system has settled, so that a system that only lags is not blamed
 * for a loss. The trial reads are not part of the history.
 */

import { checkSafely, FINAL_CLIENT_ID, type HistoryEntry } from '../../checker/doors/results.ts';
import { HistoryRecorder } from '../history/history.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { canonicalJson, toJson } from '../plan/plan-hash.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';

const RETRY_MS = 500;
const CLOSE_TIMEOUT_MS = 3000;
const TRIAL_CLIENT_ID = 2000;

/** Calls back when the answers to the workload's trial reads are good enough, or when the time is over. */
export function awaitCatchUp(run: RunContext, nodes: readonly number[], done: () => void): void {
  const { world } = run;
  const { reads = [], withinMs = 0, isUntilAccepted = false } = run.workload.catchUp ?? {};
  if (reads.length === 0 || withinMs === 0 || (nodes.length < 2 && !isUntilAccepted)) {
    done();
    return;
  }
  const deadlineNs = world.nowNs() + withinMs * 1e6;
  // Each read has to agree by itself, but a checker needs the answers to all of them.
  const rounds = isUntilAccepted ? [reads] : reads.map((read) => [read]);
  const compare = (index: number): void => {
    const round = rounds[index];
    if (round === undefined || world.nowNs() >= deadlineNs) {
      done();
      return;
    }
    readEverywhere(run, nodes, round, (endings, entries) => {
      if (endings.some(({ problem }) => problem !== undefined)) done();
      else if (isUntilAccepted ? isAccepted(run, endings, entries) : agree(endings))
        compare(index + 1);
      else world.schedule(RETRY_MS, () => compare(index));
    });
  };
  compare(0);
}

function readEverywhere(
  run: RunContext,
  nodes: readonly number[],
  reads: readonly PlanOperation[],
  done: (endings: readonly Ending[], entries: readonly HistoryEntry[]) => void,
): void {
  // No process of the history has a number as high as its length.
  const unused = run.plan.clients.length + run.recorder.entries.length;
  const recorder = new HistoryRecorder(run.world, unused);
  const unrecorded: RunContext = { ...run, progress: undefined, recorder };
  const endings: Ending[] = [];
  for (const node of nodes) {
    for (const read of reads) {
      const options = { id: TRIAL_CLIENT_ID + node, servers: [node], startNs: 0 };
      const runner = new ClientRunner(unrecorded, {
        ...options,
        firstProcess: recorder.newProcess(),
      });
      runner.runOne(read, (ending) =>
        runner.close(CLOSE_TIMEOUT_MS, () => {
          if (endings.push(ending) === nodes.length * reads.length) done(endings, recorder.entries);
        }),
      );
    }
  }
}

/** Judges the history as if the trial reads were the final ones. */
function isAccepted(
  { plan, recorder, workload }: RunContext,
  endings: readonly Ending[],
  trial: readonly HistoryEntry[],
): boolean {
  if (endings.every(isRefusal) || !endings.every((one) => one.type === 'ok' || isRefusal(one)))
    return false;
  const finals = trial.map(({ index, client = 0, ...entry }) => ({
    ...entry,
    index: recorder.entries.length + index,
    client: client - TRIAL_CLIENT_ID + FINAL_CLIENT_ID,
  }));
  const evidence = { plan, history: [...recorder.entries, ...finals], events: new Map() };
  return (workload.checkers ?? [])
    .flatMap((checker) => checkSafely(checker.name, (known) => checker.check(known), evidence))
    .every(({ verdict }) => verdict !== 'violation');
}

function agree(endings: readonly Ending[]): boolean {
  const taken = endings.filter((ending) => !isRefusal(ending));
  if (taken.some(({ type }) => type !== 'ok')) return false;
  return new Set(taken.map(({ value }) => contentOf(value))).size === 1;
}

/** Replicas may list the same elements in different orders. */
function contentOf(answer: unknown): string {
  const plain: unknown = JSON.parse(toJson(answer ?? null));
  return Array.isArray(plain) ? plain.map(canonicalJson).sort().join() : canonicalJson(plain);
}
