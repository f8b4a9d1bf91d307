/**
 * Keeps the data of a failed run's services. Each gets a folder with its name, and a script that opens the data if it has one. The data
 * may come from a dump, and CI uploads the store. So it lies in the user's cache, unless the user asks to have it in the store.
 */
import { createHash } from 'node:crypto';
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  realpathSync,
  rmSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { keptFolder } from './kept-files.ts';
import { moveFiles } from './move-files.ts';
import { shellWord } from './shell-word.ts';

/** The folder of all services, in a held folder and in a stored run. */
export const SERVICES = 'services';
const SCRIPT = 'open.sh';
const NOTE = 'not-kept.txt';
const SIZE_MAX_MB = 256;
/** The cache has the data of so many runs. */
const RUNS_MAX = 16;

const isAskedFor = (): boolean => process.env.UMPIRE_STORE_DATA === '1';

/** Whether the message trace and the logs may show the rows and values that a service has sent. */
export const mayStoreData = (): boolean => isAskedFor() || !process.env.CI;

/** `run` is the directory of a stored run. */
function cacheOf(run: string): string {
  const hash = createHash('sha256').update(realpathSync(run)).digest('hex');
  return join(keptFolder(), SERVICES, hash.slice(0, 12));
}

/** Moves a held folder of all services to its place. The run gets a script that leads there. */
export function storeServiceData(held: string, run: string): void {
  if (!existsSync(held)) return;
  mkdirSync(join(run, SERVICES), { recursive: true });
  const target = isAskedFor() ? join(run, SERVICES) : cacheOf(run);
  mkdirSync(dirname(target), { recursive: true, mode: 0o700 });
  moveFiles(held, target);
  rmSync(held, { recursive: true, force: true });
  if (isAskedFor()) return;
  utimesSync(target, new Date(), new Date());
  removeOldData(dirname(target));
  for (const { name, script } of keptServices(run)) {
    if (script === undefined) continue;
    const gone =
      "This run's data is not in your cache. Replay the run, or store the data with UMPIRE_STORE_DATA=1.";
    const path = shellWord(script);
    mkdirSync(join(run, SERVICES, name), { recursive: true });
    writeFileSync(
      join(run, SERVICES, name, SCRIPT),
      `[ -e ${path} ] && exec sh ${path} "$@"\necho "${gone}" >&2\nexit 1\n`,
    );
  }
}

function removeOldData(cache: string): void {
  const timeOf = (path: string): number => lstatSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0;
  const paths = readdirSync(cache).map((name) => join(cache, name));
  for (const path of paths.sort((one, other) => timeOf(other) - timeOf(one)).slice(RUNS_MAX))
    rmSync(path, { recursive: true, force: true });
}

/** Removes the data of a run, or of all runs of a job. Call it before their directory is removed. */
export function removeServiceData(directory: string): void {
  for (const name of readdirSync(directory, { recursive: true, encoding: 'utf8' })) {
    if (basename(name) === SERVICES)
      rmSync(cacheOf(join(directory, dirname(name))), { recursive: true, force: true });
  }
}

/** Takes the folder `data` of a service that stands still for good. The verdict matters more, so a failure only leaves a note. */
export function keepServiceData(
  data: string,
  target: string,
  openScript: string | undefined,
): void {
  // A service that has never started has no data.
  if (!existsSync(data)) return;
  try {
    const names = readdirSync(data, { recursive: true, encoding: 'utf8' });
    if (names.length === 0) return;
    mkdirSync(target, { recursive: true });
    const sizeMb = names.reduce((sum, name) => sum + lstatSync(join(data, name)).size, 0) / 1e6;
    if (sizeMb > SIZE_MAX_MB)
      throw new Error(`it has ${Math.ceil(sizeMb)} MB, and the limit is ${SIZE_MAX_MB} MB`);
    moveFiles(data, join(target, 'data'));
    if (openScript !== undefined)
      writeFileSync(join(target, SCRIPT), `${restoreFolders(target, names)}${openScript}\n`);
  } catch (error) {
    leaveNote(target, messageOf(error));
  }
}

/** Lines of shell that make the empty folders of the data again. A server needs them, and GitHub's artifacts leave them out. */
function restoreFolders(target: string, names: readonly string[]): string {
  const parents = new Set(names.map((name) => dirname(name)));
  return names
    .filter((name) => !parents.has(name) && lstatSync(join(target, 'data', name)).isDirectory())
    .map((name) => `mkdir -p "$(dirname "$0")"/${shellWord(`data/${name}`)}\n`)
    .join('');
}

/** If the disk takes no note either, the reason becomes a warning of the process. */
export function leaveNote(target: string, reason: string): void {
  try {
    mkdirSync(target, { recursive: true });
    writeFileSync(join(target, NOTE), reason);
  } catch {
    process.emitWarning(`the data of ${basename(target)} was not kept: ${reason}`);
  }
}

export interface KeptService {
  readonly name: string;
  /** The paths of those of its files that exist. */
  readonly data?: string;
  readonly script?: string;
  readonly note?: string;
}

/** `run` is the directory of a stored run. */
export function keptServices(run: string): readonly KeptService[] {
  if (!existsSync(join(run, SERVICES))) return [];
  const folder = isAskedFor() ? join(run, SERVICES) : cacheOf(run);
  return (existsSync(folder) ? readdirSync(folder).sort() : []).map((name) => {
    const paths = Object.entries({ data: 'data', script: SCRIPT, note: NOTE })
      .map(([member, file]) => [member, join(folder, name, file)] as const)
      .filter(([, path]) => existsSync(path));
    return { name, ...Object.fromEntries(paths) };
  });
}
