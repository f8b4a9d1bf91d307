/** The terms in which models and checkers declare their operations, and the test of one operation. */
import type { Op } from '../history/columns.ts';
import { isSameValue, jsonText } from '../history/values.ts';

/** A kind of value. `words` describes it in the error message for a value of another kind. */
export interface Kind {
  readonly words: string;
  readonly has: (value: unknown) => boolean;
}

/** A kind of answer that depends on the request. */
export interface Relation {
  readonly words: string;
  readonly holds: (input: unknown, output: unknown) => boolean;
}

export interface Form {
  /**
   * `query`: the answer is judged. `update`: the answer only confirms the request. `aside`: the operation need not
   * ever succeed.
   */
  readonly role: 'query' | 'update' | 'aside';
  readonly asked?: Kind;
  readonly answered?: Kind;
  readonly agrees?: Relation;
  /** Holds in the files of other tools. A client library may confirm with anything, such as a revision. */
  readonly agreesInFiles?: Relation;
  /** True if a request holds its own answer. A history with such requests needs no values in its completions. */
  readonly holdsAnswer?: (input: unknown) => boolean;
  /** The keys within a request, if the model compares them as text. */
  readonly keysOf?: (input: unknown) => readonly (string | number)[];
}

export interface Vocabulary {
  /** Of the model or the checker. */
  readonly name: string;
  readonly forms: Readonly<Record<string, Form>>;
  /** The form of operations of any other name. */
  readonly otherwise?: Form;
}

export const isNothing = (value: unknown): value is null | undefined =>
  value === null || value === undefined;

export const isPair = (value: unknown): value is readonly [unknown, unknown] =>
  Array.isArray(value) && value.length === 2;

/** False also for a Map, whose content is not in its members. */
export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  Object.prototype.toString.call(value) === '[object Object]';

/** True if an answer says only that the request was done. */
export const confirms = (input: unknown, output: unknown): boolean =>
  isNothing(output) ||
  output === true ||
  output === 'ok' ||
  output === 'OK' ||
  isSameValue(input, output);

export const formOf = ({ forms, otherwise }: Vocabulary, f: string): Form | undefined =>
  Object.hasOwn(forms, f) ? forms[f] : otherwise;

export const unknownOperation = ({ name, forms }: Vocabulary, f: string): string =>
  `the ${name} model has no operation ${f}; it has ${Object.keys(forms).join(', ')}`;

const MOST_SHOWN = 120;

function shown(value: unknown): string {
  if (value === undefined) return 'nothing';
  if (typeof value === 'number') return String(value);
  if (value instanceof Set || value instanceof Map) return `a ${value.constructor.name}`;
  const text = jsonText(value);
  return text.length > MOST_SHOWN ? `${text.slice(0, MOST_SHOWN)}…` : text;
}

/** Why a request or an answer is not of its kind; undefined if it is. */
export function wrongKind(
  name: string,
  f: string,
  verb: 'takes' | 'returns',
  kind: Kind | undefined,
  value: unknown,
): string | undefined {
  if (kind === undefined || kind.has(value)) return undefined;
  return `${f} of a ${name} ${verb} ${kind.words}, not ${shown(value)}`;
}

/** Why the answer of a successful operation does not fit; undefined if it fits. */
export function wrongAnswer(
  name: string,
  { answered, agrees, agreesInFiles }: Form,
  { f, input, output }: Op,
  isFile: boolean,
): string | undefined {
  const wrong = wrongKind(name, f, 'returns', answered, output);
  if (wrong !== undefined) return wrong;
  let broken: Relation | undefined;
  if (agrees?.holds(input, output) === false) broken = agrees;
  else if (isFile && agreesInFiles?.holds(input, output) === false) broken = agreesInFiles;
  if (broken === undefined) return undefined;
  const request = isNothing(input) ? f : `${f} ${shown(input)}`;
  return `${request} of a ${name} returns ${shown(output)}, but ${broken.words}`;
}
