/** A system as a job sees it. Jobs import no system, so the caller passes its engine and its worlds. */

import { pathToFileURL } from 'node:url';
import type { RunResult } from '../../harness/interfaces/result.ts';
import type { SystemTraits } from '../../harness/interfaces/traits.ts';
import type { World, WorldName } from '../../harness/interfaces/world.ts';
import type { Plan, RunningCluster } from '../../harness/plan/plan.ts';
import type { Recording } from '../../harness/recording/recording.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { enterWorld } from '../../harness/world/namespace/enter.ts';
import type { Engine } from './engine.ts';

export type RealWorldName = Exclude<WorldName, 'simulation'>;
export const worldNames = [
  'simulation',
  'process',
  'namespace',
  'container',
] as const satisfies WorldName[];

/** The input for a world. `zoo`: ids of known bugs that the sources of its servers contain. */
export type WorldPlan = Pick<
  Plan,
  'cluster' | 'seed' | 'system' | 'systemFolder' | 'workload' | 'zoo' | 'running'
>;

/** The traits of the system, and those that depend on where it is loaded from. */
export interface Traits extends SystemTraits {
  /** The code is the user's, so a failure is shrunk in the world in which it ran. */
  readonly isOfUser?: boolean;
  /** True if the process world has all faults of the plan, on a host with every tool. */
  mayRunAsProcesses?(plan: Plan): boolean;
  /** The content of a file for `test/regressions`. */
  regressionOf?(plan: Plan, result: RunResult): string;
}

export interface Testbed<E extends Engine = Engine> {
  readonly traits?: Traits | undefined;
  /** Isolates the programs of a user. It may run the command line again, as `enterWorld` does. The command writes only below `outputs`. */
  enter?(world: WorldName, outputs: readonly string[]): Promise<void>;
  /** The path of a module for `WorkerPool` that serves the engine, with these known bugs in it. */
  engineFile(zoo: readonly string[]): Promise<string>;
  importEngine(zoo: readonly string[]): Promise<E>;
  /** Lines about a run that is shown alone, such as what it cost. */
  describeRun?(run: { readonly recording: Recording }): readonly string[];
  /** All known bugs as text, where there are any. */
  knownBugs?(): string;
  /**
   * Returns a world that is not started yet. Rejects with a HarnessError if this host does not support it.
   */
  makeWorld(name: RealWorldName, plan: WorldPlan, say: (text: string) => void): Promise<World>;
  /** For a test file: the world in which its programs would be simulated. Rejects if they cannot be. */
  programWorld?(plan: Plan): Promise<World>;
  /** The reason why this host cannot run containers; undefined if it can. */
  whyNoContainers(say: (text: string, isWarning?: boolean) => void): Promise<string | undefined>;
}

/** A command calls this as soon as it knows its world, before it starts or stores anything. */
export async function enterWorldOf(
  testbed: Testbed,
  world: WorldName,
  outputs: readonly string[],
  running?: RunningCluster,
): Promise<void> {
  await testbed.enter?.(world, outputs);
  await enterWorld(world, running);
}

/** Opens the testbed for the stored plans of one kind of system. */
export interface PlanSource {
  /** Plans are shrunk in this world, wherever they ran. */
  readonly shrinksIn?: WorldName;
  /** Without `asked`, it chooses a world that fits the plan. `path` is the plan or its run. */
  open(
    plan: Plan,
    asked: WorldName | undefined,
    about: { readonly path: string; readonly say: (line: string) => void },
  ): Promise<{ readonly testbed: Testbed; readonly world: WorldName }>;
  /** Throws if the plan cannot be replayed in that world. */
  requireReplay?(plan: Plan, asked: WorldName | undefined): void;
}

/** `file`: a module that exports its `engine` and serves it (see `makeEngine`). Only simulation runs. */
export function simulationTestbed(file: string): Testbed {
  const why = 'this testbed only simulates';
  return {
    async engineFile(zoo) {
      if (zoo.length === 0) return file;
      throw new HarnessError('no-known-bugs', `no bug is called ${zoo.join(', ')}`, why);
    },
    async importEngine() {
      return ((await import(pathToFileURL(file).href)) as { readonly engine: Engine }).engine;
    },
    async makeWorld(name) {
      throw new HarnessError('no-real-servers', `there is no world ${name}: ${why}`, 'simulate');
    },
    async whyNoContainers() {
      return why;
    },
  };
}
