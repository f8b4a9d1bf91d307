/** Runs a script of SQL as the program `mysql` does. */
import { messageOf } from '../../base/thrown.ts';
import { errorNumberOf, type Session } from './mysql-session.ts';
import { linesIn, type SqlStatement } from './sql-statements.ts';

/** A comment that begins with `!` or `M!` is code for some versions of the server. */
const BLANK = /\s+|#.*|--(?=\s|$).*|\/\*(?!M?!)[\s\S]*?\*\//y;
const TOKEN = /'(?:[^'\\]|\\[\s\S])*'|"(?:[^"\\]|\\[\s\S])*"|`[^`]*`|[\s\S]/y;
const DELIMITER = /delimiter[ \t]+(\S+).*/iy;
/** The server has skipped a statement that is meant for other versions. */
const EMPTY_STATEMENT = 1065;

function matchAt(pattern: RegExp, text: string, at: number): RegExpExecArray | null {
  pattern.lastIndex = at;
  return pattern.exec(text);
}

export function splitScript(script: string): SqlStatement[] {
  const statements: SqlStatement[] = [];
  let delimiter = ';';
  let line = 1;
  let open: { readonly at: number; readonly line: number } | undefined;
  for (let at = 0; at < script.length;) {
    const command = open === undefined ? matchAt(DELIMITER, script, at) : null;
    delimiter = command?.[1] ?? delimiter;
    let token = (command ?? matchAt(BLANK, script, at))?.[0];
    if (token === undefined && script.startsWith(delimiter, at)) {
      if (open !== undefined) statements.push({ text: script.slice(open.at, at), line: open.line });
      open = undefined;
      token = delimiter;
    } else if (token === undefined) {
      open ??= { at, line };
      token = matchAt(TOKEN, script, at)?.[0] as string;
    }
    at += token.length;
    line += linesIn(token);
  }
  if (open !== undefined) statements.push({ text: script.slice(open.at), line: open.line });
  return statements;
}

/** Rejects with the first error, and its line. */
export async function runScript(session: Session, script: string): Promise<void> {
  for (const { text, line } of splitScript(script)) {
    await session.results(text).catch((cause: unknown) => {
      if (errorNumberOf(cause) !== EMPTY_STATEMENT)
        throw new Error(`at line ${line}: ${messageOf(cause)}`, { cause });
    });
  }
}
