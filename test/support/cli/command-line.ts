/** Runs `umpire` as a process, as a user does. */

import { spawn } from 'node:child_process';
import { decided } from '../harness/decided.ts';
import { sized } from '../setup/size.ts';
import { commandLineArguments } from './programs.ts';

export interface Finished {
  readonly exitCode: number | null;
  /** Standard output and standard error. */
  readonly output: string;
}

export const ONE_CORE = ['--import', new URL('one-core.mjs', import.meta.url).href];

/** At the small size the command sees one core, unless `hasAllCores`. It is repeated if a stall of the host left it undecided. */
export const runUmpire = (...args: Parameters<typeof runOnce>): Promise<Finished> =>
  decided(
    () => runOnce(...args),
    ({ exitCode, output }) => exitCode === 2 && output.includes("Umpire's own process was stalled"),
  );

function runOnce(
  folder: string,
  argv: readonly string[],
  environment = {},
  hasAllCores = sized(false, true),
  wrapper: readonly string[] = [],
): Promise<Finished> {
  const command = [...(hasAllCores ? [] : ONE_CORE), ...commandLineArguments, ...argv];
  const [program = '', ...words] = [...wrapper, process.execPath, ...command];
  const child = spawn(program, words, {
    cwd: folder,
    env: { ...process.env, ...environment },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.on('data', (chunk) => {
      output += String(chunk);
    });
  }
  return new Promise((finished) => {
    child.on('close', (exitCode) => finished({ exitCode, output }));
  });
}

/** Repeats a run whose verdict is `unknown`, which is exit code 2. `wrapper` is a command that starts `node`. */
export const runDecided = (
  folder: string,
  argv: readonly string[],
  environment = {},
  wrapper: readonly string[] = [],
): Promise<Finished> =>
  decided(
    () => runOnce(folder, argv, environment, undefined, wrapper),
    ({ exitCode }) => exitCode === 2,
  );
