/** `umpire spec`: checks models, all of them or one, and shows the shortest way to anything wrong. */

import { resolve } from 'node:path';
import {
  assess,
  type ModelResult,
  type MutantResult,
  mutantsOf,
  type RunResult,
  runsOf,
} from '../../../../spec/kernel/check.ts';
import type { Progress } from '../../../../spec/kernel/explore.ts';
import type { Model, ScopeRecord } from '../../../../spec/kernel/model.ts';
import { formatCount } from '../../../base/counted.ts';
import { mergeVerdicts } from '../../../checker/verdict.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import { bundleOnce } from '../../../harness/support/bundles.ts';
import { cores } from '../../../jobs/engine/run-context.ts';
import { WorkerPool } from '../../../jobs/engine/worker-pool.ts';
import { EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { exitCodeOf } from '../../../jobs/summary/exit-code.ts';
import { whyBroken, workerModule } from '../../../jobs/test-file/user-modules.ts';
import type { Shell } from '../../shared/shell.ts';
import { exploreModel } from './spec-explorer.ts';
import { isPath, loadModels } from './spec-file.ts';
import { parseSpecRequest, type SpecOptions, type SpecRequest } from './spec-request.ts';
import type { SpecAnswer, SpecFunctions, SpecTask } from './spec-tasks.ts';
import { modelJson, renderModel, renderOne, runJson, showScope } from './spec-text.ts';

export async function specCommand(
  model: string | undefined,
  name: string | undefined,
  options: SpecOptions,
  shell: Shell,
): Promise<number> {
  const path = model !== undefined && isPath(model) ? model : undefined;
  if (path === undefined && name !== undefined) {
    throw new UsageError({
      code: 'no-model-file',
      what: `${model} is not a file, so the name ${name} cannot follow it.`,
      next: 'Name one built-in model, or none to check them all.',
    });
  }
  const request =
    path === undefined
      ? parseSpecRequest(model, options)
      : parseSpecRequest(name, options, { path, models: await loadModels(path) });
  if (request.type === 'explore') return exploreModel(request.model, request.scope);
  // A model that refuses this scope reports it here, with its reason.
  if (path !== undefined && request.type === 'one')
    request.model.define({ ...request.model.scope, ...request.run.scope } as ScopeRecord);
  const worker =
    path === undefined
      ? await bundleOnce({ name: 'spec', entryPoint: 'src/cli/commands/spec/spec-worker.ts' })
      : workerModule({ file: resolve(path) }, 'src/cli/commands/spec/spec-file-worker.ts');
  return request.type === 'one'
    ? checkOne(request, worker, shell)
    : checkList(request, worker, shell);
}

async function checkOne(
  { model, run, maxStates }: Extract<SpecRequest, { type: 'one' }>,
  worker: string,
  shell: Shell,
): Promise<number> {
  const task: SpecTask = { type: 'run', model: model.name, run, maxStates };
  const [answer] = await answersTo([task], worker, shell);
  if (answer === undefined) return ExitCode.interrupted;
  const result = (answer as Extract<SpecAnswer, { type: 'ran' }>).result;
  for (const line of renderOne(model, result)) shell.print(line);
  shell.printJson(runJson(model, result));
  return exitCodeOf(result.verdict);
}

async function checkList(
  { models, list, maxStates }: Extract<SpecRequest, { type: 'list' }>,
  worker: string,
  shell: Shell,
): Promise<number> {
  const startMs = performance.now();
  const pending = new Map(models.map((model) => [model.name, new Pending(model, list, maxStates)]));
  const tasks = [...pending.values()].flatMap((one) => one.tasks);
  const results = new Map<string, ModelResult>();
  const isWhole = models.length === 1;
  await answersTo(tasks, worker, shell, (task, answer) => {
    const one = pending.get(task.model) as Pending;
    const result = one.take(task, answer);
    if (result === undefined) return;
    results.set(task.model, result);
    shell.progress.line(`${task.model}: ${result.verdict}`);
  });
  const seconds = (performance.now() - startMs) / 1000;
  const verdict = mergeVerdicts([...results.values()].map((result) => result.verdict));
  const isInterrupted = results.size < models.length;
  for (const model of models) {
    const result = results.get(model.name);
    if (result === undefined) continue;
    for (const line of renderModel(model, result, isWhole)) shell.print(line);
  }
  summarize(models, results, seconds, shell);
  shell.printJson({
    verdict: isInterrupted ? 'unknown' : verdict,
    seconds,
    models: models.flatMap((model) => {
      const result = results.get(model.name);
      return result === undefined ? [] : [modelJson(model, result)];
    }),
  });
  return isInterrupted ? ExitCode.interrupted : exitCodeOf(verdict);
}

/** Collects the results of one model as they come in. */
class Pending {
  readonly model: Model;
  readonly tasks: readonly SpecTask[];
  readonly #answers = new Map<SpecTask, SpecAnswer>();

  constructor(model: Model, list: string, maxStates: number | undefined) {
    this.model = model;
    const { name } = model;
    this.tasks = [
      ...runsOf(model, list).map((run): SpecTask => ({ type: 'run', model: name, run, maxStates })),
      ...mutantsOf(model).map(
        (mutant): SpecTask => ({ type: 'mutant', model: name, mutant, maxStates }),
      ),
    ];
  }

  /** The result, once the last answer is in. */
  take(task: SpecTask, answer: SpecAnswer): ModelResult | undefined {
    this.#answers.set(task, answer);
    if (this.#answers.size < this.tasks.length) return undefined;
    const runs: RunResult[] = [];
    const mutants: MutantResult[] = [];
    for (const wanted of this.tasks) {
      const found = this.#answers.get(wanted);
      if (found?.type === 'ran') runs.push(found.result);
      if (found?.type === 'tried') mutants.push(found.result);
    }
    return assess(this.model.name, runs, mutants);
  }
}

function summarize(
  models: readonly Model[],
  results: ReadonlyMap<string, ModelResult>,
  seconds: number,
  shell: Shell,
): void {
  const width = Math.max(...models.map(({ name }) => name.length));
  for (const { name } of models) {
    const result = results.get(name);
    if (result === undefined) {
      shell.print(`${name.padEnd(width)}  interrupted`);
      continue;
    }
    const states = result.runs.reduce((sum, run) => sum + run.distinct, 0);
    const depth = Math.max(...result.runs.map((run) => run.depth));
    const killed = result.mutants.filter(({ isKilled }) => isKilled).length;
    shell.print(
      `${name.padEnd(width)}  ${String(states).padStart(9)} states  depth ${String(depth).padStart(3)}  ` +
        `${result.seconds.toFixed(1).padStart(6)} s  ` +
        `${killed}/${result.mutants.length} mutants killed  ${result.verdict}`,
    );
  }
  shell.print(`${results.size} of ${models.length} models in ${seconds.toFixed(1)} s`);
}

/** Answers in the order of the tasks, as far as there was time; large tasks should come first. */
async function answersTo(
  tasks: readonly SpecTask[],
  worker: string,
  shell: Shell,
  answered: (task: SpecTask, answer: SpecAnswer) => void = () => {},
): Promise<SpecAnswer[]> {
  const { signal, progress } = shell;
  const pool = new WorkerPool<SpecFunctions>({
    file: worker,
    size: Math.min(cores, tasks.length),
    signal,
  });
  const answers = new Map<SpecTask, SpecAnswer>();
  const answer = async (task: SpecTask): Promise<void> => {
    const onProgress = (made: Progress): void =>
      progress.update(`${answers.size}/${tasks.length}  ${describe(task)}: ${showProgress(made)}`);
    const found = await pool.call('check', task, onProgress).catch((error: unknown) => {
      throw signal.aborted ? error : brokenModel(task, whyBroken(error));
    });
    answers.set(task, found);
    answered(task, found);
  };
  try {
    await Promise.all(tasks.map(answer));
  } catch (error) {
    if (!signal.aborted) throw error;
  } finally {
    await pool.close();
  }
  progress.done();
  return tasks.flatMap((task) => answers.get(task) ?? []);
}

function describe(task: SpecTask): string {
  return task.type === 'mutant'
    ? `${task.model}, ${task.mutant}`
    : `${task.model} ${showScope((task.run.scope ?? {}) as Record<string, number>)}`.trim();
}

function showProgress({ states, depth, queue, statesPerSecond }: Progress): string {
  return `${formatCount(states)} states, depth ${depth}, queue ${formatCount(queue)}, ${formatCount(statesPerSecond)}/s`;
}

function brokenModel(task: SpecTask, reason: string): EnvironmentError {
  return new EnvironmentError({
    code: 'broken-model',
    what: `${describe(task)} cannot be checked.`,
    why: reason,
  });
}
