/** Runs a plan in any world, and records what happens. */

import { perform, race, sleep, type Task, until } from '../../base/task.ts';
import type { Lockstep, Workload } from '../interfaces/workload.ts';
import type { ServerFiles, World } from '../interfaces/world.ts';
import type { Fork } from '../plan/fork.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';
import {
  awaitReplicas,
  endSessions,
  giveUpOnSilentNodes,
  readFinalState,
  runDrill,
} from './final-phase.ts';
import { followSteps } from './follow-steps.ts';
import { healEverything, recover } from './heal-phase.ts';
import { readInitialState } from './initial-state.ts';
import { applyLoad } from './load-phase.ts';
import { EarlyEnd, Run } from './run.ts';
import { type RunStatus, statusOf } from './run-status.ts';
import { NotServing, requireServing } from './serving.ts';
import { bootstrap, setUp, startNodes } from './start-phase.ts';

const LAG_POLL_MS = 250;

/** The phases of a run with clients and faults. */
function* runPhases(run: Run): Task {
  yield* startNodes(run);
  yield* bootstrap(run);
  const modes = yield* requireServing(run, 'start');
  yield* setUp(run, modes);
  yield* readInitialState(run, run.clientNodes);

  yield* applyLoad(run);

  try {
    yield* healEverything(run);
    yield* recover(run);
    yield* endSessions(run);
    yield* awaitReplicas(run);
  } catch (error) {
    if (!(error instanceof NotServing)) throw error;
    yield* giveUpOnSilentNodes(run, error.modes);
  }
  yield* readFinalState(run);
  yield* runDrill(run);
}

/** A run in which the nodes follow the steps of a model. */
function* runLockstep(run: Run, lockstep: Lockstep): Task {
  const steps = lockstep.follow(run.plan, run.world);
  yield* startNodes(run);
  yield* run.waitFor('the steps of the model', followSteps(run, steps));
  run.workloadNs = [0, run.world.nowNs()];
  // The nodes wait for each step, so a late harness changes nothing.
  run.forgetLag();
}

/** Records the stalls of the harness. It returns if the world is broken. */
function* watchWorld(run: Run): Task {
  for (;;) {
    run.takeLag();
    if (run.world.broken?.() !== undefined) return;
    yield* sleep(run.world, LAG_POLL_MS);
  }
}

/** However the phases end, the world is stopped, and the evidence so far is kept. */
function* runAndStop(run: Run): Task<Recording> {
  const { lockstep } = run.workload;
  const phases = lockstep === undefined ? runPhases(run) : runLockstep(run, lockstep);
  try {
    yield* race(run.aborted.wait(), watchWorld(run), phases);
  } catch (error) {
    if (!(error instanceof EarlyEnd)) run.fail(error);
  }
  run.end();
  const files = yield* until<ReadonlyMap<number, ServerFiles>>((resume) =>
    run.world.stop((kept, error) => {
      if (error !== undefined) run.problem(`the world could not be stopped well: ${error}`);
      resume(kept);
    }),
  );
  return run.recording(files);
}

function* fork(run: Run, { time, seed, endsFaults }: Fork): Task {
  const { world, nemesis } = run;
  yield* sleep(world, time / 1e6);
  if (world.streams === undefined) run.problem('this world has no `streams`, so it cannot fork');
  else world.streams.fork(seed);
  if (endsFaults === true) nemesis.leaveOutTheRest();
}

/** Returns a function that reports how far the run is. `signal` ends the run with what was recorded so far. */
export function interpret(
  plan: Plan,
  world: World,
  workload: Workload,
  done: (recording: Recording) => void,
  signal?: AbortSignal,
  forks: readonly Fork[] = [],
): () => RunStatus {
  const run = new Run(plan, world, workload);
  const interrupt = (): void => run.interrupt();
  for (const one of forks) run.spawn(fork(run, one));
  signal?.addEventListener('abort', interrupt);
  if (signal?.aborted === true) interrupt();
  perform(runAndStop(run), (recording) => {
    signal?.removeEventListener('abort', interrupt);
    done(recording);
  });
  return () => statusOf(run);
}
