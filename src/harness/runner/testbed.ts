/**
 * The systems that the runner tests. The harness imports no system, so the caller passes the engine and the
 * servers.
 */
import { pathToFileURL } from 'node:url';
import { HarnessError } from '../harness-error.ts';
import type { Plan } from '../plan/plan.ts';
import type { Recording } from '../recording.ts';
import type { World, WorldName } from '../world/world.ts';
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

export interface Testbed<E extends Engine = Engine> {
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
  whyNoContainers(say: (text: string) => void): Promise<string | undefined>;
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
