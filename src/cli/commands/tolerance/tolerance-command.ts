/**
 * `umpire tolerance`: how many servers may be lost? Crashes servers in every pattern, observes which clients are
 * served and which are refused, and compares the result with the quorum model. By default three and four servers
 * in simulation, which takes seconds and shows that the fourth buys nothing. `--all` takes all sizes in all
 * worlds. It also shows that of two data centres with three servers each neither goes on alone.
 */

import { register } from '../../../../workloads/register/workload.ts';
import { commandLine } from '../../../build/installation.ts';
import { umpireVersion } from '../../../build/umpire-version.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { toJson } from '../../../harness/plan/plan-hash.ts';
import { ExitCode, RESULT_VERSION } from '../../../harness/result.ts';
import type { ManyRuns } from '../../../harness/runner/many-runs.ts';
import { createRunDirectory, type RunDirectory } from '../../../harness/store/store.ts';
import { requireWorld } from '../../../harness/world/platform.ts';
import type { WorldName } from '../../../harness/world/world.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { exitCodeOf } from '../../../pipeline/exit-code.ts';
import { describeEnvironment, shownPath } from '../../../pipeline/host.ts';
import type { Summary } from '../../../pipeline/summary.ts';
import {
  type ToleranceReportInput,
  writeToleranceReport,
} from '../../../report/tolerance/index.ts';
import {
  LARGEST_SIZE,
  observeTolerance,
  type ToleranceRequest,
} from '../../../systems/zookeeper/scenarios/quorum/observe-tolerance.ts';
import {
  type PatternPlansRequest,
  runPatternPlans,
} from '../../../systems/zookeeper/scenarios/quorum/run-pattern-plans.ts';
import type { WorldObservations } from '../../../systems/zookeeper/scenarios/tolerance/index.ts';
import { parseCount, parseNames, parseSeed, randomSeed } from '../../shared/arguments.ts';
import { printSummary, summarizeMany } from '../../shared/output/outcome.ts';
import type { Shell } from '../../shared/shell.ts';
import { toleranceText } from './tolerance-text.ts';

export interface ToleranceOptions {
  readonly all?: boolean;
  readonly world?: string;
  readonly sizes?: string;
  readonly seed?: string;
  readonly zoo?: string;
  readonly plans?: boolean;
  readonly share?: string;
}

/** The list of all patterns grows quickly with the size. */
const LARGEST_PLANNED = 7;
const DEFAULT_SHARE = '6';
const DEFAULT_SIZES = '3..4';
/** Runs whose recording is kept for the report. */
const KEPT_MAX = 8;

type Asked = ToleranceRequest & { readonly sizes: readonly number[] };

export async function toleranceCommand(options: ToleranceOptions, shell: Shell): Promise<number> {
  const request = await parseToleranceOptions(options, shell);
  if (options.plans === true) {
    const { share = DEFAULT_SHARE } = options;
    const plans = {
      ...request,
      sizes: request.sizes.filter((size) => size <= LARGEST_PLANNED),
      workload: register,
      share: parseCount(share, '--share', 1, 1_000),
    };
    return await runPlans(plans, `${commandOf(request)} --plans --share ${share}`, shell);
  }
  const startedMs = Date.now();
  const directory = createRunDirectory(shell.options.out, 'tolerance', startedMs);
  const isAll = options.all === true;
  // Undefined: as many sizes as each world can take in some minutes.
  const sizes = isAll && options.sizes === undefined ? undefined : request.sizes;
  const { seen, judged } = await observeTolerance({ ...request, sizes }, shell);
  const input = {
    v: RESULT_VERSION,
    umpireVersion: umpireVersion(),
    name: 'tolerance',
    ...judged,
    sizes: request.sizes,
    seed: request.seed,
    zoo: request.zoo,
    commit: shell.commit,
    date: new Date(startedMs).toISOString(),
    durationMs: Date.now() - startedMs,
    environment: describeEnvironment(),
    replay: [commandOf(request)],
  };
  save(directory, input, seen);
  shell.print(toleranceText(judged.tables));
  shell.print(`\n${scopeOf(request, isAll)}`);
  return printSummary(shell, summaryOf(directory, input, seen, shell.signal.aborted));
}

async function runPlans(
  request: PatternPlansRequest,
  again: string,
  shell: Shell,
): Promise<number> {
  const startedMs = Date.now();
  const name = 'tolerance-plans';
  const directory = createRunDirectory(shell.options.out, name, startedMs);
  const runs = await runPatternPlans(request, shell);
  const failed = runs.filter(({ result }) => result.verdict !== 'pass');
  const many: ManyRuns = {
    results: runs.map(({ result }) => result),
    kept: [...new Set([...failed.slice(0, KEPT_MAX), ...runs.slice(-1)])],
    selfCheck: [],
    goals: [],
    nondeterministic: [],
    otherReasons: runs.length === 0 ? [['not-exercised', 'No plan was run.']] : [],
    isInterrupted: shell.signal.aborted,
  };
  const { commit } = shell;
  const asked = { name, seed: request.seed, commit, startedMs, again: [again] };
  return printSummary(shell, summarizeMany(directory, asked, many));
}

type Input = ToleranceReportInput & { readonly v: number };

function save(directory: RunDirectory, input: Input, seen: readonly WorldObservations[]): void {
  directory.write('result.json', `${toJson(input, 1)}\n`);
  saveObservations(directory, seen);
  writeToleranceReport(directory.path, input);
}

export function saveObservations(
  directory: RunDirectory,
  seen: readonly WorldObservations[],
): void {
  const lines = seen.flatMap(({ world, observations }) =>
    observations.map((observation) => `${toJson({ world, ...observation })}\n`),
  );
  directory.write('observations.ndjson', lines.join(''));
}

function summaryOf(
  directory: RunDirectory,
  input: Input,
  seen: readonly WorldObservations[],
  isInterrupted: boolean,
): Summary {
  const groups = seen.flatMap(({ observations }) => observations.flatMap((one) => one.groups));
  const paths = {
    directory: '.',
    report: 'report.html',
    result: 'result.json',
    junit: 'junit.xml',
  };
  return {
    verdict: input.verdict,
    sentence: input.sentence,
    reasons: input.reasons,
    seed: input.seed,
    planHash: null,
    traceHash: null,
    counts: {
      patterns: seen.reduce((sum, { observations }) => sum + observations.length, 0),
      served: groups.filter(({ outcome }) => outcome === 'served').length,
      refused: groups.filter(({ outcome }) => outcome === 'refused').length,
      unclear: groups.filter(({ outcome }) => outcome === 'unclear').length,
    },
    exitCode: isInterrupted ? ExitCode.interrupted : exitCodeOf(input.verdict as Verdict),
    paths: Object.fromEntries(
      Object.entries(paths).map(([name, file]) => [name, shownPath(directory.file(file))]),
    ),
    next: input.replay,
  };
}

const observedWorlds = ['simulation', 'process', 'container'] as const satisfies WorldName[];

async function parseToleranceOptions(options: ToleranceOptions, shell: Shell): Promise<Asked> {
  const { all = false, world, seed, zoo = '' } = options;
  const { sizes = all ? `1..${LARGEST_SIZE}` : DEFAULT_SIZES } = options;
  const worlds =
    world !== undefined
      ? (parseNames(world, '--world', observedWorlds) as WorldName[])
      : all
        ? await possibleWorlds(shell)
        : (['simulation'] satisfies WorldName[]);
  for (const name of worlds) requireWorld(name);
  return {
    worlds,
    sizes: parseSizes(sizes),
    seed: seed === undefined ? randomSeed() : parseSeed(seed),
    zoo: zoo.split(',').filter((id) => id !== ''),
  };
}

/** All that this host has. */
async function possibleWorlds(shell: Shell): Promise<WorldName[]> {
  const why = await shell.testbed.whyNoContainers((text) => shell.progress.line(text));
  if (why === undefined) return [...observedWorlds];
  shell.print(`Not in containers: ${why}`);
  return observedWorlds.filter((world) => world !== 'container');
}

/** Sizes whose patterns can be listed as plans. */
export function parsePlannedSizes(text: string): number[] {
  const sizes = parseSizes(text);
  if (sizes.every((size) => size <= LARGEST_PLANNED)) return sizes;
  throw new UsageError({
    code: 'bad-sizes',
    what: `--tolerance ${text} has too many patterns.`,
    next: `Write sizes up to ${LARGEST_PLANNED}.`,
  });
}

/** `4`, `3,5` or `1..8`. */
function parseSizes(text: string): number[] {
  const sizes = text.split(',').flatMap((part) => {
    const [first = '', last = first, ...more] = part.split('..');
    if (more.length > 0) throw badSizes(text);
    const from = parseCount(first, '--sizes', 1, LARGEST_SIZE);
    const to = parseCount(last, '--sizes', 1, LARGEST_SIZE);
    if (to < from) throw badSizes(text);
    return Array.from({ length: to - from + 1 }, (_, index) => from + index);
  });
  return [...new Set(sizes)].sort((a, b) => a - b);
}

function badSizes(text: string): UsageError {
  return new UsageError({
    code: 'bad-sizes',
    what: `--sizes ${JSON.stringify(text)} names no sizes.`,
    next: `Write one size, several with commas, or a range such as 1..${LARGEST_SIZE}.`,
  });
}

function scopeOf({ worlds, sizes }: Asked, isAll: boolean): string {
  const tested = `Tested: Umpire's server, ensembles of ${sizes.join(', ')}, in ${worlds.join(', ')}.`;
  if (isAll) return tested;
  return `${tested}\nAll sizes and worlds take some minutes: ${commandLine('tolerance', '--all')}`;
}

function commandOf({ worlds, sizes, seed, zoo }: Asked): string {
  const broken = zoo.length === 0 ? '' : ` --zoo ${zoo.join(',')}`;
  const options = `--world ${worlds.join(',')} --sizes ${sizes.join(',')} --seed ${seed}${broken}`;
  return commandLine('tolerance', options);
}
