/** Reads a line that `umpire/assert` or one of Antithesis' SDKs has written. */
import { shortened } from '../../base/plain-text.ts';
import { field, textField } from '../../checker/doors/results.ts';
import { fieldsOfLine, fieldText } from './json-line.ts';

export interface Assertion {
  /**
   * `broken` is a false `always`, or an `unreachable` that has run. `open` is a goal that is not reached so far. `held` is a true
   * `always`, or a goal that is reached. Of an `unreadable` line, `message` has the text.
   */
  readonly state: 'broken' | 'held' | 'open' | 'unreadable';
  readonly kind: 'always' | 'unreachable' | 'goal';
  readonly message: string;
  /** The service or client, if it is not a node. */
  readonly source?: string;
  /** These are only kept for a broken one. `place` is `file:line`. */
  readonly place?: string;
  readonly details?: string;
}

export const ASSERTION_MARK = '{"antithesis_assert"';

/** Python writes these for numbers, although JSON does not have them. */
const NOT_JSON = /"(?:[^"\\]|\\.)*"|(NaN|-?Infinity)/g;
const TEXT_MAX = 1000;

/** Undefined for other lines, and for declarations that require nothing. The harness may have put `NAME: ` in front. */
export function assertionIn(line: string): Assertion | undefined {
  const start = line.indexOf(ASSERTION_MARK);
  if (start < 0) return undefined;
  const name = /^([\w .#-]+): $/.exec(line.slice(0, start))?.[1];
  const json = line.slice(start).replace(NOT_JSON, (all, word) => (word ? `"${word}"` : all));
  const given = fieldsOfLine(json)?.antithesis_assert;
  const [type, text] = ['assert_type', 'message'].map((one) => textField(given, one));
  const source = name === undefined ? {} : { source: name };
  if (text === undefined || !['always', 'sometimes', 'reachability'].includes(`${type}`))
    return { state: 'unreadable', kind: 'always', message: shortened(json, 200), ...source };
  const [isHit, isRequired, isTrue] = ['hit', 'must_hit', 'condition'].map(
    (one) => field(given, one) === true,
  );
  const common = { message: shortened(text, TEXT_MAX), ...source };
  if (!isHit) return isRequired ? { state: 'open', kind: 'goal', ...common } : undefined;
  if (type === 'sometimes') return { state: isTrue ? 'held' : 'open', kind: 'goal', ...common };
  if (type === 'reachability' && isRequired) return { state: 'held', kind: 'goal', ...common };
  if (type === 'always' && isTrue) return { state: 'held', kind: 'always', ...common };
  const location = field(given, 'location');
  const file = textField(location, 'file');
  const details = fieldText(field(given, 'details') ?? {});
  return {
    ...{ state: 'broken', kind: type === 'always' ? type : 'unreachable', ...common },
    ...(file && { place: `${file}:${field(location, 'begin_line')}` }),
    ...(details !== '{}' && { details: shortened(details, TEXT_MAX) }),
  };
}

/** `always("it is sorted") is false (app.mjs:12): {"list":[2,1]}`, with `where` in front of the line. */
export function describeBroken({ kind, message, place, details }: Assertion, where = ''): string {
  const what = `${kind}(${JSON.stringify(message)}) ${kind === 'always' ? 'is false' : 'is reached'}`;
  const line = place === undefined ? '' : ` (${place.replace(/.*[\\/]/, '')})`;
  return `${what}${where}${line}${details === undefined ? '' : `: ${details}`}`;
}
