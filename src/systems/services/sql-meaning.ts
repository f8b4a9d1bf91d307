/** What the text of an SQL statement shows, in any dialect. */
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';

/** These statements change no data, unless they have a sign of a write or call a function. */
const READ =
  /^(select|with|values|table|show|set|reset|begin|start|rollback|discard|deallocate|(un)?listen|$)/i;
const SIGN_OF_WRITE = /\b(insert|update|delete|merge|into|prepared)\b|;|--|\/\*/i;
/** The name in front of each opening parenthesis. */
const CALLED = /(?<![\w$".\P{ASCII}])[\w$".\P{ASCII}]+(?=\s*\()/gu;
const CALLS_NO_WRITE =
  /^(select|from|join|where|and|or|not|in|on|as|by|any|all|exists|values|over|filter|using|array|cast|coalesce|count|sum|min|max|avg|now|lower|upper|(array|jsonb?|string)_agg)$/i;

export function isCertainlyRead(sql: string): boolean {
  const bare = sql
    .replace(/^(\s|--.*\n|\/\*[^*/]*\*\/)*/, '')
    .trimEnd()
    .replace(/;$/, '');
  const called = bare.match(CALLED) ?? [];
  return (
    READ.test(bare) && !SIGN_OF_WRITE.test(bare) && called.every((one) => CALLS_NO_WRITE.test(one))
  );
}

const CONTROL =
  /^(begin|start|set|show|reset|rollback|savepoint|release|discard|deallocate|(un)?listen)\b[^;]*;?$|^;?$/i;
/** The same as `SET`. Some drivers send it on each new connection. */
const SETTING = /^select (pg_catalog\.)?set_config\([^();]*\);?$/i;
const COMMIT = /^(commit|end)\b/i;
/** Its length depends on the data. */
const LIST = /\?(?:::\w+)?(?:, ?\?(?:::\w+)?)+/g;
const ROWS = /\(\?\)(?:, ?\(\?\))+/g;
const TABLE =
  /\b(?:from|join|into|(?<!(?:for|do|key) )update) (?:only |ignore |low_priority )*(?:["`]?\w+["`]?\.)?["`]?(\w+)/gi;

/**
 * `bare` is the statement with `?` for each value, and `sql` is the form that shows whether it only reads. A statement that names no
 * table, such as the call of a function, may touch any data.
 */
export function sqlMeaningOf(bare: string, sql: string): CallMeaning {
  const name = bare.replace(LIST, '?').replace(ROWS, '(?)');
  if (CONTROL.test(name) || SETTING.test(name)) return { name, effect: 'control', data: [] };
  if (COMMIT.test(name)) return { name, effect: 'commit', data: [] };
  const tables = Array.from(name.matchAll(TABLE), ([, table = '']) => table.toLowerCase());
  if (isCertainlyRead(sql)) return { name, effect: 'read', data: tables };
  return { name, effect: 'write', data: tables.length === 0 ? undefined : tables };
}
