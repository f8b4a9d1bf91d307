/** The bulky files of a run lie in its directory, or in `evidence.zip` under the same names. */
import { createHash } from 'node:crypto';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { unzipSync, zipSync } from 'fflate';
import { messageOf } from '../../base/thrown.ts';
import { damaged } from '../support/stored-format.ts';

export const ARCHIVE = 'evidence.zip';

/** More files need an extension of the format, which fflate does not write. */
const FILES_MAX = 65_535;

/** Contents by their paths below the directory of a run, with `/`. */
export type RunFiles = ReadonlyMap<string, Uint8Array>;

/** People and programs read the history and the logs of the nodes, so these are never packed. */
const staysPlain = (name: string): boolean => name === 'history.ndjson' || name.endsWith('.log');

/** Returns the same files, with the bulky ones in one archive. */
export function packed(files: RunFiles): RunFiles {
  const bulky = [...files].filter(([name]) => !staysPlain(name));
  if (bulky.length === 0 || bulky.length > FILES_MAX) return files;
  const archive = zipSync(Object.fromEntries(bulky), { level: 1 });
  return new Map([...[...files].filter(([name]) => staysPlain(name)), [ARCHIVE, archive]]);
}

export function bytesOf(files: RunFiles): number {
  return [...files.values()].reduce((sum, { length }) => sum + length, 0);
}

export function archiveHash(archive: Uint8Array): string {
  return createHash('sha256').update(archive).digest('hex');
}

/** Throws HarnessError unless the archive is as it was written. Checkers would blame the servers for a lost or changed byte. */
export function checkArchive(directory: string, hash: string): void {
  const file = join(directory, ARCHIVE);
  if (!existsSync(file)) throw damaged(file, 'it is missing');
  if (archiveHash(readFileSync(file)) !== hash)
    throw damaged(file, 'its SHA-256 hash is not that in recording.json');
}

/** Returns undefined if the run has no such file in an archive. */
export function readArchived(directory: string, name: string): Uint8Array | undefined {
  return unpack(directory, (one) => one === name)[name];
}

/** The files below a folder of a run, by their paths below that folder, in the order of these paths. */
export function filesBelow(directory: string, folder: string): Map<string, Uint8Array> {
  const archived = unpack(directory, (name) => name.startsWith(`${folder}/`));
  const files = new Map(
    Object.entries(archived).map(([name, bytes]) => [name.slice(folder.length + 1), bytes]),
  );
  const root = join(directory, folder);
  const plain = existsSync(root) ? readdirSync(root, { recursive: true, withFileTypes: true }) : [];
  for (const { parentPath, name } of plain.filter((entry) => entry.isFile())) {
    const path = join(parentPath, name);
    files.set(relative(root, path).split(sep).join('/'), readFileSync(path));
  }
  return new Map([...files].sort(([one], [other]) => (one < other ? -1 : 1)));
}

function unpack(
  directory: string,
  isWanted: (name: string) => boolean,
): Record<string, Uint8Array> {
  const file = join(directory, ARCHIVE);
  if (!existsSync(file)) return {};
  const filter = ({ name }: { readonly name: string }): boolean => {
    // `merge` writes these files again.
    if (name.split(/[/\\]/).includes('..')) throw new Error(`${name} lies outside the run`);
    return isWanted(name);
  };
  try {
    return unzipSync(readFileSync(file), { filter });
  } catch (error) {
    throw damaged(file, messageOf(error));
  }
}
