/** What judging, storing, reports, replay and `check` ask a system about its runs. A plain system needs none of it. */

import type { Plan } from '../plan/plan.ts';
import type { Evidence, SessionRecord } from './evidence.ts';
import type { ProtocolView } from './protocol-view.ts';
import type { Claim, RunResult } from './result.ts';

export interface SessionFormat {
  /** Returns one line. */
  format(record: SessionRecord): string;
  /** Throws a SyntaxError that names the line. */
  parse(lines: readonly string[]): Iterable<SessionRecord>;
}

/** The parts of a recording whose format the system defines. */
export type SystemRecords = Pick<Evidence, 'events' | 'sessions'>;

export interface SystemTraits {
  /** By the name of a checker of the system or of its workloads: the property that it tests. */
  readonly properties?: ReadonlyMap<string, string>;
  /** How reports show the events of the nodes. */
  readonly protocol?: ProtocolView;
  /** By the name of a workload: its weight among the workloads of many simulated runs. Default: 1. */
  readonly shares?: ReadonlyMap<string, number>;
  /** The lines of `sessions.ndjson`. Default: JSON. */
  readonly sessions?: SessionFormat;
  /** Converts the records of a stored run to their present format. It must leave present records as they are. */
  upgrade?(stored: SystemRecords): SystemRecords;
  /** Says how far a pass of many runs reaches. It does not change their verdict. */
  claims?(results: readonly RunResult[]): readonly Claim[];
  /** True if the servers of the run are part of Umpire, so that the output need not name their version. */
  isOwnServer?(result: RunResult): boolean;
  /** Puts the system's own names of the nodes into the texts of a result. */
  withNames?(result: RunResult, plan: Plan): RunResult;
  /** Says what a simulation of this plan does not test. */
  simulationMisses?(plan: Plan): string | undefined;
}
