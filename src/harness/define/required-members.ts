/**
 * What a definition of a system or workload has to have.
 * A zod schema would not be shorter, because each of these errors has its own code and advice.
 */
import { adviceForName } from '../../base/nearest.ts';
import type { Prng } from '../../base/prng.ts';
import { HarnessError } from '../support/harness-error.ts';

/** Throws if a definition lacks a member. The compiler does not see files that `umpire test` loads. */
export function requireMembers<Definition extends object>(
  subject: string,
  definition: Definition,
  names: readonly (keyof Definition & string)[],
): void {
  const missing = names.filter((name) => definition[name] === undefined);
  if (missing.length === 0) return;
  throw new HarnessError(
    'definition-incomplete',
    `${subject} has no ${missing.map((name) => `\`${name}\``).join(' and no ')}`,
    'Add it to the definition: docs/reference/options.md lists all options.',
  );
}

/** Throws for a property that the harness would not read. A misspelt name could otherwise turn a check off. */
export function refuseUnknownMembers<Definition extends object>(
  subject: string,
  definition: Definition,
  known: Readonly<Record<keyof Definition, true>>,
): void {
  for (const [name, value] of Object.entries(definition ?? {})) {
    if (value === undefined || Object.hasOwn(known, name)) continue;
    throw new HarnessError(
      'definition-invalid',
      `${subject} has the unknown property \`${name}\``,
      adviceForName(name, Object.keys(known)),
    );
  }
}

/** Throws if a member is not one of the choices. */
export function checkChoice(
  subject: string,
  name: string,
  value: string,
  choices: readonly string[],
): void {
  if (choices.includes(value)) return;
  throw new HarnessError(
    'definition-invalid',
    `\`${name}\` of ${subject} is ${JSON.stringify(value)}`,
    `Write ${choices.map((choice) => `'${choice}'`).join(' or ')}.`,
  );
}

/** Timers of Node.js overflow at 24 days. */
const MAX_MS = 86_400_000;

/** Throws if an optional member is not a whole number of milliseconds from `least` to one day. */
export function checkMilliseconds(
  subject: string,
  name: string,
  ms: unknown,
  least: number,
  word?: 'never',
): void {
  if (ms === undefined || ms === word) return;
  if (typeof ms === 'number' && Number.isInteger(ms) && ms >= least && ms <= MAX_MS) return;
  throw new HarnessError(
    'definition-invalid',
    `\`${name}\` of ${subject} is ${String(ms)}, but must be a whole number from ${least} to ${MAX_MS}`,
    `Write a number of milliseconds, such as 30_000${word === undefined ? '' : `, or '${word}'`}.`,
  );
}

/** The chance 0.5 would almost never come true, and the test would pass without its rare branch. */
export function withCheckedChance(prng: Prng): Prng {
  const chance = prng.chance.bind(prng);
  prng.chance = (perMille) => {
    if (!(perMille > 0 && perMille < 1)) return chance(perMille);
    throw new RangeError(
      `random.chance() takes thousandths, but got ${perMille}. For that probability, write ${Math.ceil(perMille * 1000)}`,
    );
  };
  return prng;
}
