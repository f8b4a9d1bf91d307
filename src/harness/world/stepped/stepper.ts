/** The harness's end of one scheduler (native/scheduler/scheduler.c). Each exchange blocks, so simulated time does not pass while a program runs. */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { copyFileSync, readSync, writeSync } from 'node:fs';
import { getSystemErrorName } from 'node:util';
import { messageOf } from '../../../base/thrown.ts';
import { userNamespaceRemedy } from '../../support/user-namespaces.ts';
import { STEP_LIMIT_MS } from '../shared/watchdog.ts';
import { OWN_FOLDER } from './launch.ts';
import { decodedAt, encoded, HEAD_BYTES, type Order, type StepRecord, sizeAt } from './records.ts';
import { nameOfCall, nameOfConstant, stepperTools } from './stepper-tools.ts';

export interface StepperOptions {
  /** An IPv4 address. */
  readonly address?: string;
  readonly hostname?: string;
  /** The entries of the host's /tmp and /run that the programs see. */
  readonly visible?: readonly string[];
  /** The programs get the standard input and output of this process, for a debugger. */
  readonly hasTerminal?: boolean;
  /** The processor time after which a thread that does not wait ends the run. */
  readonly limitMs?: number;
}

/** The scheduler gives up before the watchdog of the simulation does, because it knows more about the cause. */
const LIMIT_MS = STEP_LIMIT_MS - 5000;

/** Node.js has no documented way to block on the pipe of a child. */
type Pipe = { readonly _handle: { readonly fd: number; setBlocking(isBlocking: boolean): void } };

export class Stepper {
  /** The disk of the machine, as the harness sees it. */
  readonly folder: string;
  readonly #child: ChildProcess;
  readonly #fd: number;
  #buffer = Buffer.allocUnsafe(1 << 16);

  constructor(options: StepperOptions = {}) {
    const {
      address = '0.0.0.0',
      hostname = 'localhost',
      visible = [],
      limitMs = LIMIT_MS,
    } = options;
    const { scheduler, library } = stepperTools();
    const words = [`::ffff:${address}`, hostname, `${limitMs}`, ...visible];
    this.#child = spawn(scheduler, words, {
      env: {},
      stdio: ['pipe', 'ignore', 'ignore', ...(options.hasTerminal === true ? [0, 1] : [])],
      // Ctrl-C must not reach the programs before the harness.
      detached: true,
    });
    this.#child.on('error', () => {}).unref();
    if (this.#child.pid === undefined) {
      // `spawn` emits its error too late for a constructor, so a blocking attempt gets the reason.
      const { error } = spawnSync(scheduler, words, { stdio: 'ignore', timeout: limitMs });
      const reason = (error as NodeJS.ErrnoException | undefined)?.code ?? 'a temporary failure';
      throw new Error(`${scheduler} cannot be started: ${reason}`);
    }
    const { _handle: handle } = this.#child.stdin as unknown as Pipe;
    handle.setBlocking(true);
    this.#fd = handle.fd;
    this.folder = `/proc/${this.#child.pid}/cwd`;
    try {
      const failed = this.exchange(0, []).find(({ kind }) => kind === 'failed');
      if (failed !== undefined) throw new Error(`it ${describeFailure(failed)}`);
      copyFileSync(library, `${this.folder}/${OWN_FOLDER}/library.so`);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Lets the programs run until all their threads wait. The last record is `idle` or `failed`. `nowUs` is the true time since 1970. */
  exchange(nowUs: number, orders: readonly Order[]): StepRecord[] {
    const request = encoded({
      kind: 'step',
      value: nowUs,
      bytes: Buffer.concat(orders.map(encoded)),
    });
    try {
      for (let sent = 0; sent < request.length;) sent += writeSync(this.#fd, request, sent);
    } catch {
      // The scheduler has ended. It may have said why.
    }
    const records: StepRecord[] = [];
    for (let [at, filled] = [0, 0]; ;) {
      const buffer = this.#buffer;
      const end = at + (filled < at + HEAD_BYTES ? HEAD_BYTES : sizeAt(buffer, at));
      if (filled < end) {
        if (end > buffer.length) this.#buffer = Buffer.concat([buffer], 2 * end);
        const count = this.#read(filled);
        if (count === 0) return records.at(-1)?.kind === 'failed' ? records : [...records, LOST];
        filled += count;
        continue;
      }
      const record = decodedAt(buffer, at);
      records.push(record);
      if (record.kind === 'idle') return records;
      at = end;
    }
  }

  /** All processes and files of the machine end with the scheduler. */
  close(): void {
    this.#child.stdin?.destroy();
  }

  /** Returns 0 if the scheduler has ended. */
  #read(offset: number): number {
    for (;;) {
      try {
        return readSync(this.#fd, this.#buffer, offset, this.#buffer.length - offset, null);
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EINTR') return 0;
      }
    }
  }
}

const LOST: StepRecord = {
  kind: 'failed',
  id: 0,
  value: 0,
  bytes: Buffer.from('has lost its scheduler'),
};

/** The text with which sandbox.c reports that the kernel has refused a namespace. */
const NO_NAMESPACES = 'needs user namespaces';

/** For the records `failed` and `unknown-call`. The text continues the name of the machine. */
export function describeFailure({ kind, bytes, value }: StepRecord): string {
  if (kind === 'unknown-call') {
    const [start = '', flag] = `${bytes}`.split(' ');
    const given = flag === undefined ? '' : ` with ${nameOfConstant(start, Number(flag))}`;
    return `makes the system call ${nameOfCall(value)}${given}, which Umpire does not know`;
  }
  const text = value === 0 ? `${bytes}` : `${bytes} (${getSystemErrorName(-value)})`;
  return `${bytes}` === NO_NAMESPACES ? `${text}: ${userNamespaceRemedy()}` : text;
}

/** Returns what this host lacks to run a real program on the simulated clock. */
export function whyNoStepper(): string | undefined {
  try {
    new Stepper().close();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
