/** Brings the states of models, traces and systems into one form, and compares them. */
import { compare, equal, isRecord } from '../../spec/kernel/value.ts';
import { exactText } from '../base/exact-text.ts';

const MOST_DEPTH = 200;
/** An empty map has no key that shows whether it is a record or a list of pairs. It is an empty record, and matches both. */
const emptyMaps = new WeakSet<object>();
const isEmptyMap = (value: unknown): boolean =>
  emptyMaps.has(value as object) && Object.keys(value as object).length === 0;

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
  if (kind === 'Set') return plainSet(items());
  if (kind === 'Map') return plainMap(items() as [unknown, unknown][]);
  if (isEmptyMap(value)) return plainMap([]);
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

/** As a list, an empty map comes before the other maps in both of their forms. */
function withEmptyLists(value: unknown): unknown {
  if (isEmptyMap(value)) return [];
  if (Array.isArray(value)) return value.map(withEmptyLists);
  if (!isRecord(value)) return value;
  return Object.fromEntries(Object.entries(value).map(([key, one]) => [key, withEmptyLists(one)]));
}

/** The sorted values, without duplicates. */
export function plainSet<T>(values: readonly T[]): T[] {
  const sorted = values
    .map((value) => ({ value, key: withEmptyLists(value) }))
    .sort((one, other) => compare(one.key, other.key));
  return sorted
    .filter(({ key }, at) => at === 0 || !equal(key, sorted[at - 1]?.key))
    .map(({ value }) => value);
}

/** A record if the keys are all strings or all numbers, and otherwise the sorted pairs. */
export function plainMap(pairs: readonly (readonly [unknown, unknown])[]): unknown {
  const areKeys = (...types: string[]): boolean =>
    pairs.every(([key]) => types.includes(typeof key));
  if (!areKeys('string') && !areKeys('number', 'bigint')) return plainSet(pairs);
  const record = Object.fromEntries(pairs);
  if (pairs.length === 0) emptyMaps.add(record);
  return record;
}

/** One line for each field that differs. Values are written as JSON, so that `1` and `"1"` look different. */
export function differences(model: unknown, system: unknown, path = ''): string[] {
  if (equal(withEmptyLists(model), withEmptyLists(system))) return [];
  if (isRecord(model) && isRecord(system)) {
    const own = (fields: typeof model, key: string): unknown =>
      Object.hasOwn(fields, key) ? fields[key] : undefined;
    return Object.keys({ ...model, ...system }).flatMap((key) =>
      differences(own(model, key), own(system, key), path === '' ? key : `${path}.${key}`),
    );
  }
  if (Array.isArray(model) && Array.isArray(system) && model.length === system.length) {
    return model.flatMap((item, at) => differences(item, system[at], `${path}[${at}]`));
  }
  return [
    `${path || 'the state'}: the model has ${textOf(model)}, the system has ${textOf(system)}`,
  ];
}

function textOf(value: unknown): string {
  if (value === undefined) return 'no such field';
  return typeof value === 'number' ? String(value) : exactText(value);
}
