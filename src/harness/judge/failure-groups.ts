/** Groups the failed runs of a job by the property that they broke. One bug mostly breaks few properties, in many runs. */
import type { NodeWord } from '../../base/node-word.ts';
import type { Property } from '../../base/properties.ts';
import { violationsIn } from '../../checker/findings.ts';
import { type Verdict, verdicts } from '../../checker/verdict.ts';
import type { RunResult } from '../interfaces/result.ts';
import { headlineOf } from './finding-text.ts';

/** The failed runs of one property, as the terminal, the report and `result.json` show them. */
export interface FailureGroup {
  readonly verdict: Verdict;
  readonly property: string;
  readonly count: number;
  /** The sentence and the seed of the first run, and the command that repeats it. */
  readonly sentence: string;
  readonly seed: string;
  readonly command: string;
  /** For a violation, its sentence without the property and the planted bugs. */
  readonly statement?: string;
  /** For a violation, the data that its sentence leaves out, and the faults that met it. */
  readonly detail?: string;
  readonly circumstance?: string;
  /** Present if its first run violates several checkers. */
  readonly violated?: readonly string[];
  /** The directory of the first run, below that of the job. */
  readonly run?: string;
  readonly shrunk?: ShrunkFailure;
}

export interface ShrunkFailure {
  /** The directory of the shrunk run, below that of the job. */
  readonly run: string;
  /** Present if the shrunk run first breaks another property than its group. */
  readonly property?: string;
  /** Such as `1 fault and 10 operations`. */
  readonly size: string;
  /** False if the budget ended first. */
  readonly isMinimal: boolean;
  /** One sentence for each fault that is left. */
  readonly needs: readonly string[];
}

/** The needed faults of a group, or the faults that met its first failure if none were measured. */
export function faultsOfGroup({ shrunk, circumstance }: FailureGroup): readonly string[] {
  if (shrunk !== undefined && shrunk.needs.length > 0) return shrunk.needs;
  return circumstance === undefined ? [] : [circumstance];
}

const otherProperties: Readonly<Record<Verdict, string>> = {
  violation: 'Violation',
  'harness-error': 'Harness error',
  unknown: 'Undecided',
  'not-exercised': 'Not exercised',
  pass: 'Pass',
};

type Judged = Pick<RunResult, 'verdict' | 'checks'>;

/** The name of the group to which a run belongs. */
export function propertyOf({ verdict, checks }: Judged): string {
  const cause = verdict === 'violation' ? violationsIn(checks)[0] : undefined;
  return cause?.property ?? otherProperties[verdict];
}

/** One line for each violated checker, the cause first. A single one is left out, because the headline has it. */
export function violatedOf(
  { verdict, checks }: Judged,
  word: NodeWord,
): Pick<FailureGroup, 'violated'> {
  const findings = verdict === 'violation' ? violationsIn(checks) : [];
  const violated = findings.map((one) => `${one.check.checker}: ${headlineOf(one, word).sentence}`);
  return violated.length > 1 ? { violated } : {};
}

/** The statement of a violation, the data below its headline, and the faults that met it. */
export function explanationOf(
  { verdict, checks, reasons }: Pick<RunResult, 'verdict' | 'checks' | 'reasons'>,
  word: NodeWord,
): Pick<FailureGroup, 'statement' | 'detail' | 'circumstance'> {
  const [cause] = verdict === 'violation' ? violationsIn(checks) : [];
  if (cause === undefined) return {};
  const { statement, detail } = headlineOf(cause, word);
  const circumstance = reasons[detail === '' ? 1 : 2];
  return { statement, ...(detail && { detail }), ...(circumstance && { circumstance }) };
}

/** True if the run makes its job fail, whatever the other runs do. These may make up for a run that is not exercised. */
export function isFailure({ verdict }: Pick<RunResult, 'verdict'>): boolean {
  return verdict !== 'pass' && verdict !== 'not-exercised';
}

const DIFFERS: Property = 'Differs from the model';

/** The worst verdict comes first, and a broken property before a difference from the model. Otherwise the order stays. */
export function groupByProperty<Run extends Judged>(runs: readonly Run[]): Map<string, Run[]> {
  const rank = (run: Run): number =>
    2 * verdicts.indexOf(run.verdict) + Number(propertyOf(run).startsWith(DIFFERS));
  const groups = new Map<string, Run[]>();
  for (const run of runs.toSorted((one, other) => rank(one) - rank(other))) {
    const property = propertyOf(run);
    const group = groups.get(property) ?? [];
    group.push(run);
    groups.set(property, group);
  }
  return groups;
}
