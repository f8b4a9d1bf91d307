/** A plan may name commands, programs and files. This module says whether it does, and whether it is the user's own. */
import { readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join, sep } from 'node:path';
import type { Plan } from '../plan/plan.ts';

/** Marks the directory in which Umpire stored such a plan. */
export const ORIGIN_FILE = 'origin.txt';

/** The members of a plan that name code, commands or hosts outside Umpire. */
export function outsideOf({ file, running, systemFolder, workloadParams }: Plan): object {
  return { file, running, systemFolder, bin: workloadParams.bin };
}

/** False if running the plan involves only Umpire's own code and servers. */
export function reachesOutside(plan: Plan): boolean {
  return Object.values(outsideOf(plan)).some((part) => part !== undefined);
}

/** A copy of a directory has another identity, which its sender cannot know. */
export function identityOf(directory: string): string {
  const { ino, birthtimeNs } = statSync(directory, { bigint: true });
  return `${ino} ${birthtimeNs}\n`;
}

/** True for the plan of a run in `store`, and for one that is still where this user's Umpire stored it. */
export function isOwnPlan(planFile: string, store: string): boolean {
  const directory = dirname(realpathSync(planFile));
  return isRunIn(store, directory) || isOriginal(directory);
}

function isRunIn(store: string, directory: string): boolean {
  if (statSync(store, { throwIfNoEntry: false }) === undefined) return false;
  // `relative` would not do: for another drive of Windows it gives a path without `..`.
  const inside = join(realpathSync(store), sep);
  const [, time = ''] = directory.slice(inside.length).split(sep);
  return directory.startsWith(inside) && /^\d{4}-\d\d-\d\dT/.test(time);
}

function isOriginal(directory: string): boolean {
  const file = join(directory, ORIGIN_FILE);
  const stats = statSync(file, { throwIfNoEntry: false });
  if (stats?.isFile() !== true || stats.uid !== (process.getuid?.() ?? stats.uid)) return false;
  return readFileSync(file, 'utf8') === identityOf(directory);
}
