/**
 * The requests and answers of each of our models and checkers. A misspelt operation would look like a violation, and
 * an answer of another form would be ignored. So both are reported as errors in the history.
 */
import { ownMember } from '../../base/own-member.ts';
import type { HistoryEvent } from '../history/builder.ts';
import { isNumber, isWhole } from '../history/numbers.ts';
import { isSameValue } from '../history/values.ts';
import {
  confirms,
  type Form,
  formOf,
  isNothing,
  isPair,
  isRecord,
  type Kind,
  type Relation,
  unknownOperation,
  type Vocabulary,
  wrongKind,
} from './forms.ts';
import type { Model } from './model.ts';
import {
  listTransaction,
  logForms,
  longForkForms,
  multiRegisterTransaction,
  registerTransaction,
} from './transaction-forms.ts';

export interface Misfit {
  readonly field: 'f' | 'value';
  readonly why: string;
}

const number: Kind = { words: 'a number', has: (value) => isNumber(value) && !Number.isNaN(value) };
const whole: Kind = { words: 'a whole number', has: isWhole };
const natural: Kind = {
  words: 'a natural number',
  has: (value) => isWhole(value) && value >= 0,
};
const text: Kind = { words: 'a string', has: (value) => typeof value === 'string' };
/** Clojure and Go write an empty list as null. */
const list: Kind = { words: 'a list', has: (value) => value === null || Array.isArray(value) };
const given: Kind = { words: 'a value', has: (value) => value !== undefined };
const truth: Kind = { words: 'true or false', has: (value) => typeof value === 'boolean' };
const balances: Kind = {
  words: '{account: balance}, with numbers as balances',
  has: (value) =>
    (isRecord(value) || Array.isArray(value)) &&
    Object.values(value).every((balance) => isNothing(balance) || isNumber(balance)),
};
const linked: Kind = { words: '{value, position, link}', has: isRecord };
const optional = ({ words, has }: Kind): Kind => ({
  words,
  has: (value) => isNothing(value) || has(value),
});

const SUCCESS_FLAGS = ['ok', 'success', 'succeeded', 'applied', 'acquired', 'swapped'];

/** True for the answers with which client libraries report that nothing happened. */
function isRefusal(output: unknown): boolean {
  if (typeof output === 'string') return /^(false|fail(ed|ure)?|error)$/i.test(output);
  if (typeof output !== 'object') return output === false;
  if (Array.isArray(output)) return output.at(-1) === false;
  return isRecord(output) && SUCCESS_FLAGS.some((flag) => output[flag] === false);
}

const AS_FAILURE = 'an operation that did not happen must end as fail';
const happened: Relation = {
  words: `ok means that it happened; ${AS_FAILURE}`,
  holds: (input, output) => input === output || !isRefusal(output) || isSameValue(input, output),
};
const confirmed: Relation = {
  words: `it must return the value of its request, true or nothing; ${AS_FAILURE}`,
  holds: confirms,
};
const notIndependent: Relation = {
  words:
    'it takes no value. The values seem to be [key, value]: read the history with the option independent',
  holds: (input, output) =>
    !(isPair(input) && input[1] === null && isPair(output) && isSameValue(input[0], output[0])),
};

const query = (answered?: Kind): Form => ({
  role: 'query',
  agrees: notIndependent,
  ...(answered === undefined ? {} : { answered }),
});
const update = (asked: Kind): Form => ({ role: 'update', asked, agrees: happened });
/** Jepsen takes the value of a write from its completion. So two values leave open which one was written. */
const write = (asked: Kind): Form => ({
  ...update(asked),
  agreesInFiles: {
    ...confirmed,
    holds: (input, output) => typeof input !== typeof output || confirms(input, output),
  },
});
/** A client library answers false if the element was in the set before. */
const insert: Form = { role: 'update', asked: given, agreesInFiles: happened };
const cas: Form = {
  role: 'update',
  asked: { words: '[from, to]', has: isPair },
  agrees: {
    ...happened,
    holds: (input, output) =>
      (input as readonly unknown[]).includes(output) ||
      (output !== 0 && happened.holds(input, output)),
  },
  agreesInFiles: {
    ...confirmed,
    holds: (input, output) => output === 1 || confirms(input, output),
  },
};
const lockStep: Form = {
  role: 'update',
  agrees: happened,
  agreesInFiles: { ...happened, holds: (input, output) => output !== 0 || input === 0 },
};

const membership: Relation = {
  words: 'it must return true, false or [element, true or false]',
  holds: (input, output) =>
    truth.has(output) || (isPair(output) && truth.has(output[1]) && isSameValue(output[0], input)),
};
const isChange = (input: unknown, output: unknown): boolean =>
  membership.holds(input, output) || confirms(input, output);
const change: Form = {
  role: 'update',
  asked: given,
  agrees: {
    ...membership,
    holds: (input, output) => !Array.isArray(output) || isChange(input, output),
  },
  agreesInFiles: { ...membership, holds: isChange },
};

const counter = { read: query(number), add: update(number), increment: query(number) };
const register = { read: query(), write: write(given) };
const lock = { acquire: lockStep, release: lockStep };
const aside: Form = { role: 'aside' };
const lookUp: Form = { ...aside, answered: { words: 'a list of addresses', has: Array.isArray } };

const declared = {
  register,
  'cas-register': { ...register, cas },
  'multi-register': { txn: multiRegisterTransaction },
  counter,
  sequence: { ...counter, generate: query(number) },
  queue: { enqueue: update(given), dequeue: query() },
  stack: { push: update(given), pop: query() },
  'priority-queue': { enqueue: update(number), dequeue: query(optional(number)) },
  set: {
    add: change,
    remove: change,
    contains: { role: 'query', asked: given, agrees: membership },
  },
  'grow-only-set': { add: insert, read: query(optional(list)) },
  kv: { get: query(optional(text)), put: write(text), append: update(text) },
  'append-list': { append: update(given), read: query(optional(list)) },
  mutex: lock,
  semaphore: { ...lock, 'try-acquire': query(optional(truth)) },
  'shared-lock': {
    'acquire-read': lockStep,
    'release-read': lockStep,
    'acquire-write': lockStep,
    'release-write': lockStep,
  },
  'fenced-lock': { acquire: query(number), release: update(number) },
  'list-append': { txn: listTransaction },
  'rw-register': { txn: registerTransaction },
  'set-full': { add: insert, read: query(list) },
  'total-queue': { enqueue: update(given), dequeue: query(), drain: query(list) },
  'unique-ids': { generate: query({ words: 'an id', has: (value) => !isNothing(value) }) },
  'long-fork': longForkForms,
  'g-counter': { read: query(optional(number)), add: update(natural) },
  'pn-counter': { read: query(optional(number)), add: update(whole) },
  'counter-bounds': { read: query(number), add: update(optional(number)) },
  bank: { read: query(balances), transfer: { role: 'update' } },
  causal: { 'read-init': query(linked), write: query(linked), read: query(linked) },
  'causal-reverse': { write: update(given), read: query(list) },
  kafka: logForms,
  registry: {
    register: aside,
    stay: aside,
    leave: aside,
    die: aside,
    'look-up': lookUp,
    'final-look-up': lookUp,
  },
} satisfies Record<string, Vocabulary['forms']>;

export type DeclaredName = keyof typeof declared;

/** `renamed`: the names that a history uses in place of the declared ones. */
export function vocabularyOf(
  name: DeclaredName,
  renamed: Readonly<Record<string, string | undefined>> = {},
): Vocabulary {
  const own: Vocabulary['forms'] = declared[name];
  const entries = Object.entries(own).map(([f, form]) => [renamed[f] ?? f, form] as const);
  const forms = Object.fromEntries(entries);
  // Where all operations are transactions, their names mean nothing.
  const otherwise = entries.length === 1 ? own.txn : undefined;
  return otherwise === undefined ? { name, forms } : { name, forms, otherwise };
}

const vocabularies: Readonly<Record<string, Vocabulary>> = Object.fromEntries(
  Object.keys(declared).map((name) => [name, vocabularyOf(name as DeclaredName)]),
);

/** By the function `step`, because a copy of a model with another `step` may have other operations. */
const ofModels = new WeakMap<object, Vocabulary | undefined>();

/** Marks a model as one of ours, whose operations are declared under its name. */
export function builtIn<State>(model: Model<NoInfer<State>>): Model<State> {
  ofModels.set(model.step, vocabularies[model.name]);
  return { ...model, isBuiltIn: true };
}

export const declaredNameOf = ({ step }: Model): string | undefined => ofModels.get(step)?.name;

/** A model of the user's own accepts every operation. */
export function vocabularyOfModel({ name, step }: Model): Vocabulary {
  return { ...(ofModels.get(step) ?? { forms: {}, otherwise: { role: 'update' } }), name };
}

/** Why one event does not fit the model. Undefined if it fits, and for models that are not ours. */
export function misfitOf(
  model: string,
  { process, type, f, value }: HistoryEvent,
): Misfit | undefined {
  const vocabulary = ownMember(vocabularies, model);
  if (vocabulary === undefined || process === 'nemesis') return undefined;
  const form = formOf(vocabulary, f);
  if (form === undefined) return { field: 'f', why: unknownOperation(vocabulary, f) };
  let why: string | undefined;
  if (type === 'invoke') why = wrongKind(model, f, 'takes', form.asked, value);
  if (type === 'ok') why = wrongKind(model, f, 'returns', form.answered, value);
  return why === undefined ? undefined : { field: 'value', why };
}
