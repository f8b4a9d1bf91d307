/** Reads the lines that `umpire/assert` or one of Antithesis' SDKs has written. */
import { shortened } from '../../base/plain-text.ts';
import { field, textField } from '../../checker/report.ts';
import { fieldsOfLine, fieldText } from './json-line.ts';

export interface Assertion {
  /**
   * `broken` is a false `always`, or an `unreachable` that has run. `open` is a goal that is not reached so far. `held` is a true
   * `always`, or a goal that is reached. Of an `unreadable` line, `message` has the text. `cut` and `overwritten` say that a file
   * may lack lines, and `message` says why.
   */
  readonly state: 'broken' | 'held' | 'open' | 'unreadable' | 'cut' | 'overwritten';
  /** `thrown` is the error of an assertion library in an operation. */
  readonly kind: 'always' | 'unreachable' | 'goal' | 'thrown';
  readonly message: string;
  /** The service or client, if it is not a node. */
  readonly source?: string;
  /** These are only kept for a broken one. `place` is `file:line`. */
  readonly place?: string;
  readonly details?: string;
  /** Of a thrown assertion: the index of the operation's invocation in the history. */
  readonly entry?: number;
}

export const ASSERTION_MARK = '{"antithesis_assert"';

/** The start of a record of any kind. Inside of another record, an object follows a colon, a comma or a bracket. */
const RECORD_START = /(?<![:,[] ?)(?=\{"antithesis_)/;
const TEXT_MAX = 1000;

/** Threads may write their records before their line breaks, so one line can have several. */
export const recordsIn = (line: string): string[] =>
  line.split(RECORD_START).map((record) => record.trim());

/** The assertions in a line of output. The harness may have put `NAME: ` in front. */
export function assertionsIn(line: string): Assertion[] {
  const start = line.indexOf(ASSERTION_MARK);
  if (start < 0) return [];
  const source = /^([\w .#-]+): $/.exec(line.slice(0, start))?.[1];
  return recordsIn(line.slice(start))
    .flatMap((record) => assertionOf(record) ?? [])
    .map((one) => (source === undefined ? one : { ...one, source }));
}

/**
 * Undefined for other records, and for declarations that require nothing. `language` is the one that the SDK has named.
 * Each member is parsed by itself, because `details` need not be JSON: C++ writes `nan`, and Python `NaN`.
 */
export function assertionOf(record: string, language?: string): Assertion | undefined {
  const outer = membersOf(record);
  if (outer !== undefined && !outer.has('"antithesis_assert"')) return undefined;
  const members = membersOf(outer?.get('"antithesis_assert"') ?? '');
  const textOf = (name: string): string => members?.get(`"${name}"`) ?? 'null';
  const [type, text, isHit, mustHit] = ['assert_type', 'message', 'hit', 'must_hit'].map((name) =>
    parsed(textOf(name)),
  );
  const isKnown = type === 'always' || type === 'sometimes' || type === 'reachability';
  if (!isKnown || typeof text !== 'string' || typeof isHit !== 'boolean')
    return { state: 'unreadable', kind: 'always', message: shortened(record, 200) };
  const [isRequired, isTrue] = [mustHit === true, isTruthy(textOf('condition'), language)];
  const message = shortened(text, TEXT_MAX);
  if (!isHit) return isRequired ? { state: 'open', kind: 'goal', message } : undefined;
  if (type === 'sometimes') return { state: isTrue ? 'held' : 'open', kind: 'goal', message };
  if (type === 'reachability' && isRequired) return { state: 'held', kind: 'goal', message };
  if (type === 'always' && isTrue) return { state: 'held', kind: 'always', message };
  const location = parsed(textOf('location'));
  const file = textField(location, 'file');
  const given = textOf('details');
  const details = fieldText((given.length <= TEXT_MAX ? parsed(given) : undefined) ?? given);
  return {
    ...{ state: 'broken', kind: type === 'always' ? type : 'unreachable', message },
    ...(file && { place: `${file}:${field(location, 'begin_line')}` }),
    ...(details !== '{}' && details !== 'null' && { details: shortened(details, TEXT_MAX) }),
  };
}

const parsed = (json: string): unknown => fieldsOfLine(`{"value":${json}}`)?.value;

/** The SDKs of Python and JavaScript write a condition as it was given. Only in JavaScript an empty list or object is true. */
function isTruthy(json: string, language: string | undefined): boolean {
  if (json === '[]' || json === '{}') return language === 'JavaScript';
  return !['false', 'null', '""'].includes(json) && Number(json) !== 0;
}

/** The texts of the members of an object, by their quoted names. Undefined if the text is not one whole object. */
export function membersOf(text: string): Map<string, string> | undefined {
  if (!text.startsWith('{')) return undefined;
  const members = new Map<string, string>();
  let [depth, from, colon, isQuoted] = [0, 1, 0, false];
  for (let at = 0; at < text.length; at++) {
    const sign = text[at];
    if (sign === '"') isQuoted = !isQuoted;
    else if (isQuoted) at += sign === '\\' ? 1 : 0;
    else if (sign === '{' || sign === '[') depth++;
    else if (depth > 1) depth -= sign === '}' || sign === ']' ? 1 : 0;
    else if (sign === ':') colon = at;
    else if (sign === ',' || sign === '}') {
      members.set(text.slice(from, colon).trim(), text.slice(colon + 1, at).trim());
      if (sign === '}') return at === text.length - 1 ? members : undefined;
      from = at + 1;
    }
  }
  return undefined;
}

/** `always("it is sorted") is false (app.mjs:12): {"list":[2,1]}`, with `where` in front of the line. */
export function describeBroken(broken: Assertion, where = ''): string {
  return brokenClauses(broken, where).join('');
}

/** The assertion and where it broke, its line of source, and its details. A clause that is not known is empty. */
export function brokenClauses(
  { kind, message, place, details }: Assertion,
  where: string,
): string[] {
  const quoted = JSON.stringify(message);
  const what =
    kind === 'thrown'
      ? `the assertion ${quoted} failed`
      : `${kind}(${quoted}) ${kind === 'always' ? 'is false' : 'is reached'}`;
  const line = place === undefined ? '' : ` (${place.replace(/.*[\\/]/, '')})`;
  return [`${what}${where}`, line, details === undefined ? '' : `: ${details}`];
}
