/** A node as a child process that speaks JSON lines on its standard input and output. */

import { isUtf8 } from 'node:buffer';
import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { exactText } from '../../../base/exact-text.ts';
import { withoutColours } from '../../../base/plain-text.ts';
import type { ServerFiles } from '../../../harness/interfaces/world.ts';
import { exitReason, processEnding } from '../../../harness/output/last-words.ts';
import { inheritedVariables } from '../../../harness/support/node-variables.ts';
import type { Watchdog } from '../../../harness/support/watchdog.ts';
import {
  bringTo,
  processState,
  processTree,
  type RunState,
} from '../../../harness/world/real/process-state.ts';
import { ServerLog } from '../../../harness/world/real/server-log.ts';
import type { Message } from '../node/message.ts';
import { parseMessage } from '../protocol/parse-message.ts';
import { LINE_MAX_BYTES, onLines } from './lines.ts';
import type { NodeHost, NodeReports, ProcessState } from './world.ts';

export interface NodeProcessOptions {
  /** Program and arguments. */
  readonly command: readonly string[];
  /** Its working directory; made here. */
  readonly directory: string;
  readonly watchdog: Watchdog;
  readonly reports: NodeReports;
  /** Receives each line of its standard error. */
  readonly onLine: (line: string) => void;
}

const SHOWN_LINE_BYTES = 500;

type Done = (error?: string) => void;

export class NodeProcess implements NodeHost {
  readonly #options: NodeProcessOptions;
  readonly #log: ServerLog;
  readonly #killed = new WeakSet<ChildProcess>();
  #child: ChildProcess | undefined;

  constructor(options: NodeProcessOptions) {
    this.#options = options;
    mkdirSync(options.directory, { recursive: true });
    this.#log = new ServerLog(`${options.directory}.log`);
  }

  get lastWords(): readonly string[] {
    return this.#log.warnings;
  }

  start(done: Done): void {
    const { command, directory, watchdog } = this.#options;
    const [program = '', ...args] = command;
    const child = spawn(program, args, {
      cwd: directory,
      env: inheritedVariables(),
      stdio: ['pipe', 'pipe', 'pipe'],
      // A group of its own, so that signals also reach the children of a start script.
      detached: true,
    });
    this.#child = child;
    child.stdin.on('error', () => {});
    child.once('spawn', () => {
      watchdog.add(child.pid as number);
      done();
    });
    child.once('error', (error) => {
      if (this.#child === child) this.#child = undefined;
      done(error.message);
    });
    child.once('close', (code, signal) => this.#closed(child, code, signal));
    onLines(child.stdout, (line) => {
      const isCutByKill = child.stdout.readableEnded && this.#killed.has(child);
      if (!isCutByKill) this.#read(line);
    });
    onLines(child.stderr, (bytes) => {
      const line = bytes.toString();
      this.#log.add(line);
      const { failure } = this.#log;
      if (failure !== undefined) this.#options.reports.broke(`cannot be observed: ${failure}`);
      this.#options.onLine(withoutColours(line));
    });
  }

  #read(line: Buffer): void {
    const parsed = messageIn(line);
    if ('message' in parsed) {
      this.#options.reports.sent(parsed.message);
      return;
    }
    const shown = line.toString('utf8', 0, SHOWN_LINE_BYTES);
    this.#options.reports.broke(
      `wrote a line to its standard output that ${parsed.problem}: ${shown}. ` +
        'Only messages may be written there; write everything else to the standard error',
    );
  }

  #closed(child: ChildProcess, code: number | null, signal: NodeJS.Signals | null): void {
    this.#options.watchdog.remove(child.pid as number);
    if (this.#child === child) this.#child = undefined;
    if (this.#killed.has(child)) return;
    const why = exitReason(processEnding(code, signal), this.lastWords);
    this.#options.reports.ended({ code: code ?? -1, ...why, isCrash: code !== 0 });
  }

  deliver(message: Message): void {
    this.#child?.stdin?.write(`${exactText(message)}\n`);
  }

  kill(done: Done): void {
    const child = this.#child;
    if (child === undefined) {
      done();
      return;
    }
    this.#killed.add(child);
    child.once('close', () => done());
    void this.#bringTo('dead', () => {});
  }

  pause(done: Done): void {
    void this.#bringTo('paused', done);
  }

  resume(done: Done): void {
    void this.#bringTo('running', done);
  }

  async #bringTo(state: ProcessState & RunState, done: Done): Promise<void> {
    const pid = this.#child?.pid;
    const isReached = await bringTo(state, () => (pid === undefined ? [] : processTree(pid)), pid);
    done(isReached ? undefined : `the process is not ${state}`);
  }

  state(): ProcessState {
    const pid = this.#child?.pid;
    return pid === undefined ? 'dead' : processState(...processTree(pid));
  }

  files(): ServerFiles {
    const { path } = this.#log;
    const text = existsSync(path) ? readFileSync(path) : new Uint8Array();
    return new Map([['stderr.log', new Uint8Array(text)]]);
  }
}

function messageIn(line: Buffer): ReturnType<typeof parseMessage> {
  if (line.length > LINE_MAX_BYTES)
    return { problem: `is longer than the limit of ${LINE_MAX_BYTES / 1e6} MB` };
  // Decoding would make different values equal.
  if (!isUtf8(line)) return { problem: 'is not UTF-8' };
  return parseMessage(line.toString());
}
