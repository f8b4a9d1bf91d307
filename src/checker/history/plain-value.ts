/** Converts the values of a program to those of a history: JSON's values, with integers of any size. */
import { MAX_DEPTH } from './limits.ts';
import { compareNumbers, isNumber, plainNumber } from './numbers.ts';
import { canonicalText } from './values.ts';

/** The elements of a set as a list in one order, so that equal sets are equal values. Numbers come first. */
export function inSetOrder(elements: readonly unknown[]): unknown[] {
  const others = elements
    .filter((element) => !isNumber(element))
    .map((element) => ({ element, text: canonicalText(element) }))
    .sort((a, b) => (a.text < b.text ? -1 : 1));
  return [
    ...elements.filter(isNumber).sort(compareNumbers),
    ...others.map(({ element }) => element),
  ];
}

/** The name of the member that stands for the key of a map. */
export const memberName = (key: unknown): string =>
  typeof key === 'string' ? key : canonicalText(key);

/** Returns a copy, with texts for NaN and an invalid Date. Throws a TypeError if the value has a part that a history cannot hold. */
export function plainValue(value: unknown, depth: number = 0): unknown {
  if (Number.isNaN(value)) return 'NaN';
  if (typeof value === 'function' || typeof value === 'symbol') {
    // The results of database drivers have lists of functions. JSON has null for them.
    if (depth > 0) return null;
    throw new TypeError(`a ${typeof value}; return plain data`);
  }
  if (typeof value === 'bigint') return plainNumber(value);
  if (typeof value !== 'object' || value === null) return value ?? null;
  if (depth >= MAX_DEPTH) {
    throw new TypeError(
      `it has more than ${MAX_DEPTH} levels, or it contains itself; return plain data`,
    );
  }
  return plainObject(value, (part) => plainValue(part, depth + 1));
}

function plainObject(value: object, plain: (part: unknown) => unknown): unknown {
  // The name of the type also holds for objects of another context, as in Jest.
  const type = Object.prototype.toString.call(value).slice('[object '.length, -1);
  switch (type) {
    case 'Promise':
      throw new TypeError('a Promise; an `await` is missing');
    case 'Error':
      return { ...(plain({ ...value }) as object), error: String(value) };
    case 'Array':
    case 'Array Iterator':
    case 'Map Iterator':
    case 'Set Iterator':
      return Array.from(value as Iterable<unknown>, plain);
    case 'Set':
      return inSetOrder(Array.from(value as Set<unknown>, plain));
    case 'Map':
      return plainMap(value as Map<unknown, unknown>, plain);
    case 'ArrayBuffer':
    case 'Uint8Array':
      return { type: 'Buffer', data: [...new Uint8Array(value as ArrayBuffer)] };
    case 'Number':
    case 'String':
    case 'Boolean':
      return plain(value.valueOf());
    case 'Date':
      if (Number.isNaN(value.valueOf())) return 'Invalid Date';
  }
  if ('toJSON' in value && typeof value.toJSON === 'function') return plain(value.toJSON());
  const members = Object.entries(value).filter(
    ([, member]) => !['undefined', 'function', 'symbol'].includes(typeof member),
  );
  // The content of a Response, a WeakMap or of private fields is hidden. It must not pass for an empty object.
  const kind = type === 'Object' ? Object.getPrototypeOf(value)?.constructor?.name || type : type;
  if (members.length === 0 && kind !== 'Object' && !ArrayBuffer.isView(value))
    return `[object ${kind}]`;
  return Object.fromEntries(members.map(([name, member]) => [name, plain(member)]));
}

function plainMap(map: ReadonlyMap<unknown, unknown>, plain: (part: unknown) => unknown): unknown {
  const object = Object.fromEntries(
    Array.from(map, ([key, member]) => [memberName(plain(key)), plain(member)]),
  );
  if (Object.keys(object).length === map.size) return object;
  throw new TypeError('a Map with two keys of the same text, such as 1 and "1"');
}
