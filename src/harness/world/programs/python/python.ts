/** What a stepped machine gets in case that its program is Python. Other programs ignore it. */
import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { projectRoot } from '../../../../build/installation.ts';
import type { SourceLines } from '../../../interfaces/result.ts';
import { DERIVED_FOLDER, HOME, OWN_FOLDER } from '../../stepped/launch.ts';
import { writeTexts } from '../../stepped/machine-files.ts';
import type { SteppedMachine } from '../../stepped/stepped-machine.ts';

const SOURCE_FOLDER = join(projectRoot, 'src/harness/world/programs/python');
const FOLDER = `${OWN_FOLDER}/python`;
const MODULES = ['sitecustomize.py', 'umpire_break_at.py'];

export const PYTHON_CACHE = '__pycache__';

/** `path` is the user's PYTHONPATH. */
export function pythonVariables(path: string | undefined): Record<string, string> {
  return {
    PYTHONPATH: [`${HOME}/${FOLDER}`, ...(path ? [path] : [])].join(':'),
    PYTHONPYCACHEPREFIX: `${HOME}/${DERIVED_FOLDER}`,
    PYTHONDONTWRITEBYTECODE: '1',
    // Threads are interrupted at calls of `malloc`. With its own allocator, Python would hardly make any.
    PYTHONMALLOC: 'malloc',
  };
}

export function installPythonModules({ folder }: SteppedMachine): void {
  const texts = MODULES.map((name) => [name, readFileSync(join(SOURCE_FOLDER, name), 'utf8')]);
  writeTexts(join(folder, FOLDER), Object.fromEntries(texts));
}

export interface PdbRequest {
  /** Printed at the stop. */
  readonly title: string;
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
