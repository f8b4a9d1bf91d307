/** `umpire init`: a test file for the project in a folder, or an example with a small module. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { basename, dirname, join, resolve } from 'node:path';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine, projectRoot } from '../../../build/installation.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import { DEFAULT_SYSTEM_FILE } from '../../shared/defaults.ts';
import type { Shell } from '../../shared/shell.ts';
import type { ProjectTest } from './application-test.ts';
import { isProjectFile, testOfFile, testOfProjectAround } from './find-project.ts';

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

function writeForProject(path: string, { text, found, steps }: ProjectTest, shell: Shell): number {
  write(path, text);
  shell.print(
    `wrote   ${path}: ${found}. It checks no data, and so does not pass, until you add your operations and what must be true.`,
  );
  const all = [...steps, commandLine('test', shellWord(shownPath(path)))];
  shell.print(`next    ${all.join('\n        ')}`);
  shell.printJson({ files: [path] });
  return 0;
}

export async function initCommand(path: string, shell: Shell): Promise<number> {
  if (isProjectFile(path)) {
    const testFile = join(dirname(path), DEFAULT_SYSTEM_FILE);
    requireNew(testFile, 'Rename it, and run the command again.');
    return writeForProject(testFile, await testOfFile(path), shell);
  }
  const isPlain = path.endsWith('js');
  const name = isPlain ? 'ids.mjs' : MODULE;
  const module = join(dirname(path), name);
  const advice = `Name another file: ${commandLine('init', 'my-system/umpire.ts')}`;
  requireNew(path, advice);
  const why = whyUnfit(path, name);
  if (why !== undefined) {
    throw new UsageError({
      code: 'bad-file-name',
      what: `${path} cannot be a test file.`,
      why,
      next: `Name another file: ${commandLine('init', shellWord(join(dirname(path), path.endsWith('js') ? 'umpire.mjs' : 'umpire.ts')))}`,
    });
  }
  const ofProject = await testOfProjectAround(path);
  if (ofProject !== undefined) return writeForProject(path, ofProject, shell);
  requireNew(module, advice);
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

/** Node.js puts spaces in the place of each type. They go too, except for one before `}` or `{`. */
function withoutTypes(source: string): string {
  const { emitWarning } = process;
  // The warning that this function is experimental does not concern the user.
  process.emitWarning = () => {};
  try {
    return stripTypeScriptTypes(source)
      .replace(/^ +\n/gm, '')
      .replace(/,? {2,}(?=\} from)|(?<=\S) {2,}(?=\{)/g, ' ')
      .replace(/(?<=\S) {2,}/g, '');
  } finally {
    process.emitWarning = emitWarning;
  }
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
