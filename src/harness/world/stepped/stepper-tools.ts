/** Compiles the scheduler and the libraries of this folder at their first use. */
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { projectRoot } from '../../../build/installation.ts';
import { keptFile } from '../../support/kept-files.ts';

export interface StepperTools {
  readonly scheduler: string;
  readonly library: string;
  readonly installer: string;
}

export const C_FOLDER = join(projectRoot, 'src/harness/world/stepped');
/** The library defines functions of the C library, so the compiler must not put in its own forms of them. */
const FLAGS = ['-O2', '-Wall', '-Wextra', '-U_FORTIFY_SOURCE', '-fno-builtin'];
export const BUILDS: Readonly<Record<keyof StepperTools, readonly string[]>> = {
  scheduler: [...FLAGS, 'scheduler.c'],
  library: [...FLAGS, '-shared', '-fPIC', 'turns.c', 'machine.c', '-ldl', '-pthread'],
  installer: [...FLAGS, '-shared', '-fPIC', 'installer.c'],
};

function compiled(name: keyof StepperTools, libc: string): string {
  const words = BUILDS[name];
  const files = ['shared.h', ...words.filter((word) => word.endsWith('.c'))];
  const sources = files.map((file) => readFileSync(join(C_FOLDER, file), 'utf8'));
  return keptFile(name, [process.arch, libc, ...words, ...sources], (path) => {
    const compiler = process.env.CC || 'cc';
    const { error, status, stderr } = spawnSync(compiler, [...words, '-o', path], {
      cwd: C_FOLDER,
      encoding: 'utf8',
    });
    if (error !== undefined)
      throw new Error(`it needs the C compiler ${compiler} (apt-get install gcc libc6-dev)`);
    if (status !== 0) {
      const [first = stderr] = /^.*error.*$/m.exec(stderr) ?? [];
      throw new Error(`${compiler} fails (apt-get install gcc libc6-dev): ${first.trim()}`);
    }
  });
}

let tools: StepperTools | undefined;

/** Throws an error that says what this host lacks. */
export function stepperTools(): StepperTools {
  if (tools !== undefined) return tools;
  const isFit = process.platform === 'linux' && process.arch.endsWith('64');
  const libc = isFit && spawnSync('getconf', ['GNU_LIBC_VERSION'], { encoding: 'utf8' }).stdout;
  if (!libc) throw new Error('it needs Linux with 64 bits and the GNU C library');
  tools = {
    scheduler: compiled('scheduler', libc),
    library: compiled('library', libc),
    installer: compiled('installer', libc),
  };
  return tools;
}
