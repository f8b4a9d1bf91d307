/** Checks without running a command that the scripts, subcommands, options and files that it names exist. */
import { existsSync, readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import manifest from '../../package.json' with { type: 'json' };
import { projectRoot } from '../../src/build/installation.ts';
import { parseUmpire } from '../support/cli/parse-umpire.ts';
import { readPage } from '../support/cli/snippets.ts';
import { projectFiles } from './terminal.ts';

const scripts: Readonly<Record<string, string>> = manifest.scripts;
const folders = new Set(projectFiles.flatMap((file) => /^[^/]+\//.exec(file) ?? []));

/** Throws at the first name that does not exist. */
export async function checkNames(line: string): Promise<void> {
  const commands: string[][] = [[]];
  for (const word of line.match(/#.*|(?:'[^']*'|"[^"]*"|[^\s\\])+/g) ?? []) {
    if (/^(&&?|\|\|?|#.*)$/.test(word)) commands.push([]);
    else commands.at(-1)?.push(word.replace(/'([^']*)'|"([^"]*)"/g, '$1$2'));
  }
  for (const words of commands) await checkCommand(words);
}

async function checkCommand(words: readonly string[]): Promise<void> {
  for (const word of words) checkPath(word.replace(/^(\.|PATH\/umpire)\//, ''));
  const expanded = withoutNpm(words);
  const [program, file = '', ...rest] = expanded;
  if (program === 'umpire') await parseUmpire(expanded.slice(1));
  else if (program === 'node' && file === 'tools/scripts/start.js') await parseUmpire(rest);
  else if (program === 'tsx') checkOptions(file, rest);
}

function checkPath(path: string): void {
  if (folders.has(path.replace(/\/.*/, '/')) && !existsSync(join(projectRoot, path))) {
    throw new Error(`There is no file ${path}.`);
  }
  if (/umpire-[\d.]+\.tgz/.test(path)) {
    throw new Error('Write umpire-VERSION.tgz, so that a release does not outdate the page.');
  }
}

/** The command that npm or npx would start. */
function withoutNpm(words: readonly string[]): readonly string[] {
  const [program, verb, name = '', dashes = '--', ...rest] = words;
  if (program === 'npx') return words.slice(1);
  if (program !== 'npm' || verb !== 'run') return words;
  const script = scripts[name];
  if (script === undefined) throw new Error(`package.json has no script ${name}.`);
  if (dashes !== '--') throw new Error(`The arguments of npm run ${name} must follow "--".`);
  return [...script.split(' '), ...rest];
}

/** These programs start when they are imported. So this only looks for each option in the sources of their folder. */
function checkOptions(file: string, words: readonly string[]): void {
  checkPath(file);
  const sources = readdirSync(join(projectRoot, dirname(file)))
    .filter((name) => name.endsWith('.ts'))
    .map((name) => readPage(join(dirname(file), name)))
    .join('\n');
  for (const name of words.flatMap((word) => /^--([\w-]+)/.exec(word)?.[1] ?? [])) {
    if (!new RegExp(`--${name}(?![\\w-])|\\b${name}'?: \\{`).test(sources)) {
      throw new Error(`${file} has no option --${name}.`);
    }
  }
}
