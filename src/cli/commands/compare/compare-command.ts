/**
 * `umpire compare`: the same operations and the same fault on several service registries, one after the other, and what
 * each did in one table and on one time axis.
 */

import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { comparisonPlan, numbersOf } from '../../../../workloads/discovery/comparison.ts';
import type { DiscoveryWorkload } from '../../../../workloads/discovery/workload.ts';
import { counted } from '../../../base/counted.ts';
import { commandLine } from '../../../build/installation.ts';
import { umpireVersion } from '../../../build/umpire-version.ts';
import { mergeVerdicts } from '../../../checker/verdict.ts';
import type { Plan } from '../../../harness/index.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import { toJson } from '../../../harness/plan/plan-hash.ts';
import { ExitCode, RESULT_VERSION } from '../../../harness/result.ts';
import { carryOut } from '../../../harness/runner/carry-out.ts';
import type { RunContext } from '../../../harness/runner/context.ts';
import { worldOfProcesses } from '../../../harness/runner/other-world.ts';
import { injectableFaults } from '../../../harness/runner/plan-run.ts';
import { worldNames } from '../../../harness/runner/testbed.ts';
import { shellWord } from '../../../harness/shell-word.ts';
import { createRunDirectory, RunDirectory } from '../../../harness/store/store.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import type { WorldName } from '../../../harness/world/world.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { exitCodeOf } from '../../../pipeline/exit-code.ts';
import { describeEnvironment, shownPath } from '../../../pipeline/host.ts';
import { countsOf, saveFinished } from '../../../pipeline/stored/save-run.ts';
import { loadSystemFile, testbedOf } from '../../../pipeline/systems/system-file.ts';
import {
  type ComparedSystem,
  columnTitle,
  comparisonRows,
  writeComparison,
} from '../../../report/comparison/index.ts';
import {
  parseCount,
  parseDuration,
  parseNames,
  parseSeed,
  randomSeed,
  unknownName,
} from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';

export interface CompareOptions {
  readonly systems?: string;
  readonly workload?: string;
  readonly nemesis?: string;
  readonly world?: string;
  readonly nodes?: string;
  readonly seed?: string;
  readonly timeLimit?: string;
}

const DEFAULT_SYSTEMS = 'umpire,registry';
const DEFAULT_FAULT = 'partition-halves';
/** With the timings of production it takes minutes until a registry forgets a provider that died. */
const SIMULATED_MS = 900_000;
const REAL_MS = 30_000;

interface Contestant {
  /** As it was given. */
  readonly name: string;
  readonly title: string;
  readonly workload: DiscoveryWorkload;
  readonly context: RunContext;
  /** What its plans say beside the operations. */
  readonly stamp: Pick<Plan, 'system' | 'file'>;
  readonly canSimulate: boolean;
}

interface Asked {
  readonly contestants: readonly Contestant[];
  readonly fault: string;
  readonly world: WorldName;
  readonly nodes: number;
  readonly seed: string;
  readonly timeLimitMs: number;
}

export async function compareCommand(options: CompareOptions, shell: Shell): Promise<number> {
  const asked = await parseCompareOptions(options, shell);
  const { contestants, fault, world, nodes, seed, timeLimitMs } = asked;
  await enterWorld(world);
  const plans = contestants.map(({ workload, stamp }): Plan => {
    return { ...comparisonPlan(workload, asked), ...stamp };
  });
  if (world !== 'simulation') {
    for (const [index, { context }] of contestants.entries()) {
      await injectableFaults(plans[index] as Plan, world, true, [fault], context);
    }
  }
  const startedMs = Date.now();
  const directory = createRunDirectory(shell.options.out, 'compare', startedMs);
  const length = `${timeLimitMs / 1000} ${world === 'simulation' ? 'simulated ' : ''}seconds`;
  const names = contestants.map(({ title }) => title).join(' and ');
  shell.progress.line(`Comparing ${names}: ${fault}, ${counted(nodes, 'server')}, ${length} each`);
  const runOne = async (one: Contestant, index: number): Promise<ComparedSystem> => {
    const plan = plans[index] as Plan;
    const path = `runs/${index + 1}-${one.workload.system.name}`;
    const run = await carryOut(plan, world, one.context);
    const result = saveFinished(new RunDirectory(directory.file(path)), run);
    return {
      title: one.title,
      lists: one.workload.promises.lists,
      timings: one.workload.describeTimings(plan),
      result,
      numbers: numbersOf(result, run.recording.history),
      link: `${path}/report.html`,
    };
  };
  const systems: ComparedSystem[] = [];
  // Real servers would disturb each other's timings.
  if (world === 'simulation') systems.push(...(await Promise.all(contestants.map(runOne))));
  else for (const [index, one] of contestants.entries()) systems.push(await runOne(one, index));
  const results = systems.map(({ result }) => result);
  const verdict = mergeVerdicts(results.map((result) => result.verdict));
  const worst = systems.find(({ result }) => result.verdict === verdict);
  const sentence =
    verdict === 'pass'
      ? 'Each system kept what it promises.'
      : `${worst?.title}: ${worst?.result.sentence}`;
  const command = commandOf(asked);
  const input = {
    ...{ verdict, sentence, systems, world, fault, seed },
    commit: shell.commit,
    date: new Date(startedMs).toISOString(),
    durationMs: Date.now() - startedMs,
    environment: describeEnvironment(),
    replay: [command],
  };
  writeComparison(directory.path, input);
  const stored = {
    v: RESULT_VERSION,
    umpireVersion: umpireVersion(),
    name: `comparison of ${names}`,
    ...input,
    ...{
      system: systems.map(({ title }) => title),
      workload: 'discovery',
      nemesis: [fault],
      nodes,
    },
    systems: systems.map(storedSystem),
    // Other commands take this run where they are given the comparison.
    focus: dirname(worst?.link ?? ''),
  };
  directory.write('result.json', `${toJson(stored, 1)}\n`);
  shell.progress.done();
  shell.print(`\n${comparisonText(systems)}`);
  const shown = (file: string): string => shownPath(directory.file(file));
  return printSummary(shell, {
    verdict,
    sentence,
    reasons: systems.flatMap(({ title, result }) =>
      result.reasons
        .filter((reason) => !sentence.endsWith(reason))
        .map((reason) => `${title}: ${reason}`),
    ),
    seed,
    planHash: null,
    traceHash: null,
    counts: countsOf(results),
    exitCode: shell.signal.aborted ? ExitCode.interrupted : exitCodeOf(verdict),
    paths: {
      directory: shownPath(directory.path),
      report: shown('report.html'),
      result: shown('result.json'),
      junit: shown('junit.xml'),
    },
    next: [command],
  });
}

function storedSystem({
  result,
  numbers,
  ...system
}: ComparedSystem): Readonly<Record<string, unknown>> {
  const { verdict, sentence } = result;
  const measured = numbers === undefined ? null : { ...numbers, strips: [...numbers.strips] };
  return { ...system, verdict, sentence, numbers: measured };
}

function comparisonText(systems: readonly ComparedSystem[]): string {
  const rows = [
    { name: '', cells: systems.map(columnTitle) },
    ...comparisonRows(systems),
    { name: 'timings', cells: systems.map(({ timings }) => timings) },
  ];
  const widths = [0, ...systems.keys()].map((_, column) =>
    Math.max(...rows.map(({ name, cells }) => ([name, ...cells][column] ?? '').length)),
  );
  return rows
    .map(({ name, cells }) =>
      [name, ...cells]
        .map((text, column) => text.padEnd(widths[column] ?? 0))
        .join('   ')
        .trimEnd(),
    )
    .join('\n');
}

async function parseCompareOptions(options: CompareOptions, shell: Shell): Promise<Asked> {
  const { systems = DEFAULT_SYSTEMS, workload = 'discovery', nemesis = DEFAULT_FAULT } = options;
  const { nodes = '3', seed, timeLimit } = options;
  parseNames(workload, '--workload', ['discovery']);
  const faults = parseNames(nemesis, '--nemesis', [...faultKinds.keys()]);
  const [fault = ''] = faults;
  if (faults.length > 1) {
    throw new UsageError({
      code: 'one-fault',
      what: `--nemesis ${nemesis} names ${faults.length} faults.`,
      why: 'The numbers of a comparison are about one fault.',
      next: `Use --nemesis ${fault}, and compare again for the next one.`,
    });
  }
  const contestants: Contestant[] = [];
  for (const name of systems.split(',')) contestants.push(await contestantOf(name.trim(), shell));
  const world = worldOf(options.world, contestants);
  const count = parseCount(nodes, '--nodes', 1, 9);
  const least = faultKinds.get(fault)?.minNodes ?? 1;
  if (count < least) {
    throw new UsageError({
      code: 'too-few-nodes',
      what: `${fault} makes no sense with --nodes ${nodes}.`,
      next: `Use --nodes ${least}.`,
    });
  }
  const usualMs = world === 'simulation' ? SIMULATED_MS : REAL_MS;
  return {
    contestants,
    fault,
    world,
    nodes: count,
    seed: seed === undefined ? randomSeed() : parseSeed(seed),
    timeLimitMs: timeLimit === undefined ? usualMs : parseDuration(timeLimit, '--time-limit'),
  };
}

const known = {
  umpire: { workload: 'discovery', canSimulate: true },
  apache: { workload: 'discovery', canSimulate: false, title: 'Apache ZooKeeper' },
  registry: { workload: 'registry-discovery', canSimulate: true },
} as const;

/** One of ours, or a file that exports the workload `discovery` over a system of the user. */
async function contestantOf(name: string, shell: Shell): Promise<Contestant> {
  if (Object.hasOwn(known, name)) {
    const one: { workload: string; canSimulate: boolean; title?: string } =
      known[name as keyof typeof known];
    const { workloads } = await shell.testbed.importEngine([]);
    const workload = workloads.get(one.workload) as DiscoveryWorkload;
    const stamp = name === 'apache' ? { system: name } : {};
    const { title = workload.registryTitle, canSimulate } = one;
    return { name, title, workload, context: shell, stamp, canSimulate };
  }
  if (!existsSync(name)) {
    const { message, why = '' } = unknownName(name, '--systems', Object.keys(known));
    throw new UsageError({
      code: 'unknown-system',
      what: message,
      why: `${why} A file of yours may be named too.`,
      next: 'docs/guides/compare.md describes such a file.',
    });
  }
  const file = await loadSystemFile(name);
  const workload = [...file.workloads.values()].find(
    (one): one is DiscoveryWorkload => 'promises' in one,
  );
  if (workload === undefined) {
    throw new UsageError({
      code: 'no-discovery',
      what: `${name} exports no workload of service discovery.`,
      next: 'Write `export const workload = discoveryOn({ … })`; docs/guides/compare.md has an example.',
    });
  }
  const { commit, signal, progress } = shell;
  return {
    name,
    title: workload.registryTitle,
    workload,
    context: { commit, signal, progress, testbed: testbedOf(file) },
    stamp: { file: file.path },
    canSimulate: false,
  };
}

function worldOf(asked: string | undefined, contestants: readonly Contestant[]): WorldName {
  const real = contestants.find(({ canSimulate }) => !canSimulate);
  const world = worldNames.find((name) => name === asked);
  if (asked !== undefined && world === undefined) throw unknownName(asked, '--world', worldNames);
  if (world === 'simulation' && real !== undefined) {
    throw new UsageError({
      code: 'not-simulated',
      what: `${real.title} cannot be simulated.`,
      why: 'It runs as processes.',
      next: `Use --world ${worldOfProcesses()}.`,
    });
  }
  return world ?? (real === undefined ? 'simulation' : 'namespace');
}

function commandOf({ contestants, fault, world, nodes, seed, timeLimitMs }: Asked): string {
  const systems = contestants.map(({ name }) => name).join(',');
  const options =
    `--systems ${shellWord(systems)} --nemesis ${fault} --world ${world} --nodes ${nodes} ` +
    `--time-limit ${timeLimitMs / 1000}s --seed ${seed}`;
  return commandLine('compare', options);
}
