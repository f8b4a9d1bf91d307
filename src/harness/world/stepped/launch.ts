/** How a program is started on a stepped machine. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import process from 'node:process';
import { PRELOAD } from '../../interfaces/group.ts';
import type { Order } from './records.ts';

/** The disk of the machine, as its programs see it. */
export const HOME = '/dev/shm';
/** The folder of Umpire's own files on that disk. */
export const OWN_FOLDER = '.umpire';
export const LIBRARY = `${HOME}/${OWN_FOLDER}/library.so`;
/** What a program writes to this file becomes part of its output. */
export const OUTPUT_FILE = `${HOME}/${OWN_FOLDER}/output`;
/** When a program opens a missing file below this folder, `derive` is asked for it. */
export const DERIVED_FOLDER = `${OWN_FOLDER}/derived`;
/** An executable file below this folder runs instead of the host's program with the same path. */
export const STAND_INS_FOLDER = `${OWN_FOLDER}/stand-ins`;

/** A machine has its own, empty folders at these paths. */
export const PRIVATE_FOLDERS = ['/tmp', '/run'];

export interface Launch {
  /** It runs outside of the simulation, until it starts a program with the library in LD_PRELOAD. */
  readonly command: readonly string[];
  readonly environment?: Readonly<Record<string, string | undefined>> | undefined;
  /** An absolute path. Default: HOME. */
  readonly cwd?: string | undefined;
  /** Text files by their paths on the disk. */
  readonly files?: Readonly<Record<string, string>> | undefined;
  /** Names and absolute paths that directory listings leave out, because they come and go between two runs. `derive` is told when a file below such a name is opened. */
  readonly unlisted?: readonly string[];
  /** Child programs get these variables even if their parent leaves them out. */
  readonly keptVariables?: Readonly<Record<string, string>>;
}

const PATH_BYTES = 8192;

/** npm adds an entry for each folder above the project, whether it exists or not. */
const isUsefulInPath = (entry: string): boolean =>
  !entry.endsWith('/node_modules/.bin') || existsSync(entry);

/**
 * The size of the environment moves the addresses in a process, and some programs take random numbers or the order of a set from
 * addresses. `npm run` puts the project's folder into PATH, so without a fixed length each checkout would have another trace.
 */
function padded(given = ''): string {
  const path = [...new Set(given.split(':'))].filter(isUsefulInPath).join(':');
  const missing = Math.max(0, PATH_BYTES - Buffer.byteLength(path));
  // One entry could be longer than a path may be.
  const slashes = [0, 1, 2].map((index) => '/'.repeat(Math.floor((missing + index) / 3)));
  return [path, ...slashes.map((end) => `/nonexistent${end}`)].join(':');
}

const assignments = (variables: Readonly<Record<string, string | undefined>>): string[] =>
  Object.entries(variables)
    .filter(([, value]) => value !== undefined)
    .map(([name, value]) => `${name}=${value}`)
    .sort();

export function startOrder(launch: Launch, seed = 0): Order {
  const { command, environment = {}, cwd = HOME, unlisted = [], keptVariables = {} } = launch;
  const variables = {
    [PRELOAD]: LIBRARY,
    ...environment,
    ...keptVariables,
    TZ: environment.TZ ?? 'UTC',
    PATH: padded(environment.PATH ?? process.env.PATH),
  };
  const lists = [unlisted, assignments(keptVariables), [cwd], command, assignments(variables)];
  const words = lists.flatMap((list) => [list.length, ...list]);
  return { kind: 'start', value: seed, bytes: Buffer.from(`${words.join('\0')}\0`) };
}

/** Returns the entries of the host's PRIVATE_FOLDERS that this launch names, or that hold the project. */
export function visiblePaths(launch: Launch): string[] {
  const { command, environment = {}, files = {}, cwd = process.cwd() } = launch;
  const values = Object.values({ PATH: process.env.PATH, ...environment });
  const texts = [cwd, ...command, ...values, ...Object.values(files)].map((text) => `${text}`);
  const words = texts.flatMap((text) => [text, ...text.split(':'), ...text.split(/[\s:=,;'"]+/)]);
  const paths = [...new Set(words)].map((word) => resolve(cwd, word)).filter(existsSync);
  const entries = paths
    .flatMap((path) => [path, realpathSync(path)])
    .map((path) => path.split('/', 3).join('/'))
    .filter((entry) => PRIVATE_FOLDERS.includes(dirname(entry)));
  return [...new Set(entries)].sort();
}
