/** The argument of `replay` and `shrink`. */

import { existsSync } from 'node:fs';
import { join, resolve, sep } from 'node:path';
import { parsePrintedSeed } from '../../../harness/plan/printed-seed.ts';
import { readPlanFile } from '../../../harness/store/plan-file.ts';
import { RunDirectory } from '../../../harness/store/store.ts';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { locateRun } from '../../../jobs/stored/stored-run.ts';
import type { StoredPlan } from '../../../jobs/tasks/replay.ts';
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
  const [testFile, ...more] = words;
  refuseOthers(given, { world: runOptions.world }, more, 'a stored plan');
  return await readStoredPlan(name, testFile, options, shell);
}

/**
 * Reads a plan that will run again, says at once if other code stored it, and gets consent if it needs that. `testFile`
 * replaces the file that the plan names.
 */
async function readStoredPlan(
  path: string,
  testFile: string | undefined,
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
  const { file: named, ...rest } = file.plan;
  if (named === undefined)
    refuseOthers(
      {},
      {},
      testFile === undefined ? [] : [testFile],
      'a stored plan without a test file',
    );
  // A file that the user names needs no consent.
  await requireConsent(testFile === undefined ? file.plan : rest, path, 'run', options, shell);
  const plan = testFile === undefined ? file.plan : { ...rest, file: testFile };
  const stored = { path, plan, source: await sourceOf(plan), earlier, otherVersion };
  const isInStore = resolve(path).startsWith(resolve(shell.out) + sep);
  if (testFile === undefined || isInStore) return stored;
  // A regression plan is committed with the project, so this command also works where the store of a CI job is missing.
  const words = `${shellWord(path)} ${shellWord(testFile)}`;
  return {
    ...stored,
    argumentsFor: ({ world }) => (world === earlier?.world ? words : `${words} --world ${world}`),
  };
}
