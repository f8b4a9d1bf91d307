/** Runs a plan in any world, and records what happens. */

import { assert } from '../../base/assert.ts';
import { perform, race, sleep, type Task } from '../../base/task.ts';
import { type Fingerprint, streamsOf } from '../interfaces/machines.ts';
import type { Lockstep, Runnable } from '../interfaces/runnable.ts';
import type { Remains, World } from '../interfaces/world.ts';
import type { Fork } from '../plan/fork.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording/recording.ts';
import { CaseSearch } from './cases/case-search.ts';
import {
  awaitReplicas,
  endSessions,
  giveUpOnSilentNodes,
  readFinalState,
  runDrill,
} from './final-phase.ts';
import { followSteps } from './follow-steps.ts';
import { chooseIdOffset } from './fresh-ids.ts';
import { healEverything, recover } from './heal-phase.ts';
import { checkAfterIdleTime } from './idle-time.ts';
import { readInitialState } from './initial-state.ts';
import { Invariants } from './invariants.ts';
import { applyLoad } from './load-phase.ts';
import { type AnyRun, EarlyEnd, Run } from './run.ts';
import { type RunStatus, statusOf } from './run-status.ts';
import { NotServing } from './serving.ts';
import { formCluster, setUp, startNodes } from './start-phase.ts';

const LAG_POLL_MS = 250;

/** The phases of a run with clients and faults. */
function* runPhases(run: Run): Task {
  const cases = run.plan.cases && new CaseSearch(run, run.plan.cases);
  yield* startNodes(run);
  const modes = yield* formCluster(run);
  yield* setUp(run, modes);
  yield* readInitialState(run, run.clientNodes);
  const invariants = new Invariants(run);
  yield* invariants.start();
  run.idOffset = chooseIdOffset(run, yield* invariants.existingData());

  if (cases !== undefined) yield* cases.run(invariants);
  if (cases?.hasFailed !== true) {
    invariants.watch();
    yield* applyLoad(run);
  }

  try {
    yield* healEverything(run);
    if (cases?.hasFailed !== true) yield* recover(run);
    yield* endSessions(run);
    yield* awaitReplicas(run);
  } catch (error) {
    if (!(error instanceof NotServing)) throw error;
    yield* giveUpOnSilentNodes(run, error.modes);
  }
  yield* readFinalState(run);
  yield* run.waitFor('the invariants to hold', invariants.settle());
  yield* run.waitFor('late background work', checkAfterIdleTime(run, invariants));
  if (cases !== undefined) yield* cases.finish();
  yield* runDrill(run);
}

/** A run in which the nodes follow the steps of a model. */
function* runLockstep(run: AnyRun, lockstep: Lockstep): Task {
  const steps = lockstep.follow(run.plan, run.world);
  yield* startNodes(run);
  yield* run.waitFor('the steps of the model', followSteps(run, steps));
  run.workloadNs = [0, run.world.nowNs()];
  // The nodes wait for each step, so a late harness changes nothing.
  run.forgetLag();
}

/** Records the stalls of the harness. It returns if the world is broken. */
function* watchWorld(run: AnyRun): Task {
  for (;;) {
    run.takeLag();
    if (run.isBroken) return;
    yield* sleep(run.world, LAG_POLL_MS);
  }
}

/** However the phases end, the world is stopped, and the evidence so far is kept. */
function* runAndStop(run: AnyRun): Task<Remains> {
  const { workload } = run;
  const phases = workload.kind === 'lockstep' ? runLockstep(run, workload) : runPhases(run as Run);
  try {
    yield* race(run.aborted.wait(), watchWorld(run), phases);
  } catch (error) {
    if (!(error instanceof EarlyEnd)) run.fail(error);
  }
  run.end();
  return yield* run.world.stop();
}

function* fork(run: AnyRun, { time, seed, endsFaults }: Fork): Task {
  const { world, nemesis } = run;
  yield* sleep(world, time / 1e6);
  const streams = streamsOf(world);
  if (streams === undefined) run.problem('this world has no `streams`, so it cannot fork');
  else streams.fork(seed);
  if (endsFaults === true) nemesis.leaveOutTheRest();
}

interface Settings {
  /** Ends the run with what was recorded so far. */
  readonly signal?: AbortSignal | undefined;
  readonly forks?: readonly Fork[] | undefined;
  /** See `Preparation.filesFolder`. */
  readonly filesFolder?: string | undefined;
}

/** Returns a function that reports how far the run is. */
export function interpret(
  plan: Plan,
  world: World,
  workload: Runnable,
  done: (recording: Recording, fingerprint: Fingerprint) => void,
  { signal, forks = [], filesFolder }: Settings = {},
): () => RunStatus {
  assert(workload.kind !== 'search', 'A search runs without a world.');
  const run = new Run(plan, world, workload, filesFolder);
  const interrupt = (): void => run.interrupt();
  for (const one of forks) run.spawn(fork(run, one));
  signal?.addEventListener('abort', interrupt);
  if (signal?.aborted === true) interrupt();
  perform(runAndStop(run), (remains) => {
    signal?.removeEventListener('abort', interrupt);
    done(run.recording(remains), remains);
  });
  return () => statusOf(run);
}
