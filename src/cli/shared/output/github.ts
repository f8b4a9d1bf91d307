/**
 * Reports to GitHub Actions. Each group of failures becomes an annotation with the command that repeats it, and the Markdown
 * summary goes to the job's page. It does nothing elsewhere.
 */
import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { counted } from '../../../base/counted.ts';
import { plainLines } from '../../../base/plain-text.ts';
import type { Summary } from '../../../jobs/summary/summary.ts';

/** A workflow command is one line, with percent-encoding. */
function annotation(title: string, lines: readonly string[]): string {
  const escape = (text: string): string =>
    plainLines(text.replaceAll('%', '%25').replaceAll('\r', '%0D')).replaceAll('\n', '%0A');
  const property = escape(title).replaceAll(':', '%3A').replaceAll(',', '%2C');
  return `::error title=${property}::${escape(lines.join('\n'))}`;
}

/** GitHub shows only so many errors of a step. */
const MOST_ANNOTATIONS = 10;

/** The last annotation that is shown also has the commands of all further groups. */
function groupAnnotations(failures: NonNullable<Summary['failures']>, most: number): string[] {
  const shown = failures.length > most ? most - 1 : most;
  const own = failures
    .slice(0, shown)
    .map(({ property, count, command, sentence }) =>
      annotation(`${property} (${counted(count, 'run')})`, [command, sentence]),
    );
  const further = failures.slice(shown).map(({ command, property }) => `${command}  # ${property}`);
  if (further.length === 0) return own;
  return [...own, annotation(`${further.length} more groups of failures`, further)];
}

/** The verdict itself gets an annotation if no group of failures explains it. */
export function annotationsOf({ verdict, sentence, next, failures = [] }: Summary): string[] {
  if (verdict === 'pass') return [];
  if (failures.some((group) => group.verdict === verdict))
    return groupAnnotations(failures, MOST_ANNOTATIONS);
  const groups = groupAnnotations(failures, MOST_ANNOTATIONS - 1);
  const command = next.find((one) => !failures.some((group) => group.command === one));
  return [annotation(`umpire ${verdict}`, [command ?? [], sentence].flat()), ...groups];
}

export function reportToGitHub(
  summary: Summary,
  environment: NodeJS.ProcessEnv = process.env,
): void {
  if (environment.GITHUB_ACTIONS !== 'true') return;
  for (const line of annotationsOf(summary)) process.stderr.write(`${line}\n`);
  // The result of `check` lies below the directory of its run.
  const { result, directory = '' } = summary.paths;
  const markdown = join(result === undefined ? directory : dirname(result), 'summary.md');
  const page = environment.GITHUB_STEP_SUMMARY;
  if (page && existsSync(markdown)) appendFileSync(page, readFileSync(markdown));
}
