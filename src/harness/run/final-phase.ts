/** The end of a run: the clients leave, the replicas catch up, and everything is read from every node. */

import { all, sleep, type Task } from '../../base/task.ts';
import { usesLibrary } from '../interfaces/client-driver.ts';
import { disksOf } from '../interfaces/machines.ts';
import { observerOf } from '../interfaces/observer.ts';
import { mayBeMisdescribed } from '../interfaces/system.ts';
import { failureOf } from '../interfaces/world-error.ts';
import type { Plan } from '../plan/plan.ts';
import { heartbeatMsOf } from '../plan/plan.ts';
import { isServingMode, type Modes } from '../world/shared/ensemble.ts';
import { awaitCatchUp, runFinals } from './catch-up.ts';
import { CLOSE_TIMEOUT_MS, type ClientRunner } from './client-runner.ts';
import { runFinalOperations } from './final-operations.ts';
import { MIN_RECOVERY_MS } from './heal-phase.ts';
import { EarlyEnd, type Run } from './run.ts';
import { requireServing } from './serving.ts';

/** The wait after the last write, so that commits and flushes reach every node. */
export const quietMsOf = ({ cluster }: Plan): number => 6 * heartbeatMsOf(cluster);

/** Most clients close their sessions. The plan may let some crash instead. */
export function* endSessions(run: Run): Task {
  const { plan, world, nemesis } = run;
  const { missing, crashes = 0, quietMs = 0 } = plan.final;
  beginFinalPhase(run);
  const crashing = run.runners.splice(0, crashes);
  const closing = run.runners.splice(0);
  if (missing !== undefined) {
    yield* nemesis.healAll();
    yield* requireServing(run, 'final');
  }
  yield* closeAll(run, closing);
  yield* crashInTurn(run, crashing);
  yield* sleep(world, quietMs);
}

function beginFinalPhase(run: Run): void {
  run.progress?.stop();
  run.note('phase', 'final');
}

/** In a test file, the end of a client may be described wrongly, so it needs no response. */
function* closeAll(run: Run, runners: readonly ClientRunner[]): Task {
  const isRequired = !mayBeMisdescribed(run.workload.system);
  const timeoutMs = isRequired ? run.plan.final.timeoutMs : CLOSE_TIMEOUT_MS;
  function* close(runner: ClientRunner): Task {
    const isAnswered = yield* runner.close(timeoutMs);
    if (isAnswered || !isRequired) return;
    run.noteUnavailable(
      'final',
      `the last request of client ${runner.id}, to end its session, got no response within ${timeoutMs} ms after the heal`,
    );
  }
  yield* all(runners.map(close));
}

/** Nothing happens after the last crash until the sessions must have expired. */
function* crashInTurn({ plan, world }: Run, runners: readonly ClientRunner[]): Task {
  const expiryMs = 2 * plan.knobs.sessionTimeoutMs + MIN_RECOVERY_MS;
  for (const runner of runners) {
    runner.crash();
    yield* sleep(world, runner === runners.at(-1) ? expiryMs : 2 * heartbeatMsOf(plan.cluster));
  }
}

/**
 * A node that has ignored a disk error would answer the final reads from its memory, so it is restarted. An earlier restart would
 * hide a node that never serves again after the error.
 */
export function* awaitReplicas(run: Run): Task {
  const survivors = disksOf(run.world)?.survivorsOfErrors() ?? [];
  yield* catchUp(run);
  for (const node of survivors) {
    run.note('disk', { node, event: 'restarted' });
    yield* restart(run, node);
    yield* requireServing(run, 'final');
    yield* catchUp(run);
  }
}

function catchUp(run: Run): Task {
  const settles = run.workload.final.kind === 'until-accepted';
  return run.waitFor(
    settles ? 'the system to settle' : 'the replicas to agree',
    awaitCatchUp(run, run.clientNodes, run.hasWaitedForWrite),
  );
}

function* restart(run: Run, node: number): Task {
  for (const action of ['kill', 'start'] as const) {
    const error = yield* failureOf(run.world.inject({ action, node }));
    if (error === undefined) continue;
    run.problem(`${run.word} ${node} could not be restarted after its disk error: ${error}`);
    throw new EarlyEnd();
  }
}

/** The nodes of a test file that serve still get the final reads, so that a node that stays down hides no loss. */
export function* giveUpOnSilentNodes(run: Run, modes: Modes): Task {
  run.clientNodes = run.clientNodes.filter((node) => isServingMode(modes.get(node)));
  if (!usesLibrary(run.workload.system) || run.clientNodes.length === 0) throw new EarlyEnd();
  beginFinalPhase(run);
  yield* closeAll(run, run.runners.splice(0));
  yield* sleep(run.world, run.plan.final.quietMs ?? 0);
  yield* catchUp(run);
}

export function* readFinalState(run: Run): Task {
  yield* runFinals(run, () => runFinalOperations(run));
  yield* sleep(run.world, quietMsOf(run.plan));
}

/** An operator's procedure breaks the promises to clients by design, so the evidence of the run is sealed before it. */
export function* runDrill(run: Run): Task {
  const { plan, world, nodes } = run;
  const { machines } = world;
  const drill = observerOf(run.workload.system, 'drill')?.drillOf(plan);
  if (machines.kind !== 'cores' || drill === undefined) return;
  run.note('phase', drill.name);
  const files = new Map(nodes.map((node) => [node, machines.operator.files(node)]));
  run.seal(files, machines.wires());
  const problem = yield* drill.run(world);
  if (problem === undefined) return;
  run.unavailable.push({
    phase: 'final',
    message: `the ${drill.name} failed: ${problem}`,
    time: world.nowNs(),
    property: drill.property ?? 'Recovery from disk broken',
  });
}
