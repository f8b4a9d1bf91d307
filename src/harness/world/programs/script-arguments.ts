/** Checks the arguments that a script of `simulate` passes. */
import { posix } from 'node:path';
import { inspect } from 'node:util';
import { Prng } from '../../../base/prng.ts';
import {
  checkArgument,
  checkOptionsBy,
  isRecord,
  isWord,
  RULES,
  type Rule,
  whole,
} from '../../support/arguments.ts';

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

export function checkOptions(call: keyof typeof OPTIONS, options: object): void {
  checkOptionsBy(call, options, OPTIONS[call]);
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
