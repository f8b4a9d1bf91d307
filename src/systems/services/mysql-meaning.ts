/** What the text of a statement of MySQL shows. */
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';
import { sqlMeaningOf } from './sql-meaning.ts';

/** A text that the head of a packet has cut off ends without its quote. */
const STRING = /(?:\b(?:_\w+ ?|[xbn]))?(?:'(?:[^'\\]|\\.?|'')*(?:'|$)|"(?:[^"\\]|\\.?|"")*(?:"|$))/;
const NUMBER = /(?<=[(,=<>] ?)-[\d.]+\b|(?<![\w$])(?:0x[\da-f]+|\d+(?:\.\d+)?(?:e[+-]?\d+)?)\b/;
/** Most drivers put the values into the text, so these words are values too. */
const WORD = /(?<=[(,=] ?)(?:null|true|false)\b/;
const COMMENT = /\/\*(?!M?!).*?\*\//;
const TOKEN = new RegExp(
  `(\`[^\`]*\`)|(${COMMENT.source})|${STRING.source}|${NUMBER.source}|${WORD.source}`,
  'gis',
);
/** The functions that drivers and ORMs call in their reads, beside those of standard SQL. */
const CALLS_NO_WRITE =
  /\b(if|ifnull|concat|concat_ws|group_concat|convert|convert_tz|date|database|schema|version|last_insert_id|found_rows|unix_timestamp|utc_timestamp|json_\w+|index) ?\(/gi;
const CONTROL = /^(use [^;]*|select @@[^;(]*);?$/i;

/** Comments are left out, because some have the id of a trace. */
function withoutValues(sql: string): string {
  const replaced = sql.replace(TOKEN, (_, name, comment) => name ?? (comment ? '' : '?'));
  return replaced.replace(/ {2,}/g, ' ').trim();
}

export function mysqlMeaningOf(sql: string): CallMeaning {
  const name = withoutValues(sql);
  if (CONTROL.test(name)) return { name, effect: 'control', data: [] };
  const standard = name.replaceAll('`', '"').replace(CALLS_NO_WRITE, 'cast(');
  return sqlMeaningOf(name, standard);
}

/** The number of parameters of a statement, until the server has told it. */
export const placeholdersIn = (sql: string): number => sql.replace(TOKEN, '').split('?').length - 1;
