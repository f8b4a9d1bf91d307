/** Combines the results of many runs into one verdict. */

import { counted } from '../../base/counted.ts';
import { mergeVerdicts } from '../../checker/verdict.ts';
import type { Claim, Goal, RunResult, Verdict } from '../../harness/interfaces/result.ts';
import { unreachedAssertions } from '../../harness/judge/assertions.ts';
import { isFailure } from '../../harness/judge/failure-groups.ts';
import { metTraffic } from '../../harness/judge/fault-notes.ts';
import { BOUND_FAULTS_GOAL, FAULT_GOAL } from '../../harness/judge/goals.ts';
import type { JobDetails } from '../../harness/judge/job-result.ts';
import { printedSeed } from '../../harness/plan/printed-seed.ts';
import type { FinishedRun } from '../engine/run-context.ts';
import type { CheckedItem } from './self-check.ts';
import type { PortfolioRun } from './tally.ts';

export interface ManyRuns {
  readonly results: readonly RunResult[];
  /** The runs whose recordings were kept. */
  readonly kept: readonly FinishedRun[];
  readonly selfCheck: readonly CheckedItem[];
  readonly goals: readonly Goal[];
  /** Seeds whose two runs gave two traces. */
  readonly nondeterministic: readonly string[];
  /** Other reasons against a pass, each with the verdict that it leads to. With `pass` it is only a note. */
  readonly otherReasons: readonly (readonly [Verdict, string])[];
  readonly isInterrupted: boolean;
  /** The first failure has interrupted the runs, and not the user. */
  readonly isStoppedAtFailure?: boolean;
  /**
   * These runs are one shard of several. Other shards may reach what these do not, so this is judged when the shards are
   * merged.
   */
  readonly isShard?: boolean;
  /** The seeds of random runs in a job that is too short to make up for them. They need not reach their goals. */
  readonly byChance?: ReadonlySet<string>;
  /** The simulated runs, for a merge. */
  readonly portfolio?: readonly PortfolioRun[];
  /** The verdicts on the system as a whole. Those that stand against a pass are among `otherReasons` too. */
  readonly claims?: readonly Claim[];
  /** Present for the main job. */
  readonly job?: JobDetails;
}

export interface ManyJudgement {
  readonly verdict: Verdict;
  /** Of this verdict; empty for a pass. */
  readonly reasons: readonly string[];
  /** Findings that lead to a better verdict, or notes on a pass. */
  readonly others: readonly string[];
  /** The runs that stand against a pass. */
  readonly failures: readonly RunResult[];
  /** Those of `reasons` and `others` that are not about one of these runs. */
  readonly remarks: readonly string[];
  /** One seed gave two traces, in these runs or in the self-check. */
  readonly isNondeterministic: boolean;
}

type Reason = readonly [Verdict, string];

export function judgeMany(many: ManyRuns): ManyJudgement {
  const failed = failedRuns(many);
  const general = generalReasons(many);
  const findings = [...failed.map(reasonOf), ...general];
  const verdict = mergeVerdicts([...findings.map(([found]) => found), 'pass']);
  const isDecisive = ([found]: Reason): boolean => found === verdict && found !== 'pass';
  const textsOf = (reasons: readonly Reason[]): string[] => reasons.map(([, text]) => text);
  const notes = verdict === 'pass' ? notesOf(many) : [];
  return {
    verdict,
    reasons: textsOf(findings.filter(isDecisive)),
    others: [...textsOf(findings.filter((one) => !isDecisive(one))), ...notes],
    failures: failed.filter((result) => isFailure(result) || result.verdict === verdict),
    remarks: [...textsOf(general), ...notes],
    isNondeterministic:
      many.nondeterministic.length > 0 ||
      many.selfCheck.some(({ isAboutTraces, passed }) => isAboutTraces && !passed),
  };
}

function failedRuns({ results, isShard, byChance }: ManyRuns): RunResult[] {
  const reached = goalsReached(results);
  const isExcused = (result: RunResult): boolean =>
    isShard === true || byChance?.has(result.seed) === true || isMadeUpFor(result, reached);
  return results.filter(
    (result) => isFailure(result) || (result.verdict !== 'pass' && !isExcused(result)),
  );
}

function reasonOf(result: RunResult): Reason {
  const { verdict, sentence, workload, world } = result;
  return [verdict, `${sentence} (${workload}, ${world}, seed ${printedSeed(result)})`];
}

/** The reasons against a pass that belong to no single run. */
function generalReasons(many: ManyRuns): Reason[] {
  const findings: Reason[] = [];
  for (const item of many.selfCheck) {
    if (item.passed) continue;
    // Two different traces have an exit code of their own, which is more precise than this verdict.
    const verdict = item.isAboutTraces ? 'not-exercised' : 'harness-error';
    findings.push([verdict, `Self-check ${item.name}: ${item.text}.`]);
  }
  for (const seed of many.nondeterministic) {
    const difference = many.portfolio?.find(({ result }) => result.seed === seed)?.difference;
    const ending = difference === undefined ? '.' : `: ${difference}`;
    findings.push(['not-exercised', `Seed ${seed} gave two different traces${ending}`]);
  }
  for (const [verdict, reason] of many.otherReasons) findings.push([verdict, reason]);
  const missed = many.goals.filter(({ count, isOwed }) => isOwed && count === 0);
  if (missed.length > 0 && !many.isInterrupted) {
    const names = missed.map(({ name }) => name).join(', ');
    findings.push(['not-exercised', `Never reached in these runs: ${names}.`]);
  }
  if (many.isStoppedAtFailure === true)
    findings.push(['unknown', 'The job stopped at its first failure, because of --fail-fast.']);
  else if (many.isInterrupted) findings.push(['unknown', 'Interrupted before the end.']);
  return findings;
}

/** Each workload has operations of its own, and all of them share the faults. No world makes up for another. */
const goalKey = ({ world, workload }: RunResult, name: string) =>
  name.startsWith(FAULT_GOAL) ? `${world}: ${name}` : `${world}, ${workload}: ${name}`;

function goalsReached(results: readonly RunResult[]): Set<string> {
  const reached = new Set<string>();
  for (const result of results) {
    for (const { name, count } of result.goals) if (count > 0) reached.add(goalKey(result, name));
  }
  return reached;
}

/**
 * A run that is one of many need not reach all of its goals, if others made up for it: a fault may strike when the clients
 * have no operations left.
 */
function isMadeUpFor(result: RunResult, reached: ReadonlySet<string>): boolean {
  const missed = result.goals.filter(({ count, isOwed }) => isOwed && count === 0);
  if (missed.some(({ name }) => name === BOUND_FAULTS_GOAL)) return false;
  return missed.length > 0 && missed.every(({ name }) => reached.has(goalKey(result, name)));
}

/** The notes for which one line about all runs takes the place of the lines of single runs. */
const sums: readonly ((runs: readonly RunResult[]) => string[])[] = [
  (runs) => metTraffic(runs.flatMap(({ faults }) => faults)),
  (runs) => unreachedAssertions(runs.flatMap(({ goals }) => goals)),
];

/** Remarks that are shown even if the verdict is a pass. */
function notesOf({ results, byChance }: ManyRuns): string[] {
  const thin = results.filter(({ verdict }) => verdict !== 'pass').length;
  const passed = results.filter(({ verdict }) => verdict === 'pass');
  const byNote = new Map<string, { readonly first: RunResult; count: number }>();
  const summed = new Set<(typeof sums)[number]>();
  for (const run of passed) {
    for (const note of run.reasons) {
      const sum = sums.find((one) => one([run]).includes(note));
      if (sum !== undefined) summed.add(sum);
      else byNote.getOrInsert(note, { first: run, count: 0 }).count++;
    }
  }
  const ofAll = sums.filter((sum) => summed.has(sum)).flatMap((sum) => sum(results));
  // A note that only some runs have names the first of them.
  const ofSome = Array.from(byNote, ([note, { first, count }]) =>
    count === results.length ? note : `${note} (${first.workload}, seed ${first.seed})`,
  );
  const notes = [...ofAll, ...ofSome];
  const runs = counted(thin, 'run');
  const note =
    byChance === undefined
      ? `Other runs reached the goals that ${runs} missed.`
      : `${runs} missed a goal that this job does not require.`;
  if (thin > 0) notes.unshift(note);
  return notes;
}
