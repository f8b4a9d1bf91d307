/** Runs the final operations of a workload on each node in turn, after the last heal. */

import { sleep, type Task } from '../../base/task.ts';
import { FINAL_CLIENT_ID } from '../../checker/report.ts';
import { type Ending, isRefusal } from '../history/outcome.ts';
import { mayBeMisdescribed } from '../interfaces/system.ts';
import type { PlanOperation } from '../plan/plan.ts';
import { heartbeatMsOf } from '../plan/plan.ts';
import { CLOSE_TIMEOUT_MS, ClientRunner } from './client-runner.ts';
import type { Run } from './run.ts';

const ATTEMPTS = 8;
const RETRY_MS = 500;

interface Failure {
  readonly op: PlanOperation;
  readonly node: number;
  readonly error: string;
  readonly time: number;
}

/** Returns false if an operation failed, or if the run had already failed in another way. */
export function* runFinalOperations(run: Run): Task<boolean> {
  const { plan, world, workload, recorder } = run;
  const failures: Failure[] = [];
  for (const node of run.clientNodes) {
    const runner = new ClientRunner(run, {
      id: FINAL_CLIENT_ID + node,
      servers: [node],
      startNs: world.nowNs(),
      firstProcess: recorder.newProcess(),
      sessionTimeoutMs: extremeTimeoutMs(run, node),
    });
    for (const op of workload.final.operations(plan.workloadParams)) {
      const ending = yield* insist(run, runner, op, node, failures.length === 0);
      if (ending.type === 'ok') continue;
      if (workload.final.kind !== 'every-node' && isExcused(run, node, ending)) continue;
      // An error that a program has thrown is no fault of the node. It was recorded as a problem already.
      if (ending.problem === undefined)
        failures.push({ op, node, error: ending.error ?? ending.type, time: world.nowNs() });
      break;
    }
    yield* runner.close(CLOSE_TIMEOUT_MS);
  }
  for (const failure of failures) report(run, failure);
  return !run.hasFailed;
}

/**
 * A session timeout that is too short or too long for most systems, so that they have to grant another one. On real servers a
 * session with a short timeout might end while the host is busy.
 */
function extremeTimeoutMs({ plan, world, journal }: Run, node: number): number | undefined {
  if (world.name !== 'simulation' || journal === undefined) return undefined;
  return heartbeatMsOf(plan.cluster) * (node % 2 === 0 ? 100 : 1.5);
}

/** The node has refused the operation, or does not have to respond. */
function isExcused({ plan, workload }: Run, node: number, ending: Ending): boolean {
  return (
    isRefusal(ending) || workload.system.kindOf?.(node, plan.cluster.nodes)?.progress === false
  );
}

/**
 * Repeats the operation until it succeeds, and returns its last ending. A node may be called here for the first time since its last
 * start, so it gets the limit of progress too, unless the run cannot pass any more.
 */
function* insist(
  run: Run,
  runner: ClientRunner,
  op: PlanOperation,
  node: number,
  haveOthersSucceeded: boolean,
): Task<Ending> {
  const { plan, world, progress } = run;
  const deadlineNs = world.nowNs() + (plan.knobs.progressMs ?? 0) * 1e6;
  for (let attempt = 1; ; attempt++) {
    const ending = yield* runner.runOne({ ...op, id: `${op.id}@${node}` });
    if (ending.type === 'ok') return ending;
    const mayPass = haveOthersSucceeded && progress?.isBroken === false && !run.hasFailed;
    const mayWait = mayPass && world.nowNs() < deadlineNs && !isExcused(run, node, ending);
    if (attempt >= ATTEMPTS && !mayWait) return ending;
    yield* sleep(world, RETRY_MS);
  }
}

/** An operation that has never worked on any node shows a mistake in the test, such as a misspelt query. */
function report(run: Run, { op: { f, key }, node, error, time }: Failure): void {
  const name = key === undefined ? f : `${f} ${key}`;
  if (run.succeededKinds.has(f) || !mayBeMisdescribed(run.workload.system)) {
    const message = `the operation ${name} did not succeed on ${run.word} ${node} after the heal: ${error}`;
    run.unavailable.push({ phase: 'final', message, time });
    return;
  }
  const advice =
    error === 'timeout' ? 'If it needs longer, set `timeoutMs`' : 'Check it for a mistake';
  run.problem(`the final operation ${name} has never succeeded on any node: ${error}. ${advice}`);
}
