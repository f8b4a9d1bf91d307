/** Prints the verdict of a command and its JSON line. */
import type { Summary } from '../../../jobs/doors/summary.ts';
import type { Shell } from '../shell.ts';
import { reportToGitHub } from './github.ts';
import { type SummaryStyle, summaryText } from './summary-text.ts';

export function printSummary(shell: Shell, summary: Summary, style: SummaryStyle = {}): number {
  const { verbose: isVerbose, failFast: failsFast } = shell.options;
  shell.print(summaryText(summary, { isVerbose, failsFast, ...style }));
  reportToGitHub(summary);
  const { next: _, ...rest } = summary;
  shell.printJson(rest);
  return summary.exitCode;
}
