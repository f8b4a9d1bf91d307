/** The input of a report. All of it but `protocol` is data from a run directory. */

import type { HistoryEntry } from '../checker/history.ts';
import type { TimedEvent } from '../harness/interfaces/evidence.ts';
import type { ProtocolView } from '../harness/interfaces/protocol-view.ts';
import type { Claim, Goal, RunResult, Verdict } from '../harness/interfaces/result.ts';
import type { FailureGroup } from '../harness/judge/failure-groups.ts';
import type { JobDetails } from '../harness/judge/job-result.ts';
import type { Plan } from '../harness/plan/plan.ts';
import type { Recording } from '../harness/recording/recording.ts';
import type { ToleranceJudgement } from '../harness/tolerance/judge-tolerance.ts';

export type { TimedEvent };

export interface ReportInput {
  readonly result: RunResult;
  readonly plan: Plan;
  readonly history: readonly HistoryEntry[];
  /** By node, in each node's own order. */
  readonly events: ReadonlyMap<number, readonly TimedEvent[]>;
  /** Absent if the nodes of the system report no events. */
  readonly protocol?: ProtocolView | undefined;
  readonly messageTrace?: Recording['messageTrace'];
  readonly output?: Recording['output'];
  readonly logRecords?: Recording['logRecords'];
  /** The result in the run's folder `shrunk`, if the run was shrunk by the command that started it. */
  readonly shrunk?: RunResult;
}

/** One line of a portfolio. */
export interface PortfolioRow {
  readonly result: RunResult;
  /** Relative link to the run's own report, if there is one. */
  readonly link?: string;
}

/** Many runs with one verdict, and the most important run in full. */
export interface PortfolioReportInput {
  readonly name: string;
  readonly verdict: Verdict;
  readonly sentence: string;
  /** Findings and notes that belong to no single run. */
  readonly reasons: readonly string[];
  readonly failures?: readonly FailureGroup[];
  /** Entries of the zoo that were put into the sources on purpose. */
  readonly plantedBugs?: readonly string[];
  readonly date: string;
  readonly durationMs: number;
  readonly commit: string | null;
  readonly seed: string;
  readonly claims?: readonly Claim[];
  /** Present for the main job. */
  readonly job?: JobDetails;
  /** Tests of the harness itself, with their results. */
  readonly selfCheck: readonly {
    readonly name: string;
    readonly passed: boolean;
    readonly text: string;
  }[];
  readonly rows: readonly PortfolioRow[];
  /** The goals that the runs must have reached together. */
  readonly goals: readonly Goal[];
  readonly notInjected: Readonly<Record<string, string>>;
  readonly replay: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The first failure, shrunk if that was possible. If all runs passed, one to look at. */
  readonly focus?: ReportInput;
}

/** The groups that were served under each pattern of crashes and cuts, and the model's expectation. */
export interface ToleranceReportInput extends ToleranceJudgement {
  readonly name: string;
  readonly sizes: readonly number[];
  readonly failures?: readonly FailureGroup[];
  readonly seed: string;
  /** Bugs that were put into the servers. */
  readonly zoo: readonly string[];
  readonly commit: string | null;
  readonly date: string;
  readonly durationMs: number;
  readonly environment: Readonly<Record<string, string>>;
  readonly replay: readonly string[];
}
