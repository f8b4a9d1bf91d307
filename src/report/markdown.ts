/** `summary.md`: what a pull request comment or a CI job summary shows. */

import { markdownTable } from 'markdown-table';
import { counted, formatCount } from '../base/counted.ts';
import type { NodeWord } from '../base/node-word.ts';
import { plainLines } from '../base/plain-text.ts';
import { sentenceCase } from '../checker/report.ts';
import { verdicts } from '../checker/verdict.ts';
import type { RunResult, Verdict } from '../harness/interfaces/result.ts';
import { type FailureGroup, faultsOfGroup } from '../harness/judge/failure-groups.ts';
import { searchNameOf } from '../harness/judge/search.ts';
import { describeLikelihood } from '../harness/shrink/likelihood.ts';
import { describeShrunkRun, SHRUNK_REPORT } from './failure.ts';
import type { PortfolioReportInput } from './input.ts';
import { missingStep } from './junit.ts';
import { verdictTitle, verdictWord } from './verdict-badge.ts';

const signs: Readonly<Record<Verdict, string>> = {
  pass: '✅',
  violation: '❌',
  unknown: '❔',
  'not-exercised': '⭕',
  'harness-error': '⚠️',
};

/** GitHub cuts comments at 65 536 characters. */
const TEXT_MAX = 60_000;

function title(verdict: Verdict, sentence: string, word = verdictWord[verdict]): string {
  return `## ${signs[verdict]} ${word}\n\n${escape(sentence)}\n`;
}

function escape(text: string): string {
  return (
    plainLines(text.replaceAll('\n', ' ').trimStart())
      .replace(/[\\`*_[\]<>|#&~$]/g, '\\$&')
      // The markers of lists and rules count only at the start of a line.
      .replace(/^[-+=]/, '\\$&')
      .replace(/^(\d+)([.)] )/, '$1\\$2')
  );
}

const code = (text: string): string => (/^\w+$/.test(text) ? `\`${text}\`` : escape(text));

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return markdownTable([head, ...rows], { alignDelimiters: false });
}

function bounded(text: string): string {
  if (text.length <= TEXT_MAX) return text;
  return `${text.slice(0, TEXT_MAX)}\n\n… cut here; the report has the rest.\n`;
}

function commands(replay: readonly string[], language = 'sh'): string {
  if (replay.length === 0) return '';
  const text = plainLines(replay.join('\n'));
  let fence = '```';
  while (text.includes(fence)) fence += '`';
  return `\n${fence}${language}\n${text}\n${fence}\n`;
}

/** The lines after one that ends with a colon are code. */
function bullet(text: string): string {
  const [first = '', ...rest] = text.split('\n');
  return first.endsWith(':') && rest.length > 0
    ? `* ${escape(first)}\n${commands(rest, '')}`
    : `* ${escape(text)}`;
}

export function renderMarkdown(result: RunResult, word: NodeWord, shrunk?: RunResult): string {
  const parts = [title(result.verdict, result.sentence, verdictTitle(result))];
  if (shrunk !== undefined)
    parts.push(
      `The shrunk run (\`${SHRUNK_REPORT}\`) ${escape(describeShrunkRun(shrunk, word))}`,
      '',
    );
  const others = result.reasons.filter((reason) => !result.sentence.endsWith(reason));
  const reasons = [...others, ...describeLikelihood(result, word)];
  if (reasons.length > 0) parts.push(reasons.map(bullet).join('\n'), '');
  const subject =
    searchNameOf(result) ??
    `${counted(result.nodes, word)}, faults ${result.nemesis.join(', ') || 'none'}`;
  parts.push(
    `${escape(result.workload)} in ${result.world}, ${escape(subject)}, seed ${code(result.seed)}, plan ${code(result.planHash)}`,
    '',
    table(
      ['Checker', 'Verdict', 'What it checked', 'Summary'],
      result.checks.map((check) => [
        escape(check.checker),
        `${signs[check.verdict]} ${verdictWord[check.verdict]}`,
        `${escape(String(check.items))}: ${formatCount(check.looked)}`,
        escape(check.summary),
      ]),
    ),
    '',
  );
  if (result.faults.length > 0) {
    parts.push(
      table(
        ['Fault', sentenceCase(`${word}s`), 'State', 'Evidence'],
        result.faults.map((fault) => [
          escape(fault.kind),
          fault.nodes.join(', '),
          missingStep(fault) ?? 'verified and healed',
          escape(fault.evidence),
        ]),
      ),
      '',
    );
  }
  parts.push(...missedGoals(result), ...unavailableFaults(result), commands(result.replay));
  return bounded(`${parts.join('\n')}\n`);
}

/** Required goals come first. A violation stands without any goal, so it has no such list. */
function missedGoals({ verdict, goals }: RunResult): string[] {
  const missed = goals
    .filter(({ count }) => count === 0)
    .sort((a, b) => Number(b.isOwed) - Number(a.isOwed))
    .map(({ name, isOwed }) => `${escape(name)}${isOwed ? ' (required)' : ''}`);
  if (verdict === 'violation' || missed.length === 0) return [];
  return [`Goals not reached: ${missed.join(', ')}`, ''];
}

/** Faults with the same reason share a line. */
function unavailableFaults({ notInjected }: RunResult): string[] {
  const byReason = Map.groupBy(Object.entries(notInjected), ([, why]) => why);
  if (byReason.size === 0) return [];
  const lines = Array.from(byReason, ([why, faults]) =>
    bullet(`${faults.map(([name]) => name).join(', ')}: ${why}`),
  );
  return ['Faults that could not be injected:', '', ...lines];
}

/** Each list of a job is cut after this many items. */
const LISTED_MAX = 10;

function listed(items: readonly string[]): string[] {
  const rest = items.length - LISTED_MAX;
  const more = rest > 0 ? [`… and ${formatCount(rest)} more, in the report.`] : [];
  return [...items.slice(0, LISTED_MAX), ...more];
}

const bullets = (texts: readonly string[]): string => listed(texts).map(bullet).join('\n');

function groupSection(group: FailureGroup): string {
  const { verdict, property, count, sentence, detail = '', command, shrunk } = group;
  const heading = `### ${signs[verdict]} ${escape(property)}: ${counted(count, 'run')}`;
  const size = shrunk === undefined ? [] : [`Shrunk to ${shrunk.size}.`];
  const details = bullets([...size, ...faultsOfGroup(group)]);
  return paragraphs([heading, commands([command]), escape(sentence), escape(detail), details]);
}

function paragraphs(parts: readonly string[]): string {
  return `${parts
    .map((part) => part.trim())
    .filter((part) => part !== '')
    .join('\n\n')}\n`;
}

type Outcome = Pick<PortfolioReportInput, 'verdict' | 'sentence' | 'failures' | 'replay'>;

/** The groups of failed runs come first, each with its command. `details` are paragraphs of Markdown. */
export function renderVerdictMarkdown(
  { verdict, sentence, failures = [], replay }: Outcome,
  details: readonly string[] = [],
): string {
  const isSaid = failures.some((group) => sentence.startsWith(group.sentence));
  const others = replay.filter((one) => !failures.some(({ command }) => command === one));
  const head = title(verdict, isSaid ? '' : sentence);
  return bounded(
    paragraphs([head, ...listed(failures.map(groupSection)), ...details, commands(others)]),
  );
}

export function renderPortfolioMarkdown(input: PortfolioReportInput): string {
  const { claims = [], job, reasons, rows, selfCheck } = input;
  const claimRows = claims
    .concat(job?.lockstep ?? [], job?.searches ?? [])
    .map(({ title: name, verdict, sentence }) => [
      escape(name),
      `${signs[verdict]} ${verdictWord[verdict]}`,
      escape(sentence),
    ]);
  const worlds = [...new Set(rows.map(({ result }) => result.world))].map((world) => {
    const own = rows.filter(({ result }) => result.world === world);
    const counts = verdicts
      .map((verdict) => [verdict, own.filter(({ result }) => result.verdict === verdict)] as const)
      .filter(([, some]) => some.length > 0)
      .map(
        ([verdict, some]) =>
          `${signs[verdict]} ${formatCount(some.length)} × ${verdictWord[verdict]}`,
      );
    return `Runs in the ${world} world: ${counts.join(', ')}`;
  });
  const notes = job?.notes ?? [];
  const passed = selfCheck.filter((item) => item.passed).length;
  const checked =
    selfCheck.length > 0 ? [`Self-check: ${passed} of ${selfCheck.length} passed`] : [];
  return renderVerdictMarkdown(input, [
    claims.length > 0 ? table(['Claim', 'Verdict', 'Evidence'], claimRows) : '',
    bullets([...worlds, ...checked, ...reasons, ...notes]),
  ]);
}
