/**
 * The results that a call of the operating system may have beside its usual one. They come from the manual pages of Linux and from the
 * documentation of Node.js. Only a search chooses among them: the programs of users get the usual result.
 */

const NO_ROOM = ['ENOSPC', 'EDQUOT'] as const;
const DENIED = ['EACCES', 'EPERM', 'EROFS'] as const;
/** The call moves fewer bytes than it was asked for. */
const SHORT = ['one byte', 'half of the bytes', 'all bytes but one'] as const;
const BROKEN = ['ECONNRESET', 'ETIMEDOUT', 'EHOSTUNREACH'] as const;

/** A result in capitals is an error. */
export const ODD_RESULTS = {
  open: ['EMFILE', 'EIO', ...NO_ROOM, ...DENIED],
  fstat: ['EIO'],
  read: [...SHORT, 'EIO'],
  write: [...SHORT, 'EIO', 'EFBIG', ...NO_ROOM],
  ftruncate: ['EIO', 'EFBIG', 'EPERM'],
  fdatasync: ['EIO', ...NO_ROOM],
  fsync: ['EIO', 'EINVAL', 'ENOTSUP', ...NO_ROOM],
  close: ['EIO', ...NO_ROOM],
  rename: ['EIO', ...NO_ROOM, ...DENIED],
  unlink: ['EIO', ...DENIED],
  mkdir: [...NO_ROOM, ...DENIED],
  scandir: ['another order', 'EMFILE', 'EIO'],
  getaddrinfo: ['a dead address first', 'a dead address last', 'EAI_AGAIN'],
  listen: ['EADDRINUSE', 'EACCES'],
  accept: ['no address of the peer', 'EMFILE', 'ENOBUFS'],
  connect: ['EADDRNOTAVAIL', 'ENETUNREACH', 'EMFILE'],
  recv: [...SHORT, ...BROKEN],
  send: ['a late completion', 'EPIPE', ...BROKEN],
  timer: ['an early end', 'a late end'],
  'cpu time': ['a busy process'],
} as const;

export type OddCall = keyof typeof ODD_RESULTS;
export type OddResult<Call extends OddCall = OddCall> = (typeof ODD_RESULTS)[Call][number];

/** Returns undefined for the usual result. */
export type ChooseResult = <Call extends OddCall>(call: Call) => OddResult<Call> | undefined;

export const isOddCall = (name: string): name is OddCall => Object.hasOwn(ODD_RESULTS, name);

export const isError = (result: string | undefined): result is Uppercase<string> =>
  result?.startsWith('E') === true;

/** The number of bytes that a call with this result moves. It is at least one, because none would mean the end of the input. */
export function movedBytes(result: OddResult | undefined, askedBytes: number): number {
  const sizeBytes = [1, askedBytes >> 1, askedBytes - 1][SHORT.indexOf(result as 'one byte')];
  return sizeBytes === undefined || askedBytes < 2 ? askedBytes : sizeBytes;
}
