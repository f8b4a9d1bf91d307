/** Finds the reason for the end of a program in its last lines of output. */
import { reportsFailedChild } from '../support/background-children.ts';
import { TracebackReader } from './python-traceback.ts';

/** The line of an error. Java and Node.js print its causes below it, and the last of them says most. */
const ERROR = /^\S*(error|exception|panic|fatal)\b/i;
const CAUSE = /^Caused by: |^\s*\[cause\]: |^ {2,}\w+: (?=\w*[Ee]rror: )/;
const WHY = /^\s+why:\s+/;
/** What a program tells its user to do next. */
const ADVICE = /^\s*((do|next|hint|help|tip|usage):|(try|see) |run ['"`])/i;
/** Servers print these below the error that keeps them from starting. */
const FAILED_START =
  /^gunicorn\.errors\.HaltServer: |^ERROR: +Application startup failed\.|\] Aborting$/;

/**
 * Returns the line that says most about the end of a program: its error, and not its stack or its advice. It looks at the last
 * `count` lines, without the frames of Python.
 */
export function lastWordOf(lines: readonly string[], count = Infinity): string {
  const reader = new TracebackReader();
  // An exception of Python may have any name, so only its position shows what it is.
  const exceptions = new Set<string>();
  const withoutFrames = lines.flatMap((line) => {
    if (reader.read(line)) return [];
    if (reader.ended !== undefined) exceptions.add(reader.ended.exception);
    return reader.ended?.exception ?? line;
  });
  const said = withoutFrames
    .filter((line) => !FAILED_START.test(line))
    .slice(-count)
    .filter((line) => !ADVICE.test(line));
  const at = said.findLastIndex(
    (line) => exceptions.has(line) || ERROR.test(line.replace(CAUSE, '')) || WHY.test(line),
  );
  const line = said[at] ?? said.findLast((one) => /\b(ERROR|FATAL|PANIC)\b/.test(one));
  if (line === undefined) return said.at(-1) ?? lines.at(-1) ?? 'none';
  if (!WHY.test(line)) return line.replace(CAUSE, '');
  // Umpire's programs print what happened, and the reason below it.
  return [said[at - 1], line.replace(WHY, '')].filter(Boolean).join(': ');
}

export interface ExitReason {
  readonly reason: string;
  readonly ending: string;
  readonly lastWords: string;
}

/** `exit code 1` or `signal SIGSEGV` */
export function processEnding(code: number | null, signal?: string | null): string {
  return typeof signal === 'string' ? `signal ${signal}` : `exit code ${code}`;
}

/** The other processes of a node may print so many lines before they are killed. */
const LINES_AFTER_CHILD = 20;

/** Explains an exit by how the program ended and by its last `count` lines of output. */
export function exitReason(ending: string, lines: readonly string[], count?: number): ExitReason {
  const child = lines.slice(-LINES_AFTER_CHILD).findLast(reportsFailedChild);
  if (ending === processEnding(null, 'SIGKILL') && child !== undefined)
    return exitReason(child, lines.slice(0, lines.lastIndexOf(child)), count);
  const lastWords = lastWordOf(lines, count);
  return { reason: `${ending}; last words: ${lastWords}`, ending, lastWords };
}

/** Broken invariant; anything that Node itself ends for. */
const CRASH_EXIT_CODE = 70;
const UNEXPECTED_EXIT_CODE = 1;

/** False if the process may have decided to stop. */
export function endsInCrash(code: number, signal: string | undefined): boolean {
  return signal !== undefined || code === CRASH_EXIT_CODE || code === UNEXPECTED_EXIT_CODE;
}
