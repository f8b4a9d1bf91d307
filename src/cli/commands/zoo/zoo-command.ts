/** `umpire zoo run`: plants known bugs in a copy of the sources, and finds each with a run that was chosen for it. */

import { indented } from '../../../base/plain-text.ts';
import { commandLine } from '../../../build/installation.ts';
import { ExitCode } from '../../../harness/interfaces/result.ts';
import type { WorldName } from '../../../harness/interfaces/world.ts';
import { createRunDirectory, RunDirectory } from '../../../harness/store/store.ts';
import { enterWorld } from '../../../harness/world/namespace/enter.ts';
import { requireWorld } from '../../../harness/world/shared/platform.ts';
import { Meter } from '../../../jobs/engine/meter.ts';
import { type Traits, worldNames } from '../../../jobs/engine/testbed.ts';
import { type Catch, catchBug } from '../../../jobs/runs/known-bug.ts';
import { countsOf, saveFinished } from '../../../jobs/stored/save-run.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { exitCodeOf } from '../../../jobs/summary/exit-code.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import type { Summary } from '../../../jobs/summary/summary.ts';
import {
  type AimedEntry,
  aimedEntries,
  needsRealServers,
  readZoo,
} from '../../../systems/zookeeper/zoo.ts';
import { parseCount, unknownName } from '../../shared/arguments.ts';
import { printSummary } from '../../shared/output/outcome.ts';
import { FOUND, headingOf, MISSED } from '../../shared/output/summary-text.ts';
import type { Shell } from '../../shared/shell.ts';
import { withOwnServers } from '../../shared/systems.ts';

export interface ZooOptions {
  readonly world?: string;
  readonly times?: string;
}

const DEFAULT_PROCESS_TIMES = 10;

type EntryCatch = Catch & { readonly entry: AimedEntry };

/** Exits 0 where every planted bug was found: what is tested here is the harness. */
export async function zooCommand(
  ids: readonly string[],
  options: ZooOptions,
  shell: Shell,
): Promise<number> {
  const { world: wanted = 'simulation' } = options;
  const world = worldNames.find((name) => name === wanted);
  if (world === undefined) throw unknownName(wanted, '--world', worldNames);
  await enterWorld(world);
  const times =
    options.times === undefined
      ? DEFAULT_PROCESS_TIMES
      : parseCount(options.times, '--times', 1, 1_000);
  const aimed = aimedEntries();
  const known = aimed.map(({ id }) => id);
  const unknown = ids.find((id) => !known.includes(id));
  if (unknown !== undefined) {
    if (!readZoo().has(unknown)) throw unknownName(unknown, 'zoo run', known);
    throw new UsageError({
      code: 'no-chosen-run',
      what: `No run was chosen for the bug ${unknown}.`,
      next: `Look for it with the plans of the default job: ${commandLine('zoo', unknown)}`,
    });
  }
  const entries = aimed.filter(({ id }) => ids.length === 0 || ids.includes(id));
  if (entries.some(needsRealServers)) requireWorld('process');
  const root = createRunDirectory(shell.options.out, `zoo-${world}`, Date.now());
  const catches: EntryCatch[] = [];
  const context = await withOwnServers(shell);
  const meter = new Meter(context, entries.length);
  for (const entry of entries) {
    if (shell.signal.aborted) break;
    meter.step();
    meter.context.progress.update(`${entry.id}: ${entry.title}`);
    const own: WorldName = world === 'simulation' && needsRealServers(entry) ? 'process' : world;
    if (own !== world)
      shell.progress.line(`${entry.id} is in the runtime, so it runs on processes.`);
    // Real servers interleave as they like: the bug gets several chances.
    const tries = own === 'simulation' ? entry.run.tries : times;
    const caught = await catchBug(entry, own, meter.context, tries);
    // A search that was interrupted has missed nothing.
    if (!caught.isCaught && shell.signal.aborted) break;
    catches.push({ ...caught, entry });
    if (entries.length > 1) shell.progress.line(catchLine(entry.id, caught));
  }
  const summary = summarize(root, catches, entries.length, context.testbed.traits);
  const found = entries.length === 1 && catches[0]?.isCaught === true ? catches[0].run : undefined;
  return printSummary(shell, summary, {
    heading: found ? headingOf(found.result) : headingOfSearch(summary),
  });
}

function catchLine(id: string, { isCaught, run, text }: Catch): string {
  return isCaught && run !== undefined
    ? `${FOUND}  ${id}: ${indented(run.result.bareSentence ?? run.result.sentence)}`
    : `${MISSED}  ${id}: ${text}`;
}

/** An interrupted search that has missed nothing keeps its verdict. */
function headingOfSearch({ verdict, sentence }: Summary): string[] | undefined {
  if (verdict === 'unknown') return undefined;
  return [`${verdict === 'pass' ? FOUND : MISSED}  ${sentence}`];
}

function summarize(
  root: RunDirectory,
  catches: readonly EntryCatch[],
  wanted: number,
  traits: Traits | undefined,
): Summary {
  const isInterrupted = catches.length < wanted;
  const next: string[] = [];
  const paths: Record<string, string> = { directory: shownPath(root.path) };
  for (const { entry, run } of catches) {
    if (run === undefined) continue;
    const directory = new RunDirectory(root.file(entry.id));
    const { replay } = saveFinished(directory, run, { traits });
    paths.report = shownPath(directory.file('report.html'));
    paths.plan = shownPath(directory.file('plan.json'));
    next.push(...replay.slice(0, 1));
  }
  const missed = catches.filter(({ isCaught }) => !isCaught);
  const only = wanted === 1 ? catches[0] : undefined;
  const verdict = missed.length > 0 ? 'harness-error' : isInterrupted ? 'unknown' : 'pass';
  return {
    verdict,
    sentence:
      only === undefined
        ? sentenceOf(catches, missed, wanted)
        : `The planted bug ${only.entry.id} was ${only.text}`,
    reasons: only === undefined ? missed.map(({ entry, text }) => `${entry.id}: ${text}`) : [],
    seed: only?.run?.result.seed ?? '',
    planHash: only?.run?.result.planHash ?? null,
    traceHash: only?.run?.result.traceHash ?? null,
    counts: {
      ...countsOf(catches.flatMap(({ run }) => (run === undefined ? [] : [run.result]))),
      bugs: catches.length,
      caught: catches.length - missed.length,
    },
    exitCode: isInterrupted ? ExitCode.interrupted : exitCodeOf(verdict),
    paths,
    next,
  };
}

function sentenceOf(
  catches: readonly EntryCatch[],
  missed: readonly EntryCatch[],
  wanted: number,
): string {
  const found = `${catches.length - missed.length} of ${wanted} planted bugs were found`;
  const names = missed.map(({ entry }) => entry.id).join(', ');
  const sentence = missed.length === 0 ? `${found}.` : `${found}; the harness missed ${names}.`;
  return catches.length === wanted
    ? sentence
    : `The search was interrupted. Until then ${sentence}`;
}
