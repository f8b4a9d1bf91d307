/**
 * Reports a run to GitHub Actions: a failure becomes an annotation with the commands that repeat it, and the
 * Markdown summary goes to the job's page. Does nothing elsewhere.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { plainLines } from '../../../base/plain-text.ts';
import type { Summary } from '../../../pipeline/summary.ts';

/** `::error title=…::…`, as workflow commands want it: one line, percent-encoded. */
export function annotationOf({ verdict, sentence, next }: Summary): string {
  const escape = (text: string): string =>
    plainLines(text.replaceAll('%', '%25').replaceAll('\r', '%0D')).replaceAll('\n', '%0A');
  return `::error title=umpire ${verdict}::${escape([sentence, ...next].join('\n'))}`;
}

export function reportToGitHub(
  summary: Summary,
  environment: NodeJS.ProcessEnv = process.env,
): void {
  if (environment.GITHUB_ACTIONS !== 'true') return;
  if (summary.verdict !== 'pass') process.stderr.write(`${annotationOf(summary)}\n`);
  const markdown = join(summary.paths.directory ?? '', 'summary.md');
  const page = environment.GITHUB_STEP_SUMMARY;
  if (page !== undefined && existsSync(markdown)) appendFileSync(page, readFileSync(markdown));
}
