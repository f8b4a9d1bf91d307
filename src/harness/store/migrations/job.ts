/** Upgrades what only the `result.json` of a job has. */
import type { Claim, RunResult } from '../../interfaces/result.ts';
import { withBugsAtEnd } from './result.ts';

/** The properties of a job that differ between releases. */
export interface AnyJob {
  readonly reasons: readonly string[];
  readonly remarks?: readonly string[];
  readonly failures?: readonly Pick<RunResult, 'verdict' | 'sentence'>[] | undefined;
  readonly job?: { readonly searches?: Searches | undefined } | undefined;
}

type Searches = Claim & { readonly unreached?: readonly string[] };

/** A job without `remarks` did not separate them from the reasons of its runs. */
export function upgradeJob<Job extends AnyJob>(
  stored: Job,
): Job & Required<Pick<AnyJob, 'remarks'>> {
  const { reasons, remarks = reasons, failures, job } = stored;
  return {
    ...stored,
    remarks,
    ...(failures && { failures: failures.map(withBugsAtEnd) }),
    ...(job?.searches && { job: { ...job, searches: upgradeSearches(job.searches) } }),
  };
}

/** The searches of 0.2.0 listed the pairs of an event and a role that got no fault. */
function upgradeSearches({ unreached = [], ...claim }: Searches): Claim {
  if (unreached.length === 0) return claim;
  return { ...claim, sentence: `${claim.sentence} Not reached: ${unreached.join('; ')}.` };
}

/** Up to 0.1.0 a job kept only a summary of each run that it did not store. */
export function upgradeRow(summary: Partial<RunResult>): RunResult {
  const unknown = { counts: {}, checks: [], faults: [], goals: [], reasons: [], replay: [] };
  return { ...unknown, ...summary } as RunResult;
}
