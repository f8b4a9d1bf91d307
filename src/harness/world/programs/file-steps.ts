/** The functions of `node:fs` that make several system calls. In their asynchronous forms anything can happen between two. */
import { constants } from 'node:fs';
import { posix } from 'node:path';
import {
  bytesOf,
  close,
  descriptorOf,
  exists,
  fsync,
  ftruncate,
  inodeAt,
  isSimulated,
  mkdir,
  type Options,
  open,
  type Path,
  readBytes,
  readdir,
  rmdir,
  textOf,
  unlink,
  writeBytes,
} from './file-calls.ts';
import { abortError } from './system-error.ts';

/** Yields before each system call, with `flush` before a slow one. A yielded promise is answered with its value. */
export type Steps<T = unknown> = Generator<undefined | 'flush' | Promise<unknown>, T, unknown>;
export type Stepped = { method(...args: unknown[]): Steps }['method'];
export type Form = 'sync' | 'callback' | 'promise';

type Target = Path | number | { readonly fd: number };
type Given = Options | BufferEncoding | null;

/** Node reads whole files in pieces of this size, and its promises also write them so. */
const PIECE_BYTES = 512 * 1024;

const isData = (data: unknown): data is string | ArrayBufferView =>
  typeof data === 'string' || ArrayBuffer.isView(data);

function checkSignal({ signal }: Options): void {
  if (signal?.aborted === true) throw abortError(signal);
}

function dataOf(data: unknown, { encoding }: Options): Buffer {
  if (isData(data)) return bytesOf(data, encoding);
  const error = new TypeError(
    'The "data" argument must be of type string or an instance of Buffer, TypedArray, or DataView.',
  );
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

function* withFile<T>(target: Target, options: Options, use: (fd: number) => Steps<T>): Steps<T> {
  checkSignal(options);
  if (typeof target === 'number') return yield* use(target);
  if (typeof target === 'object' && 'fd' in target) return yield* use(target.fd);
  yield;
  const fd = open(target, options.flag, options.mode);
  try {
    return yield* use(fd);
  } finally {
    yield;
    close(fd);
  }
}

const readFile = (target: Target, options: Options): Steps<Buffer | string> =>
  withFile(target, options, function* (fd) {
    yield;
    const { inode } = descriptorOf('fstat', fd);
    // Node reads no more than the size that it saw first, unless that was 0.
    let leftBytes = (inode.kind === 'file' && inode.data.sizeBytes) || Infinity;
    const pieces: Buffer[] = [];
    while (leftBytes > 0) {
      checkSignal(options);
      yield;
      const piece = readBytes(fd, Math.min(leftBytes, PIECE_BYTES));
      if (piece.length === 0) break;
      pieces.push(Buffer.from(piece));
      leftBytes -= piece.length;
    }
    const bytes = Buffer.concat(pieces);
    return options.encoding ? bytes.toString(options.encoding) : bytes;
  });

function* writeAll(fd: number, bytes: Buffer, options: Options, pieceBytes: number): Steps<void> {
  let offset = 0;
  do {
    checkSignal(options);
    yield;
    offset += writeBytes(fd, bytes.subarray(offset, offset + pieceBytes));
  } while (offset < bytes.length);
}

function* writeEach(fd: number, source: AsyncIterable<unknown>, options: Options): Steps<void> {
  const chunks = (async function* () {
    yield* source;
  })();
  try {
    for (;;) {
      const { done, value } = (yield chunks.next()) as IteratorResult<unknown>;
      if (done === true) return;
      yield* writeAll(fd, dataOf(value, options), options, PIECE_BYTES);
    }
  } finally {
    yield chunks.return();
  }
}

function writeFile(target: Target, data: unknown, options: Options, form: Form): Steps<void> {
  const isIterable =
    !isData(data) && [Symbol.iterator, Symbol.asyncIterator].some((key) => key in Object(data));
  const bytes = form === 'promise' && isIterable ? undefined : dataOf(data, options);
  return withFile(target, options, function* (fd) {
    if (bytes === undefined) yield* writeEach(fd, data as AsyncIterable<unknown>, options);
    else yield* writeAll(fd, bytes, options, form === 'promise' ? PIECE_BYTES : Infinity);
    if (options.flush !== true) return;
    yield 'flush';
    fsync(fd);
  });
}

function* copyFile(from: Path, to: Path, mode = 0): Steps<void> {
  const flag = mode & constants.COPYFILE_EXCL ? 'wx' : 'w';
  yield* writeFile(to, yield* readFile(from, {}), { flag }, 'callback');
}

const truncate = (path: Path, sizeBytes?: number): Steps<void> =>
  withFile(path, { flag: 'r+' }, function* (fd) {
    yield;
    ftruncate(fd, sizeBytes);
  });

/** With `recursive` it returns the first folder that it made, spelled as in `path`. */
function* makeFolder(path: Path, options?: Options): Steps<string | undefined> {
  yield;
  if (options?.recursive !== true || !isSimulated(path)) {
    mkdir(path);
    return undefined;
  }
  const isMade = (): boolean => exists(path) && inodeAt('mkdir', path).kind === 'directory';
  if (isMade()) return undefined;
  const first = yield* makeFolder(posix.dirname(textOf(path)), options);
  yield;
  if (isMade()) return first;
  mkdir(path);
  return first ?? textOf(path);
}

/** What somebody else removes meanwhile is no error. */
function* removeEntry(path: Path, isFolder: boolean): Steps<void> {
  try {
    if (isFolder) yield* removeFolder(path, { recursive: true });
    else {
      yield;
      unlink(path);
    }
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
  }
}

function* removeFolder(path: Path, options?: Options): Steps<void> {
  if (options?.recursive === true) {
    yield;
    for (const name of readdir(path))
      yield* remove(`${textOf(path)}/${name}`, { recursive: true, force: true });
  }
  yield;
  rmdir(path);
}

function* remove(path: Path, options?: Options): Steps<void> {
  yield;
  if (options?.force === true && !exists(path, false)) return;
  const isFolder = inodeAt('lstat', path, false).kind === 'directory';
  if (isFolder && options?.recursive !== true) {
    const error = new Error(`Path is a directory: rm returned EISDIR (is a directory) ${path}`);
    throw Object.assign(error, { name: 'SystemError', code: 'ERR_FS_EISDIR', syscall: 'rm', path });
  }
  yield* removeEntry(path, isFolder);
}

/** By their names without `Sync`. */
export function steppedCalls(form: Form): Readonly<Record<string, Stepped>> {
  const optionsOf = (flag: string, given?: Given): Options => {
    const options: Options = typeof given === 'string' ? { encoding: given } : (given ?? {});
    const signal = form === 'sync' ? undefined : options.signal;
    return { ...options, flag: options.flag ?? flag, signal };
  };
  const writer =
    (flag: string): Stepped =>
    (target: Target, data: unknown, given?: Given) =>
      writeFile(target, data, optionsOf(flag, given), form);
  return {
    readFile: (target: Target, given?: Given) => readFile(target, optionsOf('r', given)),
    writeFile: writer('w'),
    appendFile: writer('a'),
    copyFile,
    truncate,
    mkdir: makeFolder,
    rmdir: removeFolder,
    rm: remove,
  };
}
