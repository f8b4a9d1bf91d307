/** Loads a file that describes a system and its workloads, and tests it with them. */

import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, relative, resolve, sep } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { commandLine } from '../../build/installation.ts';
import { translateAll } from '../../build/typescript-sources.ts';
import type { FindDatabase } from '../../harness/define/compose-faults.ts';
import { usesLibrary } from '../../harness/interfaces/client-driver.ts';
import { isInContainers, moduleOf, simulatedModulesOf } from '../../harness/interfaces/nodes.ts';
import type { System } from '../../harness/interfaces/system.ts';
import type { Workload } from '../../harness/interfaces/workload.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import { faultKinds } from '../../harness/nemesis/faults.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { NamespaceWorld } from '../../harness/world/namespace/namespace-world.ts';
import { ProcessWorld } from '../../harness/world/process/process-world.ts';
import { ProgramWorld } from '../../harness/world/programs/program-world.ts';
import { replacements } from '../../harness/world/programs/resolve.ts';
import { RunningWorld } from '../../harness/world/running/running-world.ts';
import { type Engine, makeEngine } from '../engine/engine.ts';
import type { PlanSource, Testbed } from '../engine/testbed.ts';
import { worldOfProcesses } from '../plans/other-world.ts';
import { UsageError } from '../summary/errors.ts';
import { noteSecretsOfEnvFiles } from './env-secrets.ts';
import { Preparation } from './preparation.ts';
import { startContainer } from './service-containers.ts';
import { importUserFile, typeScriptLauncher, workerModule } from './user-modules.ts';

export interface SystemFile {
  /** Relative to the working directory, with `/`, as plans name it. */
  readonly path: string;
  readonly workloads: ReadonlyMap<string, Workload>;
  /** Options of `umpire test` that the file itself gives. */
  readonly options: Readonly<Record<string, unknown>>;
  /** Its exports beside the workloads and the options. */
  readonly others: Readonly<Record<string, unknown>>;
}

/** `loadFinder` is called for a system with a Compose file. Without it, no service of that file counts as a database. */
export async function loadSystemFile(
  path: string,
  loadFinder?: () => Promise<FindDatabase>,
): Promise<SystemFile> {
  const absolute = resolve(path);
  if (!existsSync(absolute) || !statSync(absolute).isFile()) {
    throw new UsageError({
      code: 'no-system-file',
      what: `${path} is not a file.`,
      next: `Write one to start from: ${commandLine('init', shellWord(path))}`,
    });
  }
  if (/\.ya?ml$/.test(path)) {
    throw new UsageError({
      code: 'no-system-file',
      what: `${path} is not a test file.`,
      next: `Write one for a Compose file: ${commandLine('init', shellWord(path))}`,
    });
  }
  const module = await importUserFile(path, 'system-file-broken');
  const {
    workload,
    workloads = workload === undefined ? [] : [workload],
    options = {},
    ...others
  } = module;
  const found = Object.values(workloads ?? {});
  if (found.length === 0 || !found.every(isWorkload)) {
    const names = Object.keys(module).join(', ') || 'nothing';
    throw new UsageError({
      code: 'no-workload',
      what: `${path} exports no workload.`,
      why: `It exports ${names}.`,
      next: 'Write `export const workload = defineWorkload(system, { … })`, or `workloads = [ … ]`.',
    });
  }
  requireAllUsed(module, found, path);
  if (Object.prototype.toString.call(options) !== '[object Object]') {
    throw new UsageError({
      code: 'bad-options',
      what: `The options that ${path} exports are not an object.`,
      next: "Write, for example, `export const options = { nodes: 5, timeLimit: '20s' }`.",
    });
  }
  const scripted = found.find(({ script }) => script !== undefined);
  if (scripted !== undefined && Object.hasOwn(options as object, 'nemesis')) {
    throw new UsageError({
      code: 'bad-options',
      what: `The workload ${scripted.name} has a script, but \`nemesis\` in the options of ${path} would replace it.`,
      next: 'Remove one of them. To use random faults for one run, pass --nemesis.',
    });
  }
  for (const { system } of found) requireModule(system, path);
  return {
    path: relative(process.cwd(), absolute).split(sep).join('/'),
    workloads: new Map(
      (await withServiceFaults(found, absolute, loadFinder)).map((one) => [one.name, one] as const),
    ),
    options: options as SystemFile['options'],
    others,
  };
}

/** Throws if a workload of the file would be left out. */
function requireAllUsed(
  module: Readonly<Record<string, unknown>>,
  used: readonly Workload[],
  path: string,
): void {
  const refuse = (what: string, next: string): never => {
    throw new UsageError({ code: 'unused-export', what: `${path} ${what}.`, next });
  };
  const twice = used.find((one) => used.some((other) => other !== one && other.name === one.name));
  if (twice !== undefined)
    refuse(`has two workloads called ${twice.name}, and only one would run`, 'Rename one.');
  for (const [name, value] of Object.entries(module)) {
    const members: unknown[] =
      typeof value === 'object' && value !== null ? Object.values(value) : [];
    // A changed copy of a workload keeps its function `plan`.
    const unused = [value, ...members]
      .filter(isWorkload)
      .find(({ plan }) => !used.some((one) => one.plan === plan));
    if (unused !== undefined)
      refuse(
        `exports the workload ${unused.name} in \`${name}\`, where it would never run`,
        'List all workloads in `export const workloads = [ … ]`, and export no others.',
      );
  }
}

function requireModule(system: System, path: string): void {
  const module = moduleOf(system);
  if (module === undefined) return;
  const file = resolve(dirname(path), module);
  if (statSync(file, { throwIfNoEntry: false })?.isFile()) return;
  throw new UsageError({
    code: 'no-module',
    what: `The module ${module} of ${path} is not a file.`,
    why: `Its path is relative to the test file, so it is ${file}.`,
    next: 'Correct `module`, and include the file extension.',
  });
}

function prepareModule(system: System, folder: string): void {
  const module = moduleOf(system);
  try {
    if (module !== undefined) translateAll(realpathSync(resolve(folder, module)));
  } catch (error) {
    const [what, why] = [`The module ${module} cannot be loaded.`, messageOf(error)];
    throw new UsageError({ code: 'module-broken', what, why, next: 'Correct it.' });
  }
}

/** Only the Compose file of a system says which services it has. */
async function withServiceFaults(
  workloads: readonly Workload[],
  path: string,
  loadFinder: (() => Promise<FindDatabase>) | undefined,
): Promise<readonly Workload[]> {
  const systems = new Map<System, System>();
  for (const { system } of workloads) {
    if (system.nodes.kind !== 'compose' || systems.has(system)) continue;
    const { readComposeFile } = await import(
      '../../harness/world/container/compose/compose-file.ts'
    );
    const { withComposeFile } = await import('../../harness/define/compose-faults.ts');
    const { file, services } = system.nodes;
    try {
      const read = await readComposeFile(resolve(dirname(path), file), services);
      systems.set(system, withComposeFile(system, read, await loadFinder?.()));
    } catch (error) {
      if (!(error instanceof HarnessError && error.code === 'compose-unreadable')) throw error;
      // A run reports a file that cannot be read. Other tasks, such as a check of a stored run, do not need it.
      systems.set(system, system);
    }
  }
  return workloads.map((one) => {
    const system = systems.get(one.system);
    return system === undefined ? one : { ...one, system };
  });
}

function isWorkload(value: unknown): value is Workload {
  const { plan, system, name } = (value ?? {}) as Partial<Workload>;
  return typeof plan === 'function' && typeof name === 'string' && system !== undefined;
}

export function testbedOf({ path, workloads }: Pick<SystemFile, 'path' | 'workloads'>): Testbed {
  const engine: Engine = makeEngine(workloads);
  const folder = dirname(resolve(path));
  noteSecretsOfEnvFiles(path);
  const preparation = new Preparation(path, [...workloads.values()]);
  return {
    enter: (world, outputs) => preparation.enter(world, outputs),
    traits: {
      ...[...workloads.values()].find(({ system }) => system.traits)?.system.traits,
      isOfUser: true,
      // As processes, the nodes may lack any other fault, such as partitions.
      mayRunAsProcesses: ({ faults }) =>
        faults.every(({ kind }) => faultKinds.get(kind)?.family === 'process'),
    },
    async engineFile() {
      const prepared = await preparation.services('simulation');
      // Simulated programs run in UTC, and a worker cannot change its time zone.
      Object.assign(process.env, { TZ: 'UTC' });
      return workerModule({ file: resolve(path), prepared });
    },
    async programWorld(plan) {
      const { system } = workloads.get(plan.workload) as Workload;
      requireFit(path, system, 'simulation');
      if (!usesLibrary(system)) {
        throw new HarnessError(
          'not-simulated',
          `The system in ${path} cannot be simulated.`,
          `Describe it with defineSystem, or use --world ${worldOfProcesses()}.`,
        );
      }
      replacements(simulatedModulesOf(system), folder);
      prepareModule(system, folder);
      await preparation.services('simulation');
      const world = new ProgramWorld({ plan, system, folder, loadSystem: async () => system });
      world.checkCommands();
      return world;
    },
    importEngine: async () => engine,
    async makeWorld(name, { cluster, seed, workload, running }, say) {
      const found = workloads.get(workload);
      if (found === undefined) {
        throw new HarnessError(
          'plan-foreign',
          `the plan is for the workload ${workload}, which ${path} does not export`,
          `it exports ${[...workloads.keys()].join(', ')}`,
        );
      }
      prepareModule(found.system, folder);
      if (name !== 'running') await preparation.services(name);
      const options = {
        cluster,
        seed,
        system: found.system,
        folder,
        nodeCommand: typeScriptLauncher(),
        startContainer,
        sandbox: await preparation.sandboxFor(found.system, name),
      };
      if (name === 'container')
        return await (await import('./image-world.ts')).makeImageWorld(options, say);
      if (name !== 'running' || found.system.nodes.kind === 'module')
        requireFit(path, found.system, name);
      if (name === 'process') return new ProcessWorld(options);
      if (name === 'namespace') return new NamespaceWorld(options);
      if (running !== undefined) {
        if (found.setup !== undefined) return new RunningWorld({ ...options, running });
        throw new HarnessError(
          'no-setup',
          `The workload ${workload} in ${path} has no setup.`,
          'Write `setup(client)`: it has to remove the data that the workload uses.',
          'In a running cluster, data of an earlier test would look like a violation.',
        );
      }
      throw new HarnessError(
        'no-such-world',
        `The system in ${path} cannot run in the ${name} world.`,
        `Use --world ${worldOfProcesses()}.`,
      );
    },
    whyNoContainers: async () => 'the system does not come as an image',
  };
}

export const fileSourceOf = (load: (path: string) => Promise<SystemFile>): PlanSource => ({
  async open({ file = '', workload }, asked, { path }) {
    const loaded = await load(locateSystemFile(file, path));
    const world = asked ?? neededWorld(systemsOf(loaded, [workload])) ?? worldOfProcesses();
    return { testbed: testbedOf(loaded), world };
  },
});

function whyNotIn({ uses = {}, nodes }: System, world: WorldName): string | undefined {
  if (nodes.kind === 'module' && (world === 'container' || world === 'running'))
    return 'Its nodes are modules, which Umpire starts as processes of this host.';
  for (const [name, service] of Object.entries(uses)) {
    const why = service.whyNotIn?.(world);
    if (why !== undefined) return `It uses the service ${name}: ${why}.`;
  }
  return undefined;
}

/** The world that these systems need, unless any world of processes suits them. */
export function neededWorld(systems: readonly System[]): WorldName | undefined {
  if (systems.some(isInContainers)) return 'container';
  return systems.some((system) => whyNotIn(system, 'namespace')) ? 'process' : undefined;
}

/** Throws if the system cannot run in that world, and names one in which it can. */
export function requireFit(path: string, system: System, world: WorldName): void {
  // The command of an image is not meant for this host.
  if (isInContainers(system) && world !== 'container') {
    throw new UsageError({
      code: 'only-in-containers',
      what: `The system in ${path} has ${system.nodes.kind === 'compose' ? 'a Compose file' : 'an `image`'}, so it runs only in containers.`,
      next: 'Use --world container.',
    });
  }
  const why = whyNotIn(system, world);
  if (why === undefined) return;
  const next = `Use --world ${neededWorld([system]) ?? worldOfProcesses()}.`;
  throw new HarnessError(
    'no-such-world',
    `The system in ${path} cannot run in the ${world} world.`,
    next,
    why,
  );
}

export const systemsOf = (
  { workloads }: Pick<SystemFile, 'workloads'>,
  names: readonly string[],
): System[] => names.flatMap((name) => workloads.get(name)?.system ?? []);

/** Plans name the file from where the run was started: here, or in a folder above the run. */
export function locateSystemFile(file: string, run: string): string {
  if (existsSync(file)) return file;
  for (let folder = resolve(run); ; folder = dirname(folder)) {
    if (existsSync(join(folder, file))) return join(folder, file);
    if (folder === dirname(folder)) return file;
  }
}
