/** Compiles the scheduler and the libraries of this folder at their first use. */

import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { projectRoot } from '../../../build/installation.ts';
import { installAdvice } from '../../support/install-advice.ts';
import { keptFile } from '../../support/kept-files.ts';
import { MACROS } from './records.ts';

export interface StepperTools {
  readonly scheduler: string;
  readonly library: string;
  readonly installer: string;
  readonly 'fixed-clock': string;
}

export const C_FOLDER = join(projectRoot, 'src/harness/world/stepped/native');
/** The library defines functions of the C library, so the compiler must not put in its own forms of them. */
const FLAGS = [
  '-O2',
  '-Wall',
  '-Wextra',
  '-U_FORTIFY_SOURCE',
  '-fno-builtin',
  '-fno-strict-aliasing',
];
const SHARED = ['-shared', '-fPIC'];
/** It has to handle the system calls of all other constructors, and must not look up a symbol in a signal handler. */
const FIRST = ['-fvisibility=hidden', '-Wl,-z,initfirst,-z,now'];
const sourcesIn = (folder: string): string[] =>
  readdirSync(join(C_FOLDER, folder))
    .sort()
    .map((name) => `${folder}/${name}`);

const isClock = (name: keyof StepperTools): boolean => name !== 'scheduler' && name !== 'library';
const clockSources = (name: keyof StepperTools): string[] => [`${name}.c`, 'time-of-day.c'];

/** The arguments of the compiler. */
export function buildOf(name: keyof StepperTools): string[] {
  if (isClock(name)) return [...FLAGS, ...SHARED, ...clockSources(name), '-ldl'];
  const sources = sourcesIn(name).filter((file) => file.endsWith('.c'));
  return [
    ...FLAGS,
    ...MACROS,
    ...sources,
    ...(name === 'library' ? [...SHARED, ...FIRST, '-ldl'] : []),
  ];
}

const compilerName = (): string => process.env.CC || 'cc';

const HEADERS = [
  ...['syscall', 'socket', 'ioctl', 'prctl', 'uio', 'file', 'random'].map((name) => `sys/${name}`),
  ...['fcntl', 'sched', 'stdio', 'time', 'netinet/in', 'netinet/tcp', 'linux/futex'],
];

/** The name of a constant, from the headers of this host. `start` is a pattern for the start of the name. */
export function nameOfConstant(start: string, value: number): string {
  const includes = HEADERS.flatMap((name) => ['-include', `${name}.h`]);
  const words = ['-E', '-dD', '-D_GNU_SOURCE', ...includes, '-xc', '/dev/null'];
  const { stdout } = spawnSync(compilerName(), words, { encoding: 'utf8' });
  const definitions = new RegExp(`\\b(?<name>${start}\\w*)[\\s=]+(?<digits>\\d\\w*)`, 'g');
  const isWanted = (digits = ''): boolean => Number(digits.replace(/^0(?=\d)/, '0o')) === value;
  const found = stdout.matchAll(definitions).find(({ groups }) => isWanted(groups?.digits));
  return found?.groups?.name ?? `number ${value}`;
}

export const nameOfCall = (number: number): string =>
  nameOfConstant('__NR_', number).replace('__NR_', '');

function compiled(name: keyof StepperTools, libc: string): string {
  const words = buildOf(name);
  const files = isClock(name) ? clockSources(name) : ['shared.h', ...sourcesIn(name)];
  const sources = files.map((file) => readFileSync(join(C_FOLDER, file), 'utf8'));
  return keptFile(name, [process.arch, libc, ...words, ...sources], (path) => {
    const compiler = compilerName();
    const { error, status, stderr } = spawnSync(compiler, [...words, '-o', path], {
      cwd: C_FOLDER,
      encoding: 'utf8',
    });
    if (error !== undefined)
      throw new Error(`it needs the C compiler ${compiler} (${installAdvice('a C compiler')})`);
    if (status !== 0) {
      const [first = stderr] = /^.*error.*$/m.exec(stderr) ?? [];
      throw new Error(`${compiler} fails (${installAdvice('a C compiler')}): ${first.trim()}`);
    }
  });
}

let tools: StepperTools | undefined;

/** Throws an error that says what this host lacks. */
export function stepperTools(): StepperTools {
  if (tools !== undefined) return tools;
  const isFit = process.platform === 'linux' && ['x64', 'arm64'].includes(process.arch);
  const libc = isFit && spawnSync('getconf', ['GNU_LIBC_VERSION'], { encoding: 'utf8' }).stdout;
  if (!libc)
    throw new Error(
      'it needs Linux on x86-64 or arm64, with the GNU C library. On macOS and Windows, use the dev container: docs/reference/install.md#dev-container',
    );
  tools = {
    scheduler: compiled('scheduler', libc),
    library: compiled('library', libc),
    installer: compiled('installer', libc),
    'fixed-clock': compiled('fixed-clock', libc),
  };
  return tools;
}
