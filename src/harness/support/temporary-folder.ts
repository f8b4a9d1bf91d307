/** Temporary folders of the harness. In namespaces of its own, they are removed with them, also after `kill -9`. */
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { messageOf } from '../../base/thrown.ts';

/** Environment variable with the folder that is removed with the namespaces (world/namespace/enter.ts). */
export const SCRATCH = 'UMPIRE_SCRATCH';

/** True for ENOSPC, also where a program reports it only in its words. */
export function isDiskFull(error: unknown): boolean {
  return /ENOSPC|no space left on device/i.test(messageOf(error));
}

/** Advice where the disk of the temporary folder is full. */
export const MAKE_SPACE = 'Free some space there, or set TMPDIR to a folder on another disk.';

/** Makes a folder whose name begins with `prefix`. The caller removes it. */
export function makeTemporaryFolder(prefix: string, parent?: string): string {
  return mkdtempSync(join(parent ?? process.env[SCRATCH] ?? tmpdir(), prefix));
}
