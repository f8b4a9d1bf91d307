/** Runs a client that is a program of its own, as a process of this host. */
import { spawn } from 'node:child_process';
import process from 'node:process';
import { ASSERTION_FILE } from '../../../assertions/sink.ts';
import type { ClientEvents, ClientProgram } from '../../interfaces/client-driver.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { Sandbox } from '../../interfaces/sandbox.ts';
import { readJsonLines } from '../../support/json-lines.ts';
import { readLogLines } from '../../support/log-lines.ts';
import { inheritedVariables } from '../../support/node-variables.ts';
import { isInstalled } from './server-process.ts';

export interface ClientPlace {
  /** The folder of the test file. */
  readonly folder: string | undefined;
  readonly sandbox?: Sandbox | undefined;
  /** It kills these groups of processes at the end of the run. */
  readonly watchdog: { add(group: number): void; remove(group: number): void };
  /** The file for the assertions of the program. `end` is called when the program has ended; `hasExited` means the code 0. */
  readonly assertions: { readonly path: string; end(hasExited: boolean): void };
}

export function startClientProgram(
  { command, environment }: NodeProgram,
  events: ClientEvents,
  { folder = '.', sandbox, watchdog, assertions }: ClientPlace,
): ClientProgram {
  const env: NodeJS.ProcessEnv = {
    ...inheritedVariables(),
    ...environment,
    [ASSERTION_FILE]: assertions.path,
  };
  const [program = ''] = command;
  const plain = { command, cwd: folder, env };
  // For a missing program, `spawn` has a better error than the launcher of the sandbox.
  const isMissing = !isInstalled(program, folder, sandbox, env.PATH);
  const start = sandbox === undefined || isMissing ? plain : sandbox.enclose(plain);
  const [first = '', ...args] = start.command;
  const child = spawn(first, args, { cwd: start.cwd, env: start.env, detached: true });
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
