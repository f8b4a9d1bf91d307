/** `umpire clean`. */

import { existsSync, lstatSync, readdirSync, rmSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { formatCount } from '../../../base/counted.ts';
import { findEngine, removeImages, sweep } from '../../../harness/doors/containers.ts';
import { removeDanglingLatest } from '../../../harness/doors/store.ts';
import { shownPath, UsageError } from '../../../jobs/doors/summary.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

export interface CleanOptions {
  readonly keep?: string;
  readonly dryRun?: boolean;
}

/**
 * Removes run directories. Directories with neither a plan nor a result stay. If a Docker engine answers, this
 * also removes what dead runs left there, and unused images.
 */
export async function cleanCommand(options: CleanOptions, shell: Shell): Promise<number> {
  const keep = options.keep === undefined ? 0 : parseCount(options.keep, '--keep', 0, 100_000);
  const root = resolve(shell.options.out);
  const runs = runsBelow(root).sort((a, b) => (a.name < b.name ? 1 : -1));
  const removed = runs.slice(keep);
  for (const { path } of removed) {
    shell.print(`${options.dryRun === true ? 'would remove' : 'removed'} ${shownPath(path)}`);
    if (options.dryRun !== true) rmSync(path, { recursive: true, force: true });
  }
  if (options.dryRun !== true) removeEmpty(root);
  shell.print(
    `${formatCount(removed.length)} of ${formatCount(runs.length)} runs ${options.dryRun === true ? 'would go' : 'are gone'}.`,
  );
  const inEngine = await cleanEngine(options.dryRun === true);
  for (const name of inEngine) {
    shell.print(`${options.dryRun === true ? 'would remove' : 'removed'} ${name}`);
  }
  shell.printJson({ removed: [...removed.map(({ path }) => shownPath(path)), ...inEngine] });
  return 0;
}

async function cleanEngine(isDry: boolean): Promise<string[]> {
  const engine = await findEngine();
  if (typeof engine === 'string') return [];
  const { containers, networks } = await sweep(engine.docker, { isDry });
  const images = await removeImages(engine.docker, { isDry });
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
    foldersIn(parent.path).filter(
      ({ path, name }) =>
        /^\d{4}-\d\d-\d\dT/.test(name) &&
        (existsSync(join(path, 'plan.json')) || existsSync(join(path, 'result.json'))),
    ),
  );
}

/** Directories, not links to them. */
function foldersIn(path: string): StoredDirectory[] {
  return readdirSync(path, { withFileTypes: true })
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => ({ path: join(path, name), name }));
}

function removeEmpty(root: string): void {
  if (!existsSync(root)) return;
  for (const { path } of foldersIn(root)) {
    if (readdirSync(path).length === 0) rmSync(path, { recursive: true });
  }
  removeDanglingLatest(root);
}
