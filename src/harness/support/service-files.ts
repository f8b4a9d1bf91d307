/** Keeps the data of a failed run's services. Each gets a folder with its name, and a script that opens the data if it has one. */
import { existsSync, lstatSync, mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { moveFiles } from './move-files.ts';

/** The folder of all services, in a held folder and in a stored run. */
export const SERVICES = 'services';
const SCRIPT = 'open.sh';
const NOTE = 'not-kept.txt';
const SIZE_MAX_MB = 256;

/** Takes the folder `data` of a service that stands still for good. The verdict matters more, so a failure only leaves a note. */
export function keepServiceData(
  data: string,
  target: string,
  openScript: string | undefined,
): void {
  try {
    const names = readdirSync(data, { recursive: true, encoding: 'utf8' });
    if (names.length === 0) return;
    mkdirSync(target, { recursive: true });
    const sizeMb = names.reduce((sum, name) => sum + lstatSync(join(data, name)).size, 0) / 1e6;
    if (sizeMb > SIZE_MAX_MB)
      throw new Error(`it has ${Math.ceil(sizeMb)} MB, and the limit is ${SIZE_MAX_MB} MB`);
    moveFiles(data, join(target, 'data'));
    if (openScript !== undefined) writeFileSync(join(target, SCRIPT), `${openScript}\n`);
  } catch (error) {
    if (existsSync(target)) writeFileSync(join(target, NOTE), messageOf(error));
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
  const folder = join(run, SERVICES);
  return (existsSync(folder) ? readdirSync(folder).sort() : []).map((name) => {
    const paths = Object.entries({ data: 'data', script: SCRIPT, note: NOTE })
      .map(([member, file]) => [member, join(folder, name, file)] as const)
      .filter(([, path]) => existsSync(path));
    return { name, ...Object.fromEntries(paths) };
  });
}
