/** Prints the verdict of a command and its JSON line. */
import { ExitCode } from '../../../harness/interfaces/result.ts';
import type { Summary } from '../../../jobs/summary/summary.ts';
import type { Shell } from '../shell.ts';
import { reportToGitHub } from './github.ts';
import { type SummaryStyle, summaryText } from './summary-text.ts';

export function printSummary(shell: Shell, summary: Summary, style: SummaryStyle = {}): number {
  const { verbose: isVerbose, failFast: failsFast } = shell.options;
  shell.print(summaryText(summary, { isVerbose, failsFast, ...style }));
  reportToGitHub(summary);
  // A pass with planted bugs has missed them.
  const isMissed = summary.exitCode === ExitCode.pass && (summary.plantedBugs?.length ?? 0) > 0;
  const exitCode = isMissed ? ExitCode['not-exercised'] : summary.exitCode;
  const { next: _, ...rest } = summary;
  shell.printJson({ ...rest, exitCode });
  return exitCode;
}
