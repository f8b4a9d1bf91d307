/**
 * Waits before the final reads until the replicas agree, so that a replica that only lags is not blamed for a loss. The
 * trial reads are not part of the history.
 */

import { HistoryRecorder } from '../history/history.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { canonicalJson, toJson } from '../plan/plan-hash.ts';
import { ClientRunner, type RunContext } from './client-runner.ts';

const RETRY_MS = 500;
const CLOSE_TIMEOUT_MS = 3000;
const TRIAL_CLIENT_ID = 2000;

/** Calls back when all nodes that take the workload's trial reads give the same answers, or when the time is over. */
export function awaitCatchUp(run: RunContext, nodes: readonly number[], done: () => void): void {
  const { world } = run;
  const { reads = [], withinMs = 0 } = run.workload.catchUp ?? {};
  if (reads.length === 0 || withinMs === 0 || nodes.length < 2) {
    done();
    return;
  }
  const deadlineNs = world.nowNs() + withinMs * 1e6;
  const compare = (index: number): void => {
    const read = reads[index];
    if (read === undefined || world.nowNs() >= deadlineNs) {
      done();
      return;
    }
    readEverywhere(run, nodes, read, (endings) => {
      if (endings.some(({ problem }) => problem !== undefined)) done();
      else if (agree(endings)) compare(index + 1);
      else world.schedule(RETRY_MS, () => compare(index));
    });
  };
  compare(0);
}

function readEverywhere(
  run: RunContext,
  nodes: readonly number[],
  read: PlanOperation,
  done: (endings: readonly Ending[]) => void,
): void {
  const unrecorded: RunContext = {
    ...run,
    progress: undefined,
    recorder: new HistoryRecorder(run.world, 0),
  };
  const endings: Ending[] = [];
  for (const node of nodes) {
    const options = { id: TRIAL_CLIENT_ID + node, servers: [node], startNs: 0, firstProcess: 0 };
    const runner = new ClientRunner(unrecorded, options);
    runner.runOne(read, (ending) =>
      runner.close(CLOSE_TIMEOUT_MS, () => {
        if (endings.push(ending) === nodes.length) done(endings);
      }),
    );
  }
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
