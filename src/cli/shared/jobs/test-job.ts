/** The job of `umpire test`: a system of the user under faults, as a file describes it, or as it runs already. */

import type { FaultKind } from '../../../harness/interfaces/fault-kind.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import { faultKindsOf } from '../../../harness/nemesis/faults.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { isInNamespaces, whyNoNamespaces } from '../../../harness/world/namespace/enter.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import type { RunRequest } from '../../../jobs/plans/plan-run.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import type { Job } from '../../../jobs/tasks/job.ts';
import type { TestFileOptions } from '../../../jobs/test-file/run-test-file.ts';
import {
  neededWorld,
  requireFit,
  type SystemFile,
  systemsOf,
  testbedOf,
} from '../../../jobs/test-file/system-file.ts';
import { parseNames, parseShard, unknownName } from '../arguments.ts';
import { DEFAULT_SYSTEM_FILE } from '../defaults.ts';
import {
  againCommands,
  checkShard,
  commandWithOptions,
  optionWords,
  parseRunOptions,
  type RunOptions,
  runOptions,
} from '../run-options.ts';
import type { Shell } from '../shell.ts';
import { systems } from '../systems.ts';
import { loadTestFile } from '../test-file.ts';
import { type ConnectOptions, connectOptions, parseRunning } from './connect.ts';
import { commandsOf, notOfPlans, seedArguments } from './job-commands.ts';

/** The options of `run` that make sense for any system. */
const forAnySystem = [
  'world',
  'workload',
  'nemesis',
  'without',
  'nodes',
  'timeLimit',
  'concurrency',
  'seed',
  'runs',
  'budget',
  'shard',
  'twice',
  'failoverTime',
  'faultLength',
  'nemesisInterval',
] as const satisfies (keyof TestFileOptions)[];
export const testOptions: Readonly<
  Record<string, { readonly flags: string; readonly about: string }>
> = {
  ...Object.fromEntries(forAnySystem.map((name) => [name, runOptions[name]])),
  ...connectOptions,
};
const worlds = ['namespace', 'process', 'container', 'simulation'] as const satisfies WorldName[];

export type TestOptions = Pick<RunOptions, (typeof forAnySystem)[number]> & ConnectOptions;

/** `path`: the file. Without it, a running cluster is one of ZooKeeper. */
export async function testJob(
  path: string | undefined,
  given: TestOptions,
  shell: Shell,
): Promise<Job> {
  const isZooKeeper = path === undefined && given.connect !== undefined;
  const file = isZooKeeper ? undefined : await loadTestFile(path ?? DEFAULT_SYSTEM_FILE);
  if (file !== undefined) refuseStrayExports(file);
  const named = Object.entries(given).filter(([name]) => Object.hasOwn(testOptions, name));
  const options: TestOptions = { ...(file && optionsOf(file)), ...Object.fromEntries(named) };
  const testbed = file === undefined ? (await systems.running()).runningTestbed() : testbedOf(file);
  const { workloads } = await testbed.importEngine([]);
  const request = requestOf(file, [...workloads.keys()], options);
  const world =
    file === undefined || request.running !== undefined
      ? 'running'
      : chooseWorld(askedWorld(options.world, file, request), shell);
  if (request.shard !== undefined) checkShard({ ...request, world }, options);
  if (request.running !== undefined && request.nemesis.length === 0) {
    shell.progress.line('without faults: they need a command of yours, such as --kill');
  }
  const fileWord = file === undefined ? [] : [shellWord(file.path)];
  const command = ['test', ...fileWord, ...optionWords(options, connectOptions)].join(' ');
  return {
    name: workloads.get(request.workloads[0] as string)?.system.name ?? '',
    ...{ request, world, testbed },
    ...commandsOf({ ...options, file: file?.path }, request, (all) =>
      commandWithOptions(all, command),
    ),
    again: againCommands(options, request.seed, command),
    argumentsFor(run) {
      // The file gives its own options again.
      const own = {
        ...{ ...given, ...notOfPlans },
        workload: workloads.size > 1 ? run.workload : undefined,
        world: world === 'running' ? undefined : run.world,
      };
      return seedArguments(run, ...fileWord, ...optionWords(own, testOptions));
    },
  };
}

function askedWorld(
  given: string | undefined,
  file: SystemFile,
  { workloads }: RunRequest,
): string | undefined {
  const tested = systemsOf(file, workloads);
  const world = worlds.find((name) => name === given);
  if (world !== undefined) for (const system of tested) requireFit(file.path, system, world);
  return given ?? neededWorld(tested);
}

/** Without a name it is the best world of processes that this host has. */
function chooseWorld(asked: string | undefined, shell: Shell): WorldName {
  const world = worlds.find((name) => name === asked);
  if (asked !== undefined && world === undefined) throw unknownName(asked, '--world', worlds);
  if (world !== undefined) return world;
  requireWorld('process');
  const obstacle = isInNamespaces() ? undefined : whyNoNamespaces();
  if (obstacle !== undefined) {
    const { why, remedy } = obstacle;
    shell.progress.line(`nodes share one address, so that few systems can have partitions: ${why}`);
    shell.progress.line(`to change that: ${remedy}`);
    return 'process';
  }
  return 'namespace';
}

function requestOf(
  file: SystemFile | undefined,
  names: readonly string[],
  options: TestOptions,
): RunRequest {
  const { world: _, workload, shard, ...others } = options;
  const tested = [...(file?.workloads.values() ?? [])].map(({ system }) => system);
  const parsed = parseRunOptions(others, faultKindsOf(...tested), file !== undefined);
  const request = {
    ...parsed,
    isFaultRequired: parsed.namedFaults?.includes('none') !== true,
    workloads: workload === undefined ? names : parseNames(workload, '--workload', names),
    areWorkloadsRequired: file !== undefined || workload !== undefined,
    ...(file === undefined ? {} : { file: file.path }),
    ...(shard === undefined ? {} : { shard: parseShard(shard, process.env) }),
  };
  const running = parseRunning(options, file === undefined);
  const count =
    file &&
    systemsOf(file, request.workloads).find(({ nodes }) => nodes.kind === 'compose')?.nodes.count;
  const hasPhases =
    (options.nemesis ?? options.faultLength ?? options.nemesisInterval) === undefined;
  if (running === undefined) return { ...(count && { nodes: count }), ...request, hasPhases };
  const { commands, nodes } = running;
  // Faults that take the whole cluster down have to be asked for.
  const gentle = ['kill', 'pause'].filter((name) => Object.hasOwn(commands, name));
  const nemesis =
    options.nemesis === undefined
      ? gentle.filter((name) => request.nemesis.includes(name))
      : request.nemesis;
  return { ...request, nemesis, nodes: nodes.length, running };
}

/** Throws for an export that looks like an option, and for a fault that no system lists. The run would ignore both. */
function refuseStrayExports({ path, options, others, workloads }: SystemFile): void {
  const listed = [...workloads.values()].flatMap(({ system }) => [...faultKindsOf(system).keys()]);
  const isStray = (name: string): boolean =>
    name !== 'workload' && Object.hasOwn(testOptions, name) && !Object.hasOwn(options, name);
  for (const [name, value] of Object.entries(others)) {
    const members = typeof value === 'object' ? Object.keys(value ?? {}) : [];
    const isOption = isStray(name) && typeof value !== 'function';
    const refuse = (next: string): never => {
      const what = `${path} exports \`${name}\`, which the run would ignore.`;
      throw new UsageError({ code: 'unused-export', what, next });
    };
    const fault = value as Partial<FaultKind> | undefined;
    if (fault?.family === 'own' && !listed.includes(`${fault.name}`))
      refuse('Add the fault to `faults` of the system, or do not export it.');
    if (isOption || (members.length > 0 && members.every(isStray)))
      refuse('Put options into `export const options = { … }`, or do not export this name.');
  }
}

/** The file's own options, which those of the command line replace. */
function optionsOf({ path, options }: SystemFile): TestOptions {
  const entries = Object.entries(options).map(([name, value]) => {
    if (Object.hasOwn(testOptions, name)) return [name, String(value)] as const;
    throw new UsageError({
      code: 'bad-options',
      what: `The options that ${path} exports have an unknown name: ${name}.`,
      why: `There are: ${Object.keys(testOptions).join(', ')}.`,
    });
  });
  return Object.fromEntries(entries);
}
