/**
 * Everything that takes part in a run, as one object. Workers run it, and with known bugs in its sources it is
 * imported from a bundle, so that one run uses one copy of every class.
 */

import { sleep } from '../../base/task.ts';
import { generatePlan } from '../../harness/generate/generator.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { Runnable } from '../../harness/interfaces/runnable.ts';
import type { World } from '../../harness/interfaces/world.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import type { Recording } from '../../harness/recording/recording.ts';
import {
  runPlan,
  runSimulated,
  type SimulatedSettings,
  traceHashOf,
} from '../../harness/run/one-run.ts';
import { withMessageTrace } from '../../harness/run/trace-violation.ts';
import {
  type ShrinkProgress,
  type ShrinkTask,
  type ShrunkPlan,
  shrinkAndExplain,
} from '../../harness/shrink/explain.ts';
import { forgetSecretsOfRuns } from '../../harness/support/secrets.ts';
import { type Debugging, debugged, type Say } from './debugging.ts';
import { type SerializedRecording, serializeRecording } from './lazy-recording.ts';
import { withoutSecrets, withSecrets } from './run-secrets.ts';

export interface SimulationTask {
  readonly plan: Plan;
  /** Of the sources, for the result. */
  readonly commit?: string | null;
  /** Run the plan a second time, for its trace hash. */
  readonly isTwice?: boolean;
  /** Acknowledge faults without injecting them. */
  readonly isInert?: boolean;
  /** Return the recording as `serialized`. */
  readonly isLazy?: boolean;
  readonly debugging?: Debugging | undefined;
  /** When to return the recording too. */
  readonly keep: 'never' | 'unless-pass' | 'always';
}

export interface SimulationRun {
  readonly result: RunResult;
  readonly operations: number;
  readonly simulatedMs: number;
  readonly secondTraceHash?: string | null;
  /** Where a second run of the plan first differed. */
  readonly difference?: string;
  readonly recording?: Recording;
  readonly serialized?: SerializedRecording;
  /** See `FinishedRun`. The caller has to hold or remove it. */
  readonly nodeFiles?: string;
}

export interface Engine {
  readonly workloads: ReadonlyMap<string, Runnable>;
  readonly generatePlan: typeof generatePlan;
  readonly runPlan: typeof runPlan;
  readonly simulate: (task: SimulationTask, say?: Say) => SimulationRun;
  readonly shrink: (task: ShrinkTask, report?: ShrinkProgress) => ShrunkPlan;
}

/**
 * A module that exports the result as `engine` and passes it to `serveCalls` can be run by workers:
 *
 *   export const engine = makeEngine(workloads);
 *   serveCalls(engine);
 */
export function makeEngine(workloads: ReadonlyMap<string, Runnable>): Engine {
  const settings = { now: () => Date.now(), commit: null };
  const workloadOf = ({ workload }: Plan): Runnable => {
    const found = workloads.get(workload);
    if (found === undefined) throw new Error(`no workload is called ${workload}`);
    return found;
  };
  return {
    workloads,
    generatePlan,
    runPlan,
    simulate(task, say = () => {}) {
      const workload = workloadOf(task.plan);
      forgetSecretsOfRuns();
      return simulate(
        { ...task, plan: withSecrets(task.plan, task.plan, workload) },
        workload,
        settings,
        say,
      );
    },
    shrink(task, report) {
      const workload = workloadOf(task.plan);
      const shrunk = shrinkAndExplain(
        withSecrets(task, task.plan, workload),
        (plan, more) => runSimulated(plan, workloadOf(plan), { ...settings, ...more }),
        report && ((news) => report(withoutSecrets(news, task.plan))),
        workload.kind === 'lockstep' ? workload : undefined,
      );
      return withoutSecrets(shrunk, task.plan);
    },
  };
}

function simulate(
  {
    plan,
    commit = null,
    isTwice = false,
    isInert = false,
    isLazy = false,
    keep,
    debugging,
  }: SimulationTask,
  workload: Runnable,
  shared: SimulatedSettings,
  say: Say,
): SimulationRun {
  const settings = { ...shared, commit, ...(isInert ? { wrap: withoutInjection } : {}) };
  const outcome =
    debugging === undefined
      ? runSimulated(plan, workload, settings)
      : debugged(debugging, say, (wrap) => runSimulated(plan, workload, { ...settings, wrap }));
  const { result } = outcome;
  // A run that broke off has no whole trace to compare.
  const isRepeated = isTwice && result.verdict !== 'harness-error';
  const secondTraceHash = isRepeated ? traceHashOf(plan, workload, settings) : undefined;
  const recording =
    // A second run would print the lines of a core again.
    keep === 'never' || debugging !== undefined
      ? outcome.recording
      : withMessageTrace(outcome, workload, settings);
  const { recording: kept, ...run } = withoutSecrets(
    toSimulationRun({ result, recording }, keep),
    plan,
  );
  return {
    ...run,
    ...(kept && (isLazy ? { serialized: serializeRecording(kept) } : { recording: kept })),
    ...(secondTraceHash === undefined ? {} : { secondTraceHash }),
  };
}

/** Counts what a run did, and drops its recording unless `keep` asks for it. */
export function toSimulationRun(
  { result, recording }: { readonly result: RunResult; readonly recording: Recording },
  keep: SimulationTask['keep'],
): SimulationRun {
  const isKept = keep === 'always' || (keep === 'unless-pass' && result.verdict !== 'pass');
  return {
    result,
    operations: recording.history.filter((entry) => entry.type === 'invoke').length,
    simulatedMs: Math.round(recording.durationNs / 1e6),
    ...(isKept ? { recording } : {}),
  };
}

/** Acknowledges every fault and does nothing: the harness must notice. */
function withoutInjection(world: World): World {
  return new Proxy(world, {
    get(target, property) {
      if (property === 'inject') return () => sleep(target, 0);
      const value: unknown = Reflect.get(target, property, target);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
}
