/** Puts the simulated file calls below Node's own `fs`, in their three forms. No option of `fs` can then reach a real file. */

import real from 'node:fs';
import { join } from 'node:path';
import { promisify, types } from 'node:util';
import { binding, type NativeRequest } from './bindings.ts';
import { close, constants, flushMarkOf, keepingSync, open, readBytes } from './descriptors.ts';
import { track } from './extensions.ts';
import { fileCalls, readdir, type Steps } from './file-calls.ts';
import { PIECE_BYTES, patchJobs } from './file-jobs.ts';
import { hostPath, type Path } from './file-paths.ts';
import { guest, outside, refuse } from './guest.ts';
import type { AnyFunction, Patches } from './patches.ts';
import { callSite, onBehalfOf } from './place.ts';
import { methodsOf, refusal } from './refusals.ts';
import { withCallback } from './timers.ts';

const FLUSH_US = [500, 8000] as const;
const TAKES_DESCRIPTOR = /^(close|f.*|read|readBuffers|write(Buffers?|String))$/;

function* stepsOf(call: AnyFunction, args: readonly unknown[]): Steps {
  const result = call(...args);
  return types.isGeneratorObject(result) ? yield* result as Steps : result;
}

/** Each step is a request to the thread pool. */
function inPool(
  name: string,
  call: AnyFunction,
  args: readonly unknown[],
  done: AnyFunction,
): void {
  const owner = guest();
  const isFlush = name.endsWith('sync');
  const steps = stepsOf(call, isFlush ? [args[0], flushMarkOf(args[0] as number)] : args);
  const mayBeRefused =
    !TAKES_DESCRIPTOR.test(name) && args.some((one) => typeof one === 'string' && hostPath(one));
  const site = mayBeRefused ? callSite() : undefined;
  const advance = (): unknown => {
    let step: IteratorResult<undefined>;
    try {
      step = onBehalfOf(site, () => steps.next());
    } catch (error) {
      owner.failIfOwn(error);
      return owner.guard(() => done(error));
    }
    if (step.done !== true) return owner.later(advance);
    return step.value === undefined ? done(null) : done(null, step.value);
  };
  owner.later(advance, isFlush ? FLUSH_US : undefined);
}

/** The native layer checks these arguments itself. It is asked with no file. */
function checkNatively(name: string, [first, second, third]: readonly unknown[]): void {
  const isWithin = (value: unknown, high: number): boolean =>
    Number.isInteger(value) && Number(value) >= 0 && Number(value) <= high;
  const native = binding('fs');
  if (TAKES_DESCRIPTOR.test(name) && !isWithin(first, 2 ** 31 - 1))
    outside(() => native.fstat(first, false, undefined, false));
  if (name === 'access' && !isWithin(second ?? 0, 7)) outside(() => native.access('', second));
  if (name === 'copyFile' && !isWithin(third ?? 0, 7))
    outside(() => native.copyFile('', '', third));
}

/** A request among the arguments asks for a callback, and a symbol for a promise. */
function inAllForms(name: string, call: AnyFunction): AnyFunction {
  const { kUsePromises, FSReqCallback } = binding('fs');
  return (...args) => {
    checkNatively(name, args);
    const at = args.findIndex((one) => one === kUsePromises || one instanceof FSReqCallback);
    if (at < 0) {
      const steps = stepsOf(call, args);
      for (let step = steps.next(); ; step = steps.next())
        if (step.done === true) return step.value;
    }
    const rest = at === args.length - 1 ? args.slice(0, at) : args.with(at, undefined);
    if (args[at] === kUsePromises) return promisedInPool(name, call, rest);
    const request = args[at] as NativeRequest & { readonly context?: Reading };
    if (name === 'fstat' && request.context !== undefined) redirect(request.context);
    return inPool(name, call, rest, (...outcome) => request.oncomplete?.(...outcome));
  };
}

const promisedInPool = promisify(inPool);

/** The state of one call of `fs.readFile`. */
interface Reading {
  readonly fd: number;
  readonly size: number;
  readonly buffer: Buffer;
  readonly buffers: Uint8Array[];
  readonly signal?: AbortSignal;
  readonly isUserFd: boolean;
  readonly userBuffer?: boolean;
  pos: number;
  read(): void;
  close(error?: unknown): void;
}

/** Its methods keep the native functions that they saw first. Node's own ones still report an abort, and build the result. */
function redirect(reading: Reading): void {
  const [abort, finish] = [reading.read.bind(reading), reading.close.bind(reading)];
  const took = (error: unknown, bytes: Uint8Array): unknown => {
    if (error) return reading.close(error);
    if (reading.size === 0) reading.buffers.push(bytes);
    else reading.buffer.set(bytes, reading.pos);
    reading.pos += bytes.length;
    return bytes.length === 0 || reading.pos === reading.size ? reading.close() : reading.read();
  };
  reading.read = () => {
    if (reading.userBuffer === true) refuse('fs.readFile with a callback and the option `buffer`');
    const { fd, size, pos, signal } = reading;
    if (signal?.aborted === true) abort();
    else inPool('read', readBytes, [fd, Math.min(PIECE_BYTES, (size || Infinity) - pos)], took);
  };
  reading.close = (error) => {
    if (reading.isUserFd) return finish(error);
    inPool('close', close, [reading.fd], (failure) => {
      Object.assign(reading, { isUserFd: true, err: error ?? failure });
      finish();
    });
  };
}

/** The native object below a `FileHandle`. */
function openFileHandle(path: Path, flags: number, mode: number): object {
  const fd = open(path, flags, mode);
  return {
    fd,
    getAsyncId: (): number => 0,
    close: (): Promise<unknown> => promisedInPool('close', close, [fd]),
    closeSync: (): void => close(fd),
  };
}

export function patchFiles(patches: Patches): void {
  const native = binding('fs');
  const calls: typeof fileCalls = { ...fileCalls, openFileHandle };
  const methods = patchJobs(patches, inPool);
  const replace = (holder: object, name: string, simulated: AnyFunction): void => {
    const ofHost = patches.method(holder, name, function (...args): unknown {
      return (guest().options.isScript === true ? ofHost : simulated).apply(this, args);
    });
  };
  for (const [name, member] of Object.entries(native)) {
    if (typeof member !== 'function' || name === 'FSReqCallback') continue;
    if (/^[a-z]/.test(name))
      replace(native, name, inAllForms(name, calls[name] ?? refusal(`fs.${name}`)));
    else
      for (const key of methodsOf(member.prototype))
        replace(member.prototype, key, methods[`${name}.${key}`] ?? refusal(`fs.${name}`));
  }
}

/** The native layer of directories is out of reach, so Node's `Dir` gets a handle that lists all entries at once. */
function opendirSync(path: string, options?: real.OpenDirOptions): real.Dir {
  // This checks the arguments and the directory.
  real.readdirSync(path, options?.encoding);
  const entriesOf = (folder: string): unknown[] => {
    const [names, kinds] = readdir(real.realpathSync(folder), options?.encoding, true) as [
      unknown[],
      number[],
    ];
    return names.flatMap((name, at) => [name, kinds[at]]);
  };
  const lists = [entriesOf(path)].filter(({ length }) => length > 0);
  const handle = {
    read: inAllForms('readdir', () => lists.pop() ?? null),
    close: inAllForms('closedir', () => {}),
  };
  const dir = Reflect.construct(real.Dir, [handle, path, options]);
  dir.readSyncRecursive = ({ parentPath, name }: real.Dirent): void =>
    dir.processReadResult(join(parentPath, name), entriesOf(join(parentPath, name)));
  return dir;
}

/** The stream calls the guest's functions, which a package may have wrapped. A refusal of its file names the line that made it. */
const streamMaker =
  (make: AnyFunction, own: () => object): AnyFunction =>
  (...args) => {
    const stream = make(...args) as real.WriteStream;
    const [site, construct] = [callSite(), stream._construct?.bind(stream)];
    stream._construct = (done) => onBehalfOf(site, () => construct?.(done));
    for (const key of Object.getOwnPropertySymbols(stream))
      if (Reflect.get(stream, key) === real) Reflect.set(stream, key, own());
    return stream;
  };

/** The functions of a module that take a flag for writing, as their second argument or as an option in their third. */
function takingFlags(module: object): object {
  const names = Object.keys(module).filter((name) =>
    /^(open|writeFile|appendFile)(Sync)?$/.test(name),
  );
  const apply = (call: AnyFunction, self: unknown, args: unknown[]): unknown => {
    const { flag } = Object(args[2]);
    if (call.name.startsWith('open')) args[1] &&= keepingSync(args[1]);
    else if (flag !== undefined) args[2] = { ...Object(args[2]), flag: keepingSync(flag) };
    return call.apply(self, args);
  };
  const entries = names.map((name) => [name, new Proxy(Reflect.get(module, name), { apply })]);
  return { ...Object.fromEntries(entries), constants };
}

export const fsPromises: object = {
  ...takingFlags(real.promises),
  opendir: promisify(withCallback(opendirSync)),
  /** No module exports the class of the result. */
  async open(path: string, flag?: unknown, mode?: number): Promise<object> {
    const handle = await real.promises.open(path, keepingSync(flag) as number, mode);
    track([Object.getPrototypeOf(handle)]);
    return handle;
  },
};

/** `own` returns the guest's copy of the module. */
export const fs = (own: () => object): object => ({
  ...takingFlags(real),
  // Each run patches it anew.
  readFile: real.readFile,
  opendirSync,
  opendir(path: string, ...rest: unknown[]): void {
    // This checks the path at once.
    real.access(path, () => {});
    withCallback(opendirSync)(path, ...rest);
  },
  createReadStream: streamMaker(real.createReadStream, own),
  createWriteStream: streamMaker(real.createWriteStream, own),
});
