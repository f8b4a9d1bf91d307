/** `umpire init`: a file to start from, with a small module that it tests. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { transform } from 'sucrase';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine, projectRoot } from '../../../build/installation.ts';
import { whyNotUsable } from '../../../build/optional-packages.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { DEFAULT_SYSTEM_FILE } from '../../shared/defaults.ts';
import type { Shell } from '../../shared/shell.ts';

const EXAMPLE = join(projectRoot, 'examples/ids');
const MODULE = 'ids.ts';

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
    `wrote   ${path}: the nodes are ${nodes.join(', ')}. It checks no data, and so does not pass, until you add your operations.`,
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
  const isPlain = path.endsWith('js');
  const name = isPlain ? 'ids.mjs' : MODULE;
  const module = join(dirname(path), name);
  for (const file of [path, module])
    requireNew(file, `Name another file: ${commandLine('init', 'my-system/umpire.ts')}`);
  const why = whyUnfit(path, name);
  if (why !== undefined) {
    throw new UsageError({
      code: 'bad-file-name',
      what: `${path} cannot be a test file.`,
      why,
      next: `Name another file: ${commandLine('init', shellWord(join(dirname(path), path.endsWith('js') ? 'umpire.mjs' : 'umpire.ts')))}`,
    });
  }
  const textOf = (file: string): string => {
    const typed = readFileSync(join(EXAMPLE, file), 'utf8');
    return isPlain ? withoutTypes(typed).replace(`./${MODULE}`, `./${name}`) : typed;
  };
  write(
    path,
    textOf('umpire.ts').replace('umpire test umpire.ts', `umpire test ${basename(path)}`),
  );
  write(module, textOf(MODULE));
  shell.print(`wrote   ${path}: what is tested, and how`);
  shell.print(`        ${module}: the module that each node runs`);
  shell.print(`next    ${commandLine('test', shellWord(shownPath(path)))}`);
  shell.printJson({ files: [path, module] });
  return 0;
}

function whyUnfit(path: string, module: string): string | undefined {
  if (basename(path) === module) return 'The module that it tests gets this name.';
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
  // An imported type leaves its comma or its line behind, and a cast its space.
  return code
    .replace(/, *\} from/g, ' } from')
    .replace(/\n{3,}/g, '\n\n')
    .replaceAll(' ,', ',');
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
