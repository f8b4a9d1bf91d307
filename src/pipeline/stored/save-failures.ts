/** Saves the runs of a job that are kept in full, and describes each group of its failures. */
import { commandLine } from '../../build/installation.ts';
import type { FailureGroup } from '../../harness/judge/failure-groups.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import type { RunResult } from '../../harness/result.ts';
import type { FinishedRun } from '../../harness/runner/context.ts';
import type { ManyRuns } from '../../harness/runner/many-runs.ts';
import { describeLikelihood } from '../../harness/shrink/likelihood.ts';
import { RunDirectory } from '../../harness/store/store.ts';
import { saveFinished } from './save-run.ts';
import { type ShrunkRun, sizeOf } from './shrunk.ts';

export interface TriagedGroup {
  readonly property: string;
  readonly results: readonly [RunResult, ...RunResult[]];
  readonly shrunk?: ShrunkRun | undefined;
}

export interface TriagedRuns extends ManyRuns {
  readonly groups: readonly TriagedGroup[];
  readonly argumentsFor: ArgumentsFor;
}

/** A run with its result as it was saved. */
export interface SavedRun extends FinishedRun {
  /** Below the directory of the job. */
  readonly path: string;
}

export interface SavedFailures {
  readonly kept: readonly SavedRun[];
  readonly shrunk: readonly SavedRun[];
  readonly failures: readonly FailureGroup[];
}

/** A run may be simulated twice, and one plan may run in two worlds. */
export function isSameRun(one: RunResult, other: RunResult | undefined): boolean {
  return one.planHash === other?.planHash && one.world === other.world;
}

export function saveFailures(directory: RunDirectory, many: TriagedRuns): SavedFailures {
  const save = (folder: string, run: FinishedRun, argumentsFor?: ArgumentsFor): SavedRun => {
    const path = `${folder}/${run.result.world}-${run.result.name.replace(/[^\w.-]/g, '_')}`;
    return {
      ...run,
      path,
      result: saveFinished(new RunDirectory(directory.file(path)), run, argumentsFor),
    };
  };
  const kept = many.kept.map((run) => save('runs', run, many.argumentsFor));
  const shrunk: SavedRun[] = [];
  const saveShrunk = ({ run, plan, isMinimal }: ShrunkRun): Pick<FailureGroup, 'shrunk'> => {
    const saved = save('shrunk', run);
    shrunk.push(saved);
    return {
      shrunk: {
        run: saved.path,
        size: sizeOf(plan),
        isMinimal,
        needs: describeLikelihood(run.result),
      },
    };
  };
  const failures = many.groups.map(({ property, results, shrunk: smaller }): FailureGroup => {
    const [first] = results;
    const { verdict, sentence, seed } = first;
    const run = kept.find(({ result }) => isSameRun(result, first))?.path;
    return {
      ...{ verdict, property, count: results.length, sentence, seed },
      command: commandLine('replay', many.argumentsFor(first)),
      ...(run && { run }),
      ...(smaller && saveShrunk(smaller)),
    };
  });
  return { kept, shrunk, failures };
}
