/** Saves many runs with one report and one verdict, and summarizes them. */

import { required } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import { commandLine } from '../../build/installation.ts';
import { ExitCode, type Goal, type RunResult } from '../../harness/interfaces/result.ts';
import { coverageOf } from '../../harness/judge/coverage.ts';
import { operationsText } from '../../harness/judge/judge.ts';
import { sumDriven } from '../../harness/judge/lockstep.ts';
import { namingPlantedBugs } from '../../harness/judge/planted-bugs.ts';
import type { RunDirectory } from '../../harness/store/store.ts';
import { judgeMany } from '../runs/many-runs.ts';
import { exitCodeOf } from '../summary/exit-code.ts';
import { describeEnvironment } from '../summary/host.ts';
import type { Summary } from '../summary/summary.ts';
import { limitsOf } from '../summary/unjudged.ts';
import { writeRows } from './job-rows.ts';
import { isSameRun, saveFailures, type TriagedRuns } from './save-failures.ts';
import { countsOf, leadsOf, nodePathsOf, pathsOf, saveOrSay, serverVersionOf } from './save-run.ts';
import type { StoredJob } from './stored-jobs.ts';
import { saveJobResult } from './stored-reports.ts';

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
  many: TriagedRuns,
): Summary {
  const judgement = judgeMany(many);
  const { verdict, reasons } = judgement;
  const sentence = reasons[0] ?? `nothing wrong in ${counted(many.results.length, 'run')}`;
  const save = (): Summary => saveMany(directory, asked, many, judgement);
  return saveOrSay(directory, { verdict, sentence }, save);
}

function saveMany(
  directory: RunDirectory,
  asked: ManyRunsAsked,
  many: TriagedRuns,
  { verdict, reasons, others, remarks, isNondeterministic }: ReturnType<typeof judgeMany>,
): Summary {
  const { results, selfCheck, goals, job, traits, claims = traits?.claims?.(results) ?? [] } = many;
  const claimed = claims.length === 0 ? {} : { claims };
  const realResults = results.filter(({ world }) => world !== 'simulation');
  const counts = countsOf(results);
  const version = serverVersionOf(results, traits);
  const plantedBugs = [...new Set(results.flatMap((result) => result.plantedBugs ?? []))];
  const good =
    `Nothing wrong in ${counted(counts.runs, 'run')} and ${operationsText(counts.operations, counts.ok)}; ` +
    `${counted(counts.faultsVerified, 'fault')} verified${goalsPart(goals)}.`;
  const sentence =
    verdict === 'pass'
      ? namingPlantedBugs({ verdict, sentence: good }, plantedBugs)
      : required(reasons[0], 'the reason of a verdict other than pass');
  const first = many.groups.find(({ results: [one] }) => one.verdict === verdict)?.results[0];
  // If no single run decided the verdict, show the first one on real servers, or else the last simulated one.
  const shown =
    many.kept.find(({ result }) => isSameRun(result, first)) ??
    many.kept.find(({ result }) => result.world !== 'simulation') ??
    many.kept.at(-1);
  const { kept, failures } = saveFailures(directory, many, shown);
  const worst = failures.find((group) => group.verdict === verdict);
  const decisive = kept.find(({ path }) => path === worst?.run);
  const focus = kept.find(({ result }) => isSameRun(result, shown?.result));
  const next = [...(decisive?.result.replay ?? (worst ? [worst.command] : [])), ...asked.again];
  const isNew = (reason: string): boolean =>
    reason !== sentence && !claims.some((claim) => reason.endsWith(claim.sentence));
  const allReasons = [...reasons.slice(1), ...others].filter(isNew);
  const ownRemarks = remarks.filter(isNew);
  const rows = results.map((result) => {
    return { ...result, replay: [commandLine('replay', many.argumentsFor(result))] };
  });
  const stored: StoredJob = {
    ...{ name: asked.name, verdict, sentence, reasons: allReasons, remarks: ownRemarks, failures },
    ...(plantedBugs.length > 0 ? { plantedBugs } : {}),
    date: new Date(asked.startedMs).toISOString(),
    durationMs: Date.now() - asked.startedMs,
    commit: asked.commit,
    seed: asked.seed,
    ...claimed,
    ...(job === undefined ? {} : { job, driven: sumDriven(results) }),
    selfCheck: selfCheck.map(({ name, passed, text }) => ({ name, passed, text })),
    goals,
    notInjected: Object.assign({}, ...realResults.map(({ notInjected }) => notInjected)),
    replay: next,
    environment: {
      ...describeEnvironment(),
      ...(version.serverVersion && { 'server version': version.serverVersion }),
    },
    ...{ counts, coverage: coverageOf(results) },
    focus: focus?.path ?? null,
    runs: rows.map((row) => {
      const path = kept.find(({ result }) => isSameRun(result, row))?.path;
      return { ...shortResult(row), link: path === undefined ? null : `${path}/report.html` };
    }),
  };
  writeRows(directory, rows);
  saveJobResult(directory, 'job', stored, traits?.protocol);
  const exitCode =
    many.isInterrupted && many.isStoppedAtFailure !== true
      ? ExitCode.interrupted
      : exitCodeOf(verdict, isNondeterministic);
  return {
    verdict,
    sentence,
    reasons: allReasons,
    ...(plantedBugs.length > 0 && { plantedBugs }),
    ...(plantedBugs.length > 0 && verdict === 'pass' && { bareSentence: good }),
    ...(failures.length > 0 && { failures, remarks: ownRemarks }),
    seed: asked.seed,
    planHash: null,
    ...version,
    traceHash: null,
    counts,
    ...limitsOf(results),
    ...claimed,
    ...(job?.lockstep && { lockstep: job.lockstep }),
    ...(job?.searches && { searches: job.searches }),
    exitCode,
    ...(decisive &&
      shown &&
      leadsOf(directory.file(decisive.path), { ...shown, result: decisive.result })),
    paths: {
      ...pathsOf(directory, focus === undefined ? {} : { plan: `${focus.path}/plan.json` }),
      ...(decisive &&
        shown &&
        nodePathsOf(directory.file(decisive.path), decisive.result, shown.plan)),
    },
    next,
  };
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
    ...{ planHash, traceHash, durationMs, plantedBugs, command: result.replay[0] },
  };
}
