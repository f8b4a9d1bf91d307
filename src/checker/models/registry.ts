/** Models by name, with their options as JSON gives them. */
import { ownMember } from '../../base/own-member.ts';
import { isNumber } from '../history/numbers.ts';
import { appendListModel, kvModel } from './appends.ts';
import {
  growOnlySetModel,
  priorityQueueModel,
  queueModel,
  setModel,
  stackModel,
} from './containers.ts';
import { type CounterOptions, counterModel, sequenceModel } from './counter.ts';
import { fencedLockModel, mutexModel, semaphoreModel, sharedLockModel } from './locks.ts';
import type { Model, Primitive } from './model.ts';
import { casRegisterModel, multiRegisterModel, registerModel } from './register.ts';

/** The model or option does not exist, or the option has the wrong type. */
export class ModelOptionError extends Error {
  override readonly name = 'ModelOptionError';
}

type Options = Readonly<Record<string, unknown>>;

const factories: Readonly<Record<string, (options: Options) => Model>> = {
  register: (options) => model(registerModel({ ...primitiveInit(options), ...nilReads(options) })),
  'cas-register': (options) =>
    model(
      casRegisterModel({
        ...primitiveInit(options),
        ...nilReads(options),
        ...choice(options, 'failedCas', ['observed', 'no-effect']),
      }),
    ),
  'multi-register': (options) => {
    const { init = {} } = options;
    if (typeof init !== 'object' || init === null) throw wrong('init', 'an object');
    const registers = init as Readonly<Record<string, Primitive>>;
    return model(multiRegisterModel({ ...nilReads(options), init: registers }));
  },
  counter: (options) => model(counterModel(counterInit(options))),
  sequence: (options) => model(sequenceModel(counterInit(options))),
  queue: () => model(queueModel()),
  stack: () => model(stackModel()),
  'priority-queue': () => model(priorityQueueModel()),
  set: () => model(setModel()),
  'grow-only-set': () => model(growOnlySetModel()),
  kv: (options) => {
    const { init = '' } = options;
    if (typeof init !== 'string') throw wrong('init', 'a text');
    return model(kvModel({ init }));
  },
  'append-list': () => model(appendListModel()),
  mutex: (options) => model(mutexModel(choice(options, 'init', ['free', 'held']))),
  semaphore: (options) => {
    const { permits } = numberOption(options, 'permits');
    if (permits === undefined) throw wrong('permits', 'a number');
    return model(semaphoreModel({ permits }));
  },
  'shared-lock': () => model(sharedLockModel()),
  'fenced-lock': () => model(fencedLockModel()),
};

/** The options of each model. A model that is missing here has no options. */
const optionNames: Readonly<Record<string, readonly string[]>> = {
  register: ['init', 'nilReads'],
  'cas-register': ['init', 'nilReads', 'failedCas'],
  'multi-register': ['init', 'nilReads'],
  counter: ['init'],
  sequence: ['init'],
  kv: ['init'],
  mutex: ['init'],
  semaphore: ['permits'],
};

/** Other names that recorded histories use. */
const aliases: Readonly<Record<string, string>> = {
  pqueue: 'priority-queue',
  gset: 'grow-only-set',
  lock: 'mutex',
  'fifo-queue': 'queue',
};

export const modelNames: readonly string[] = Object.keys(factories);

export const isModelName = (name: string): boolean =>
  Object.hasOwn(factories, name) || Object.hasOwn(aliases, name);

/** Throws a ModelOptionError for an unknown model, an unknown option, or an option of the wrong type. */
export function modelByName(name: string, options: Options = {}): Model {
  const factory = ownMember(factories, ownMember(aliases, name) ?? name);
  if (factory === undefined) {
    throw new ModelOptionError(`there is no model ${name}; there are ${modelNames.join(', ')}`);
  }
  const known = modelOptionNames(name);
  const unknown = Object.keys(options).find((option) => !known.includes(option));
  if (unknown !== undefined) {
    const all = known.length === 0 ? 'it has none' : `it has ${known.join(', ')}`;
    throw new ModelOptionError(`the ${name} model has no option ${unknown}; ${all}`);
  }
  return factory(options);
}

export function modelOptionNames(name: string): readonly string[] {
  return ownMember(optionNames, ownMember(aliases, name) ?? name) ?? [];
}

const model = <State>(typed: Model<State>): Model => typed as Model;

const wrong = (option: string, kind: string): ModelOptionError =>
  new ModelOptionError(`option ${option} must be ${kind}`);

function primitiveInit({ init }: Options): { readonly init?: Primitive } {
  if (init === undefined) return {};
  if (typeof init === 'object' && init !== null) throw wrong('init', 'a plain value');
  return { init: init as Primitive };
}

const nilReads = (options: Options) => choice(options, 'nilReads', ['any', 'value']);

function choice<Name extends string, const Value extends string>(
  options: Options,
  name: Name,
  values: readonly Value[],
): { readonly [K in Name]?: Value } {
  const value = options[name];
  if (value === undefined) return {};
  if (!values.includes(value as Value)) throw wrong(name, values.join(' or '));
  return { [name]: value } as { readonly [K in Name]?: Value };
}

function counterInit({ init }: Options): CounterOptions {
  if (init === undefined) return {};
  if (!isNumber(init)) throw wrong('init', 'a number');
  return { init };
}

function numberOption<Name extends string>(
  options: Options,
  name: Name,
): { readonly [K in Name]?: number } {
  const value = options[name];
  if (value === undefined) return {};
  if (typeof value !== 'number') throw wrong(name, 'a number');
  return { [name]: value } as { readonly [K in Name]?: number };
}
