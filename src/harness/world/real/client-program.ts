/** Runs a client that is a program of its own, as a process of this host. */
import { spawn } from 'node:child_process';
import process from 'node:process';
import { ASSERTION_FILE } from '../../../assertions/sink.ts';
import type { ClientEvents, ClientProgram } from '../../interfaces/client-driver.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { readJsonLines } from '../../support/json-lines.ts';
import { readLogLines } from '../../support/log-lines.ts';
import { inheritedVariables } from '../../support/node-variables.ts';

export interface ClientPlace {
  /** The folder of the test file. */
  readonly folder: string | undefined;
  /** It kills these groups of processes at the end of the run. */
  readonly watchdog: { add(group: number): void; remove(group: number): void };
  /** The file for the assertions of the program. `end` is called when the program has ended; `hasExited` means the code 0. */
  readonly assertions: { readonly path: string; end(hasExited: boolean): void };
}

export function startClientProgram(
  { command: [program = '', ...args], environment }: NodeProgram,
  events: ClientEvents,
  { folder, watchdog, assertions }: ClientPlace,
): ClientProgram {
  const env = { ...inheritedVariables(), ...environment, [ASSERTION_FILE]: assertions.path };
  const child = spawn(program, args, { cwd: folder, env, detached: true });
  /** It also reaches the processes that the program has started. */
  const killGroup = (): void => {
    try {
      process.kill(-(child.pid as number), 'SIGKILL');
    } catch {
      // They have all ended, or this host has no groups of processes.
      child.kill('SIGKILL');
    }
  };
  if (child.pid !== undefined) watchdog.add(child.pid);
  child.stdin.on('error', () => {});
  child.on('error', ({ message }) =>
    events.failed(`the program ${program} cannot be started: ${message}`),
  );
  child.on('exit', (code) => {
    killGroup();
    assertions.end(code === 0);
    watchdog.remove(child.pid as number);
  });
  child.on('close', (code, signal) => events.ended(signal ?? `code ${code}`));
  const rest = readJsonLines(child.stdout, events.line);
  child.stdout.on('end', () => {
    for (const line of rest()) events.line(line);
  });
  readLogLines(child.stderr, events.log);
  return {
    write: (text) => void child.stdin.write(text),
    endInput: () => void child.stdin.end(),
    kill(): void {
      if ((child.exitCode ?? child.signalCode) === null) killGroup();
    },
  };
}
