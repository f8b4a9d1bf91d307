/**
 * Checks the arguments that a user's code passes. No compiler has seen a file in JavaScript.
 * A zod schema would not be shorter, because each rule needs its own words for the error.
 */
import { inspect } from 'node:util';

/** What a value must be, in words and as a test. */
export type Rule = readonly [string, (value: unknown) => boolean];

export const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value);
const isPath = (value: unknown): boolean => typeof value === 'string' || value instanceof URL;
export const isWord = (value: unknown): boolean =>
  typeof value === 'string' || Number.isFinite(value);
const isWithin = (value: unknown, low: number, high: number): boolean =>
  typeof value === 'number' && value >= low && value <= high;
export const whole = (low: number, high = Infinity): Rule => [
  `a whole number from ${low}${high === Infinity ? '' : ` to ${high}`}`,
  (value) => Number.isInteger(value) && isWithin(value, low, high),
];

export const RULES = {
  delay: [
    'a number of milliseconds from 0 and below 2 ** 31',
    (value) => isWithin(value, 0, 2 ** 31 - 1),
  ],
  limit: ['a number of milliseconds from 0', (value) => isWithin(value, 0, Infinity)],
  offset: ['a number of milliseconds', Number.isFinite],
  condition: ['a function', (value) => typeof value === 'function'],
  flag: ['true or false', (value) => typeof value === 'boolean'],
  file: ['a path or a file URL', isPath],
  modules: [
    'an object of paths or file URLs',
    (value) => isRecord(value) && Object.values(value).every(isPath),
  ],
  args: [
    'an array of strings (options come third)',
    (value) => Array.isArray(value) && value.every(isWord),
  ],
} satisfies Record<string, Rule>;

export function checkArgument(what: string, value: unknown, [expected, holds]: Rule): void {
  if (!holds(value)) throw new TypeError(`${what} must be ${expected}, not ${inspect(value)}`);
}

export function checkOptionsBy(
  call: string,
  options: object,
  rules: Readonly<Record<string, Rule>>,
): void {
  checkArgument(`the options of ${call}()`, options, ['an object', isRecord]);
  const names = Object.keys(rules);
  for (const [name, value] of Object.entries(options)) {
    if (!names.includes(name))
      throw new TypeError(`${call}() has no option ${name}. There are: ${names.join(', ')}.`);
    if (value !== undefined) checkArgument(name, value, rules[name] as Rule);
  }
}
