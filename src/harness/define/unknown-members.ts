/** Warns of members that a definition has and the harness does not read. The compiler does not see files that `umpire test` loads. */
import { nearest } from '../../base/nearest.ts';
import { outside } from '../world/programs/guest.ts';

/**
 * Returns a function that prints one warning for each unknown member, however often it is called. Call it when the
 * definition is used: a file is loaded a second time inside of network namespaces.
 */
export function memberWarner<Definition extends object>(
  subject: string,
  known: Readonly<Record<keyof Definition, true>>,
): (definition: Definition) => void {
  const names = Object.keys(known);
  return (definition) => {
    for (const name of Object.keys(definition ?? {})) {
      if (names.includes(name)) continue;
      const near = names.find((one) => one.startsWith(name)) ?? nearest(name, names);
      const help =
        near === undefined ? `There are: ${names.join(', ')}.` : `Did you mean \`${near}\`?`;
      warnOnce(`${subject} has the unknown member \`${name}\`, which is ignored. ${help}`);
    }
  };
}

const printed = new Set<string>();

/** In a simulation the warning is no output of the run, because a second run of the seed would lack it. */
export function warnOnce(sentence: string): void {
  if (!printed.has(sentence)) outside(() => process.stderr.write(`Warning: ${sentence}\n`));
  printed.add(sentence);
}
