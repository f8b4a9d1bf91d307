/** The native jobs with which Node.js 26 reads or writes a whole file. Other work or a fault can fall between their system calls. */
import real from 'node:fs';
import { binding } from './bindings.ts';
import { close, readBytes, writeBytes } from './descriptors.ts';
import { bytesOf, type Steps } from './file-calls.ts';
import { runningGuest } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';

/** Node reads and writes whole files in pieces of this size. */
export const PIECE_BYTES = 512 * 1024;

interface Job {
  /** Only a job of the function `fs.readFile` has it. */
  readonly context?: { readonly options: { readonly flag?: string } };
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
  let noted: () => unknown[] = () => [];
  for (const name of ['ReadFileJob', 'WriteFileJob'].filter((one) => one in native)) {
    const construct = (Class: new (...args: unknown[]) => object, args: unknown[]): object => {
      if (runningGuest() !== undefined) noted = () => args.slice(1);
      return new Class(...args);
    };
    patches.define(native, name, { value: new Proxy(Reflect.get(native, name), { construct }) });
  }
  if (!('WriteFileJob' in native)) return { 'ReadFileJob.run': runRead };
  // The module `fs` keeps the class that it saw first.
  const writeFile = patches.method(real, 'writeFile', (...args): unknown => {
    const [, data, options] = args;
    const given = typeof options === 'string' ? { encoding: options } : Object(options);
    noted = () => [
      given.flag || 'w',
      given.mode,
      typeof data === 'string' ? Buffer.from(data, given.encoding || 'utf8') : data,
    ];
    return writeFile(...args);
  });
  return { 'ReadFileJob.run': runRead, 'WriteFileJob.run': runWrite };

  function runRead(this: Job, path: string): void {
    const [flag] = this.context === undefined ? noted() : [this.context.options.flag];
    // The descriptor -1 says that the whole file has been read.
    inPool('readFile', readWhole, [path, flag], (error, bytes) => this.ondone(error, bytes, -1));
  }

  function runWrite(this: Job, path: string): void {
    inPool('writeFile', writeWhole, [path, ...noted()], (error) => this.ondone(error));
  }
}
