/** Saves finished runs, and prints their verdict, the JSON line and the exit code. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import { indented } from '../../../base/plain-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine } from '../../../build/installation.ts';
import { umpireVersion } from '../../../build/umpire-version.ts';
import type { Verdict } from '../../../checker/verdict.ts';
import { HarnessError } from '../../../harness/harness-error.ts';
import type { Plan, RunResult } from '../../../harness/index.ts';
import { coverageOf } from '../../../harness/judge/coverage.ts';
import type { Claim } from '../../../harness/judge/job-result.ts';
import { operationsText } from '../../../harness/judge/judge.ts';
import { namingPlantedBugs } from '../../../harness/judge/planted-bugs.ts';
import { faultKinds } from '../../../harness/nemesis/faults.ts';
import { ExitCode, type Goal, RESULT_VERSION } from '../../../harness/result.ts';
import type { FinishedRun } from '../../../harness/runner/context.ts';
import { judgeMany, type ManyRuns } from '../../../harness/runner/many-runs.ts';
import { mayRunAsProcesses } from '../../../harness/runner/other-world.ts';
import { shellWord } from '../../../harness/shell-word.ts';
import { describeLikelihood } from '../../../harness/shrink/likelihood.ts';
import { storeNodeFiles } from '../../../harness/store/node-files.ts';
import { RunDirectory } from '../../../harness/store/store.ts';
import { isDiskFull } from '../../../harness/world/temporary-folder.ts';
import { exitCodeOf } from '../../../pipeline/exit-code.ts';
import { describeEnvironment, shownPath } from '../../../pipeline/host.ts';
import { reportInput, saveRun } from '../../../pipeline/stored/stored-run.ts';
import type { Summary } from '../../../pipeline/summary.ts';
import { type PortfolioReportInput, writePortfolioReports } from '../../../report/index.ts';
import { maelstrom } from '../../../systems/maelstrom/system.ts';
import { judgeClaims } from '../../../systems/zookeeper/job/claims.ts';
import { zookeeper } from '../../../systems/zookeeper/system.ts';
import type { Shell } from '../shell.ts';
import { reportToGitHub } from './github.ts';
import { needsSimulation } from './unjudged-finding.ts';

export function countsOf(results: readonly RunResult[]): Record<string, number> {
  const counts = { runs: results.length, ok: 0, fail: 0, info: 0, faults: 0, faultsVerified: 0 };
  for (const { counts: kinds, faults } of results) {
    for (const { ok, fail, info } of Object.values(kinds)) {
      counts.ok += ok;
      counts.fail += fail;
      counts.info += info;
    }
    counts.faults += faults.length;
    counts.faultsVerified += faults.filter(({ verified }) => verified !== undefined).length;
  }
  return { ...counts, operations: counts.ok + counts.fail + counts.info };
}

/** Commands that repeat the run, with the path where it was saved. */
export function replayCommands(path: string, plan: Plan, result: RunResult): string[] {
  const shown = shellWord(shownPath(path));
  const commands = [commandLine('replay', shown)];
  const isOfUser = plan.file !== undefined || plan.system === maelstrom.name;
  const isShrinkable = result.world === 'simulation' || isOfUser;
  if (isShrinkable && result.verdict === 'violation') commands.push(commandLine('shrink', shown));
  // The nodes of a test file may lack any other fault as processes, such as partitions.
  const isInProcesses =
    plan.file === undefined
      ? mayRunAsProcesses(plan, zookeeper)
      : plan.faults.every(({ kind }) => faultKinds.get(kind)?.family === 'process');
  if (result.world === 'simulation' && isInProcesses && !needsSimulation(result)) {
    commands.push(commandLine('replay', `${shown} --world process --times 10`));
  }
  if (plan.zoo === undefined) commands.push(commandLine('check', shown));
  return commands;
}

/** Saves one run with its commands and environment in it; returns the result as saved. */
export function saveFinished(directory: RunDirectory, run: FinishedRun): RunResult {
  const result: RunResult = {
    ...run.result,
    ...saveNodeFiles(directory, run),
    replay: replayCommands(directory.path, run.plan, run.result),
    environment: { ...describeEnvironment(), ...run.result.environment },
  };
  saveRun(directory, run.plan, result, run.recording);
  return result;
}

/** The verdict matters more than these files, so a failure only adds a remark. */
function saveNodeFiles(
  directory: RunDirectory,
  { nodeFiles, result }: FinishedRun,
): Partial<RunResult> {
  const target = directory.file('nodes');
  try {
    return nodeFiles !== undefined && storeNodeFiles(nodeFiles, target)
      ? { nodeFiles: shownPath(target) }
      : {};
  } catch (error) {
    return {
      reasons: [...result.reasons, `the files of the nodes could not be kept: ${messageOf(error)}`],
    };
  }
}

function nodePathsOf(result: RunResult | undefined): Record<string, string> {
  if (result?.nodeFiles === undefined) return {};
  const logs = join(result.nodeFiles, '../servers');
  return { data: result.nodeFiles, ...(existsSync(logs) ? { logs } : {}) };
}

export function summarizeRun(
  directory: RunDirectory,
  run: FinishedRun,
  isInterrupted: boolean,
): Summary {
  const result = saveOrSay(directory, run.result, () => saveFinished(directory, run));
  return {
    verdict: result.verdict,
    sentence: result.sentence,
    reasons: result.reasons,
    seed: result.seed,
    planHash: result.planHash,
    traceHash: result.traceHash,
    counts: countsOf([result]),
    reached: Object.fromEntries(
      result.goals
        .filter(({ isOwed, count }) => !isOwed && count > 0)
        .map(({ name, count }) => [name, count]),
    ),
    needs: describeLikelihood(result),
    exitCode: isInterrupted ? ExitCode.interrupted : exitCodeOf(result.verdict),
    paths: {
      ...pathsOf(directory, { plan: 'plan.json', history: 'history.ndjson' }),
      ...nodePathsOf(result),
    },
    next: result.replay,
  };
}

function pathsOf(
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

export interface ManyRunsAsked {
  readonly name: string;
  readonly seed: string;
  readonly commit: string | null;
  readonly startedMs: number;
  /** Suggested next commands. */
  readonly again: readonly string[];
}

export function summarizeMany(
  directory: RunDirectory,
  asked: ManyRunsAsked,
  many: ManyRuns,
): Summary {
  const judgement = judgeMany(many);
  const { verdict, reasons } = judgement;
  const sentence = reasons[0] ?? `nothing wrong in ${counted(many.results.length, 'run')}`;
  const save = (): Summary => saveMany(directory, asked, many, judgement);
  return saveOrSay(directory, { verdict, sentence }, save);
}

/** Saves results. If the disk is full, the error says at least what they are. */
function saveOrSay<T>(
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
      `The verdict was: ${words[verdict]}  ${sentence}`,
    );
  }
}

function saveMany(
  directory: RunDirectory,
  asked: ManyRunsAsked,
  many: ManyRuns,
  { verdict, reasons, others, isNondeterministic }: ReturnType<typeof judgeMany>,
): Summary {
  const { results, selfCheck, goals, job, claims = claimsOf(results) } = many;
  const claimed = claims.length === 0 ? {} : { claims };
  const realResults = results.filter(({ world }) => world !== 'simulation');
  const counts = countsOf(results);
  const plantedBugs = [...new Set(results.flatMap((result) => result.plantedBugs ?? []))];
  const good =
    `Nothing wrong in ${counted(counts.runs ?? 0, 'run')} and ${operationsText(counts.operations ?? 0, counts.ok ?? 0)}; ` +
    `${counted(counts.faultsVerified ?? 0, 'fault')} verified${goalsPart(goals)}.`;
  const sentence =
    verdict === 'pass'
      ? namingPlantedBugs({ verdict, sentence: good }, plantedBugs)
      : (reasons[0] ?? '');
  const saved = saveKept(directory, many);
  const decisive =
    verdict === 'pass' ? undefined : saved.find(({ run }) => run.result.verdict === verdict);
  // If no single run decided the verdict, show the first one on real servers, or else the last simulated one.
  const focus =
    decisive ?? saved.find(({ result }) => result.world !== 'simulation') ?? saved.at(-1);
  const links = new Map(saved.map(({ run, path }) => [run.result.planHash, path] as const));
  const next = [...(decisive?.result.replay ?? []), ...asked.again];
  const input: PortfolioReportInput = {
    name: asked.name,
    verdict,
    sentence,
    reasons: [...reasons.slice(1), ...others].filter(
      (reason) => !claims.some((claim) => reason.endsWith(claim.sentence)),
    ),
    ...(plantedBugs.length > 0 ? { plantedBugs } : {}),
    date: new Date(asked.startedMs).toISOString(),
    durationMs: Date.now() - asked.startedMs,
    commit: asked.commit,
    seed: asked.seed,
    ...claimed,
    ...(job === undefined ? {} : { job }),
    selfCheck,
    rows: results.map((result) => {
      const path = links.get(result.planHash);
      return path === undefined ? { result } : { result, link: `${path}/report.html` };
    }),
    goals,
    notInjected: Object.assign({}, ...realResults.map(({ notInjected }) => notInjected)),
    replay: next,
    environment: describeEnvironment(),
    ...(focus === undefined
      ? {}
      : { focus: reportInput(focus.run.plan, focus.result, focus.run.recording) }),
  };
  writePortfolioReports(directory.path, input);
  const { focus: _, rows, ...rest } = input;
  const listed = rows.map(({ result, link }) => ({ ...shortResult(result), link: link ?? null }));
  const stored = {
    v: RESULT_VERSION,
    umpireVersion: umpireVersion(),
    ...rest,
    counts,
    coverage: coverageOf(results),
    selfCheck: selfCheck.map(({ name, passed, text }) => ({ name, passed, text })),
    focus: focus?.path ?? null,
    runs: listed,
  };
  directory.write('result.json', `${JSON.stringify(stored, null, 1)}\n`);
  const exitCode = many.isInterrupted
    ? ExitCode.interrupted
    : exitCodeOf(verdict, isNondeterministic);
  return {
    verdict,
    sentence,
    reasons: input.reasons,
    seed: asked.seed,
    planHash: null,
    traceHash: null,
    counts,
    ...claimed,
    exitCode,
    paths: {
      ...pathsOf(directory, focus === undefined ? {} : { plan: `${focus.path}/plan.json` }),
      ...nodePathsOf(decisive?.result),
    },
    next,
  };
}

/** Outside the main job the claims only say how far a pass reaches. They do not change the verdict. */
function claimsOf(results: readonly RunResult[]): Claim[] {
  if (results.every(({ measures }) => measures === undefined)) return [];
  return judgeClaims({ results, worlds: [...new Set(results.map(({ world }) => world))] });
}

function goalsPart(goals: readonly Goal[]): string {
  if (goals.length === 0) return '';
  return `, ${goals.filter(({ count }) => count > 0).length} of ${goals.length} goals reached`;
}

function shortResult(result: RunResult): Record<string, unknown> {
  const { name, verdict, sentence, world, system, workload, nemesis, nodes, seed } = result;
  const { planHash, traceHash, durationMs, plantedBugs } = result;
  return {
    ...{ name, verdict, sentence, world, system, workload, nemesis, nodes, seed },
    ...{ planHash, traceHash, durationMs, plantedBugs },
  };
}

interface SavedRun {
  readonly run: FinishedRun;
  readonly result: RunResult;
  /** Below the directory. */
  readonly path: string;
}

function saveKept(directory: RunDirectory, many: ManyRuns): SavedRun[] {
  for (const { name, run } of many.selfCheck) {
    if (run === undefined) continue;
    saveFinished(new RunDirectory(directory.file(`canaries/${name}`)), run);
  }
  return many.kept.map((run) => {
    const path = `runs/${run.result.world}-${run.result.name.replace(/[^\w.-]/g, '_')}`;
    const result = saveFinished(new RunDirectory(directory.file(path)), run);
    return { run, result, path };
  });
}

const words: Readonly<Record<Verdict, string>> = {
  pass: '✓ PASS',
  violation: '✕ VIOLATION',
  unknown: '? UNKNOWN',
  'not-exercised': '○ NOT EXERCISED',
  'harness-error': '! HARNESS ERROR',
};

const REASONS_SHOWN_MAX = 5;

export function printSummary(shell: Shell, summary: Summary): number {
  shell.progress.done();
  const { verdict, sentence, reasons, paths, next } = summary;
  // The sentence ends with the first reason.
  const others = reasons.filter((reason) => !sentence.endsWith(reason));
  const lines = ['', `${words[verdict]}  ${indented(sentence)}`];
  for (const reason of others.slice(0, REASONS_SHOWN_MAX)) lines.push(`  · ${indented(reason)}`);
  if (others.length > REASONS_SHOWN_MAX) {
    lines.push(`  · … and ${others.length - REASONS_SHOWN_MAX} more, in the report`);
  }
  lines.push('');
  for (const [index, [name, count]] of Object.entries(summary.reached ?? {}).entries()) {
    lines.push(`${index === 0 ? 'reached' : '       '} ${count} × ${name}`);
  }
  for (const [index, need] of (summary.needs ?? []).entries()) {
    lines.push(`${index === 0 ? 'needs  ' : '       '} ${need}`);
  }
  if (paths.report !== undefined) lines.push(`report  ${paths.report}`);
  if (paths.logs !== undefined) lines.push(`logs    ${join(paths.logs, '*', 'server.log')}`);
  if (paths.data !== undefined) lines.push(`data    ${paths.data}`);
  if (paths.regression !== undefined) lines.push(`test    ${paths.regression}`);
  for (const [index, command] of next.slice(0, 3).entries()) {
    lines.push(`${index === 0 ? 'next' : '    '}    ${command}`);
  }
  for (const [index, claim] of (summary.claims ?? []).entries()) {
    if (index === 0) lines.push('');
    lines.push(`${words[claim.verdict]}  ${claim.title}: ${claim.sentence}`);
  }
  if (verdict !== 'pass' && summary.claims?.every((claim) => claim.verdict !== verdict) === true) {
    lines.push(
      `${words[verdict]}  This is the verdict of all runs together, for the reason above.`,
    );
  }
  shell.print(lines.join('\n'));
  reportToGitHub(summary);
  const { next: _, ...rest } = summary;
  shell.printJson(rest);
  return summary.exitCode;
}
