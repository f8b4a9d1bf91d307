/** An application may load a `.env` file by itself and log its values, so they are masked like those of `environment`. */
import { accessSync, constants, readdirSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseEnv } from 'node:util';
import { noteSecrets } from '../../harness/support/secrets.ts';
import { ENV_FILE, projectRootOf } from '../../harness/world/isolation/project-copy.ts';

/** A password manager may provide the file as a pipe, which would block. */
function isReadableFile(path: string): boolean {
  try {
    accessSync(path, constants.R_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

/** Unlike dotenv, `parseEnv` does not end a line at a carriage return. */
const textOf = (path: string): string =>
  new TextDecoder().decode(readFileSync(path)).replaceAll(/\r\n?/g, '\n');

/** Reads the files in the folder of the test file, and in the folders above it up to the project's root. */
export function noteSecretsOfEnvFiles(testFile: string): void {
  const start = realpathSync(dirname(testFile));
  const root = projectRootOf(start);
  for (let folder = start; ; folder = dirname(folder)) {
    const paths = readdirSync(folder)
      .filter((name) => ENV_FILE.test(name))
      .map((name) => join(folder, name));
    for (const path of paths.filter(isReadableFile)) noteSecrets(parseEnv(textOf(path)), 'test');
    if (folder === root) break;
  }
}
