/** A plan may name commands, programs and files. This module says whether it does, and whether it is the user's own. */
import { createHmac, randomBytes } from 'node:crypto';
import { readFileSync, realpathSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Plan } from '../plan/plan.ts';
import { keptFile } from '../support/kept-files.ts';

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

/**
 * Signs a file and its directory with a secret of this user. A copy of the directory has another inode, so the signature does not
 * hold for a copy, in which other files could lie beside the plan. Undefined if the user has no private folder for the secret.
 */
export function originOf(file: string): string | undefined {
  const { ino, birthtimeNs } = statSync(dirname(file), { bigint: true });
  const key = secretKey();
  if (key === undefined) return undefined;
  const signature = createHmac('sha256', key).update(`${ino} ${birthtimeNs}\n`);
  return `${signature.update(readFileSync(file)).digest('hex')}\n`;
}

function secretKey(): Buffer | undefined {
  const make = (path: string): void => writeFileSync(path, randomBytes(32), { mode: 0o600 });
  try {
    return readFileSync(keptFile('origin-key', [], make));
  } catch {
    // Without a key no plan counts as the user's own, so `replay` asks for consent. That is safe, and a read-only cache is no error.
    return undefined;
  }
}

/** True if the file is unchanged, and still in the directory where this user's Umpire stored it. */
export function isOwnPlan(planFile: string): boolean {
  const file = realpathSync(planFile);
  const mark = join(dirname(file), ORIGIN_FILE);
  if (statSync(mark, { throwIfNoEntry: false })?.isFile() !== true) return false;
  return readFileSync(mark, 'utf8') === originOf(file);
}
