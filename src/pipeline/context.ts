/** The input that the functions of this folder get from their caller. */
import type { RunContext } from '../harness/runner/context.ts';
import type { Testbed } from '../harness/runner/testbed.ts';

export interface PipelineContext extends RunContext {
  /** The directory in which runs are stored. */
  readonly out: string;
  readonly triage: TriageOptions;
}

export interface TriageOptions {
  /** The first failure ends the job. */
  readonly failsFast?: boolean | undefined;
  /** The time for shrinking one failure. Default: some seconds in a job, and none after a single run. */
  readonly shrinkMs?: number | undefined;
}

export function withTestbed(
  { commit, signal, progress, out, triage }: PipelineContext,
  testbed: Testbed,
): PipelineContext {
  return { commit, signal, progress, out, triage, testbed };
}
