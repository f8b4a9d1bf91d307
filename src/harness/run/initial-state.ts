/**
 * Reads the data that a system has before the first operation, as from a dump or a copied folder. Each read that finds something
 * becomes an operation of the history, from which the checkers take their initial state.
 */
import { INITIAL_ID } from '../../checker/doors/results.ts';
import type { Ending } from '../history/outcome.ts';
import { isReading } from '../interfaces/workload.ts';
import type { PlanOperation } from '../plan/plan.ts';
import type { RunContext } from './client-runner.ts';
import { readEverywhere, TRIAL_CLIENT_ID } from './trial-reads.ts';

/** A plan may have thousands of new keys. So the reads end after this many in a row have found nothing. */
const BATCH = 32;

export function readInitialState(
  run: RunContext,
  nodes: readonly number[],
  done: () => void,
): void {
  const reads = run.workload.system.library === undefined ? [] : distinctReads(run);
  // A read may fail before the first write, and it must not trigger a fault that waits for it.
  const quiet: RunContext = { ...run, begins: () => {}, problem: () => {} };
  const readFrom = (start: number): void => {
    const batch = reads.slice(start, start + BATCH);
    if (batch.length === 0) {
      done();
      return;
    }
    readEverywhere(quiet, nodes, batch, ({ endings }) => {
      const found = batch.map((read, index) => record(run, read, endings[index] ?? []));
      // Many systems answer 0 for a key that they do not have.
      if (found.some(Boolean)) readFrom(start + BATCH);
      else done();
    });
  };
  readFrom(0);
}

/** One read of each key, among the final and the planned operations. */
function distinctReads({ plan, workload }: RunContext): PlanOperation[] {
  const finals = workload.final?.(plan.workloadParams) ?? [];
  const reads = new Map<string, PlanOperation>();
  for (const ops of [finals, ...plan.clients.map((client) => client.ops)]) {
    for (const { f, key, value } of ops) {
      if (!isReading(f) || (value ?? null) !== null || reads.has(`${f} ${key}`)) continue;
      const id = `${INITIAL_ID}${reads.size + 1}`;
      reads.set(`${f} ${key}`, { id, f, ...(key !== undefined && { key }) });
    }
  }
  return [...reads.values()];
}

const sizeOf = (value: unknown): number =>
  Array.isArray(value) ? value.length : Number((value ?? '') !== '');

/** Records and returns the fullest answer, because a replica may lag. Returns undefined if no node has data. */
function record(
  { recorder }: RunContext,
  { id, f, key }: PlanOperation,
  endings: readonly Ending[],
): unknown {
  const answers = endings.filter(({ type }) => type === 'ok').map(({ value }) => value);
  const [value] = answers.sort((a, b) => sizeOf(b) - sizeOf(a));
  if (sizeOf(value) === 0) return undefined;
  const process = recorder.newProcess();
  const read = { process, f, client: TRIAL_CLIENT_ID, op: id, ...(key !== undefined && { key }) };
  recorder.add({ ...read, type: 'invoke' });
  recorder.add({ ...read, type: 'ok', value });
  return value;
}
