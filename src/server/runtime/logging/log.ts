/**
 * The server's own log: JSON lines on stderr, written at once, so that a crash loses no line. Lines at `warn` and
 * above are what the harness collects.
 */
import { writeSync } from 'node:fs';
import type { LogLevel } from '../../core/context/seam.ts';

export interface ServerLog {
  write(level: LogLevel, message: string, fields?: Readonly<Record<string, unknown>>): void;
  /** The state of a server that is about to stop, as one readable block. */
  dump(state: Readonly<Record<string, unknown>>): void;
}

/** The numbers that pino gives them; tools for its logs can read this one. */
const levelNumbers: Readonly<Record<LogLevel, number>> = {
  debug: 20,
  info: 30,
  warn: 40,
  error: 50,
};

/** JSON has no 64-bit integers and no binary; both go out as hex. */
export function toPlain(_key: string, value: unknown): unknown {
  if (typeof value === 'bigint') return `0x${BigInt.asUintN(64, value).toString(16)}`;
  if (value instanceof Uint8Array) return `0x${Buffer.from(value).toString('hex')}`;
  if (value instanceof Map) return Object.fromEntries(value);
  if (value instanceof Set) return [...value];
  return value;
}

const STDERR = 2;
/** How often, and for how long each time, a line waits for a reader that is slow. */
const WAITS = 100;
const WAIT_MS = 10;
const never = new Int32Array(new SharedArrayBuffer(4));

/** If the reader is gone, or stands still for a second, the rest of the text is lost. The server goes on. */
function print(text: string): void {
  const bytes = Buffer.from(text);
  let waits = 0;
  for (let done = 0; done < bytes.length;) {
    try {
      done += writeSync(STDERR, bytes, done);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'EAGAIN' || waits++ === WAITS) return;
      Atomics.wait(never, 0, 0, WAIT_MS);
    }
  }
}

/** Lines below `level` are left out. */
export function createLog(level: LogLevel, sid: number): ServerLog {
  return {
    write(lineLevel, message, fields = {}) {
      const number = levelNumbers[lineLevel];
      if (number < levelNumbers[level]) return;
      const line = { level: number, time: new Date().toISOString(), sid, ...fields, msg: message };
      print(`${JSON.stringify(line, toPlain)}\n`);
    },
    dump(state) {
      print(`${JSON.stringify(state, toPlain, 1)}\n`);
    },
  };
}

export const silentLog: ServerLog = { write() {}, dump() {} };
