/**
 * One node as a child process: its directory, its lives, its signals, its output, its events. A node may consist of
 * several processes. Signals reach all of them.
 */

import { type ChildProcess, type ChildProcessWithoutNullStreams, spawn } from 'node:child_process';
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import type { Duplex } from 'node:stream';
import { ASSERTION_FILE } from '../../../assertions/sink.ts';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import type { NodeClock } from '../../interfaces/nodes.ts';
import type { TextQuestions } from '../../interfaces/roles.ts';
import type { Sandbox } from '../../interfaces/sandbox.ts';
import type { Mode, ServerExit } from '../../interfaces/world.ts';
import { readJsonLines } from '../../support/json-lines.ts';
import { readLogLines } from '../../support/log-lines.ts';
import { inheritedVariables } from '../../support/node-variables.ts';
import type { Watchdog } from '../../support/watchdog.ts';
import type { ModuleChannel } from '../module/channel.ts';
import type { NodeStarts } from '../shared/node-starts.ts';
import { ASSERTIONS } from './assertion-files.ts';
import { type ClockSetting, type FakeClock, faketimeClock } from './clock-fault.ts';
import { killAfterChanges } from './kill-in-write.ts';
import { nodeClock } from './node-clock.ts';
import { prepareUser } from './node-user.ts';
import { probeMode } from './probes.ts';
import type { ProcessNames } from './process-names.ts';
import { bringTo, processState, processTree, type RunState } from './process-state.ts';
import { type ProcessState, type RealServer, TERMINATED_EXIT_CODE } from './real-server.ts';
import { ServerLog } from './server-log.ts';

export interface ServerProcessOptions {
  readonly node: number;
  /** Its own; made here. */
  readonly directory: string;
  readonly clientHost: string;
  readonly clientPort: number;
  readonly ports?: Readonly<Record<string, number>>;
  /** How its clock is read. Default: it is not moved. */
  readonly clock?: NodeClock['kind'];
  /** Present if it answers a line of text with its mode. */
  readonly questions?: TextQuestions | undefined;
  readonly program: NodeProgram;
  /** Gives each start its program. Default: always `program`. */
  readonly starts?: NodeStarts;
  /** Present if the node is a module. The channel gets the descriptor 3 of each life. */
  readonly channel?: ModuleChannel | undefined;
  /** Ends the processes when the harness dies; absent if the kernel does that. */
  readonly watchdog?: Watchdog;
  /** A command that replaces itself by the program that follows it, so that the pid stays the same. */
  readonly launcher?: readonly string[];
  readonly sandbox?: Sandbox | undefined;
  readonly names?: ProcessNames;
  /** The pids of the node. Default: its program and all that descend from it. */
  readonly listProcesses?: () => readonly number[];
  /** Called if the process ended without being killed by the harness. */
  readonly onExit: (exit: Omit<ServerExit, 'time'>) => void;
}

/** The files of a node's program, in its directory. */
export function writeTexts(directory: string, { files = {} }: NodeProgram): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, name)), { recursive: true });
    writeFileSync(join(directory, name), text);
  }
}

/** A path counts from the node's working directory. */
export function isInstalled(
  program: string,
  directory: string,
  sandbox: Sandbox | undefined,
  searched = process.env.PATH ?? '',
): boolean {
  const exists = (path: string): boolean =>
    existsSync(path) || existsSync(sandbox?.pathTo(path) ?? path);
  if (program.includes('/')) return exists(resolve(directory, program));
  const folders = searched.split(delimiter);
  return folders.some((folder) => exists(resolve(directory, folder, program)));
}

function connect(channel: ModuleChannel, pipe: Duplex): void {
  channel.open((line) => pipe.write(`${line}\n`));
  readJsonLines(pipe, (line) => channel.receive(line));
  pipe.on('error', () => {}).on('close', () => channel.close());
}

function clockFor(clock: NodeClock['kind'], directory: string): FakeClock | undefined {
  // Not every program bears a preloaded library, and each reading of the clock takes longer with it.
  if (clock === 'unreadable') return undefined;
  return clock === 'traced-date' ? nodeClock(directory) : faketimeClock(directory);
}

export class ServerProcess implements RealServer {
  readonly node: number;
  readonly clientHost: string;
  readonly clientPort: number;
  readonly ports: Readonly<Record<string, number>>;
  readonly dataDir: string;
  readonly tracePath: string;
  readonly log: ServerLog;
  readonly #options: ServerProcessOptions;
  readonly #clock: FakeClock | undefined;
  #child: ChildProcess | undefined;
  #hasRun = false;
  readonly #killed = new WeakSet<ChildProcess>();
  readonly #terminated = new WeakSet<ChildProcess>();

  constructor(options: ServerProcessOptions) {
    const { directory, node } = options;
    this.#options = options;
    this.node = node;
    this.clientHost = options.clientHost;
    this.clientPort = options.clientPort;
    this.ports = options.ports ?? {};
    this.dataDir = join(directory, 'data');
    this.tracePath = join(directory, 'trace.ndjson');
    this.log = new ServerLog(join(directory, 'server.log'));
    mkdirSync(this.dataDir, { recursive: true });
    writeTexts(directory, options.program);
    this.#clock = clockFor(options.clock ?? 'unreadable', resolve(directory));
  }

  start(done: (error?: string) => void, variant?: string): void {
    if (this.#child !== undefined) {
      done(`server ${this.node} runs already`);
      return;
    }
    const { directory, starts, launcher = [], watchdog, channel, sandbox } = this.#options;
    let { program } = this.#options;
    try {
      if (starts !== undefined) {
        program = starts.next(variant);
        writeTexts(directory, program);
      }
    } catch (error) {
      done(`program() failed for server ${this.node}: ${messageOf(error)}`);
      return;
    }
    const [name = ''] = program.command;
    const { cwd = directory } = program;
    if (!isInstalled(name, cwd, sandbox)) {
      done(`the program ${name} is not installed, or not in the PATH`);
      return;
    }
    let asUser: readonly string[];
    try {
      // The files of the first start were written before it.
      const { files = {} } = this.#hasRun ? program : this.#options.program;
      asUser = prepareUser({ ...program, files }, directory);
    } catch (error) {
      done(`server ${this.node} cannot run as its user: ${messageOf(error)}`);
      return;
    }
    this.#hasRun = true;
    const plain = {
      command: [...launcher, ...asUser, ...program.command],
      cwd,
      env: {
        ...inheritedVariables(),
        // Programs name temporary files by their process id, which servers of another run may have too.
        TMPDIR: directory,
        ...(program.user === undefined ? {} : { HOME: directory }),
        ...(this.#clock?.environment(program.environment) ?? program.environment),
        [ASSERTION_FILE]: resolve(directory, ASSERTIONS),
      },
    };
    const named = this.#options.names?.giveTo(this.node, plain) ?? plain;
    const start = sandbox?.enclose(named, this.dataDir) ?? named;
    const [command = '', ...args] = start.command;
    const child = spawn(command, args, {
      cwd: start.cwd,
      env: start.env,
      stdio: ['pipe', 'pipe', 'pipe', ...(channel ? ['pipe' as const] : [])],
      // In a group of its own: an interrupt from the terminal is for the harness alone.
      detached: true,
    }) as ChildProcessWithoutNullStreams;
    this.#child = child;
    if (channel !== undefined) connect(channel, child.stdio[3] as Duplex);
    child.stdin.on('error', () => {});
    child.once('spawn', () => {
      watchdog?.add(child.pid as number);
      done();
    });
    child.once('error', (error) => {
      if (this.#child === child) this.#child = undefined;
      done(error.message);
    });
    child.once('exit', () => {
      watchdog?.remove(child.pid as number);
      // The other processes of the node end with it.
      if (!this.#killed.has(child)) void this.#bringTo('dead', () => {});
    });
    // After `close` nothing more comes from its output.
    child.once('close', (code, signal) => {
      if (this.#child === child) this.#child = undefined;
      const isClean = code === 0 || code === TERMINATED_EXIT_CODE || signal === 'SIGTERM';
      if (isClean && this.#terminated.has(child)) return;
      if (!this.#killed.has(child)) this.#ended(code, signal);
    });
    for (const input of [child.stdout, child.stderr])
      readLogLines(input, (line) => this.log.add(line));
  }

  /** SIGKILL; calls back when all processes are gone. */
  kill(done: (error?: string) => void, afterChanges = 0): void {
    const child = this.#child;
    this.#options.watchdog?.noteSharedMemory(() => this.#processes());
    if (afterChanges > 0 && child?.pid !== undefined) {
      this.#killed.add(child);
      void killAfterChanges(child.pid, this, afterChanges).then(() => this.kill(done));
      return;
    }
    if (child !== undefined) {
      this.#killed.add(child);
      child.once('close', () => done());
    }
    void this.#bringTo('dead', child === undefined ? done : () => {});
  }

  terminate(done: () => void): void {
    const child = this.#child;
    if (child === undefined) {
      done();
      return;
    }
    this.#terminated.add(child);
    child.once('close', () => done());
    this.#options.channel?.drain();
    (child.stdio[3] as Duplex | undefined)?.end();
    child.kill('SIGTERM');
  }

  pause(done: (error?: string) => void): void {
    void this.#bringTo('paused', done);
  }

  resume(done: (error?: string) => void): void {
    void this.#bringTo('running', done);
  }

  async #bringTo(state: RunState, done: (error?: string) => void): Promise<void> {
    const child = this.#child;
    // The next life may begin before all processes of this one are seen to be gone. It must not get their signal.
    const isNext = (): boolean => this.#child !== undefined && this.#child !== child;
    const isReached = await bringTo(state, () => (isNext() ? [] : this.#processes()), child?.pid);
    done(isReached ? undefined : `server ${this.node} is not ${state}`);
  }

  #processes(): readonly number[] {
    const { listProcesses } = this.#options;
    const leader = this.#child?.pid;
    if (leader === undefined) return listProcesses?.() ?? [];
    // A launcher may not have done its work yet. Then only the first process is known to be the node's.
    return listProcesses === undefined ? processTree(leader) : [leader, ...listProcesses()];
  }

  setClock(setting: ClockSetting): void {
    this.#clock?.set(setting);
  }

  probeProcess(done: (state: ProcessState) => void): void {
    done(processState(...this.#processes()));
  }

  /** Connects directly to the client port, without a proxy. */
  probeMode(done: (mode: Mode) => void): void {
    const { questions } = this.#options;
    // The world itself calls a function.
    if (questions === undefined) done('unreachable');
    else probeMode(this.clientHost, this.clientPort, questions, done);
  }

  #ended(code: number | null, signal: NodeJS.Signals | null): void {
    const exit = this.log.describeExit(this.node, code ?? -1, signal ?? undefined);
    this.#options.onExit(exit);
  }
}
