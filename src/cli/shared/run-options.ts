/** The options of `umpire run`: one table from which the help, the checks and the request are made. */

import { resolve } from 'node:path';
import { workloadNames } from '../../../workloads/names.ts';
import { commandLine } from '../../build/installation.ts';
import { occasionOf, usualFaults } from '../../harness/generate/phase-table.ts';
import type { FaultKind } from '../../harness/interfaces/fault-kind.ts';
import type { WorldName } from '../../harness/interfaces/world.ts';
import {
  type FaultKinds,
  faultFamilies,
  faultKinds,
  faultKindsNamed,
  whyNotWithNodes,
} from '../../harness/nemesis/faults.ts';
import { namedKinds, titleOf } from '../../harness/nemesis/named-faults.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { worldNames } from '../../jobs/engine/testbed.ts';
import type { RunRequest } from '../../jobs/plans/plan-run.ts';
import { UsageError } from '../../jobs/summary/errors.ts';
import type { SystemName } from '../../systems/zookeeper/system.ts';
import {
  parseCount,
  parseDuration,
  parseNames,
  parsePercent,
  parseShard,
  unknownName,
} from './arguments.ts';
import { parseTiming, timingOptions } from './fault-timing.ts';
import { isSeedGiven, parseSeed, randomSeed } from './seed-argument.ts';

export interface AskedRun extends RunRequest {
  /** Undefined: the default job. */
  readonly world: WorldName | undefined;
}

interface RunOption {
  readonly flags: string;
  readonly about: string;
  /** The default job takes it too; any other option asks for something else. */
  readonly isOfDefaultJob?: true;
  /** The changes to the request. Members of `PlanOptions` keep their names. */
  parse?(text: string, kinds: FaultKinds): Partial<AskedRun>;
}

const DEFAULT_CONCURRENCY = 5;
/** `mixed` repeats other workloads, so it runs only if it is named. */
const nameable = [...workloadNames, 'mixed'];
const systemNames = ['umpire', 'apache', 'mixed'] as const satisfies SystemName[];

/** By the name that commander gives each. */
export const runOptions = {
  world: {
    flags: '--world <name>',
    about: `${worldNames.join(', ')}; default: simulation for Umpire's server (the main job also uses real servers), and namespace for Apache ZooKeeper`,
    parse: (text) => ({ world: oneOf(worldNames, text, '--world') }),
  },
  workload: {
    flags: '--workload <names>',
    about: `comma-separated workloads, from the test file or from ${nameable.join(', ')}; default: all`,
    parse: (text) => ({
      workloads: parseNames(text, '--workload', nameable),
      areWorkloadsRequired: true,
    }),
  },
  nemesis: {
    flags: '--nemesis <names>',
    about:
      "faults to inject, such as kill,partition; see `umpire list nemeses`; default: the workload's script, or all faults except the opt-in ones",
    parse(text, kinds) {
      const { names, named } = resolveNemesis(text, kinds);
      return { nemesis: names, namedFaults: named, isNemesisChosen: true };
    },
  },
  without: {
    flags: '--without <names>',
    about:
      'for a test file: faults or fault families to skip, even in a script, such as kill-all,db-kill',
  },
  nodes: {
    flags: '--nodes <count>',
    about: 'number of servers; default: 3, or random for many simulated runs',
    parse: (text) => ({ nodes: parseCount(text, '--nodes', 1, 9) }),
  },
  observers: {
    flags: '--observers <count>',
    about: 'how many of the nodes are non-voting observers; requires --nodes',
    parse: (text) => ({ observers: parseCount(text, '--observers', 0, 7) }),
  },
  settings: {
    flags: '--settings <kind>',
    about:
      'usual (default) or rare; with rare, simulated ensembles randomly use read-only mode, local sessions, short epochs, observers that connect through followers, and membership changes',
    parse: (text) => ({ hasRareSettings: oneOf(['usual', 'rare'], text, '--settings') === 'rare' }),
  },
  seed: {
    flags: '--seed <hex>',
    about:
      'seed in hexadecimal, or "random"; default: random, except that the first short main job derives its seed from the source code',
    isOfDefaultJob: true,
    parse: (text) => ({ seed: parseSeed(text) }),
  },
  budget: {
    flags: '--budget <duration>',
    about: 'keep starting runs with new seeds for this long, such as 10m',
    isOfDefaultJob: true,
    parse: (text) => ({ budgetMs: parseDuration(text, '--budget') }),
  },
  runs: {
    flags: '--runs <count>',
    about: 'exact number of runs, instead of --budget',
    parse: (text) => ({ maxRuns: parseCount(text, '--runs', 1, 10_000_000) }),
  },
  shard: {
    flags: '--shard <i/n>',
    about:
      'run only shard i of n of the simulated runs; write index/n in a Kubernetes indexed Job; see `umpire merge`',
    parse: (text) => ({ shard: parseShard(text, process.env) }),
  },
  twice: {
    flags: '--twice <percent>',
    about: 'percentage of simulated runs that are repeated to check determinism; default: 5',
    parse: (text) => ({ twicePerMille: parsePercent(text, '--twice') }),
  },
  timeLimit: {
    flags: '--time-limit <duration>',
    about:
      "length of one run's workload, not counting waits for the system to recover; default: 90s for a test file with the default faults, otherwise 10s, or random for many simulated runs",
    isOfDefaultJob: true,
    parse: (text) => ({ timeLimitMs: parseDuration(text, '--time-limit') }),
  },
  concurrency: {
    flags: '--concurrency <count>',
    about: `number of clients; default: ${DEFAULT_CONCURRENCY}`,
    isOfDefaultJob: true,
    parse: (text) => ({ concurrency: parseCount(text, '--concurrency', 1, 200) }),
  },
  // These depend on each other, so they are parsed together.
  ...timingOptions,
  system: {
    flags: '--system <name>',
    about: `servers to test: ${systemNames.join(', ')}; default: umpire`,
    parse(text) {
      const system = oneOf(systemNames, text, '--system');
      // Plans for our own servers name no system.
      return system === 'umpire' ? {} : { system };
    },
  },
  jars: {
    flags: '--jars <directory>',
    about:
      'unpacked Apache ZooKeeper distribution, version 3.5 or later; default: the Debian package',
    parse: (text) => ({ systemFolder: resolve(text) }),
  },
  zoo: {
    flags: '--zoo <ids>',
    about: 'known bugs to plant in a copy of the source code; see `umpire list zoo`',
    parse: (text) => ({ zoo: text.split(',').filter((id) => id !== '') }),
  },
} satisfies Record<string, RunOption>;

export type RunOptions = { readonly [Name in keyof typeof runOptions]?: string };

/** Options without a value. Each asks for the main job or a part of it, whatever other options are given. */
export const runFlags = {
  job: {
    flags: '--job',
    about:
      'run the short main job, even with --zoo or --nemesis; with --world, run only the part for that world',
  },
  full: {
    flags: '--full',
    about: 'run the full main job, which takes about three times as long as the short job',
  },
  fromModel: {
    flags: '--from-model',
    about:
      'run all scenarios generated from the ZAB, Paxos, CAP and quorum models, and nothing else; --runs sets the number of random ZAB walks',
  },
};

export type RunFlags = { readonly [Name in keyof typeof runFlags]?: boolean };

/** `kinds`: the faults that may be named. Those that a system brings are drawn by default, unless they are special. */
export function parseRunOptions(
  options: RunOptions,
  kinds: FaultKinds = faultKinds,
  isOfFile = false,
): AskedRun {
  const isAdded = (kind: FaultKind): boolean => {
    const occasion = occasionOf(kind);
    if (occasion === 'always') return !usualFaults.includes(kind.name);
    return isOfFile && (occasion === 'test-files' || occasion === 'phases');
  };
  const own = [...kinds.values()].filter(isAdded);
  const usual = [...usualFaults, ...own.map(({ name }) => name)];
  const given = Object.entries<RunOption>(runOptions).flatMap(([name, option]) => {
    const text = options[name as keyof RunOptions];
    return text === undefined ? [] : [{ option, part: option.parse?.(text, kinds) }];
  });
  const asked: Partial<AskedRun> = Object.assign({}, ...given.map(({ part }) => part));
  const { nemesis = asked.hasRareSettings === true ? [...usual, 'members'] : usual } = asked;
  const leftOut =
    options.without === undefined ? [] : resolveNemesis(options.without, kinds, '--without').names;
  const isDefaultJob = given.every(({ option }) => option.isOfDefaultJob === true);
  const request: AskedRun = {
    world: isDefaultJob ? undefined : asked.system === undefined ? 'simulation' : 'namespace',
    workloads: workloadNames,
    seed: randomSeed(),
    concurrency: DEFAULT_CONCURRENCY,
    ...asked,
    nemesis: nemesis.filter((name) => !leftOut.includes(name)),
    ...(leftOut.length > 0 && { without: leftOut }),
    ...parseTiming(options, asked.timeLimitMs),
  };
  if ((asked.nemesis !== undefined || !isOfFile) && request.nemesis.length === 0) {
    throw new UsageError({
      code: 'no-fault-left',
      what: `--without ${options.without} leaves out all faults${options.nemesis === undefined ? '' : ` of --nemesis ${options.nemesis}`}.`,
      why: 'The run would pass without a fault.',
      next: 'Change one of them. For a run without faults, use --nemesis none.',
    });
  }
  checkSystem(request);
  checkSettings(request);
  checkNodes(request, kinds);
  checkObservers(request);
  if (request.shard !== undefined) checkShard(request, options);
  return request;
}

/** Without `--out` and others that do not decide what runs. */
export function onlyRunOptions(options: RunOptions): RunOptions {
  return Object.fromEntries(Object.entries(options).filter(([name]) => name in runOptions));
}

/** The options of a table as words of a command line, in the order of the table. */
export function optionWords(
  options: object,
  table: Readonly<Record<string, { readonly flags: string }>> = runOptions,
): string[] {
  return Object.entries(table).flatMap(([name, { flags }]) => {
    const value = (options as Readonly<Record<string, unknown>>)[name];
    if (value === undefined) return [];
    return value === true ? flagOf(flags) : `${flagOf(flags)} ${shellWord(String(value))}`;
  });
}

/** `-w, --workload <name>` gives `--workload`. */
export const flagOf = (flags: string): string => /--[\w-]+/.exec(flags)?.[0] ?? flags;

/** `command` may have arguments. */
export function commandWithOptions(options: RunOptions, command = 'run'): string {
  const [name = '', ...others] = command.split(' ');
  return commandLine(name, [...others, ...optionWords(options)].join(' '));
}

/** Commands that repeat the run, or run it longer, with the same options. */
export function againCommands(options: RunOptions, seed: string, command = 'run'): string[] {
  const { seed: _, ...given } = options;
  const commandWith = (wanted: RunOptions): string => commandWithOptions(wanted, command);
  const { runs: __, shard: ___, ...longer } = given;
  return [commandWith({ ...given, seed }), commandWith({ ...longer, budget: '10m' })];
}

function oneOf<Name extends string>(names: readonly Name[], text: string, option: string): Name {
  const found = names.find((name) => name === text);
  if (found === undefined) throw unknownName(text, option, names);
  return found;
}

function checkSystem({ system, world, systemFolder }: AskedRun): void {
  if (systemFolder !== undefined && system === undefined) {
    throw new UsageError({
      code: 'jars-without-system',
      what: "--jars is for Apache's servers.",
      next: 'Add --system apache, or --system mixed.',
    });
  }
  if (system === undefined || world !== 'simulation') return;
  throw new UsageError({
    code: 'system-not-here',
    what: `--system ${system} cannot be simulated.`,
    why: "Apache's servers run as processes or in containers.",
    next: 'Leave out --world simulation.',
  });
}

function checkSettings({ hasRareSettings, world, system }: AskedRun): void {
  if (hasRareSettings !== true || world === 'simulation') return;
  throw new UsageError({
    code: 'settings-not-here',
    what: `--settings rare is not possible with real servers.`,
    why: 'Some of these settings, and membership changes, exist only in simulation.',
    next: system === undefined ? 'Use --world simulation.' : 'Leave out --settings.',
  });
}

/** All shards together are the runs of one command without `--shard`. So each must draw the same ones. */
export function checkShard(
  { world, workloads, maxRuns, budgetMs, shard }: AskedRun,
  { seed }: RunOptions,
  runsFlag = '--runs',
): void {
  const problem =
    world !== 'simulation'
      ? 'runs in simulation. Other runs cannot be split.'
      : !isSeedGiven(seed)
        ? 'the same seed in all shards. Add the same --seed to each, in hex digits.'
        : budgetMs !== undefined
          ? 'a fixed number of runs. Use --runs instead of --budget.'
          : workloads.length === 1 && maxRuns === undefined
            ? `more than one run. Add ${runsFlag}.`
            : shard !== undefined && maxRuns !== undefined && shard.index >= maxRuns
              ? `a run for each part. There are ${maxRuns} runs for ${shard.count} parts.`
              : undefined;
  if (problem === undefined) return;
  throw new UsageError({ code: 'bad-shard', what: `--shard needs ${problem}` });
}

function checkObservers({ nodes = 0, observers = 0 }: AskedRun): void {
  if (observers === 0 || nodes - observers >= 2) return;
  throw new UsageError({
    code: 'too-few-voters',
    what: `--observers ${observers} leaves fewer than two servers that vote.`,
    next: `Use --nodes ${observers + 3}, so that three vote.`,
  });
}

function checkNodes(request: AskedRun, kinds: FaultKinds): void {
  const { nodes } = request;
  if (nodes === undefined) return;
  for (const [name, members] of namedKinds(request, kinds)) {
    const whys = members.map((kind) => whyNotWithNodes(kind, nodes));
    if (whys.includes(undefined)) continue;
    throw new UsageError({
      code: 'too-few-nodes',
      what: `${titleOf(name, kinds)} makes no sense with --nodes ${nodes}.`,
      why: whys[0] as string,
      next: `Change --nodes, or leave out ${name}.`,
    });
  }
}

/** `named`: the faults and families as the text has them. `names`: their kinds, in the order of the table. */
export function resolveNemesis(
  text: string,
  table: FaultKinds = faultKinds,
  option = '--nemesis',
): { names: string[]; named: string[] } {
  const named = text
    .split(',')
    .map((name) => name.trim())
    .filter((name) => name !== '');
  const selected = (named.length === 0 ? [''] : named).flatMap((name) => {
    const kinds = faultKindsNamed(name, table);
    if (kinds !== undefined) return kinds;
    throw unknownName(name, option, [...table.keys(), ...faultFamilies(table).keys()]);
  });
  const names = [...table.values()]
    .filter((kind) => selected.includes(kind))
    .map(({ name }) => name);
  return { names, named };
}

/** The flag that decides which job runs. Undefined if none is given. */
export const jobFlagOf = (options: RunFlags): keyof RunFlags | undefined =>
  (['fromModel', 'full', 'job'] as const).find((name) => options[name] === true);
