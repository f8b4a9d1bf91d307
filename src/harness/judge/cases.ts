/** Reads what the cases have left in the history: the findings of `atomic`, the case of a violation, and the coverage of a pass. */
import { counted, formatCount } from '../../base/counted.ts';
import { property } from '../../base/properties.ts';
import { type Finding, violationsIn } from '../../checker/findings.ts';
import { Findings } from '../../checker/report.ts';
import type { CheckResult } from '../../checker/verdict.ts';
import { inClauses } from '../../checker/wording.ts';
import { factsOf } from '../facts/facts.ts';
import type { FactSource } from '../facts/faults.ts';
import type { AtomicFinding, CaseCoverage, FailedCase } from '../interfaces/cases.ts';
import type { Evidence } from '../interfaces/evidence.ts';
import { caseLines } from './case-text.ts';

export const ATOMIC = 'atomic';

const LISTED_MAX = 5;

const coverageOf = (source: FactSource): CaseCoverage | undefined =>
  factsOf(source).notes('coverage')[0]?.value;

interface AtomicCase extends FailedCase {
  readonly atomic: AtomicFinding;
  readonly time: number;
}

/** The findings of `atomic`, grouped by their cause. */
function atomicGroupsOf(source: FactSource): [AtomicCase, ...AtomicCase[]][] {
  const groups: [AtomicCase, ...AtomicCase[]][] = [];
  for (const { value, time } of factsOf(source).notes('failed-case')) {
    const { atomic } = value;
    if (atomic === undefined) continue;
    const sharesCause = (other: AtomicCase): boolean =>
      other.atomic.causes.some((cause) => atomic.causes.includes(cause));
    const group = groups.find((cases) => cases.some(sharesCause));
    if (group === undefined) groups.push([{ ...value, atomic, time }]);
    else group.push({ ...value, atomic, time });
  }
  return groups;
}

export function checkAtomic(evidence: Evidence): CheckResult {
  const findings = new Findings();
  const groups = atomicGroupsOf(evidence);
  findings.looked = Math.max(groups.length, coverageOf(evidence)?.compared ?? 0);
  for (const group of groups) {
    const [{ atomic, entries, time }] = group;
    const names = group.map((one) => `'${one.atomic.name}'`).join(', ');
    findings.add({
      kind: atomic.name.replace(/\W+/g, '-'),
      property: property('Not atomic'),
      ...inClauses(
        atomic.name,
        `: ${atomic.differences.join('; ')}`,
        `. If that is correct, write atomic: { accept: [${names}] }`,
      ),
      entries,
      time,
      story: group.flatMap((one) => [
        `${one.atomic.name}: ${one.title}`,
        '',
        ...caseLines(one),
        '',
      ]),
    });
  }
  const result = findings.result(
    ATOMIC,
    'cases',
    'Each case had an outcome of requests that run in turn',
  );
  if (result.verdict !== 'not-exercised') return result;
  const summary =
    evidence.plan.cases === undefined
      ? 'it needs the cases of the default run, which a run with --nemesis, a script or no database does not have'
      : 'no case could be compared. It needs a database such as postgres() in `uses` or its server in the Compose file, connections without TLS, and requests that can run again on fresh data';
  return { ...result, summary };
}

/** The case that shows this finding, if a case has. */
export function caseOf(finding: Finding | undefined, source: FactSource): FailedCase | undefined {
  if (finding === undefined) return undefined;
  const notes = factsOf(source).notes('failed-case');
  const own = notes.filter(({ value }) => value.checker === finding.check.checker);
  const note =
    own.find(({ time }) => time === finding.anomaly?.time) ??
    own[0] ??
    notes.find(({ value }) => value.checker === undefined);
  return note?.value;
}

/** The case of the finding that heads a result. */
export const failedCaseOf = (
  checks: readonly CheckResult[],
  source: FactSource,
): FailedCase | undefined => caseOf(violationsIn(checks)[0], source);

/** The names of all findings of `atomic`, if there are several. */
export function atomicAdvice(source: FactSource): string[] {
  const names = atomicGroupsOf(source).map(([{ atomic }]) => `'${atomic.name}'`);
  if (names.length < 2) return [];
  return [
    `\`atomic\` has ${names.length} findings, each with its case in the report: ${names.join(', ')}`,
  ];
}

function totalsOf({ kinds }: CaseCoverage): { readonly ran: number; readonly known: number } {
  const sum = (what: 'ran' | 'known'): number =>
    Object.values(kinds).reduce((all, one) => all + one[what], 0);
  return { ran: sum('ran'), known: sum('known') };
}

/** Such as `212 of 212 cases at 31 steps`. */
export function coverageText(source: FactSource): string | undefined {
  const coverage = coverageOf(source);
  if (coverage === undefined) return undefined;
  const { ran, known } = totalsOf(coverage);
  return `${formatCount(ran)} of ${counted(known, 'case')} at ${counted(coverage.steps, 'step')}`;
}

/** For a pass: what the cases have left out. */
export function coverageNotes(source: FactSource): string[] {
  const { kinds = {}, unreached = [], gaps = [] } = coverageOf(source) ?? {};
  const listed = (texts: readonly string[]): string => {
    const more = texts.length > LISTED_MAX ? `; and ${texts.length - LISTED_MAX} more` : '';
    return `${texts.slice(0, LISTED_MAX).join('; ')}${more}`;
  };
  const left = Object.entries(kinds).flatMap(([kind, { ran, known }]) =>
    ran < known ? counted(known - ran, `${kind} case`) : [],
  );
  return [
    ...(left.length === 0
      ? []
      : [`no time for ${left.join(', ')}. To run them, raise --time-limit`]),
    ...(unreached.length === 0 ? [] : [`no case reached these steps again: ${listed(unreached)}`]),
    ...(gaps.length === 0 ? [] : [`the cases did not try ${listed(gaps)}`]),
  ];
}
