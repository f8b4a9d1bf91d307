/**
 * Checks the arguments that a script of `simulate` passes. No compiler has seen a script in JavaScript.
 * A zod schema would not be shorter, because each rule needs its own words for the error.
 */
import { posix } from 'node:path';
import { inspect } from 'node:util';
import { Prng } from '../../../base/prng.ts';

/** What a value must be, in words and as a test. */
export type Rule = readonly [string, (value: unknown) => boolean];

const isRecord = (value: unknown): value is object =>
  typeof value === 'object' && value !== null && !(Symbol.iterator in value);
const isPath = (value: unknown): boolean => typeof value === 'string' || value instanceof URL;
const isWord = (value: unknown): boolean => typeof value === 'string' || Number.isFinite(value);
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

const OPTIONS: Readonly<Record<'simulate' | 'spawn', Readonly<Record<string, Rule>>>> = {
  simulate: {
    runs: whole(1),
    seed: ['a string', isWord],
    limitMs: whole(1),
    callbackLimitMs: whole(1),
    simulatedModules: RULES.modules,
  },
  spawn: {
    host: [
      'a host name other than localhost',
      (value) => typeof value === 'string' && /^(?!localhost$|[\d.]+$)[\w.-]+$/i.test(value),
    ],
    beside: ['a result of spawn()', isRecord],
    environment: [
      'an object of strings',
      (value) => isRecord(value) && Object.values(value).every((one) => isWord(one ?? '')),
    ],
    files: [
      'an object of texts, by relative paths inside the working directory',
      (value) =>
        isRecord(value) &&
        Object.entries(value).every(
          ([path, text]) =>
            typeof text === 'string' && !/^\.{0,2}(\/|$)/.test(posix.normalize(path)),
        ),
    ],
    disk: ["'ordered' or 'strict'", (value) => value === 'ordered' || value === 'strict'],
    mayCrash: RULES.flag,
  },
};

export function checkArgument(what: string, value: unknown, [expected, holds]: Rule): void {
  if (!holds(value)) throw new TypeError(`${what} must be ${expected}, not ${inspect(value)}`);
}

export function checkOptions(call: keyof typeof OPTIONS, options: object): void {
  checkOptionsBy(call, options, OPTIONS[call]);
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

/** `pause(500)` or `kill('SIGTERM')` would silently do something else than it says. */
export function forbidArguments<Name extends string>(
  object: Record<NoInfer<Name>, () => unknown>,
  names: readonly Name[],
): void {
  for (const name of names) {
    const method = object[name];
    object[name] = (given?: unknown) => {
      if (given === undefined) return method();
      throw new TypeError(`${name}() takes no argument, but got ${inspect(given, { depth: 0 })}`);
    };
  }
}

export class CheckedPrng extends Prng {
  override int(low: number, high: number): number {
    checkArgument('the low end of random.int()', low, ['a whole number', Number.isInteger]);
    checkArgument('the high end of random.int()', high, whole(low));
    return super.int(low, high);
  }

  override chance(perMille: number): boolean {
    checkArgument('the thousandths of random.chance()', perMille, whole(0, 1000));
    return super.chance(perMille);
  }

  override pick<const T>(values: readonly T[]): T {
    checkArgument('the argument of random.pick()', values, [
      'an array that is not empty',
      () => values?.length > 0,
    ]);
    return super.pick(values);
  }

  override bytes(sizeBytes: number): Uint8Array {
    checkArgument('the size of random.bytes()', sizeBytes, whole(0));
    return super.bytes(sizeBytes);
  }
}
