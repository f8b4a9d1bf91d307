/** Reads the commands of psql that a schema may contain. All others are refused by name. */
import { shortened } from '../../base/plain-text.ts';

export type PsqlCommand =
  /** An absent name stays as it was. */
  | { readonly name: 'connect'; readonly database?: string; readonly user?: string }
  | { readonly name: 'encoding' | 'restrict' | 'unrestrict'; readonly argument: string }
  /** `\set ON_ERROR_STOP on`. A schema always stops at its first error. */
  | { readonly name: 'stop-on-error' };

const ARGUMENT = /(?:"[^"]*"|'[^']*'|[^\s"'])+/g;
/** An argument without variables, shell commands, escapes or further commands. */
const PLAIN = /^(?:"[^"]*"|'[^'\\]*'|[^\s"'`:\\])+$/;

const unquoted = (word: string): string =>
  word.replace(/(["'])((?:\1\1|(?!\1).)*)\1/g, (_, quote, text) =>
    text.replaceAll(quote + quote, quote),
  );

function connectOf(given: readonly string[]): PsqlCommand | undefined {
  const words = given.slice(given[0] === '-reuse-previous=on' ? 1 : 0);
  const [database, user, ...address] = words
    .map((word) => word.replace(/;+$/, ''))
    .map((word) => (word === '-' ? '' : unquoted(word)));
  if (address.some((word) => word !== '')) return undefined;
  // pg_dump writes an unusual name as a connection string. Any other such string may name another server.
  const [, quoted, bare] =
    /^dbname=(?:'((?:[^'\\]|\\.)*)'|([^\s'\\]+))$/.exec(database ?? '') ?? [];
  const named = quoted?.replace(/\\(.)/g, '$1') ?? bare;
  if (named === undefined && /=|^postgres(ql)?:\/\//.test(database ?? '')) return undefined;
  return {
    name: 'connect',
    ...(database && { database: named ?? database }),
    ...(user && { user }),
  };
}

function commandOf(text: string): PsqlCommand | undefined {
  const [name, ...words] = text.slice(1).match(ARGUMENT) ?? [];
  const hasOpenQuote = text.slice(1).replace(ARGUMENT, '').trim() !== '';
  if (hasOpenQuote || !words.every((word) => PLAIN.test(word))) return undefined;
  if (name === 'c' || name === 'connect') return connectOf(words);
  if (
    name === 'set' &&
    /^ON_ERROR_STOP( (on|On|ON|true|TRUE|yes|1))?$/.test(words.map(unquoted).join(' '))
  )
    return { name: 'stop-on-error' };
  const hasArgument = name === 'encoding' || name === 'restrict' || name === 'unrestrict';
  return hasArgument && words.length === 1 ? { name, argument: unquoted(words.join()) } : undefined;
}

export function readPsqlCommand(text: string): PsqlCommand {
  const command = commandOf(text);
  if (command !== undefined) return command;
  throw new Error(
    `${shortened(text, 60)} is a command of psql that a schema does not support. Use SQL, or \\connect DATABASE [USER]`,
  );
}
