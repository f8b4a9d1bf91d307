/** The native jobs with which Node.js reads or writes a whole file. Other work or a fault can fall between their system calls. */
import real from 'node:fs';
import { binding } from './bindings.ts';
import { close, readBytes, writeBytes } from './descriptors.ts';
import { bytesOf, type Steps } from './file-calls.ts';
import { refuse, runningGuest } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';

/** Node reads and writes whole files in pieces of this size. */
export const PIECE_BYTES = 512 * 1024;

interface Job {
  ondone(...outcome: unknown[]): void;
}

function* readWhole(path: string, flag: string | number): Steps<Buffer> {
  const fd = real.openSync(path, flag);
  const pieces: Uint8Array[] = [];
  try {
    do {
      yield;
      pieces.push(readBytes(fd, PIECE_BYTES));
    } while (pieces.at(-1)?.length !== 0);
    yield;
  } finally {
    close(fd);
  }
  return Buffer.concat(pieces);
}

function* writeWhole(path: string, flag: string, mode: number, data: ArrayBufferView): Steps<void> {
  const fd = real.openSync(path, flag, mode);
  try {
    for (let rest = bytesOf(data); rest.length > 0;) {
      yield;
      rest = rest.subarray(writeBytes(fd, rest.subarray(0, PIECE_BYTES)));
    }
    yield;
  } finally {
    close(fd);
  }
}

type InPool = (name: string, call: AnyFunction, args: unknown[], done: AnyFunction) => void;

/** Returns the simulated methods of the jobs. A native job does not tell its arguments, so they are noted just before it is made. */
export function patchJobs(patches: Patches, inPool: InPool): Record<string, AnyFunction> {
  const native = binding('fs');
  let noted: (() => unknown[]) | undefined;
  // Early versions of Node.js 26 lack these jobs.
  for (const name of ['ReadFileJob', 'WriteFileJob'].filter((one) => one in native)) {
    const construct = (Class: new (...args: unknown[]) => object, args: unknown[]): object => {
      if (runningGuest() !== undefined) noted = () => args;
      return new Class(...args);
    };
    patches.define(native, name, { value: new Proxy(Reflect.get(native, name), { construct }) });
  }

  /** The module `fs` keeps the classes that it saw first, so its functions note their own arguments. */
  function noteCalls(name: 'readFile' | 'writeFile', argumentsOfJob: AnyFunction): void {
    const original = patches.method(real, name, (...args): unknown => {
      noted = () => argumentsOfJob(...args) as unknown[];
      try {
        return original(...args);
      } finally {
        noted = undefined;
      }
    });
  }
  noteCalls('readFile', (path, options) => [path, Object(options).flag ?? 'r']);
  noteCalls('writeFile', (path, data, options) => {
    const given = typeof options === 'string' ? { encoding: options } : Object(options);
    const bytes = typeof data === 'string' ? Buffer.from(data, given.encoding || 'utf8') : data;
    return [path, given.flag || 'w', given.mode, bytes];
  });

  function takeNoted(): unknown[] {
    const args = noted?.() ?? refuse('a job of files that neither readFile nor writeFile has made');
    noted = undefined;
    return args;
  }

  function runRead(this: Job): void {
    // The descriptor -1 says that the whole file has been read.
    inPool('readFile', readWhole, takeNoted().slice(0, 2), (error, bytes) =>
      this.ondone(error, bytes, -1),
    );
  }

  function runWrite(this: Job): void {
    inPool('writeFile', writeWhole, takeNoted(), (error) => this.ondone(error));
  }

  return { 'ReadFileJob.run': runRead, 'WriteFileJob.run': runWrite };
}
