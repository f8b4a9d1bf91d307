/** Checks the options of a checker or a model. A misspelt name or value could otherwise turn a check off. */
import { adviceForName, refuseUnknown } from '../base/nearest.ts';

/** The values that an option may have. */
export type Choices = readonly (string | boolean)[] | 'any';

export const FLAG: Choices = [true, false];

/** Throws a TypeError for an unknown option, and for a value that is not among its choices. */
export function checkOptions<Options extends object>(
  subject: string,
  options: Options,
  known: Readonly<Record<keyof Options, Choices>>,
): void {
  refuseUnknown(`The argument of ${subject}`, Object.keys(options), Object.keys(known));
  for (const [name, value] of Object.entries(options)) {
    const choices: Choices = known[name as keyof Options];
    if (value === undefined || choices === 'any' || choices.includes(value)) continue;
    const advice = adviceForName(String(value), choices.map(String));
    throw new TypeError(
      `The option ${name} of ${subject} cannot be ${JSON.stringify(value)}. ${advice}`,
    );
  }
}
