/** Reads files of a container, also of a stopped one. The image needs no tools for that. */
import { execFile } from 'node:child_process';
import { pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import type Docker from 'dockerode';

/** Passes the path to `tar -x` with these options, and resolves with its output. The result is undefined if the path does not exist. */
export async function extract(
  container: Docker.Container,
  path: string,
  options: readonly string[],
): Promise<string | undefined> {
  const archive = await container.getArchive({ path }).catch((error: { statusCode?: number }) => {
    if (error.statusCode !== 404) throw error;
  });
  if (archive === undefined) return undefined;
  const tar = promisify(execFile)('tar', ['-xf', '-', '--no-same-owner', ...options]);
  const [{ stdout }] = await Promise.all([
    tar,
    pipeline(archive, tar.child.stdin as NodeJS.WritableStream),
  ]);
  return stdout;
}
