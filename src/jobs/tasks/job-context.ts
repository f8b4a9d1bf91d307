/** The input that a job gets from its caller. */
import type { Engine } from '../engine/engine.ts';
import type { RunContext } from '../engine/run-context.ts';
import type { Testbed } from '../engine/testbed.ts';

/** All that does not depend on the tested system. */
export interface JobHost extends Omit<RunContext, 'testbed'> {
  /** The directory in which runs are stored. */
  readonly out: string;
  readonly triage: TriageOptions;
}

export interface JobContext<E extends Engine = Engine> extends JobHost, RunContext<E> {}

export interface TriageOptions {
  /** The first failure ends the job. */
  readonly failsFast?: boolean | undefined;
  /** The time for shrinking one failure. Default: some seconds in a job, and none after a single run. */
  readonly shrinkMs?: number | undefined;
}

export function withTestbed<E extends Engine>(
  { commit, signal, progress, out, triage }: JobHost,
  testbed: Testbed<E>,
): JobContext<E> {
  return { commit, signal, progress, out, triage, testbed };
}
