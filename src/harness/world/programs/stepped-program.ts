/** Runs a user's program that is not a Node.js program on a stepped machine. */

import { createHash } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import process from 'node:process';
import { ASSERTION_FILE } from '../../../assertions/sink.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { HarnessError } from '../../support/harness-error.ts';
import { withTrustedFiles, writeTrustedFiles } from '../../support/trusted-certificates.ts';
import {
  HOME,
  type Launch,
  LIBRARY,
  OUTPUT_FILE,
  OWN_FOLDER,
  PRIVATE_FOLDERS,
  visiblePaths,
} from '../stepped/launch.ts';
import { SteppedMachine, type SteppedMachineOptions } from '../stepped/stepped-machine.ts';
import { withInherited } from './command.ts';
import { moduleAt } from './python/bytecode.ts';
import {
  IGNORES_VARIABLES,
  installPythonModules,
  PYTHON_CACHE,
  PYTHON_VARIABLES,
  pythonPathBefore,
} from './python/python.ts';
import type { Site } from './site.ts';

const ADVICE = 'Use real nodes, with --world process.';

/** Umpire's results appear in the project after the first run. An application may have a package of the same name. */
function unlistedNames(): string[] {
  const results = join(process.cwd(), 'store');
  return existsSync(join(results, '__init__.py')) ? [PYTHON_CACHE] : [PYTHON_CACHE, results];
}

/** These can change the addresses of the objects that a program makes at its start, and so in rare cases its run. */
function digestOfFolder(folder: string): string {
  const names = existsSync(folder) ? readdirSync(folder).sort() : [];
  const unlisted = unlistedNames().map((name) => resolve(folder, name));
  const listed = names.filter((name) => !unlisted.includes(join(folder, name)));
  return createHash('sha256')
    .update([folder, ...listed].join('/'))
    .digest('hex')
    .slice(0, 12);
}

/** The programs of a machine find the certificates of the outside host names here. */
const TRUSTED_FOLDER = `${OWN_FOLDER}/trusted`;

export function steppedLaunchOf(program: NodeProgram, site?: Site): Launch {
  const { command, environment = {}, cwd, files } = program;
  const own = withInherited({
    HOME,
    TMPDIR: HOME,
    NODE_COMPILE_CACHE: undefined,
    // Otherwise `npm start` asks the registry for a newer npm, which ends the run.
    npm_config_update_notifier: 'false',
    ...environment,
  });
  const given = site?.hostNames.size ? withTrustedFiles(`${HOME}/${TRUSTED_FOLDER}`, own) : own;
  return {
    // `env` has the library, which checks every program before it starts.
    command: ['env', '--', ...command],
    environment: {
      ...given,
      PYTHONPATH: pythonPathBefore(given.PYTHONPATH),
      [ASSERTION_FILE]: OUTPUT_FILE,
      LD_PRELOAD: [LIBRARY, ...(given.LD_PRELOAD ? [given.LD_PRELOAD] : [])].join(':'),
    },
    cwd,
    files,
    keptVariables: PYTHON_VARIABLES,
    unlisted: unlistedNames(),
  };
}

export function notSimulated({ command }: NodeProgram, lack: string): HarnessError {
  return new HarnessError(
    'not-simulated',
    `The command \`${command.join(' ')}\` cannot be simulated.`,
    ADVICE,
    `To run a program other than Node.js on the simulated clock, ${lack}.`,
  );
}

/** `first` is the program of the first start. */
export function machineFor(
  site: Site,
  first: NodeProgram,
  options: Pick<SteppedMachineOptions, 'name' | 'machine' | 'print' | 'onExit' | 'disk' | 'reader'>,
): SteppedMachine {
  const derive = (path: string, program: string): Uint8Array | string | undefined => {
    // Python before 3.8 lacks PYTHONPYCACHEPREFIX, so it always looks there. It compiles its modules in the run.
    if (/\.cpython-3[0-7]\./.test(path)) return undefined;
    if (path.includes(`/${PYTHON_CACHE}/`)) return IGNORES_VARIABLES;
    const module = moduleAt(path, program);
    if (module === undefined) return undefined;
    site.sources.set(module.source, module.digest);
    site.pythons.set(options.machine, basename(program));
    return module.bytecode;
  };
  if (first.cwd !== undefined && PRIVATE_FOLDERS.includes(first.cwd))
    throw notSimulated(first, `move the project into a folder of its own below ${first.cwd}`);
  const visible = visiblePaths(steppedLaunchOf(first));
  try {
    const machine = new SteppedMachine({
      ...options,
      site,
      visible,
      advice: ADVICE,
      derive,
    });
    installPythonModules(machine);
    const authorities = Array.from(site.hostNames.values(), (name) => name.credentials.authority);
    if (authorities.length > 0)
      writeTrustedFiles(join(machine.folder, TRUSTED_FOLDER), authorities);
    if (first.cwd !== undefined) site.projectFolder ??= digestOfFolder(first.cwd);
    return machine;
  } catch (error) {
    throw notSimulated(first, messageOf(error));
  }
}
