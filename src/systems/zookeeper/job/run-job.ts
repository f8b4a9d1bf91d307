/** The main job. Real servers mostly wait, so the simulation runs beside them. */

import type { RunContext } from '../../../harness/runner/context.ts';
import { withUpdate } from '../../../harness/runner/meter.ts';
import { checkFaults } from '../../../harness/runner/plan-run.ts';
import type { SelfCheckRuns } from '../../../harness/runner/self-check.ts';
import type { ZooKeeperEngine } from '../engine.ts';
import type { Draw, JobRequest } from '../scenarios/job-scenario.ts';
import { simulatedList } from './default-plans.ts';
import { aimedRuns, lockstepRuns } from './job-list.ts';
import { type JudgedJob, judgeJob } from './judge-job.ts';
import { Lane } from './lane.ts';
import { checkModels } from './models.ts';
import { runRealPart } from './real-part.ts';
import { runSimulatedPart } from './simulated-part.ts';

export async function runJob(
  request: JobRequest,
  checks: SelfCheckRuns,
  context: RunContext<ZooKeeperEngine>,
): Promise<JudgedJob> {
  const {
    world,
    seed,
    zoo = [],
    isFromModel = false,
    budgetMs = Number.POSITIVE_INFINITY,
  } = request;
  await checkFaults(request, world ?? 'simulation', context);
  const startedMs = performance.now();
  const hasSimulation = world === undefined || world === 'simulation';
  const { workloads } = await context.testbed.importEngine([]);
  // This work holds up the thread, so it is done before any real server runs.
  const models = checkModels();
  const draw: Draw = { seed, zoo, workloads, world: 'simulation' };
  const list = hasSimulation ? simulatedList(request, draw) : undefined;
  // A plan for real servers is the same in all their worlds.
  const ofReal: Draw = { ...draw, world: 'process' };
  const listed = world === 'simulation' ? [] : aimedRuns(request, ofReal);
  const driven =
    world === 'simulation' ? [] : lockstepRuns(request, ofReal).map((drawRun) => drawRun());
  const durationMs = Math.round(performance.now() - startedMs);

  const lanes = new Lanes(context, startedMs + budgetMs);
  const ownChecks = isFromModel || zoo.length > 0 ? undefined : checks;
  const simulated =
    list === undefined
      ? Promise.resolve(undefined)
      : lanes.run('simulation', (lane) => runSimulatedPart(request, list, ownChecks, lane));
  const real =
    world === 'simulation'
      ? undefined
      : await lanes.run('real servers', (lane) =>
          runRealPart({ request, listed, driven, lane, simulated }, world),
        );
  const parts = { models, real, simulated: await simulated };
  lanes.throwIfFailed();
  return judgeJob(request, {
    ...parts,
    times: [
      { lane: 'start', part: 'checking models, drawing plans', durationMs },
      ...lanes.all.flatMap(({ times }) => times),
    ],
    leftOut: lanes.all.flatMap(({ name, leftOut }) =>
      leftOut.length === 0 ? [] : [`${name}: ${leftOut.join(', ')}`],
    ),
    isInterrupted: context.signal.aborted,
  });
}

/** Lanes share one bar, which follows the slower one. An error in one stops the others, so that no server is left running. */
class Lanes {
  readonly all: Lane[] = [];
  readonly #context: RunContext<ZooKeeperEngine>;
  readonly #deadlineMs: number;
  readonly #failure = new AbortController();
  readonly #startedMs = performance.now();
  /** The last update of each lane that is at work. */
  readonly #states = new Map<string, { readonly text: string; readonly share: number }>();

  constructor(context: RunContext<ZooKeeperEngine>, deadlineMs: number) {
    this.#context = context;
    this.#deadlineMs = deadlineMs;
  }

  async run<T>(name: string, work: (lane: Lane) => Promise<T>): Promise<T | undefined> {
    const { testbed, commit, onResult, progress: shared } = this.#context;
    const signal = AbortSignal.any([this.#context.signal, this.#failure.signal]);
    const progress = withUpdate(shared, (text, status) => {
      const share = status?.share ?? this.#states.get(name)?.share ?? 0;
      this.#states.set(name, { text: `${name}: ${text}`, share });
      this.#show();
    });
    progress.update('starting');
    const lane = new Lane(name, { testbed, commit, signal, progress, onResult }, this.#deadlineMs);
    this.all.push(lane);
    try {
      return await work(lane);
    } catch (error) {
      this.#failure.abort(error);
      return undefined;
    } finally {
      this.#states.delete(name);
    }
  }

  #show(): void {
    const states = [...this.#states.values()];
    const ofWork = Math.min(...states.map(({ share }) => share));
    const spentMs = performance.now() - this.#startedMs;
    const ofBudget = spentMs / Math.max(spentMs, this.#deadlineMs - this.#startedMs, 1);
    this.#context.progress.update(states.map(({ text }) => text).join('\n'), {
      share: Math.max(ofWork, ofBudget),
    });
  }

  throwIfFailed(): void {
    this.#failure.signal.throwIfAborted();
  }
}
