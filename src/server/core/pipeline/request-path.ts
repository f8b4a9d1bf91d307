/**
 * Reads the path with which a request begins. Most requests name a node that exists. This reader then returns the string that the
 * tree has already: it makes no new one, and later comparisons need not read the characters.
 */
import { crc32OfAscii } from '../../../wire/checksum.ts';
import { decodeText, type JuteReader } from '../../../wire/jute.ts';
import type { DataTree } from '../tree/data-tree.ts';
import { pathSumOf } from '../tree/node-digest.ts';
import { nodeKey } from '../tree/path.ts';

export type KnownPaths = Pick<DataTree, 'pathWith'>;

export interface RequestPath {
  /** What `reader.ustring()` returns. */
  readonly path: string | null;
  /** CRC-32 of its key in the tree. */
  readonly pathSum: number;
}

/** Throws MalformedError if bytes are missing. */
export function readPath(reader: JuteReader, tree: KnownPaths | undefined): RequestPath {
  const length = reader.skipBuffer();
  const { bytes, offset: end } = reader;
  const start = end - length;
  let path: string | null;
  // The key of "/" is another text.
  let pathSum = length > 1 ? crc32OfAscii(bytes, start, end) : undefined;
  if (pathSum === undefined) {
    path = length === -1 ? null : decodeText(bytes, start, end);
    pathSum = pathSumOf(nodeKey(path ?? ''));
  } else {
    const known = tree?.pathWith(pathSum);
    const isKnown = known?.length === length && startsAt(bytes, start, known);
    path = isKnown ? known : decodeText(bytes, start, end);
  }
  return { path, pathSum };
}

function startsAt(ascii: Uint8Array, start: number, text: string): boolean {
  for (let index = 0; index < text.length; index++) {
    if (text.charCodeAt(index) !== ascii[start + index]) return false;
  }
  return true;
}
