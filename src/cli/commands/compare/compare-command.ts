/** `umpire compare`: its options and its table. */

import { existsSync } from 'node:fs';
import type { DiscoveryWorkload } from '../../../../workloads/discovery/workload.ts';
import { minNodesOf } from '../../../harness/interfaces/fault-kind.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import { worldNames } from '../../../jobs/engine/testbed.ts';
import { worldOfProcesses } from '../../../jobs/plans/other-world.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { withTestbed } from '../../../jobs/tasks/job-context.ts';
import { testbedOf } from '../../../jobs/test-file/system-file.ts';
import { type Comparison, type Contestant, compare } from '../../../main-job/compare.ts';
import {
  type ComparedSystem,
  columnTitle,
  comparisonRows,
} from '../../../report/comparison/index.ts';
import { parseCount, parseDuration, parseNames, unknownName } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import { parseSeed, randomSeed } from '../../shared/seed-argument.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';
import { loadTestFile } from '../../shared/test-file.ts';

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

export async function compareCommand(options: CompareOptions, shell: Shell): Promise<number> {
  const asked = await parseCompareOptions(options, shell);
  const { systems, summary } = await compare(asked, await withOwnServers(shell));
  shell.print(`\n${comparisonText(systems)}`);
  return printSummary(shell, summary);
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

async function parseCompareOptions(options: CompareOptions, shell: Shell): Promise<Comparison> {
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
  const least = minNodesOf(faultKinds.get(fault));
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
    const context = await withOwnServers(shell);
    const { workloads } = await context.testbed.importEngine([]);
    const workload = workloads.get(one.workload) as DiscoveryWorkload;
    const stamp = name === 'apache' ? { system: name } : {};
    const { title = workload.registryTitle, canSimulate } = one;
    return { name, title, workload, context, stamp, canSimulate };
  }
  if (!existsSync(name)) {
    const { message, why = '' } = unknownName(name, '--systems', Object.keys(known));
    throw new UsageError({
      code: 'unknown-system',
      what: message,
      why: `${why} A file of yours may be named too.`,
      next: 'docs/zookeeper/registry.md describes such a file.',
    });
  }
  const file = await loadTestFile(name);
  const workload = [...file.workloads.values()].find(
    (one): one is DiscoveryWorkload => 'promises' in one,
  );
  if (workload === undefined) {
    throw new UsageError({
      code: 'no-discovery',
      what: `${name} exports no workload of service discovery.`,
      next: 'Write `export const workload = discoveryOn({ … })`; docs/zookeeper/registry.md has an example.',
    });
  }
  return {
    name,
    title: workload.registryTitle,
    workload,
    context: withTestbed(shell, testbedOf(file)),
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
