/** Upgrades what only the `result.json` of a job has. */
import type { Claim, RunResult } from '../../interfaces/result.ts';
import { withBugsAtEnd } from './result.ts';

/** The properties of a job that differ between releases. */
export interface AnyJob {
  readonly reasons: readonly string[];
  readonly remarks?: readonly string[];
  readonly failures?: readonly Group[] | undefined;
  readonly job?: { readonly searches?: Searches | undefined } | undefined;
}

type Group = Pick<RunResult, 'verdict' | 'sentence'> & {
  readonly property?: string;
  readonly statement?: string;
};
type Searches = Claim & { readonly unreached?: readonly string[] };

/** A job without `remarks` did not separate them from the reasons of its runs. */
export function upgradeJob<Job extends AnyJob>(
  stored: Job,
): Job & Required<Pick<AnyJob, 'remarks'>> {
  const { reasons, remarks = reasons, failures, job } = stored;
  return {
    ...stored,
    remarks,
    ...(failures && { failures: failures.map(withBugsAtEnd).map(withStatement) }),
    ...(job?.searches && { job: { ...job, searches: upgradeSearches(job.searches) } }),
  };
}

/** Before 0.5.0 a group of violations had only its whole sentence, with the property and the planted bugs. */
function withStatement(group: Group): Group {
  const { verdict, property, sentence } = group;
  if (verdict !== 'violation' || property === undefined) return group;
  const head = `${property}: `;
  const rest = sentence.startsWith(head) ? sentence.slice(head.length) : sentence;
  return { statement: rest.replace(/ \(with the planted bugs? [^()]+\)$/, ''), ...group };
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
