/** The harness's end of one scheduler (scheduler.c). Each exchange blocks, so the simulation stands still while the server runs. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { copyFileSync, readSync, writeSync } from 'node:fs';
import process from 'node:process';
import { getSystemErrorName } from 'node:util';
import { messageOf } from '../../../base/thrown.ts';
import type { NodeProgram } from '../../interfaces/node-program.ts';
import { type HostAndPort, PRELOAD } from '../../interfaces/service-program.ts';
import { STEP_LIMIT_MS } from '../shared/watchdog.ts';
import { stepperTools } from './stepper-tools.ts';

/** In the order of shared.h. */
const KINDS = [
  'step',
  'until',
  'start',
  'signal',
  'prepare',
  'open',
  'shut',
  'credit',
  'data',
  'close',
  'taken',
  'room',
  'keep-idle',
  'keep-interval',
  'keep-count',
  'user-timeout',
  'log',
  'ended',
  'failed',
  'ahead',
  'idle',
] as const;

export interface StepRecord {
  readonly kind: (typeof KINDS)[number];
  readonly id: number;
  readonly value: number;
  readonly bytes: Uint8Array;
}

export type Order = Pick<StepRecord, 'kind'> & Partial<StepRecord>;

/** The working directory of the server, as it sees it. */
const HOME = '/dev/shm';
const HEAD_BYTES = 16;
const PATH_BYTES = 8192;
const NO_BYTES = new Uint8Array();
/** The scheduler gives up before the watchdog of the simulation does, because it knows more about the cause. */
const LIMIT_MS = STEP_LIMIT_MS - 5000;

/**
 * The size of the environment moves the addresses in a process, and Redis's allocator takes its random numbers from addresses.
 * `npm run` puts the project's folder into PATH, so without a fixed length each checkout would have another trace.
 */
function paddedPath(): string {
  const path = `${process.env.PATH}:/`;
  return path + '/'.repeat(Math.max(0, PATH_BYTES - Buffer.byteLength(path)));
}

/** Node.js has no documented way to block on the pipe of a child. */
type Pipe = { readonly _handle: { readonly fd: number; setBlocking(isBlocking: boolean): void } };

export class Stepper {
  /** The working directory of the server, as the harness sees it. */
  readonly folder: string;
  readonly #child: ChildProcess;
  readonly #fd: number;
  #buffer = Buffer.allocUnsafe(1 << 16);

  constructor({ host, port }: HostAndPort, program: NodeProgram, limitMs = LIMIT_MS) {
    const { scheduler, library } = stepperTools();
    const env = { PATH: paddedPath(), TZ: 'UTC', [PRELOAD]: `${HOME}/library.so` };
    const words = [host, `${port}`, `${limitMs}`, ...program.command];
    this.#child = spawn(scheduler, words, {
      env: { ...env, ...program.environment },
      stdio: ['pipe', 'ignore', 'ignore'],
      // Ctrl-C must not reach the server before the harness.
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
      copyFileSync(library, `${this.folder}/library.so`);
    } catch (error) {
      this.close();
      throw error;
    }
  }

  /** Lets the server run until all its threads wait. The last record is `idle` or `failed`. `nowUs` is the wall clock. */
  exchange(nowUs: number, orders: readonly Order[]): StepRecord[] {
    const request = encoded({
      kind: 'step',
      value: nowUs,
      bytes: Buffer.concat(orders.map(encoded)),
    });
    try {
      for (let sent = 0; sent < request.length; ) sent += writeSync(this.#fd, request, sent);
    } catch {
      // The scheduler has ended. It may have said why.
    }
    const records: StepRecord[] = [];
    for (let [at, filled] = [0, 0]; ; ) {
      const buffer = this.#buffer;
      const end = at + HEAD_BYTES + (filled < at + HEAD_BYTES ? 0 : buffer.readUInt32LE(at + 4));
      if (filled < end) {
        if (end > buffer.length) this.#buffer = Buffer.concat([buffer], 2 * end);
        const count = this.#read(filled);
        if (count === 0) return [...records, LOST];
        filled += count;
        continue;
      }
      const kind = KINDS[buffer.readUInt16LE(at)] as StepRecord['kind'];
      const bytes = Buffer.from(buffer.subarray(at + HEAD_BYTES, end));
      records.push({
        kind,
        id: buffer.readUInt16LE(at + 2),
        value: buffer.readDoubleLE(at + 8),
        bytes,
      });
      if (kind === 'idle' || kind === 'failed') return records;
      at = end;
    }
  }

  /** All processes and files of the server end with the scheduler. */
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

function encoded({ kind, id = 0, value = 0, bytes = NO_BYTES }: Order): Buffer {
  const record = Buffer.allocUnsafe(HEAD_BYTES + bytes.length);
  record.writeUInt16LE(KINDS.indexOf(kind), 0);
  record.writeUInt16LE(id, 2);
  record.writeUInt32LE(bytes.length, 4);
  record.writeDoubleLE(value, 8);
  record.set(bytes, HEAD_BYTES);
  return record;
}

/** The text continues the name of the server. */
export function describeFailure({ bytes, value }: StepRecord): string {
  return value === 0 ? `${bytes}` : `${bytes} (${getSystemErrorName(-value)})`;
}

/** A place for a command that does not listen. */
export const NOWHERE: HostAndPort = { host: '0.0.0.0', port: 0 };

/** Returns what this host lacks to run a server on the simulated clock. */
export function whyNoStepper(): string | undefined {
  try {
    new Stepper(NOWHERE, { command: ['true'] }).close();
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}
