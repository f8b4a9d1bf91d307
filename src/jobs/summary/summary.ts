/** The outcome of a command, as the terminal, `--json` and GitHub show it. */

import type { Verdict } from '../../checker/verdict.ts';
import type { Claim } from '../../harness/interfaces/result.ts';
import type { FailureGroup } from '../../harness/judge/failure-groups.ts';

export interface Summary {
  readonly verdict: Verdict;
  readonly sentence: string;
  readonly reasons: readonly string[];
  /** The failed runs of a job, grouped by property. */
  readonly failures?: readonly FailureGroup[];
  /** With `failures`: those of `reasons` that belong to no single run. */
  readonly remarks?: readonly string[];
  /** The bugs of the zoo that were put into the sources. */
  readonly plantedBugs?: readonly string[];
  /** Present if `sentence` names those bugs: the sentence without them. */
  readonly bareSentence?: string;
  /** The version that real servers reported, if they are not only Umpire's. */
  readonly serverVersion?: string;
  readonly seed: string;
  readonly planHash: string | null;
  readonly traceHash: string | null;
  readonly counts: Readonly<Record<string, number>>;
  /** How many cases the checkers excused, by `checker: reason`. */
  readonly excused?: Readonly<Record<string, number>>;
  /** The checkers that lacked their evidence, each with the reason. */
  readonly notJudged?: Readonly<Record<string, string>>;
  /** Rare events that the run contained, and how often. */
  readonly reached?: Readonly<Record<string, number>>;
  /** Which faults a violation needs, if this was measured. */
  readonly needs?: readonly string[];
  /** Each violated checker with its headline, if there are several. */
  readonly violated?: readonly string[];
  /** The statements to services behind the example of a simulated violation. With a shrunk run, they are that run's. */
  readonly queries?: readonly string[];
  /** The case that shows a violation, with its requests side by side. */
  readonly case?: readonly string[];
  /** The lines of source at which a crash or a broken assertion happened, each as `file:line  text`. */
  readonly sources?: readonly string[];
  /** Commands that open the kept data of services. */
  readonly openCommands?: readonly string[];
  /** The command that stops a simulated failure in a debugger. */
  readonly debugCommand?: string;
  /** The lines of a test that repeats a shrunk plan. */
  readonly regressionTest?: readonly string[];
  readonly claims?: readonly Claim[];
  /** How far the servers followed the models. */
  readonly lockstep?: Claim;
  readonly searches?: Claim;
  readonly exitCode: number;
  readonly paths: Readonly<Record<string, string>>;
  /** Suggested next commands, one per line. */
  readonly next: readonly string[];
}

export const verdictWords: Readonly<Record<Verdict, string>> = {
  pass: '✓ PASS',
  violation: '✕ VIOLATION',
  unknown: '? UNKNOWN',
  'not-exercised': '○ NOT EXERCISED',
  'harness-error': '! HARNESS ERROR',
};
