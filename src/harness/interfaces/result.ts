/** `result.json`: the result of a run, versioned. */

import type { CheckResult, Verdict } from '../../checker/verdict.ts';
import type { Driven } from '../plan/behaviour.ts';
import type { StoredFormat } from '../support/stored-format.ts';

export const RESULT_VERSION = 1;
export const RESULT_FORMAT: StoredFormat = { name: 'a result', version: RESULT_VERSION };

export type { Verdict };

/** The `kind` of a `result.json`. A `check` is a stored run that was checked again, and a `job` has many runs. */
export type ResultKind = 'run' | 'check' | 'job' | 'tolerance' | 'comparison';

export interface FaultRecord {
  readonly id: string;
  readonly kind: string;
  /** Resolved victims. */
  readonly nodes: readonly number[];
  /** Present if the victims serve no requests. The fault may then affect the calls of any node. */
  readonly isInBackground?: true;
  /** Nanoseconds of each step; absent steps did not happen. */
  readonly requested: number;
  readonly applied?: number;
  readonly verified?: number;
  /** The harness began to undo it. Until then all of it held. */
  readonly healRequested?: number;
  readonly healed?: number;
  readonly healVerified?: number;
  /** How it was verified, or why it could not be. */
  readonly evidence: string;
  /** It found nothing to strike, such as a session. It is not verified then, and that is not an error. */
  readonly isMissed?: true;
  /** It stopped a service, which started again but did not serve within the limit. */
  readonly isStillStarting?: true;
  /** Why this fault of a disk did not meet the program, and what to do. It does not count as exercised then. */
  readonly whyUnmet?: string;
  /** Operations in flight or invoked while it held. */
  readonly overlappedOperations: number;
  /** In a combined workload: the parts that had such operations. */
  readonly overlappedParts?: readonly string[];
  /** The node whose protocol step set it off. Absent if it struck by time. */
  readonly triggeredBy?: number;
  /** The kind of the write to a service that has triggered it, after the name of the service. */
  readonly afterWrite?: string;
  /** In a branch: that step, with the role of its node in the trunk. */
  readonly branch?: string;
  /** The node that took over while the fault was held for a failover. */
  readonly newLeader?: number;
}

/** Undefined if the fault counts as tested: it was verified, met the program, and held while clients had operations. */
export function whyNotCounted(fault: FaultRecord): string | undefined {
  if (fault.verified === undefined) return fault.evidence;
  return (
    fault.whyUnmet ??
    (fault.overlappedOperations > 0 ? undefined : 'it did not overlap any operation')
  );
}

export const hasCounted = (fault: FaultRecord): boolean => whyNotCounted(fault) === undefined;

/** Required goals keep a run that tested nothing from passing. A violation needs none, and may have ended the run before it reached them. */
export function requiredGoals({ verdict, goals }: Pick<RunResult, 'verdict' | 'goals'>): Goal[] {
  return verdict === 'violation' ? [] : goals.filter(({ isOwed }) => isOwed);
}

export interface Goal {
  readonly name: string;
  readonly isOwed: boolean;
  readonly count: number;
  /** Counts for the reader. */
  readonly detail?: string;
}

/** Some lines of a program around the one at which it crashed, threw an error, or broke an assertion. */
export interface SourceLines {
  readonly file: string;
  /** Counted from 1, as `first` is. */
  readonly line: number;
  /** Nanoseconds on the world's clock at which the finding happened. */
  readonly time: number;
  readonly first: number;
  readonly lines: readonly string[];
  /** The error that the node printed for this line, if the finding does not name it. */
  readonly error?: string;
}

/** The verdict of a run, with the findings that led to it. */
export interface RunResult {
  readonly v: number;
  readonly name: string;
  readonly verdict: Verdict;
  /** The verdict in one sentence. */
  readonly sentence: string;
  readonly reasons: readonly string[];
  /** Entries of the zoo that were put into the sources on purpose. */
  readonly plantedBugs?: readonly string[];
  /** With planted bugs: the sentence of a pass or a violation, without their names. */
  readonly bareSentence?: string;
  readonly world: string;
  /** Name of the system under test; absent if it is not known, as when the run broke. */
  readonly system?: string;
  readonly workload: string;
  readonly nemesis: readonly string[];
  readonly nodes: number;
  readonly seed: string;
  readonly planHash: string;
  /** Present if the plan has paths that differ between hosts or runs. This is its hash without them. */
  readonly portableHash?: string;
  /** In a result of `umpire shrink`: the hash of the plan that was shrunk. */
  readonly shrunkFrom?: string;
  readonly traceHash: string | null;
  readonly commit: string | null;
  /** The code that made the run; see `umpireVersion`. It is added when the result is stored. Null: unknown. */
  readonly umpireVersion?: string | null;
  /** ISO date of the run; not part of any hash. */
  readonly date: string;
  readonly durationMs: number;
  readonly counts: Readonly<
    Record<string, { readonly ok: number; readonly fail: number; readonly info: number }>
  >;
  readonly checks: readonly CheckResult[];
  /** The checkers that did not judge the run, each with the reason. Absent if all did. */
  readonly notJudged?: Readonly<Record<string, string>>;
  readonly faults: readonly FaultRecord[];
  readonly goals: readonly Goal[];
  /** Counts that verdicts on many runs rest on; the observers of the system measure them. */
  readonly measures?: Readonly<Record<string, number>>;
  /** Present if a model drove the run. It has the form of the sums of a job. */
  readonly driven?: readonly Driven[];
  /** Measured for plans that were shrunk in simulation. */
  readonly likelihood?: Likelihood;
  /** Absent if the run fails from its start on, or if the budget did not suffice to find the moment. */
  readonly certainty?: Certainty;
  /** The faults that this host cannot inject, with the reason. */
  readonly notInjected: Readonly<Record<string, string>>;
  /** The source of the first finding, the innermost line first. It is added when the result is stored. */
  readonly sources?: readonly SourceLines[];
  /** The folder in which the working directories of the nodes were kept, each under its id. */
  readonly nodeFiles?: string;
  /** Commands that repeat the run. After a failure the first one needs no stored file, if a command has drawn the plan. */
  readonly replay: readonly string[];
  /** Wall milliseconds that each checker took; not part of any hash. */
  readonly checkMs?: Readonly<Record<string, number>>;
  /** Host, Node version and the like, in words. */
  readonly environment?: Readonly<Record<string, string>>;
}

/** The content of a `result.json`. Only the kinds `run` and `check` have all properties of a run. */
export type StoredResult = RunResult & { readonly kind: ResultKind };

/** Exit codes of the command line. */
export const ExitCode = {
  pass: 0,
  violation: 1,
  unknown: 2,
  'not-exercised': 3,
  nondeterministic: 4,
  'harness-error': 5,
  usage: 64,
  interrupted: 130,
} as const;

/** How many of so many runs failed in the same way. */
export interface Share {
  readonly failed: number;
  readonly runs: number;
}

export interface Likelihood {
  /** Of the plan with other random seeds: other delays, and other servers where a fault strikes any of several. */
  readonly plan: Share;
  /** Of the plan without one fault, by the fault's id. */
  readonly without: Readonly<Record<string, Share>>;
}

/** When a violation became certain. A fork repeats the run up to a time, and goes on with other randomness and no new fault. */
export interface Certainty {
  /** Nanoseconds on the run's axis. From this time on, most forks fail in the same way. */
  readonly time: number;
  /** The measured points, in the order of their times. */
  readonly curve: readonly (Share & { readonly time: number })[];
}

/** A verdict on one statement about the system, from all runs of a job. */
export interface Claim {
  readonly id: string;
  readonly title: string;
  readonly verdict: Verdict;
  /** The evidence, in one line. */
  readonly sentence: string;
}

/** The key of `environment` that is set if the nodes of a simulation are real programs on stepped machines. */
export const STEPPED_NODES = 'the kind of the nodes';

/** True if no debugger can stop in the nodes. Of the real programs, only Python has one. */
export const lacksDebugger = ({ environment = {} }: Pick<RunResult, 'environment'>): boolean =>
  STEPPED_NODES in environment && !('Python' in environment);
