/**
 * Lets a line of shell notice that one of its background commands has failed, as in `worker & exec server`. Nothing else can: the
 * shell has replaced itself by then, and only a parent learns how its child has ended.
 */

const FAILED = 'a background command of its shell exited with code';
/** The node ends with its child, as the processes of one service do under a supervisor. */
const ON_FAILURE = ` || { echo "${FAILED} $?" >&2; kill -KILL $$; } &`;

/** The operator `&`, and all in which that character has another meaning: quotes, escapes, arithmetic, comments and other operators. */
const TOKEN =
  /'[^']*'|"(?:\\.|[^"\\])*"|\\.|\$\(\(.*?\)\)|\$\{[^}]*\}|(?<=^|\s)#[^\n]*|&&|[<>|;]&|&>|&/gs;

/** A line that uses `$!` looks after its children itself. One with a here-document is left alone, because that may contain anything. */
export function reportingChildren(line: string): string {
  if (line.includes('$!') || line.includes('<<')) return line;
  return line.replace(TOKEN, (token) => (token === '&' ? ON_FAILURE : token));
}

export const reportsFailedChild = (line: string): boolean => line.startsWith(FAILED);
