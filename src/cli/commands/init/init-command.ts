/** `umpire init`: a file to start from, with a small server that it tests. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { transform } from 'sucrase';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine, projectRoot } from '../../../build/installation.ts';
import { whyNotUsable } from '../../../build/optional-packages.ts';
import { shellWord } from '../../../harness/doors/store.ts';
import { EnvironmentError, shownPath, UsageError } from '../../../jobs/doors/summary.ts';
import { DEFAULT_SYSTEM_FILE } from '../../shared/defaults.ts';
import type { Shell } from '../../shared/shell.ts';

const EXAMPLE = join(projectRoot, 'examples/key-value-store');
const SERVER = 'kv-server.mjs';

function requireNew(file: string, next: string): void {
  if (!existsSync(file)) return;
  throw new UsageError({
    code: 'file-exists',
    what: `${file} exists already, and is left as it is.`,
    next,
  });
}

async function initForCompose(compose: string, shell: Shell): Promise<number> {
  const path = join(dirname(compose), DEFAULT_SYSTEM_FILE);
  requireNew(path, 'Rename it, and run the command again.');
  const { nodes, text, hasPorts } = await (await import('./compose-test.ts')).composeTest(compose);
  write(path, text);
  shell.print(
    `wrote   ${path}: the nodes are ${nodes.join(', ')}. It checks no data until you add your operations.`,
  );
  const steps = [
    ...(hasPorts
      ? []
      : [`correct \`ports\` in ${path}: the Compose file names none for these nodes`]),
    whyNotUsable(['dockerode', 'testcontainers'])?.remedy ?? [],
    commandLine('test', shellWord(shownPath(path))),
  ];
  shell.print(`next    ${steps.flat().join('\n        ')}`);
  shell.printJson({ files: [path] });
  return 0;
}

export async function initCommand(path: string, shell: Shell): Promise<number> {
  if (/\.ya?ml$/.test(path)) return await initForCompose(path, shell);
  const server = join(dirname(path), SERVER);
  for (const file of [path, server])
    requireNew(file, `Name another file: ${commandLine('init', 'my-system/umpire.ts')}`);
  const why = whyUnfit(path);
  if (why !== undefined) {
    throw new UsageError({
      code: 'bad-file-name',
      what: `${path} cannot be a test file.`,
      why,
      next: `Name another file: ${commandLine('init', shellWord(join(dirname(path), path.endsWith('js') ? 'umpire.mjs' : 'umpire.ts')))}`,
    });
  }
  const typed = readFileSync(join(EXAMPLE, 'umpire.ts'), 'utf8');
  const example = path.endsWith('js') ? withoutTypes(typed) : typed;
  write(path, example.replace('umpire test umpire.ts', `umpire test ${basename(path)}`));
  write(server, readFileSync(join(EXAMPLE, SERVER), 'utf8'));
  shell.print(`wrote   ${path}: what is tested, and how`);
  shell.print(`        ${server}: a small key-value store`);
  shell.print(`next    ${commandLine('test', shellWord(shownPath(path)))}`);
  shell.printJson({ files: [path, server] });
  return 0;
}

function whyUnfit(path: string): string | undefined {
  if (basename(path) === SERVER) return 'The server that it tests gets this name.';
  if (!/\.m?[jt]s$/.test(path)) return 'Its name must end in .ts, .mts, .mjs or .js.';
  if (!path.endsWith('.js') || !isCommonJs(dirname(resolve(path)))) return undefined;
  return 'It is an ES module, but package.json declares .js files to be CommonJS.';
}

/** The nearest package.json decides. Without a `type`, Node.js recognizes a module by its syntax. */
function isCommonJs(folder: string): boolean {
  try {
    return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).type === 'commonjs';
  } catch {
    return dirname(folder) !== folder && isCommonJs(dirname(folder));
  }
}

function withoutTypes(source: string): string {
  const { code } = transform(source, { transforms: ['typescript'], disableESTransforms: true });
  // An imported type leaves its comma behind.
  return code.replace(/, *\} from/g, ' } from');
}

function write(path: string, text: string): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text, { flag: 'wx' });
  } catch (thrown) {
    throw new EnvironmentError({
      code: 'file-unwritable',
      what: `${path} cannot be written.`,
      why: messageOf(thrown),
    });
  }
}
