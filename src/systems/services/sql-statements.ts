/** Splits a script of SQL into statements, as psql does. */

export interface SqlStatement {
  /** A command of psql begins with a backslash. */
  readonly text: string;
  /** Counted from 1. */
  readonly line: number;
  /** The lines that follow `COPY … FROM stdin`. */
  readonly rows?: string;
}

const TOKEN = new RegExp(
  [
    /--.*|\/\*|\\.*/,
    /[eE]'(?:[^'\\]|\\[\s\S]|'')*'?|'[^']*'?|"[^"]*"?/,
    /\$(?!\d)([\w\x80-\uffff]*)\$[\s\S]*?(?:\$\1\$|$)/,
    /[\w\x80-\uffff][\w$\x80-\uffff]*|\s+|[\s\S]/,
  ]
    .map(({ source }) => source)
    .join('|'),
  'y',
);

/** Comments can be nested. */
function endOfComment(sql: string, start: number): number {
  const mark = /\/\*|\*\//g;
  mark.lastIndex = start + 2;
  for (let depth = 1; depth > 0;) {
    const [found] = mark.exec(sql) ?? [];
    if (found === undefined)
      throw new Error(`at line ${linesIn(sql.slice(0, start)) + 1}: a comment is not closed`);
    depth += found === '/*' ? 1 : -1;
  }
  return mark.lastIndex;
}

export const linesIn = (text: string): number => text.split('\n').length - 1;

export function splitSql(script: string): SqlStatement[] {
  const sql = script.replace(/^\ufeff/, '');
  const statements: SqlStatement[] = [];
  let [at, line] = [0, 1];
  const moveTo = (end: number): void => {
    line += linesIn(sql.slice(at, end));
    at = end;
  };
  let open: { at: number; line: number; last: string; depth: number } | undefined;
  while (at < sql.length) {
    TOKEN.lastIndex = at;
    const [token = ''] = TOKEN.exec(sql) ?? [];
    const isBlank = /^(\s|--|\/\*)/.test(token);
    if (token.startsWith('\\') && open !== undefined)
      throw new Error(
        `at line ${line}: ${token.split(/\s/)[0]} is a command of psql inside of a statement. End the statement with a semicolon instead`,
      );
    if (token.startsWith('\\')) statements.push({ text: token.trim(), line });
    else if (!isBlank) open ??= { at, line, last: '', depth: 0 };
    moveTo(token === '/*' ? endOfComment(sql, at) : at + token.length);
    if (open === undefined || isBlank) continue;
    const word = token.toLowerCase();
    // A semicolon does not end a statement inside of parentheses, or in the body of BEGIN ATOMIC … END.
    const isBody = word === 'atomic' && open.last === 'begin';
    if (word === '(' || isBody || (word === 'case' && open.depth > 0)) open.depth++;
    else if (word === ')' || word === 'end') open.depth = Math.max(0, open.depth - 1);
    open.last = word;
    if (word !== ';' || open.depth > 0) continue;
    const text = sql.slice(open.at, at);
    const hasRows = /^copy\b[\s\S]*\bfrom\s+stdin\b/i.test(text);
    const [all = '', rest = '', rows = ''] = hasRows
      ? (/^(.*)\r?\n([\s\S]*?)(?:(?<=\n)\\\.\r?(?=\n|$)|$)/.exec(sql.slice(at)) ?? [])
      : [];
    if (!/^\s*(--|$)/.test(rest))
      throw new Error(`at line ${line}: nothing may follow COPY … FROM stdin on its line`);
    statements.push({ text, line: open.line, ...(hasRows && { rows }) });
    moveTo(at + all.length);
    open = undefined;
  }
  return open === undefined
    ? statements
    : [...statements, { text: sql.slice(open.at), line: open.line }];
}
