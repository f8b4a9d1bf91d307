/** Prints the verdict of a command and its JSON line. */
import { join } from 'node:path';
import { indented } from '../../../base/plain-text.ts';
import { type Summary, verdictWords as words } from '../../../pipeline/summary.ts';
import type { Shell } from '../shell.ts';
import { reportToGitHub } from './github.ts';

const REASONS_SHOWN_MAX = 5;

export function printSummary(shell: Shell, summary: Summary): number {
  shell.progress.done();
  const { verdict, sentence, reasons, remarks = reasons, failures = [], paths, next } = summary;
  // The sentence ends with the first reason.
  const others = remarks.filter((reason) => !sentence.endsWith(reason));
  const lines = ['', `${words[verdict]}  ${indented(sentence)}`];
  for (const { count, sentence: first, command, shrunk } of failures) {
    lines.push(`  ${count} × ${indented(first)}`, `    ${command}`);
    for (const need of shrunk?.needs ?? []) lines.push(`    ${need}`);
  }
  for (const reason of others.slice(0, REASONS_SHOWN_MAX)) lines.push(`  · ${indented(reason)}`);
  if (others.length > REASONS_SHOWN_MAX) {
    lines.push(`  · … and ${others.length - REASONS_SHOWN_MAX} more, in the report`);
  }
  lines.push('');
  for (const [index, [name, count]] of Object.entries(summary.reached ?? {}).entries()) {
    lines.push(`${index === 0 ? 'reached' : '       '} ${count} × ${name}`);
  }
  for (const [index, need] of (summary.needs ?? []).entries()) {
    lines.push(`${index === 0 ? 'needs  ' : '       '} ${need}`);
  }
  if (paths.report !== undefined) lines.push(`report  ${paths.report}`);
  if (paths.shrunk !== undefined) lines.push(`shrunk  ${paths.shrunk}`);
  if (paths.logs !== undefined) lines.push(`logs    ${join(paths.logs, '*', 'server.log')}`);
  if (paths.data !== undefined) lines.push(`data    ${paths.data}`);
  if (paths.regression !== undefined) lines.push(`test    ${paths.regression}`);
  for (const [index, command] of next.slice(0, 3).entries()) {
    lines.push(`${index === 0 ? 'next' : '    '}    ${command}`);
  }
  for (const [index, claim] of (summary.claims ?? []).entries()) {
    if (index === 0) lines.push('');
    lines.push(`${words[claim.verdict]}  ${claim.title}: ${claim.sentence}`);
  }
  if (verdict !== 'pass' && summary.claims?.every((claim) => claim.verdict !== verdict) === true) {
    lines.push(
      `${words[verdict]}  This is the verdict of all runs together, for the reason above.`,
    );
  }
  shell.print(lines.join('\n'));
  reportToGitHub(summary);
  const { next: _, ...rest } = summary;
  shell.printJson(rest);
  return summary.exitCode;
}
