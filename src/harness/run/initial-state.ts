/**
 * Reads the data that a system has before the first operation, as from a dump or a copied folder. Each read that finds something
 * becomes an operation of the history, from which the checkers take their initial state.
 */

import { sleep, type Task } from '../../base/task.ts';
import { INITIAL_ID } from '../../checker/input/initial-state.ts';
import type { Ending } from '../history/outcome.ts';
import { usesLibrary } from '../interfaces/client-driver.ts';
import { isReading, operationsOf } from '../interfaces/workload.ts';
import type { PlanOperation } from '../plan/plan.ts';
import type { RunContext } from './client-runner.ts';
import { readEverywhere, TRIAL_CLIENT_ID, type Trial } from './trial-reads.ts';

const BATCH = 32;
/** A plan with more keys makes a new key for many operations. Its reads end after a batch that has found nothing. */
const KEYS_MAX = 256;
/** A node may throw errors while it warms up, but so may a read of a key that was never written. */
const WARM_UP_MS = 5000;
const RETRY_MS = 250;

export function* readInitialState(run: RunContext, nodes: readonly number[]): Task {
  const reads = usesLibrary(run.workload.system) ? distinctReads(run) : [];
  // A read may fail before the first write, also by an assertion. It must not trigger a fault that waits for it.
  const quiet: RunContext = {
    ...run,
    begins: () => {},
    problem: () => {},
    assertionFailed: undefined,
  };
  const warmNs = run.world.nowNs() + WARM_UP_MS * 1e6;
  function* readWhenWarm(batch: readonly PlanOperation[]): Task<Trial['endings']> {
    for (;;) {
      const { endings } = yield* readEverywhere(quiet, nodes, batch);
      const isAnswered = endings.every((own) => own.some(({ type }) => type === 'ok'));
      if (isAnswered || run.world.nowNs() >= warmNs) return endings;
      yield* sleep(run.world, RETRY_MS);
    }
  }
  for (let start = 0; start < reads.length; start += BATCH) {
    const batch = reads.slice(start, start + BATCH);
    const endings = yield* readWhenWarm(batch);
    const found = batch.map((read, index) => record(run, read, endings[index] ?? []));
    // Many systems answer 0 for a key that they do not have.
    if (reads.length > KEYS_MAX && !found.some(Boolean)) return;
  }
}

/** One read of each key, among the final and the planned operations. */
function distinctReads({ plan, workload }: RunContext): PlanOperation[] {
  const finals = workload.final?.operations(plan.workloadParams) ?? [];
  const reads = new Map<string, PlanOperation>();
  for (const ops of [
    finals,
    ...plan.clients.map((client) => operationsOf(plan, client, workload)),
  ]) {
    for (const { f, key, value } of ops) {
      if (!isReading(workload, f) || (value ?? null) !== null || reads.has(`${f} ${key}`)) continue;
      const id = `${INITIAL_ID}${reads.size + 1}`;
      reads.set(`${f} ${key}`, { id, f, ...(key !== undefined && { key }) });
    }
  }
  return [...reads.values()];
}

const sizeOf = (value: unknown): number =>
  Array.isArray(value) ? value.length : Number((value ?? '') !== '');

export const isEmptyResult = (value: unknown): boolean => sizeOf(value) === 0;

/** Records and returns the fullest answer, because a replica may lag. Returns undefined if no node has data. */
function record(
  { recorder }: RunContext,
  { id, f, key }: PlanOperation,
  endings: readonly Ending[],
): unknown {
  const answers = endings.filter(({ type }) => type === 'ok').map(({ value }) => value);
  const [value] = answers.sort((a, b) => sizeOf(b) - sizeOf(a));
  if (isEmptyResult(value)) return undefined;
  const process = recorder.newProcess();
  const read = { process, f, client: TRIAL_CLIENT_ID, op: id, ...(key !== undefined && { key }) };
  recorder.add({ ...read, type: 'invoke' });
  recorder.add({ ...read, type: 'ok', value });
  return value;
}
