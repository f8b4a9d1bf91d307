/**
 * The file `committed`. It holds the zxid of a transaction that is certainly committed, as later ones may be. A log does not
 * show which of its last transactions were committed. Only servers with read-only mode write this file. Upstream has no such
 * file, and ignores it.
 */
import { formatHex, parseHex, type Zxid, zxidFrom } from '../../../wire/zxid.ts';
import { readAt, replaceFile, type Sequence, sizeOf } from './disk.ts';

const NAME = 'committed';

/** Undefined if nothing is known. */
export function* readCommitted(directory: string): Sequence<Zxid | undefined> {
  const path = `${directory}/${NAME}`;
  if ((yield* sizeOf(path)) === undefined) return undefined;
  const text = new TextDecoder().decode(yield* readAt(path, 0, 64)).trim();
  const zxid = /^0x[0-9a-f]{1,16}$/.test(text) ? parseHex(text) : undefined;
  return zxid === undefined ? undefined : zxidFrom(zxid);
}

export function* writeCommitted(directory: string, zxid: Zxid): Sequence<void> {
  yield* replaceFile(directory, NAME, new TextEncoder().encode(formatHex(zxid)));
}
