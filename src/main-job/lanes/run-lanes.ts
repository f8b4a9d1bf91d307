/** The runs of the main job. Real servers mostly wait, so the simulation runs beside them. */

import { prngStream } from '../../base/prng.ts';
import { withUpdate } from '../../jobs/engine/meter.ts';
import { cores, openPool, type RunContext } from '../../jobs/engine/run-context.ts';
import type { SelfCheckRuns } from '../../jobs/runs/self-check.ts';
import type { Job } from '../../jobs/tasks/job.ts';
import type { ZooKeeperEngine } from '../../systems/zookeeper/engine.ts';
import type { Draw, JobRequest } from '../../systems/zookeeper/scenarios/job-scenario.ts';
import { SimulatedList } from '../list/default-plans.ts';
import { realList } from '../list/job-list.ts';
import { type JudgedJob, judgeJob } from './judge-job.ts';
import { Lane } from './lane.ts';
import { checkModels } from './models.ts';
import { runRealPart } from './real-part.ts';
import { runSimulatedPart, type SimulatedWork } from './simulated-part.ts';

/** The simulation leaves so many cores to real servers. Without them the servers take several times as long to start. */
const REAL_CORES = Math.min(2, Math.floor(cores / 2));

export async function runLanes(
  request: JobRequest,
  checks: SelfCheckRuns,
  context: RunContext<ZooKeeperEngine>,
  testFile?: Job,
): Promise<JudgedJob> {
  const { world, zoo = [], budgetMs = Number.POSITIVE_INFINITY } = request;
  const startedMs = performance.now();
  const lanes = new Lanes(context, startedMs + budgetMs);
  const [{ testbed }, { signal }] = [context, lanes];
  const realWorld = world === 'simulation' ? undefined : world;
  const { workloads } = await testbed.importEngine([]);
  const pool = realWorld ? undefined : await openPool({ ...context, testbed, signal }, zoo);
  // This work holds up the thread, so it is done before any real server runs.
  const models = checkModels();
  const forSimulation = pool && { ...simulatedWork(request, workloads, checks), pool };
  const forReal = world === 'simulation' ? undefined : realList(request, workloads);
  const durationMs = Math.round(performance.now() - startedMs);
  const sparing = <T>(count: number, act: () => Promise<T>): Promise<T> =>
    pool?.sparing(count, act) ?? act();
  const alone = <T>(act: () => Promise<T>): Promise<T> => sparing(cores, act);
  try {
    const [simulated, real] = await Promise.all([
      forSimulation && lanes.run('simulation', (lane) => runSimulatedPart(forSimulation, lane)),
      forReal &&
        lanes.run('real servers', (lane) =>
          sparing(REAL_CORES, () =>
            runRealPart({ request, ...forReal, testFile, lane, alone }, realWorld),
          ),
        ),
    ]);
    lanes.throwIfFailed();
    return judgeJob(request, {
      ...{ models, simulated, real },
      times: [
        { lane: 'start', part: 'bundling, checking models, generating plans', durationMs },
        ...lanes.all.flatMap(({ times }) => times),
      ],
      leftOut: lanes.all.flatMap(({ name, leftOut }) =>
        leftOut.length === 0 ? [] : [`${name}: ${leftOut.join(', ')}`],
      ),
      isInterrupted: context.signal.aborted,
    });
  } finally {
    await pool?.close();
  }
}

function simulatedWork(
  request: JobRequest,
  workloads: Draw['workloads'],
  checks: SelfCheckRuns,
): Omit<SimulatedWork, 'pool'> {
  const { seed, zoo = [], isFromModel = false, isShort = false, budgetMs } = request;
  const list = new SimulatedList(request, workloads);
  const goesOn = budgetMs !== undefined && !isFromModel;
  const rest = isShort && !goesOn ? [] : list.rest();
  const bugs = isShort ? [prngStream(seed, 'job/canary').pick(checks.bugs)] : checks.bugs;
  return {
    request,
    listed: isShort ? list.short : [...list.short, ...rest],
    completing: (results) => (isShort ? [] : list.completing(results)),
    more: goesOn ? list.more(isShort ? rest : []) : [],
    checks: isFromModel || zoo.length > 0 ? undefined : { ...checks, bugs },
  };
}

/** Lanes share one bar, which follows the slower one. An error in one stops the others, so that no server is left running. */
class Lanes {
  readonly all: Lane[] = [];
  readonly signal: AbortSignal;
  readonly #context: RunContext<ZooKeeperEngine>;
  readonly #deadlineMs: number;
  readonly #failure = new AbortController();
  readonly #startedMs = performance.now();
  /** The last update of each lane that is at work. */
  readonly #states = new Map<string, { readonly text: string; readonly share: number }>();

  constructor(context: RunContext<ZooKeeperEngine>, deadlineMs: number) {
    this.#context = context;
    this.#deadlineMs = deadlineMs;
    this.signal = AbortSignal.any([context.signal, this.#failure.signal]);
  }

  async run<T>(name: string, work: (lane: Lane) => Promise<T>): Promise<T | undefined> {
    const { testbed, commit, onResult, progress: shared } = this.#context;
    const { signal } = this;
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
