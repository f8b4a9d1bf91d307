/** Reads `node FILE ARGUMENTS` from the command of a node, also where it is the only line of a shell script. */
import { existsSync } from 'node:fs';
import { basename, isAbsolute, resolve } from 'node:path';
import { isTypeScriptFile, TRANSLATIONS } from '../../../build/typescript-sources.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { inheritedVariables } from '../../support/node-variables.ts';
import type { Launch } from './computer.ts';
import { HOME } from './file-paths.ts';

/** Options of Node that change nothing in a simulation. */
const IDLE_OPTION =
  /^--(no-warnings|no-deprecation|enable-source-maps|(experimental-)?strip-types|max-[a-z-]+-size=\d+|import=tsx)$/;

const OF_WORLD = { HOME, TMPDIR: `${HOME}/tmp`, TZ: undefined, [TRANSLATIONS]: undefined };

/** The programs of a test file inherit the same variables as on real nodes, except those of the world. */
export function withInherited(environment: Launch['environment']): Launch['environment'] {
  return { ...inheritedVariables(), ...OF_WORLD, ...environment };
}

const NOBODY = 65_534;

/** A simulated machine has no list of users, so each name other than root stands for one ordinary user. */
function uidOf({ user, refusesRoot }: NodeProgram): number | undefined {
  if (user === undefined) return refusesRoot === true ? NOBODY : undefined;
  return user === 'root' ? 0 : Number(/^\d+(?=:|$)/.exec(`${user}`)?.[0] ?? NOBODY);
}

/** Undefined if the script does more than to start one program with literal arguments. */
function wordsOfScript(script: string): readonly string[] | undefined {
  const line = script
    .replace(/^\s*#.*$/gm, '')
    .replaceAll('\\\n', '')
    .trim();
  const quoted = /'[^']*'|"[^"$`\\]*"/g;
  if (/[\n;&|<>$`\\*?~#()'"]/.test(line.replace(quoted, ''))) return undefined;
  const words = line.replace(/^exec\s+/, '').match(/(?:'[^']*'|"[^"]*"|\S)+/g);
  return words?.map((word) => word.replace(quoted, (text) => text.slice(1, -1)));
}

function wordsOf({ command, files = {} }: NodeProgram): readonly string[] {
  const [first = '', second = '', third] = command;
  const isShell = /^(ba)?sh$/.test(basename(first));
  return isShell ? (wordsOfScript((second === '-c' ? third : files[second]) ?? '') ?? []) : command;
}

/** True if the command only starts Node.js. */
function isNodeCommand(node: NodeProgram): boolean {
  return /^(node|tsx)(\.exe)?$/.test(basename(wordsOf(node)[0] ?? ''));
}

/** Separates the options of Node.js from its other arguments. */
function partsOf(node: NodeProgram): { readonly options: string[]; readonly argv: string[] } {
  const argv = wordsOf(node).slice(1);
  const options: string[] = [];
  while (argv[0]?.startsWith('-'))
    options.push(argv.splice(0, argv[0] === '--import' ? 2 : 1).join('='));
  return { options, argv };
}

/** True if the command only starts Node.js, with options that the simulation of Node.js has. */
export function isGuestCommand(node: NodeProgram): boolean {
  return isNodeCommand(node) && partsOf(node).options.every((option) => IDLE_OPTION.test(option));
}

export function launchOf(node: NodeProgram): Launch {
  const { command, environment = {}, cwd } = node;
  const refused = (why: string): HarnessError =>
    new HarnessError(
      'not-simulated',
      `The command \`${command.join(' ')}\` cannot be simulated.`,
      'Use --world process.',
      why,
    );
  const { options, argv } = partsOf(node);
  if (!isNodeCommand(node))
    throw refused(
      'A node that first started as `node FILE ARGUMENTS` has to start like that again.',
    );
  const hasHooks =
    basename(wordsOf(node)[0] ?? '').startsWith('tsx') || options.includes('--import=tsx');
  const unknown = options.find((option) => !IDLE_OPTION.test(option));
  if (unknown !== undefined) throw refused(`A simulation does not have Node's option ${unknown}.`);
  if (cwd !== undefined && argv[0] !== undefined) argv[0] = resolve(cwd, argv[0]);
  const [file = ''] = argv;
  if (!isAbsolute(file) || ![file, `${file}.js`].some((path) => existsSync(path))) {
    throw refused(`A simulation needs the absolute path of an existing file, and got "${file}".`);
  }
  const isPlainNode = !hasHooks && !isTypeScriptFile(file);
  return { argv, cwd, environment: withInherited(environment), uid: uidOf(node), isPlainNode };
}
