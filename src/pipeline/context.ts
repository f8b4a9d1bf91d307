/** The input that the functions of this folder get from their caller. */
import type { RunContext } from '../harness/runner/context.ts';
import type { Testbed } from '../harness/runner/testbed.ts';

export interface PipelineContext extends RunContext {
  /** The directory in which runs are stored. */
  readonly out: string;
}

export function withTestbed(
  { commit, signal, progress, out }: PipelineContext,
  testbed: Testbed,
): PipelineContext {
  return { commit, signal, progress, out, testbed };
}
