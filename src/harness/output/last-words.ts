/** Finds the reason for the end of a program in its last lines of output. */

/** The line of an error. Java and Node.js print its causes below it, and the last of them says most. */
const ERROR = /^(Caused by: |\s*\[cause\]: )?\S*(error|exception|panic|fatal)\b/i;
const CAUSE = /^Caused by: |^\s*\[cause\]: /;
const WHY = /^\s+why:\s+/;
/** What a program tells its user to do next. */
const ADVICE = /^\s*((do|next|hint|help|tip|usage):|(try|see) |run ['"`])/i;

/** Returns the line that says most about the end of a program: its error, and not its stack or its advice. */
export function lastWordOf(lines: readonly string[]): string {
  const said = lines.filter((line) => !ADVICE.test(line));
  const at = said.findLastIndex((line) => ERROR.test(line) || WHY.test(line));
  const line = said[at] ?? said.findLast((one) => /\b(ERROR|FATAL|PANIC)\b/.test(one));
  if (line === undefined) return said.at(-1) ?? lines.at(-1) ?? 'none';
  if (!WHY.test(line)) return line.replace(CAUSE, '');
  // Umpire's programs print what happened, and the reason below it.
  return [said[at - 1], line.replace(WHY, '')].filter(Boolean).join(': ');
}
