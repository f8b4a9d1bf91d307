/** The state of the files on which the result of a migration depends. */
import { existsSync, readdirSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { TRANSLATIONS } from '../../build/typescript-sources.ts';
import type { PreparationSandbox } from '../../harness/interfaces/sandbox.ts';
import { HarnessError } from '../../harness/support/harness-error.ts';
import { SCRATCH } from '../../harness/support/temporary-folder.ts';
import { isWithin } from '../../harness/world/isolation/project-copy.ts';
import type { ReadState } from './migration-cache.ts';
import { TRACES } from './migration-run.ts';
import { type Read, readsIn, stateOf } from './observed-reads.ts';

/** The sandbox has its own version of these files. */
const NAME_FILES = ['/etc/hosts', '/etc/resolv.conf'];

function* readsBelow(path: string, seen: Set<string>): Generator<Read> {
  yield ['found', path];
  if (!statSync(path, { throwIfNoEntry: false })?.isDirectory()) return;
  const real = realpathSync(path);
  if (seen.has(real)) return;
  seen.add(real);
  yield ['listed', path];
  for (const name of readdirSync(path)) yield* readsBelow(join(path, name), seen);
}

/** For `migrateInputs`. Throws if a path does not exist, because a misspelled input would never renew the result. */
export function listedStates(
  folder: string,
  inputs: readonly string[],
  caller: string,
): ReadState[] {
  const paths = inputs.map((input) => resolve(folder, input));
  const missing = paths.find((path) => !existsSync(path));
  if (missing !== undefined) {
    throw new HarnessError(
      'definition-invalid',
      `\`migrateInputs\` of ${caller} has ${missing}, which does not exist.`,
      'List files and folders, relative to the test file.',
    );
  }
  return paths
    .flatMap((path) => [...readsBelow(path, new Set())])
    .map((read) => [read, stateOf(read).text]);
}

/**
 * `traces` is the folder of a `MigrationRun` that began at `startMs`, in `cwd`. Returns undefined if a file has changed since then, because
 * it is unknown what the migration has read from that file.
 */
export function observedStates(
  traces: string,
  { cwd, startMs }: { readonly cwd: string; readonly startMs: number },
  { root, innerRoot }: PreparationSandbox,
): ReadState[] | undefined {
  const scratch = process.env[SCRATCH] as string;
  const own = [scratch, process.env[TRANSLATIONS] ?? scratch, ...NAME_FILES];
  const original = (path: string): string =>
    isWithin(path, innerRoot) ? root + path.slice(innerRoot.length) : path;
  const reads = [
    ...readsIn(join(traces, TRACES.command), cwd),
    // The server works in a temporary folder.
    ...readsIn(join(traces, TRACES.server), scratch),
  ]
    .map(([how, path]): Read => [how, original(path)])
    .filter(([, path]) => !own.some((folder) => isWithin(path, folder)));
  const states = reads.map((read) => [read, stateOf(read)] as const);
  if (states.some(([, { changedMs }]) => changedMs >= startMs)) return undefined;
  return states.map(([read, { text }]) => [read, text]);
}
