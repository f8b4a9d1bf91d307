/** What commands say about a plan or a run that another version of Umpire stored. */

import { isThisVersion, umpireVersion } from '../../../build/umpire-version.ts';
import { isInOwnNetwork } from '../../../harness/world/namespace/enter.ts';
import type { Shell } from '../shell.ts';

/** Prints a line and returns it, unless `stored` is the version of this code. */
export function noteOtherVersion(
  shell: Shell,
  stored: string | null | undefined,
  consequence: string,
): string | undefined {
  if (isThisVersion(stored)) return undefined;
  const versions = `${stored ?? 'not recorded'} then, ${umpireVersion() ?? 'unknown'} now`;
  const note = `Stored by another version of Umpire (${versions}). ${consequence}`;
  // The command has said it before it started itself again in namespaces.
  if (!isInOwnNetwork()) shell.progress.line(note);
  return note;
}
