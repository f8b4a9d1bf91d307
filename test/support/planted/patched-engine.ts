/**
 * Simulates plans on patched sources, without a bundle. A bundle and its cold start cost more than a second for each patch. Here
 * each file is compiled once. A patch evaluates only its own files and their importers again, so V8 keeps its compiled code.
 */

import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { compileFunction, runInNewContext } from 'node:vm';
import { transform } from 'sucrase';
import { applyPatches, type SourcePatch } from '../../../src/build/bundle.ts';
import { projectRoot } from '../../../src/build/installation.ts';
import { observersExcept } from '../../../src/harness/interfaces/observer.ts';
import type { Runnable } from '../../../src/harness/interfaces/runnable.ts';
import type { Plan } from '../../../src/harness/plan/plan.ts';
import type * as OneRun from '../../../src/harness/run/one-run.ts';
import type { FailedRun } from '../../../src/harness/shrink/shrink.ts';
import type { Engine } from '../../../src/jobs/engine/engine.ts';
import { ENGINE } from '../../../src/main-job/testbeds/built-in.ts';

/** A run takes a second or two. The limit only ends an endless loop, and leaves room for a busy host. */
const RUN_LIMIT_MS = 120_000;

/** `isJudged` is false for a run that only needs its trace and its history. */
export type Simulate = (plan: Plan, isJudged: boolean) => FailedRun;

type Evaluate = (exports: object, require: (specifier: string) => object) => void;

interface Module {
  readonly evaluate: Evaluate;
  readonly exports: object;
  /** The files that it imports. */
  readonly imports: readonly string[];
}

const requirePackage = createRequire(import.meta.url);

function compile(path: string, patches: readonly SourcePatch[]): Evaluate {
  const source = applyPatches(readFileSync(path, 'utf8'), patches);
  const { code } = transform(source, {
    transforms: ['typescript', 'imports'],
    disableESTransforms: true,
    filePath: path,
  });
  const meta = JSON.stringify({ url: pathToFileURL(path), dirname: dirname(path) });
  const body = code.replaceAll('import.meta', `(${meta})`);
  return compileFunction(body, ['exports', 'require'], { filename: path }) as Evaluate;
}

/** Returns the engine's modules by their paths. They include those of `unpatched` that import no patched file. */
function loadModules(
  patches: readonly SourcePatch[],
  unpatched?: ReadonlyMap<string, Module>,
): ReadonlyMap<string, Module> {
  const modules = new Map<string, Module>();
  const load = (path: string): Module => {
    const module = modules.get(path) ?? make(path);
    modules.set(path, module);
    return module;
  };
  const make = (path: string): Module => {
    const own = patches.filter(({ file }) => join(projectRoot, file) === path);
    const known = own.length === 0 ? unpatched?.get(path) : undefined;
    if (known?.imports.every((file) => load(file) === unpatched?.get(file))) return known;
    const evaluate = known?.evaluate ?? compile(path, own);
    const exports = {};
    const imports: string[] = [];
    evaluate(exports, (specifier) => {
      if (!specifier.startsWith('.')) return requirePackage(specifier) as object;
      const file = join(dirname(path), specifier);
      imports.push(file);
      return load(file).exports;
    });
    return { evaluate, exports, imports };
  };
  load(join(projectRoot, ENGINE));
  const unused = patches.find(({ file }) => !modules.has(join(projectRoot, file)));
  if (unused !== undefined) {
    throw new Error(`The simulation does not load ${unused.file}. Correct the name of the file.`);
  }
  return modules;
}

const unpatched = loadModules([]);

/** The workloads of the present code. */
export const { workloads } = engineIn(unpatched);

function engineIn(modules: ReadonlyMap<string, Module>): Engine & typeof OneRun {
  const exportsOf = (file: string): unknown => modules.get(join(projectRoot, file))?.exports;
  const { engine } = exportsOf(ENGINE) as { readonly engine: Engine };
  return { ...engine, ...(exportsOf('src/harness/run/one-run.ts') as typeof OneRun) };
}

/** The checkers take half of the time of a run. Those of the harness stay, and report a server that crashes. */
function withoutCheckers(workload: Runnable): Runnable {
  const observers = observersExcept(workload.system, 'files', 'checks');
  const system = { ...workload.system, observers };
  return workload.kind === undefined
    ? { ...workload, system, checkers: [] }
    : { ...workload, system };
}

/** The returned function throws if a run takes longer than `limitMs`. */
export function simulatorWith(patches: readonly SourcePatch[], limitMs = RUN_LIMIT_MS): Simulate {
  const engine = engineIn(loadModules(patches, unpatched));
  return (plan, isJudged) => {
    const named = engine.workloads.get(plan.workload);
    if (named === undefined) throw new Error(`No workload is called ${plan.workload}.`);
    const workload = isJudged ? named : withoutCheckers(named);
    const run = () => engine.runSimulated(plan, workload, { now: Date.now, commit: null });
    try {
      const { result, recording }: OneRun.RunOutcome = runInNewContext(
        'run()',
        { run },
        { timeout: limitMs },
      );
      return { result, history: recording.history };
    } catch (cause) {
      if ((cause as NodeJS.ErrnoException).code !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw cause;
      throw new Error(
        `The run ${plan.seed} did not end within ${limitMs / 1000} s. Look for an endless loop in the patched code.`,
        { cause },
      );
    }
  };
}
