/** Saves a finished run with its report, and summarizes it. */

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { nodeWordOf } from '../../base/node-word.ts';
import { messageOf } from '../../base/thrown.ts';
import { commandLine } from '../../build/installation.ts';
import { ExitCode, hasCounted, type RunResult } from '../../harness/interfaces/result.ts';
import { caseLines } from '../../harness/judge/case-text.ts';
import { failedCaseOf } from '../../harness/judge/cases.ts';
import { violatedOf } from '../../harness/judge/failure-groups.ts';
import type { Plan } from '../../harness/plan/plan.ts';
import { type ArgumentsFor, parsePrintedSeed } from '../../harness/plan/printed-seed.ts';
import { describeLikelihood } from '../../harness/shrink/likelihood.ts';
import type { RunFiles } from '../../harness/store/evidence-archive.ts';
import { masked } from '../../harness/store/masking.ts';
import { storeNodeFiles } from '../../harness/store/node-files.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { keptServices, SERVICES, storeServiceData } from '../../harness/support/service-files.ts';
import { shellWord } from '../../harness/support/shell-word.ts';
import { isDiskFull } from '../../harness/support/temporary-folder.ts';
import { debugCommandOf } from '../../report/index.ts';
import type { FinishedRun, RunContext } from '../engine/run-context.ts';
import type { Traits } from '../engine/testbed.ts';
import { exitCodeOf } from '../summary/exit-code.ts';
import { describeEnvironment, shownPath } from '../summary/host.ts';
import { type Summary, verdictWords } from '../summary/summary.ts';
import { limitsOf, needsSimulation } from '../summary/unjudged.ts';
import { sourcesOf } from './source-lines.ts';
import { evidenceOf, saveRun } from './stored-run.ts';

const AS_PROCESSES = '--world process --times 10';

/** What the commands of a saved run depend on. */
export interface Saving {
  readonly traits: Traits | undefined;
  readonly argumentsFor?: ArgumentsFor | undefined;
}

type Count = 'runs' | 'operations' | 'ok' | 'fail' | 'info' | 'faults' | 'faultsVerified';

export function countsOf(results: readonly RunResult[]): Record<Count, number> {
  const counts = { runs: results.length, ok: 0, fail: 0, info: 0, faults: 0, faultsVerified: 0 };
  for (const { counts: kinds, faults } of results) {
    for (const { ok, fail, info } of Object.values(kinds)) {
      counts.ok += ok;
      counts.fail += fail;
      counts.info += info;
    }
    counts.faults += faults.length;
    counts.faultsVerified += faults.filter(hasCounted).length;
  }
  return { ...counts, operations: counts.ok + counts.fail + counts.info };
}

export function serverVersionOf(
  results: readonly RunResult[],
  traits: Traits | undefined,
): Pick<Summary, 'serverVersion'> {
  const foreign = results.filter((result) => traits?.isOwnServer?.(result) !== true);
  const serverVersion = foreign
    .map(({ environment }) => environment?.['server version'])
    .find(Boolean);
  return serverVersion === undefined ? {} : { serverVersion };
}

/** Commands that repeat the run, which was saved at `path`. Those of a failure begin with its `seed`: see `ArgumentsFor`. */
export function replayCommands(
  path: string,
  plan: Plan,
  result: RunResult,
  traits: Traits | undefined,
  seed?: string,
): string[] {
  const shown = shellWord(shownPath(path));
  const first = result.verdict === 'pass' ? shown : (seed ?? shown);
  const commands = [commandLine('replay', first)];
  // On real servers, shrinking starts from the stored run.
  if (result.verdict === 'violation' && (result.world === 'simulation' || traits?.isOfUser))
    commands.push(commandLine('shrink', result.world === 'simulation' ? first : shown));
  if (first !== shown) commands.push(commandLine('replay', shown));
  const isInProcesses = traits?.mayRunAsProcesses?.(plan) === true;
  if (result.world === 'simulation' && isInProcesses && !needsSimulation(result)) {
    commands.push(commandLine('replay', `${shown} ${AS_PROCESSES}`));
  }
  if (plan.zoo === undefined) commands.push(commandLine('check', shown));
  return commands;
}

/** The stored commands of a run name the place where it was stored. After a move, this returns them for its present place. */
export function withPresentPaths<Run extends Pick<FinishedRun, 'plan' | 'result'>>(
  { path }: RunDirectory,
  run: Run,
): Run {
  const { plan, result } = run;
  const here = ` ${shellWord(shownPath(path))}`;
  if (result.replay.length === 0 || result.replay.some((one) => one.endsWith(here))) return run;
  const [, given, first = ''] = / replay (?:-- )?((\S+).*)/s.exec(result.replay[0] ?? '') ?? [];
  const seed = parsePrintedSeed(first) === undefined ? undefined : given;
  // A report is made without the system, so the same commands are offered as before.
  const traits = {
    isOfUser: result.replay.some((one) => one.includes(' shrink ')),
    mayRunAsProcesses: () => result.replay.some((one) => one.endsWith(AS_PROCESSES)),
  };
  const replay = replayCommands(path, plan, result, traits, seed);
  return { ...run, result: { ...result, replay } };
}

/** Saves one run with its commands and environment in it; returns the result as saved. */
export function saveFinished(
  directory: RunDirectory,
  run: FinishedRun,
  { traits, argumentsFor }: Saving,
  evidence: RunFiles = evidenceOf(run.recording, traits),
): RunResult {
  const sources = masked(sourcesOf(run));
  const result: RunResult = {
    ...run.result,
    ...(sources.length > 0 && { sources }),
    ...saveNodeFiles(directory, run),
    replay: replayCommands(
      directory.path,
      run.plan,
      run.result,
      traits,
      argumentsFor?.(run.result),
    ),
    environment: { ...describeEnvironment(), ...run.result.environment },
  };
  saveRun(directory, run.plan, result, run.recording, evidence, traits);
  return result;
}

/** The verdict matters more than these files, so a failure only adds a remark. */
function saveNodeFiles(
  directory: RunDirectory,
  { nodeFiles, result }: FinishedRun,
): Partial<RunResult> {
  const target = directory.file('nodes');
  if (nodeFiles === undefined) return {};
  try {
    storeServiceData(join(nodeFiles, SERVICES), directory.path);
    const notes = keptServices(directory.path).flatMap(({ name, note }) =>
      note === undefined ? [] : `the data of ${name} was not kept: ${readFileSync(note, 'utf8')}`,
    );
    const reasons = [...result.reasons, ...notes];
    return storeNodeFiles(nodeFiles, target)
      ? { reasons, nodeFiles: shownPath(target) }
      : { reasons };
  } catch (error) {
    return {
      reasons: [...result.reasons, `the files of the nodes could not be kept: ${messageOf(error)}`],
    };
  }
}

const hasLog = (folder: string): boolean =>
  readdirSync(folder).some((name) => name.endsWith('.log'));

/** The data and logs of a failed run of a test file. `run` is its directory. */
export function nodePathsOf(
  run: string,
  { verdict }: RunResult,
  plan: Plan,
): Record<string, string> {
  if (verdict === 'pass' || plan.file === undefined) return {};
  const paths = Object.entries({ data: 'nodes', logs: 'servers', services: 'services' });
  return Object.fromEntries(
    paths
      .filter(([, folder]) => existsSync(join(run, folder)))
      .filter(([name, folder]) => name !== 'services' || hasLog(join(run, folder)))
      .map(([name, folder]) => [name, shownPath(join(run, folder))]),
  );
}

/** What leads from a failure to its cause. `path` is the directory of the run. */
export function leadsOf(
  path: string,
  { plan, result, recording }: FinishedRun,
): Pick<Summary, 'sources' | 'case' | 'queries' | 'openCommands' | 'debugCommand'> {
  const sources = (result.sources ?? []).flatMap(({ file, line, first, lines, error }) => [
    `${file}:${line}  ${lines[line - first]?.trim()}`,
    ...(error === undefined ? [] : [error]),
  ]);
  const openCommands = keptServices(path).flatMap(({ script, data }) => {
    const kept = script ?? data;
    return kept === undefined
      ? []
      : `${script === undefined ? 'ls' : 'sh'} ${shellWord(shownPath(kept))}`;
  });
  const debugCommand =
    plan.file &&
    debugCommandOf({ plan, result, history: recording.history, events: recording.events });
  const failed = failedCaseOf(result.checks, recording);
  const queries = failed === undefined ? recording.messageTrace?.queries : undefined;
  return {
    ...(sources.length > 0 && { sources }),
    ...(failed && { case: caseLines(failed) }),
    ...(queries && { queries }),
    ...(openCommands.length > 0 && { openCommands }),
    ...(debugCommand && { debugCommand }),
  };
}

export function summarizeRun(
  directory: RunDirectory,
  run: FinishedRun,
  { testbed, progress, signal }: RunContext,
  argumentsFor?: ArgumentsFor,
): Summary {
  for (const line of testbed.describeRun?.(run) ?? []) progress.line(line);
  const { traits } = testbed;
  const save = (): RunResult => saveFinished(directory, run, { traits, argumentsFor });
  const result = saveOrSay(directory, run.result, save);
  return {
    verdict: result.verdict,
    sentence: result.sentence,
    reasons: result.reasons,
    ...(result.plantedBugs && { plantedBugs: result.plantedBugs }),
    ...(result.bareSentence !== undefined && { bareSentence: result.bareSentence }),
    seed: result.seed,
    planHash: result.planHash,
    traceHash: result.traceHash,
    counts: countsOf([result]),
    ...serverVersionOf([result], traits),
    ...limitsOf([result]),
    reached: Object.fromEntries(
      result.goals
        .filter(({ isOwed, count }) => !isOwed && count > 0)
        .map(({ name, count }) => [name, count]),
    ),
    needs: describeLikelihood(result, nodeWordOf(run.plan)),
    ...violatedOf(result, nodeWordOf(run.plan)),
    ...leadsOf(directory.path, { ...run, result }),
    exitCode: signal.aborted ? ExitCode.interrupted : exitCodeOf(result.verdict),
    paths: {
      ...pathsOf(directory, { plan: 'plan.json', history: 'history.ndjson' }),
      ...nodePathsOf(directory.path, result, run.plan),
    },
    next: result.replay,
  };
}

export function pathsOf(
  directory: RunDirectory,
  more: Readonly<Record<string, string>>,
): Record<string, string> {
  const names = { report: 'report.html', result: 'result.json', junit: 'junit.xml', ...more };
  const files = Object.entries(names).map(([name, file]) => [
    name,
    shownPath(directory.file(file)),
  ]);
  return { directory: shownPath(directory.path), ...Object.fromEntries(files) };
}

/** Saves results. If the disk is full, the error says at least what they are. */
export function saveOrSay<T>(
  { path }: RunDirectory,
  { verdict, sentence }: Pick<RunResult, 'verdict' | 'sentence'>,
  save: () => T,
): T {
  try {
    return save();
  } catch (error) {
    if (!isDiskFull(error)) throw error;
    throw new HarnessError(
      'disk-full',
      `The disk of ${shownPath(path)} is full, so not all results are saved.`,
      'Free some space there, or choose another directory with --out.',
      `The verdict was: ${verdictWords[verdict]}  ${sentence}`,
    );
  }
}
