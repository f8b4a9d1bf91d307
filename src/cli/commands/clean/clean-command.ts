/** `umpire clean`. */

import { existsSync, lstatSync, readdirSync, realpathSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { formatCount } from '../../../base/counted.ts';
import { followLatest, removeDanglingLatest } from '../../../harness/store/latest-run.ts';
import { isInUse } from '../../../harness/store/run-in-use.ts';
import { removeServiceData } from '../../../harness/support/service-files.ts';
import { findEngine, removeImages, sweep } from '../../../harness/world/container/docker.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import { foreignFileIn, isRun } from './own-files.ts';

export interface CleanOptions {
  readonly keep?: string;
  readonly dryRun?: boolean;
}

/**
 * Removes the directories of finished runs, unless they have a file of the user. If a Docker engine answers, this
 * also removes what dead runs left there, and unused images.
 */
export async function cleanCommand(options: CleanOptions, shell: Shell): Promise<number> {
  const keep = options.keep === undefined ? 0 : parseCount(options.keep, '--keep', 0, 100_000);
  const isDry = options.dryRun === true;
  const root = resolve(shell.options.out);
  const runs = runsBelow(root).sort((a, b) => (a.name < b.name ? 1 : -1));
  const removed: string[] = [];
  for (const { path } of runs.slice(keep)) {
    const why = whyKept(path);
    if (why !== undefined) {
      shell.print(`kept ${shownPath(path)}: ${why}`);
      continue;
    }
    shell.print(`${isDry ? 'would remove' : 'removed'} ${shownPath(path)}`);
    if (!isDry) removeRun(root, path);
    removed.push(shownPath(path));
  }
  shell.print(
    `${formatCount(removed.length)} of ${formatCount(runs.length)} runs ${isDry ? 'would go' : 'are gone'}.`,
  );
  const isBusy = runs.some(({ path }) => isInUse(path));
  const inEngine = await cleanEngine(isDry, isBusy);
  for (const name of inEngine) shell.print(`${isDry ? 'would remove' : 'removed'} ${name}`);
  shell.printJson({ removed: [...removed, ...inEngine] });
  return 0;
}

function whyKept(run: string): string | undefined {
  if (isInUse(run)) return 'it is still running';
  const foreign = foreignFileIn(run);
  return foreign && `Umpire did not write ${shownPath(foreign)}`;
}

function removeRun(root: string, run: string): void {
  const latest = followLatest(join(root, 'latest'));
  const isLatest = existsSync(latest) && realpathSync(latest) === realpathSync(run);
  removeServiceData(run);
  rmSync(run, { recursive: true, force: true });
  if (readdirSync(dirname(run)).length === 0) rmdirSync(dirname(run));
  if (isLatest) removeDanglingLatest(root);
}

/** `isBusy`: a job is in progress, and may need the images for its next run. */
async function cleanEngine(isDry: boolean, isBusy: boolean): Promise<string[]> {
  const engine = await findEngine();
  if (typeof engine === 'string') return [];
  const { containers, networks } = await sweep(engine.docker, { isDry });
  const images = isBusy ? [] : await removeImages(engine.docker, { isDry });
  return [
    ...containers.map((name) => `container ${name}`),
    ...networks.map((name) => `network ${name}`),
    ...images.map((tag) => `image ${tag}`),
  ];
}

interface StoredDirectory {
  readonly path: string;
  /** The time in its name. */
  readonly name: string;
}

function runsBelow(root: string): StoredDirectory[] {
  if (!existsSync(root)) return [];
  if (!lstatSync(root).isDirectory()) {
    throw new UsageError({
      code: 'no-store',
      what: `${root} is not a directory.`,
      next: 'Name the directory of the runs with --out.',
    });
  }
  return foldersIn(root).flatMap((parent) =>
    foldersIn(parent.path).filter(({ path, name }) => isRun(path, name)),
  );
}

/** Directories, not links to them. */
function foldersIn(path: string): StoredDirectory[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => ({ path: join(path, name), name }));
}
