/** The last screen of a command: the verdicts, the failures by property, and the paths and commands that lead on. */
import { join } from 'node:path';
import { counted, formatCount } from '../../../base/counted.ts';
import { indented } from '../../../base/plain-text.ts';
import { type FailureGroup, faultsOfGroup } from '../../../harness/judge/failure-groups.ts';
import { namingPlantedBugs } from '../../../harness/judge/planted-bugs.ts';
import { type Summary, verdictWords } from '../../../jobs/summary/summary.ts';

export const FOUND = '✓ FOUND';
export const MISSED = '✕ MISSED';

export interface SummaryStyle {
  /** Nothing is left to the report. */
  readonly isVerbose?: boolean | undefined;
  /** The first failure ends the job. */
  readonly failsFast?: boolean | undefined;
  /** These lines replace the verdict and its sentence. */
  readonly heading?: readonly string[] | undefined;
  /** The notes on a pass are left to the report. */
  readonly hidesNotes?: boolean | undefined;
  /** Says what the full job adds. It is shown after a pass. */
  readonly fullAdds?: string | undefined;
}

export function summaryText(summary: Summary, style: SummaryStyle = {}): string {
  const { failures = [], plantedBugs = [] } = summary;
  // The sentences of the claims would repeat a failure, or praise a server that has a planted bug.
  const areClaimsShort = style.isVerbose !== true && failures.length + plantedBugs.length > 0;
  const heading = style.heading ?? headingOf(summary, summary.counts.runs);
  const groups = failures.flatMap((group, index) =>
    groupLines(group, plantedBugs, index === 0 || style.isVerbose === true),
  );
  const paragraphs = [
    areClaimsShort ? [] : claimLines(summary),
    [...heading, ...reasonLines(summary, style)],
    groups,
    summary.verdict === 'pass' && style.fullAdds !== undefined ? [style.fullAdds] : [],
    [...(areClaimsShort ? shortClaims(summary, style) : []), ...closingLines(summary, style)],
  ];
  return paragraphs.flatMap((lines) => (lines.length === 0 ? [] : ['', ...lines])).join('\n');
}

type Judged = Pick<Summary, 'verdict' | 'sentence' | 'bareSentence' | 'plantedBugs' | 'failures'>;

/** With planted bugs a violation means that they were found, and a pass that they were missed. */
export function headingOf(judged: Judged, runs?: number): string[] {
  const { verdict, plantedBugs = [], failures = [] } = judged;
  const bare = judged.bareSentence ?? judged.sentence;
  if (verdict === 'pass' && plantedBugs.length > 0)
    return [`${MISSED}  ${indented(namingPlantedBugs({ verdict, sentence: bare }, plantedBugs))}`];
  const isFound = verdict === 'violation' && plantedBugs.length > 0;
  const failed = failures.reduce((sum, { count }) => sum + count, 0);
  const share =
    runs === undefined
      ? counted(failed, 'run')
      : `${formatCount(failed)} of ${counted(runs, 'run')}`;
  const own = isFound ? bare : judged.sentence;
  const sentence = failures.some((group) => group.verdict === verdict)
    ? `${share} did not pass.`
    : own;
  const bugs = `The planted bug${plantedBugs.length === 1 ? '' : 's'} ${plantedBugs.join(', ')}`;
  return [
    ...(isFound ? [`${FOUND}  ${bugs}`] : []),
    `${verdictWords[verdict]}  ${indented(sentence)}`,
  ];
}

function groupLines(group: FailureGroup, bugs: readonly string[], hasNeeds: boolean): string[] {
  const { verdict, property, statement, count, command } = group;
  // The heading has named the bugs that were found.
  const isFound = bugs.length > 0 && statement !== undefined;
  const sentence = isFound ? `${property}: ${statement}` : group.sentence;
  const others = (group.violated ?? []).slice(1).map((line) => `also broken: ${line}`);
  const [mark] = verdictWords[verdict];
  return [
    `${mark} ${counted(count, 'run')}  ${indented(sentence)}`,
    `  ${command}`,
    ...[group.detail ?? [], hasNeeds ? faultsOfGroup(group) : [], others]
      .flat()
      .map((text) => `  · ${indented(text)}`),
  ];
}

function reasonLines(summary: Summary, { isVerbose, hidesNotes }: SummaryStyle): string[] {
  const { verdict, sentence, reasons, remarks = reasons } = summary;
  const lines = remarks
    .filter((reason) => !sentence.includes(reason))
    .map((reason) => `  · ${indented(reason)}`);
  if (isVerbose === true) return lines;
  if (verdict === 'pass' && hidesNotes === true) return [];
  // The later findings of a violation mostly follow from the first ones. The row `broken` has the headline of each.
  const shown = verdict === 'violation' ? 4 : 5;
  if (lines.length <= shown) return lines;
  return [
    ...lines.slice(0, shown),
    `  · … and ${formatCount(lines.length - shown)} more, in the report`,
  ];
}

function claimLines({ claims = [], lockstep, searches }: Summary): string[] {
  return claims
    .concat(lockstep ?? [], searches ?? [])
    .map(
      ({ verdict, title, sentence }) => `${verdictWords[verdict]}  ${title}: ${indented(sentence)}`,
    );
}

/** A job that has stopped at its first failure has not tried the claims that still stand. */
function shortClaims({ claims = [], failures = [] }: Summary, style: SummaryStyle): string[] {
  const hasStopped = style.failsFast === true && failures.length > 0;
  const shown = claims
    .filter(({ verdict }) => !hasStopped || verdict === 'violation')
    .map(({ title, verdict }) => `${title}: ${verdict.replace('-', ' ')}`);
  return shown.length === 0 ? [] : [`claims  ${shown.join(' · ')}`];
}

function closingLines(summary: Summary, { isVerbose = false }: SummaryStyle): string[] {
  const { verdict, reached = {}, needs = [], failures = [], paths } = summary;
  const goals = Object.entries(verdict !== 'violation' || isVerbose ? reached : {});
  const next = summary.next.filter((one) => failures.every(({ command }) => command !== one));
  const logs = [
    ...(paths.logs ? [join(paths.logs, '*', 'server.log')] : []),
    ...(paths.services ? [join(paths.services, '*.log')] : []),
  ];
  const rows = {
    models: isVerbose || failures.length === 0 ? [] : summary.lockstep?.sentence,
    reached: goals.map(([name, count]) => `${formatCount(count)} × ${name}`),
    broken: summary.violated,
    needs,
    case: summary.case,
    queries: summary.queries,
    source: summary.sources,
    version: summary.serverVersion,
    ...{ report: paths.report, shrunk: paths.shrunk, logs, data: paths.data },
    open: summary.openCommands,
    debug: summary.debugCommand,
    test:
      summary.regressionTest ??
      (paths.regression && `${paths.regression}  # Copy it to test/regressions.`),
    next: isVerbose ? next : next.slice(0, failures.length > 0 ? 1 : 3),
  };
  return Object.entries(rows).flatMap(([label, values = []]) =>
    [values].flat().map((value, index) => `${(index === 0 ? label : '').padEnd(7)} ${value}`),
  );
}
