/** Prints the failures of a job as they occur, and at its end groups them and shrinks the first of each group. */

import { messageOf } from '../../base/thrown.ts';
import { commandLine } from '../../build/installation.ts';
import { factsOf } from '../../harness/facts/facts.ts';
import type { RunResult } from '../../harness/interfaces/result.ts';
import { failedCaseOf } from '../../harness/judge/cases.ts';
import { groupByProperty, isFailure, propertyOf } from '../../harness/judge/failure-groups.ts';
import { INTERRUPTED } from '../../harness/judge/judge.ts';
import type { ArgumentsFor } from '../../harness/plan/printed-seed.ts';
import { inOrder } from '../engine/in-order.ts';
import { withUpdate } from '../engine/meter.ts';
import { cores, type FinishedRun } from '../engine/run-context.ts';
import { judgeMany, type ManyRuns } from '../runs/many-runs.ts';
import { isSameRun, type TriagedGroup, type TriagedRuns } from '../stored/save-failures.ts';
import { nothingToShrink, type ShrunkRun } from '../stored/shrunk.ts';
import { type JobContext, withTestbed } from './job-context.ts';
import { shrinkInSimulation } from './shrink-plan.ts';

export const DEFAULT_SHRINK_MS = 15_000;
/** A large application or a busy host gets the time of so many first runs, if that is longer. */
const DEFAULT_RUNS_MIN = 4;
const FAIL_FAST_SHRINK_MS = 5_000;

export class Triage {
  /** The runs of the job take this context. Its signal also aborts at the first failure, if the user has asked for that. */
  readonly context: JobContext;
  readonly #given: JobContext;
  readonly #argumentsFor: ArgumentsFor;
  readonly #stop = new AbortController();
  readonly #properties = new Set<string>();
  #failures = 0;

  constructor(argumentsFor: ArgumentsFor, given: JobContext) {
    this.#given = given;
    this.#argumentsFor = argumentsFor;
    this.context = {
      ...withTestbed(given, given.testbed),
      signal: AbortSignal.any([given.signal, this.#stop.signal]),
      progress: withUpdate(given.progress, (text, status) =>
        given.progress.update(text, { ...status, failures: this.#failures }),
      ),
      onResult: (result) => this.#print(result),
    };
  }

  async finish(all: ManyRuns): Promise<TriagedRuns> {
    const many = this.#stop.signal.aborted && !this.#given.signal.aborted ? asStopped(all) : all;
    const { failsFast, shrinkMs = failsFast ? FAIL_FAST_SHRINK_MS : DEFAULT_SHRINK_MS } =
      this.#given.triage;
    const shrinkFirst = async ([property, results]: [
      string,
      RunResult[],
    ]): Promise<TriagedGroup> => {
      const run = many.kept.find(
        ({ result }) => result.world === 'simulation' && isSameRun(result, results[0]),
      );
      const isShrunk =
        run === undefined ||
        (factsOf(run.recording).program ?? failedCaseOf(run.result.checks, run.recording)) !==
          undefined;
      const shrunk = isShrunk ? undefined : await shrinkFailure(run, shrinkMs, this.#given);
      return { property, results: results as [RunResult], shrunk };
    };
    const groups: TriagedGroup[] = [];
    for await (const group of inOrder(
      groupByProperty(judgeMany(many).failures),
      cores,
      shrinkFirst,
    ))
      groups.push(group);
    const { traits } = this.#given.testbed;
    return { ...many, groups, argumentsFor: this.#argumentsFor, traits };
  }

  /** Only the first failure of a property has its sentence, because one bug may fail hundreds of runs. */
  #print(result: RunResult): void {
    // An error elsewhere in the job also interrupts its runs, and is printed by itself.
    if (!isFailure(result) || result.sentence === INTERRUPTED || this.context.signal.aborted)
      return;
    const { progress, triage } = this.#given;
    const property = propertyOf(result);
    progress.line(`✕ ${commandLine('replay', this.#argumentsFor(result))}  # ${property}`);
    if (!this.#properties.has(property)) progress.line(`  ${result.sentence}`);
    this.#properties.add(property);
    this.#failures++;
    if (triage.failsFast === true) this.#stop.abort();
  }
}

/** Runs on real servers that the stop has cut short are left out. They are not failures. */
function asStopped(many: ManyRuns): ManyRuns {
  const cut = many.kept.filter(({ recording }) => recording.isInterrupted === true);
  return {
    ...many,
    results: many.results.filter((result) => !cut.some((run) => run.result === result)),
    kept: many.kept.filter((run) => !cut.includes(run)),
    isStoppedAtFailure: true,
  };
}

export const isShrinkable = ({ verdict, world }: RunResult): boolean =>
  verdict === 'violation' && world === 'simulation';

/**
 * Returns undefined unless it is a simulated violation. The verdict matters more than the shrunk run, so an error is only printed.
 * `isDefault`: this is a single run, and the user has not set a budget.
 */
export async function shrinkFailure(
  run: FinishedRun,
  budgetMs: number,
  context: JobContext,
  isDefault = false,
): Promise<ShrunkRun | undefined> {
  const { plan, result } = run;
  if (!isShrinkable(result) || budgetMs === 0 || context.signal.aborted) return undefined;
  try {
    const { history, durationNs } = run.recording;
    const failed = { result, recording: { history, durationNs } };
    const options = isDefault ? { failed, isBrief: true, runsMin: DEFAULT_RUNS_MIN } : { failed };
    const shrunk = await shrinkInSimulation(plan, budgetMs, context, options);
    if (!isShrinkable(shrunk.run.result)) throw nothingToShrink(shrunk.run.result, 'again');
    return shrunk;
  } catch (error) {
    if (!context.signal.aborted)
      context.progress.line(`The run ${plan.seed} was not shrunk: ${messageOf(error)}`);
    return undefined;
  }
}
