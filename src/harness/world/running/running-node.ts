/**
 * One node of a cluster that its owner runs. Faults are shell commands of the owner. Each is verified from outside: the
 * node stops answering, and later answers again.
 */
import { spawn, spawnSync } from 'node:child_process';
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Mode, ProbeResult } from '../../interfaces/world.ts';
import type { RunningCluster } from '../../plan/plan.ts';
import type { RealServer } from '../real/real-server.ts';
import { ServerLog } from '../real/server-log.ts';

type Done = (error?: string) => void;
type ProcessState = Extract<ProbeResult, { probe: 'process' }>['state'];
type Commands = RunningCluster['commands'];

const COMMAND_MS = 120_000;
/** A node may have to be scheduled on another machine, and read its data back. */
const RETURN_MS = 120_000;
/** Short, so that a node which its supervisor starts again at once is still seen down. */
const POLL_MS = 50;

export interface RunningNodeOptions {
  readonly node: number;
  readonly host: string;
  readonly port: number;
  readonly commands: Commands;
  /** For the output of the commands. */
  readonly directory: string;
  /** Does it answer a question now? */
  readonly answers: () => Promise<boolean>;
  readonly askMode: (done: (mode: Mode) => void) => void;
}

export class RunningNode implements RealServer {
  readonly node: number;
  readonly clientHost: string;
  readonly clientPort: number;
  /** Empty: the harness does not see the files of the node. */
  readonly dataDir: string;
  readonly tracePath: string;
  readonly log: ServerLog;
  readonly #options: RunningNodeOptions;
  /** The command that undoes the fault which holds now. */
  #undo: 'start' | 'resume' | undefined;
  /** It has not answered at least once since the fault began. */
  #hasStopped = false;

  constructor(options: RunningNodeOptions) {
    const { node, host, port, directory } = options;
    this.#options = options;
    this.node = node;
    this.clientHost = host;
    this.clientPort = port;
    this.dataDir = join(directory, 'data');
    this.tracePath = join(directory, 'trace.ndjson');
    this.log = new ServerLog(join(directory, 'commands.log'));
    mkdirSync(this.dataDir, { recursive: true });
  }

  /** Does nothing unless the harness killed the node: it runs already, or its owner has to start it. */
  start(done: Done): void {
    this.#end('start', done);
  }

  resume(done: Done): void {
    this.#end('resume', done);
  }

  kill(done: Done): void {
    this.#strike('kill', 'start', done);
  }

  pause(done: Done): void {
    this.#strike('pause', 'resume', done);
  }

  /** The node goes on after the run. */
  leave(done: Done): void {
    const undo = this.#undo;
    this.#undo = undefined;
    if (undo === undefined) done();
    else void this.#run(undo).then(done);
  }

  /** The harness ends at once, as after a second Ctrl-C: no server may stay suspended. */
  abandon(): void {
    const command = this.#undo === undefined ? undefined : this.#commandFor(this.#undo);
    this.#undo = undefined;
    if (command !== undefined) spawnSync('sh', ['-c', command], { stdio: 'ignore' });
  }

  setClock(): void {}

  /**
   * From outside, a node that was killed and one that was paused look the same: neither answers. It is down if it has
   * been seen so since the fault began, because a supervisor may have started it again.
   */
  probeProcess(done: (state: ProcessState) => void): void {
    if (this.#undo !== undefined && this.#hasStopped) {
      done(this.#undo === 'start' ? 'dead' : 'paused');
      return;
    }
    void this.#options.answers().then((isRunning) => done(isRunning ? 'running' : 'dead'));
  }

  probeMode(done: (mode: Mode) => void): void {
    this.#options.askMode(done);
  }

  #strike(action: 'kill' | 'pause', undo: 'start' | 'resume', done: Done): void {
    this.#undo = undo;
    this.#hasStopped = false;
    void this.#watch();
    void this.#run(action).then(done);
  }

  /** Watches until the node does not answer, or the fault ends. */
  async #watch(): Promise<void> {
    while (this.#undo !== undefined && !this.#hasStopped) {
      if (await this.#options.answers()) await pass();
      else this.#hasStopped = true;
    }
  }

  #end(undo: 'start' | 'resume', done: Done): void {
    if (this.#undo !== undo) done();
    else void this.#return(undo).then(done);
  }

  async #return(undo: 'start' | 'resume'): Promise<string | undefined> {
    const error = await this.#run(undo);
    this.#undo = undefined;
    if (error !== undefined) return error;
    const giveUpMs = performance.now() + RETURN_MS;
    while (!(await this.#options.answers())) {
      if (performance.now() > giveUpMs) {
        return `${this.#name} does not respond ${RETURN_MS / 1000} s after its fault ended`;
      }
      await pass();
    }
    return undefined;
  }

  get #name(): string {
    return `${this.clientHost}:${this.clientPort}`;
  }

  #commandFor(action: keyof Commands): string | undefined {
    const places = { node: this.clientHost, port: `${this.clientPort}`, id: `${this.node}` };
    const given = this.#options.commands[action];
    return given?.replace(/\{(node|port|id)\}/g, (_, name: keyof typeof places) => places[name]);
  }

  /** Resolves with the reason if the command failed. A node may need none to come back. */
  async #run(action: keyof Commands): Promise<string | undefined> {
    const command = this.#commandFor(action);
    if (command === undefined) return undefined;
    const ending = await runShell(command, this.log.path);
    return ending === undefined ? undefined : `--${action} for ${this.#name}: ${ending}`;
  }
}

/** Output goes to a file and not to a pipe, so that a server which the command starts can go on without the harness. */
function runShell(command: string, outputFile: string): Promise<string | undefined> {
  const output = openSync(outputFile, 'a');
  // In a group of its own: an interrupt from the terminal is for the harness alone.
  const child = spawn('sh', ['-c', command], {
    detached: true,
    stdio: ['ignore', output, output],
  });
  closeSync(output);
  return new Promise((ended) => {
    const timer = setTimeout(() => {
      if (child.pid !== undefined) process.kill(-child.pid, 'SIGKILL');
      ended(`the command did not finish within ${COMMAND_MS / 1000} s`);
    }, COMMAND_MS);
    child.once('error', (error) => {
      clearTimeout(timer);
      ended(error.message);
    });
    child.once('exit', (code, signal) => {
      clearTimeout(timer);
      const said = readFileSync(outputFile, 'utf8').trim().split('\n').at(-1);
      if (code === 0) ended(undefined);
      else ended(`the command exited with ${signal ?? `code ${code}`}. Its last output: ${said}`);
    });
  });
}

const pass = (): Promise<void> => new Promise((passed) => setTimeout(passed, POLL_MS));
