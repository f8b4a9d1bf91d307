/** The argument of `replay` and `shrink`. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { HarnessError, parsePrintedSeed } from '../../../harness/doors/basics.ts';
import { RunDirectory, readPlanFile } from '../../../harness/doors/store.ts';
import { locateRun } from '../../../jobs/doors/stored.ts';
import type { StoredPlan } from '../../../jobs/doors/tasks.ts';
import { runOptions } from '../run-options.ts';
import type { Shell } from '../shell.ts';
import { sourceOf } from '../systems.ts';
import { noteOneOfMany, refuseHiddenViolation } from './one-of-many.ts';
import { noteOtherVersion } from './other-version.ts';
import { type ConsentOptions, requireConsent } from './plan-consent.ts';
import { onlySeedOptions, refuseOthers } from './seed-options.ts';

/** A file or directory with the name of a seed comes first. `words` are the arguments after the first. */
export async function planNamed(
  name: string,
  words: readonly string[],
  options: ConsentOptions,
  shell: Shell,
): Promise<StoredPlan> {
  const seed = existsSync(name) ? undefined : parsePrintedSeed(name);
  const given = onlySeedOptions(options);
  if (seed !== undefined)
    return await (await import('./seeded-plan.ts')).seededPlan(seed, words, given, shell);
  if (/^[\da-f]+-[\w@-]*$/i.test(name) && !existsSync(name)) {
    throw new HarnessError(
      'run-missing',
      `${name} is neither a seed nor a stored run`,
      'copy the whole command that the failure printed',
      'A seed has only the digits 0 to 9 and a to f, as in 5eed-0020@0acddb.',
    );
  }
  refuseOthers(given, { world: runOptions.world }, words, 'a stored plan');
  return await readStoredPlan(name, options, shell);
}

/** Reads a plan that will run again, says at once if other code stored it, and gets consent if it needs that. */
async function readStoredPlan(
  path: string,
  options: ConsentOptions,
  shell: Shell,
): Promise<StoredPlan> {
  const located = locateRun(path);
  const file = readPlanFile(located.plan);
  const { directory } = located;
  const isFinished = directory !== undefined && existsSync(join(directory, 'result.json'));
  const earlier = isFinished ? new RunDirectory(directory).readResult() : undefined;
  const { umpireVersion } = earlier ?? file;
  const otherVersion = noteOtherVersion(shell, umpireVersion, 'The plan may run differently.');
  refuseHiddenViolation(path);
  noteOneOfMany(path, shell);
  await requireConsent(file.plan, path, 'run', options, shell);
  return { path, plan: file.plan, source: await sourceOf(file.plan), earlier, otherVersion };
}
