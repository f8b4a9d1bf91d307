/** What a stepped machine gets in case that its program is Python. Other programs ignore it. */
import { spawnSync } from 'node:child_process';
import { chmodSync, existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from '../../../../build/installation.ts';
import type { SourceLines } from '../../../interfaces/result.ts';
import { DERIVED_FOLDER, HOME, OWN_FOLDER, STAND_INS_FOLDER } from '../../stepped/launch.ts';
import { writeTexts } from '../../stepped/machine-files.ts';
import type { SteppedMachine } from '../../stepped/stepped-machine.ts';

const SOURCE_FOLDER = join(projectRoot, 'src/harness/world/programs/python');
const FOLDER = `${OWN_FOLDER}/python`;
const MODULES = ['sitecustomize.py', 'umpire_break_at.py'];

export const PYTHON_CACHE = '__pycache__';

/** Python looks into its usual cache only if it has not got the variables below. Its threads would then hardly be interrupted. */
export const IGNORES_VARIABLES =
  'runs Python with -E or -I, which ignores environment variables that Umpire has to set';

export const PYTHON_VARIABLES = {
  PYTHONPYCACHEPREFIX: `${HOME}/${DERIVED_FOLDER}`,
  PYTHONDONTWRITEBYTECODE: '1',
  // Threads are interrupted at calls of `malloc`. With its own allocator, Python would hardly make any.
  PYTHONMALLOC: 'malloc',
};

/** Puts the folder of sitecustomize.py in front of the user's PYTHONPATH. */
export const pythonPathBefore = (path: string | undefined): string =>
  [`${HOME}/${FOLDER}`, ...(path ? [path] : [])].join(':');

let libraryList: string | undefined;

/** `ctypes.util.find_library` runs `/sbin/ldconfig -p`, which is linked statically. Any other use of it is refused. */
function installLibraryList(folder: string): void {
  libraryList ??= spawnSync('/sbin/ldconfig', ['-p'], { encoding: 'utf8', env: {} }).stdout ?? '';
  const script = '#!/bin/sh\n[ "$*" != -p ] || exec cat "$0.txt"\nexec /usr/sbin/ldconfig "$@"\n';
  writeTexts(folder, { 'sbin/ldconfig': script, 'sbin/ldconfig.txt': libraryList });
  chmodSync(join(folder, 'sbin/ldconfig'), 0o700);
}

export function installPythonModules({ folder }: SteppedMachine): void {
  installLibraryList(join(folder, STAND_INS_FOLDER));
  const texts = MODULES.map((name) => [name, readFileSync(join(SOURCE_FOLDER, name), 'utf8')]);
  writeTexts(join(folder, FOLDER), Object.fromEntries(texts));
}

export interface PdbRequest {
  /** Printed at the stop. */
  readonly title: string;
  /** The application is installed as a package, so a line of any package counts. */
  readonly hasOnlyPackages: boolean;
  /** The line at which it should stop, if that runs now. */
  readonly place?: Pick<SourceLines, 'file' | 'line'> | undefined;
}

/** Asks the Python processes of a machine to stop in pdb. The first that runs a line of the user does so. */
export class PdbStop {
  readonly #path: string;

  constructor(machine: SteppedMachine, request: PdbRequest) {
    this.#path = join(machine.folder, FOLDER, 'break-at');
    writeTexts(join(machine.folder, FOLDER), { 'break-at': JSON.stringify(request) });
    machine.signalAll('SIGURG');
  }

  get hasStopped(): boolean {
    return !existsSync(this.#path);
  }

  withdraw(): void {
    rmSync(this.#path, { force: true });
  }
}
