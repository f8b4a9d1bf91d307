/** Brings the states of models, traces and systems into one form, and compares them. */
import { equal, isRecord, setOf } from '../../spec/kernel/value.ts';
import { exactText } from '../base/exact-text.ts';

const MOST_DEPTH = 200;

/**
 * A copy in the form of a model's state. Fields that are `undefined` are left out, as in JSON, unless `isStrict`.
 * Throws if a value has no such form: a date or a promise has no fields, and so would equal any other.
 */
export function plainData(value: unknown, path: string, isStrict = false, depth = 0): unknown {
  if (value === null || ['string', 'number', 'boolean'].includes(typeof value)) return value;
  if (typeof value === 'bigint') return Number.isSafeInteger(Number(value)) ? Number(value) : value;
  if (depth > MOST_DEPTH)
    throw new TypeError(`${path.slice(0, 60)}… contains itself, or is nested too deeply.`);
  const items = (): unknown[] =>
    Array.from(value as Iterable<unknown>, (item, at) =>
      plainData(item, `${path}[${at}]`, isStrict, depth + 1),
    );
  const kind = Object.prototype.toString.call(value).slice('[object '.length, -1);
  if (kind === 'Array') return items();
  if (kind === 'Set') return setOf(items());
  if (kind === 'Map') return plainMap(items() as [unknown, unknown][]);
  if (kind !== 'Object') {
    throw new TypeError(
      `${path} is ${value === undefined ? 'undefined' : `of the type ${kind}`}. Use numbers, strings, booleans, null, arrays, records, sets and maps.`,
    );
  }
  const fields = Object.entries(value as object).filter(
    ([, field]) => isStrict || field !== undefined,
  );
  return Object.fromEntries(
    fields.map(([key, field]) => [key, plainData(field, `${path}.${key}`, isStrict, depth + 1)]),
  );
}

/** A record if the keys are all strings or all numbers, and otherwise the sorted pairs. */
export function plainMap(pairs: readonly (readonly [unknown, unknown])[]): unknown {
  const areKeys = (...types: string[]): boolean =>
    pairs.every(([key]) => types.includes(typeof key));
  return areKeys('string') || areKeys('number', 'bigint')
    ? Object.fromEntries(pairs)
    : setOf(pairs);
}

/** One line for each field that differs. Values are written as JSON, so that `1` and `"1"` look different. */
export function differences(model: unknown, system: unknown, path = ''): string[] {
  if (isRecord(model) && isRecord(system)) {
    return Object.keys({ ...model, ...system }).flatMap((key) =>
      differences(model[key], system[key], path === '' ? key : `${path}.${key}`),
    );
  }
  if (Array.isArray(model) && Array.isArray(system) && model.length === system.length) {
    return model.flatMap((item, at) => differences(item, system[at], `${path}[${at}]`));
  }
  if (typeof model === typeof system && equal(model, system)) return [];
  return [
    `${path || 'the state'}: the model has ${textOf(model)}, the system has ${textOf(system)}`,
  ];
}

function textOf(value: unknown): string {
  if (value === undefined) return 'no such field';
  return typeof value === 'number' ? String(value) : exactText(value);
}
