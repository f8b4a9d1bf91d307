/** After the workload phase all faults are healed. The system then has to serve the same clients again. */

import { all, sleep, type Task } from '../../base/task.ts';
import { mayBeMisdescribed } from '../interfaces/system.ts';
import { requiredKinds } from '../interfaces/workload-goals.ts';
import { failureOf } from '../interfaces/world-error.ts';
import { plannedKinds } from '../plan/operations.ts';
import type { Run } from './run.ts';
import { requireServing } from './serving.ts';

export const MIN_RECOVERY_MS = 1000;
/** The recovery may last this long, or three session timeouts if that is longer. By then every waiting client must have been served. */
const MAX_RECOVERY_MS = 20_000;
const RECOVERY_TIMEOUTS = 3;
const PENDING_POLL_MS = 500;

/** If the plan has a `missing` node, that node is then killed, and the others have to serve without it. */
export function* healEverything(run: Run): Task {
  const { plan, world, nemesis, nodes } = run;
  const { settleMs, missing } = plan.final;
  run.isHealing = true;
  run.workloadNs = [run.workloadNs[0], world.nowNs()];
  run.note('phase', 'heal');
  yield* nemesis.healAll();
  yield* all(run.allNodes.map((node) => restartIfExited(run, node)));

  run.note('phase', 'settle');
  if (missing !== undefined) yield* nemesis.killLast(missing);
  yield* sleep(world, settleMs);
  const others = nodes.filter((node) => node !== missing);
  yield* requireServing(run, 'final', others);
}

/** A node that has exited by itself must still have its data. This starts those that the supervisor does not. */
function* restartIfExited(run: Run, node: number): Task {
  const { world, word, nemesis } = run;
  const askedNs = world.nowNs();
  const { state } = yield* world.probe({ probe: 'process', node });
  if (state !== 'dead' || nemesis.supervisor.hasEndedSince({ node }, askedNs)) return;
  const error = yield* failureOf(world.inject({ action: 'start', node }));
  if (error !== undefined) run.failedRestarts.push(`${word} ${node} did not start: ${error}`);
}

/**
 * The clients go on with their plans for at least a second. They stop when each required kind of operation has succeeded once more
 * and all nodes make progress, or when the time for that is over.
 */
export function* recover(run: Run): Task {
  const { plan, world, recorder, nemesis, progress } = run;
  run.note('phase', 'recovery');
  const startNs = world.nowNs();
  const startIndex = recorder.entries.length;
  const kinds = kindsToRecover(run);
  const maxMs = Math.max(MAX_RECOVERY_MS, RECOVERY_TIMEOUTS * plan.knobs.sessionTimeoutMs);
  const elapsedMs = (): number => (world.nowNs() - startNs) / 1e6;
  const mayWait = (): boolean => progress?.isBroken === false && elapsedMs() < progress.waitMs;
  const isPending = (): boolean =>
    mayWait() && (progress?.isPending(startNs) === true || run.serverErrors.isPending(startNs));
  const isOver = (): boolean => {
    if (elapsedMs() < MIN_RECOVERY_MS || isPending()) return false;
    if (progress?.isBroken === true) return true;
    const lacking = kinds.filter((f) => !recorder.hasSucceeded(f, startIndex));
    if (mayWait() && progress?.lacksAnswers(startNs, lacking) === true) return false;
    return elapsedMs() >= maxMs || lacking.length === 0;
  };

  // While the clock of the plan is stopped, the clients slow down, so that their operations last.
  const resumeClock = progress && nemesis.clock.stop('responses after the last heal');
  yield* all(run.runners.map((runner) => runner.work(isOver)));
  // A call may be open when the clients have no operations left.
  while (isPending()) yield* sleep(world, PENDING_POLL_MS);
  resumeClock?.();
}

/** In a test file, a kind that has never succeeded may be a mistake in its description. */
function kindsToRecover({ plan, workload, recorder }: Run): readonly string[] {
  const planned = plannedKinds(plan);
  const isTrusted = (f: string): boolean =>
    !mayBeMisdescribed(workload.system) || recorder.hasSucceeded(f, 0);
  return requiredKinds(workload, plan).filter((f) => planned.has(f) && isTrusted(f));
}
