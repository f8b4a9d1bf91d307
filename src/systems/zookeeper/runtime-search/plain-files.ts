/** What the seam promises about files, on plain copies of them. It takes each request when its completion comes. */
import { counted } from '../../../base/counted.ts';
import type { FileError, FileRequest, FileResult } from '../../../base/file.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { FileData } from '../../../harness/world/disk/file-data.ts';
import type { Directory } from '../../../harness/world/disk/inode.ts';
import type { OddResult } from '../../../harness/world/programs/odd-results.ts';

const ERRORS: Readonly<Record<string, FileError>> = {
  ...{ ENOSPC: 'no-space', EDQUOT: 'no-space', EFBIG: 'no-space' },
  ...{ EACCES: 'denied', EPERM: 'denied', EROFS: 'denied' },
};

export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);

export function requestText(request: FileRequest): string {
  const { kind, path, ...rest } = request;
  const values = Object.entries(rest).map(([name, value]) =>
    value instanceof Uint8Array
      ? counted(value.length, 'byte')
      : `${name} ${typeof value === 'string' ? nameOf(value) : value}`,
  );
  const subject = kind === 'list' || kind === 'flush-directory' ? 'directory' : 'file';
  return [`${kind} of the ${subject} ${nameOf(path)}`, ...values].join(', ');
}

interface PlainFile {
  readonly data: FileData;
  /** After a failed flush it is unknown what the kernel has kept, so no later flush may succeed. */
  hasFailed: boolean;
}

/** Returns false for a request that does not change the bytes of its file. `endBytes` is where an append begins. */
function change(data: FileData, request: FileRequest, endBytes = data.sizeBytes): boolean {
  if (request.kind === 'truncate') data.truncate(request.sizeBytes);
  else if (request.kind === 'append') data.write(endBytes, request.bytes);
  else if (request.kind === 'write-at') data.write(request.offset, request.bytes);
  else return false;
  return true;
}

export class PlainFiles {
  readonly #files = new Map<string, PlainFile>();
  /** A request for these paths has failed, so their content is unknown until they are created or removed. */
  readonly #unknown = new Set<string>();
  readonly #directory: () => Directory;

  /** `directory` is the one that the operating system has. */
  constructor(directory: () => Directory) {
    this.#directory = directory;
  }

  /** `later` has the requests that wait behind this one, and `errors` those that calls of the operating system have returned. */
  completed(
    request: FileRequest,
    result: FileResult,
    later: readonly FileRequest[],
    errors: readonly OddResult[],
  ): void {
    const { kind, path } = request;
    const text = `The ${requestText(request)}`;
    const file = this.#files.get(path);
    const paths = kind === 'rename' ? [path, request.to] : [path];
    const isOfDirectory = kind === 'list' || kind === 'flush-directory';
    const isMissing = file === undefined && kind !== 'create' && !isOfDirectory;
    if (!result.ok) {
      if (result.error === 'not-found' && (isMissing || this.#unknown.has(path))) return;
      const isTrue = errors.some(
        (code) => (ERRORS[code] ?? 'io-error') === result.error && result.message.includes(code),
      );
      demand(
        isTrue,
        `${text} failed with ${result.error}, although no call of the system did: ${result.message}`,
      );
      if (
        file !== undefined &&
        kind === 'flush' &&
        /, (write|f\w*sync|ftruncate)/.test(result.message)
      )
        file.hasFailed = true;
      if (!isOfDirectory && kind !== 'read' && kind !== 'open')
        for (const one of paths) this.#unknown.add(one);
      return;
    }
    demand(
      kind !== 'flush' || file?.hasFailed !== true,
      `${text} succeeded after an earlier one had failed.`,
    );
    const isKnown = !this.#unknown.has(path);
    demand(!isMissing || !isKnown, `${text} succeeded, although the file does not exist.`);
    if (kind === 'create' || kind === 'unlink' || kind === 'rename')
      this.#name(request, file, isKnown);
    else if (isOfDirectory) this.#judgeDirectory(request, result, errors);
    else if (file !== undefined && isKnown) this.#judgeFile(request, result, file, later);
  }

  #name(request: FileRequest, file: PlainFile | undefined, isKnown: boolean): void {
    const { kind, path } = request;
    this.#files.delete(path);
    this.#unknown.delete(path);
    if (kind === 'create') this.#files.set(path, { data: new FileData(), hasFailed: false });
    if (kind !== 'rename') return;
    this.#files.set(request.to, file ?? { data: new FileData(), hasFailed: false });
    this.#unknown[isKnown ? 'delete' : 'add'](request.to);
  }

  #judgeDirectory(
    { kind }: FileRequest,
    { names }: FileResult & { ok: true },
    errors: readonly OddResult[],
  ): void {
    const { entries, durableEntries } = this.#directory();
    const right = [...entries.keys()].sort().join();
    if (kind === 'list')
      demand(names?.join() === right, `The list has "${names}", and the directory "${right}".`);
    const plain = [...this.#files.keys()].map(nameOf).sort().join();
    demand(
      this.#unknown.size > 0 || plain === right,
      `The directory has "${right}", and not "${plain}".`,
    );
    // Some file systems have no fsync for directories.
    if (kind === 'list' || errors.includes('EINVAL') || errors.includes('ENOTSUP')) return;
    const isDurable =
      entries.size === durableEntries.size &&
      [...entries].every(([name, inode]) => durableEntries.get(name) === inode);
    demand(isDurable, 'The directory was reported as flushed, but its names are not durable.');
  }

  #judgeFile(
    request: FileRequest,
    result: FileResult & { ok: true },
    { data }: PlainFile,
    later: readonly FileRequest[],
  ): void {
    const text = `The ${requestText(request)}`;
    if (change(data, request)) return;
    if (request.kind === 'open')
      demand(
        result.sizeBytes === data.sizeBytes,
        `${text} gave the size ${result.sizeBytes}, and not ${data.sizeBytes}.`,
      );
    if (request.kind === 'read') {
      const isSame =
        Buffer.compare(
          result.bytes ?? new Uint8Array(1),
          data.read(request.offset, request.sizeBytes),
        ) === 0;
      demand(isSame, `${text} gave other bytes than were written.`);
    }
    if (request.kind !== 'flush') return;
    const inode = this.#directory().entries.get(nameOf(request.path));
    demand(inode?.kind === 'file', `${text} succeeded, but the directory lacks the file.`);
    // The changes that wait may be durable already, in part. Both sides get them, so that they make no difference.
    const [durable, right] = [inode.data.durableCopy(), data.copy()];
    for (const next of later) {
      if (next.path !== request.path) continue;
      if (next.kind === 'create' || next.kind === 'unlink' || next.kind === 'rename') break;
      change(durable, next, right.sizeBytes);
      change(right, next);
    }
    const isSame = Buffer.compare(durable.read(0, Infinity), right.read(0, Infinity)) === 0;
    if (!isSame)
      throw new Error(
        `${text} succeeded, but a power loss would leave other bytes at offset ${durable.differenceFrom(right)}.`,
      );
  }
}
