/** Saves the runs of a job that are kept in full, and describes each group of its failures. */

import { nodeWordOf } from '../../base/node-word.ts';
import { commandLine } from '../../build/installation.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import {
  explanationOf,
  type FailureGroup,
  isFailure,
  propertyOf,
  type ShrunkFailure,
  violatedOf,
} from '../../harness/judge/failure-groups.ts';
import { isTimed } from '../../harness/plan/plan.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import { describeLikelihood } from '../../harness/shrink/likelihood.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import type { Traits } from '../engine/testbed.ts';
import type { ManyRuns } from '../runs/many-runs.ts';
import { JobRuns, type SavedRun } from './job-runs.ts';
import { type ShrunkRun, sizeOf } from './shrunk.ts';

export interface TriagedGroup {
  readonly property: string;
  readonly results: readonly [RunResult, ...RunResult[]];
  readonly shrunk?: ShrunkRun | undefined;
}

export interface TriagedRuns extends ManyRuns {
  readonly groups: readonly TriagedGroup[];
  readonly argumentsFor: ArgumentsFor;
  readonly traits: Traits | undefined;
  /** Runs that give no evidence, because their world failed or because they were repeated. */
  readonly setAside?: readonly FinishedRun[];
}

export interface SavedFailures {
  readonly kept: readonly SavedRun[];
  readonly failures: readonly FailureGroup[];
}

/** A run may be simulated twice, and one plan may run in two worlds. */
export function isSameRun(one: RunResult, other: RunResult | undefined): boolean {
  return one.planHash === other?.planHash && one.world === other.world;
}

/**
 * The first run of each group, its shrunk run and `shown` are stored at any size, and so is the run of a self-check that failed.
 * The others are stored as far as they fit, the failed ones first.
 */
export function saveFailures(
  directory: RunDirectory,
  many: TriagedRuns,
  shown?: FinishedRun,
): SavedFailures {
  const { groups, argumentsFor, selfCheck, setAside = [] } = many;
  const store = new JobRuns(directory, many.traits);
  const saved = new Map<FinishedRun, SavedRun | undefined>();
  const save = (run: FinishedRun): string => {
    const one = saved.get(run) ?? store.save(pathOf('runs', run), run, argumentsFor);
    saved.set(run, one);
    return one.path;
  };
  const offer = (runs: readonly FinishedRun[]): void => {
    for (const run of runs.filter((one) => !saved.has(one)))
      saved.set(run, store.offer(pathOf('runs', run), run, isFailure(run.result), argumentsFor));
  };
  const saveShrunk = ({ run, plan, isMinimal }: ShrunkRun, property: string): ShrunkFailure => ({
    run: store.save(pathOf('shrunk', run), run).path,
    ...(propertyOf(run.result) !== property && { property: propertyOf(run.result) }),
    size: sizeOf(plan, run.result),
    isMinimal,
    needs: isTimed(plan)
      ? describeLikelihood(run.result, nodeWordOf(plan))
      : [
          [
            `shrunk to ${sizeOf(plan, run.result)}`,
            explanationOf(run.result, nodeWordOf(plan)).circumstance ?? [],
          ]
            .flat()
            .join('; '),
        ],
  });
  const failures = groups.map(({ property, results, shrunk }): FailureGroup => {
    const [first] = results;
    const { verdict, sentence, seed } = first;
    const run = many.kept.find(({ result }) => isSameRun(result, first));
    return {
      ...{ verdict, property, count: results.length, sentence, seed },
      command: commandLine('replay', argumentsFor(first)),
      ...withObstacles(explanationOf(first, nodeWordOf(run?.plan)), run),
      ...violatedOf(first, nodeWordOf(run?.plan)),
      ...(shrunk && { shrunk: saveShrunk(shrunk, property) }),
      ...(run && { run: save(run) }),
    };
  });
  if (shown !== undefined) save(shown);
  for (const { name, passed, run } of selfCheck)
    if (!passed && run !== undefined) store.save(`canaries/${name}`, run);
  offer(many.kept.filter(({ result }) => isFailure(result)));
  for (const [index, run] of setAside.entries()) store.offer(`set-aside/${index + 1}`, run, false);
  offer(many.kept);
  return { kept: [...saved.values()].filter((run) => run !== undefined), failures };
}

/** A group shows only two lines, so what a service knows about the cause joins the first. */
function withObstacles(
  explanation: ReturnType<typeof explanationOf>,
  run: FinishedRun | undefined,
): typeof explanation {
  const obstacles = (run?.recording.serviceEnds ?? []).filter(
    ({ state, text }) =>
      state === 'obstacle' || (state === 'hint' && run?.result.reasons.includes(text)),
  );
  if (obstacles.length === 0) return explanation;
  const parts = [explanation.detail ?? [], obstacles.map(({ text }) => text)].flat();
  return { ...explanation, detail: parts.join('; ') };
}

function pathOf(folder: string, { result }: FinishedRun): string {
  return `${folder}/${result.world}-${result.name.replace(/[^\w.-]/g, '_')}`;
}
