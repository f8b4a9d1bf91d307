/**
 * Decodes the bytes of a text file: UTF-8, or UTF-16 with a byte order mark. Other bytes are an error. A lenient decoder
 * turns them all into U+FFFD, so that different values become equal.
 */
import { getBOMEncoding, TextDecoder } from '@exodus/bytes/encoding-lite.js';
import { lineEndsIn } from './line-ends.ts';

export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

/** Decodes a whole file. Throws an EncodingError that names the line. */
export function decodeText(bytes: Uint8Array): string {
  return [...decodeChunks([bytes])].join('');
}

/** Decodes a file chunk by chunk. The first chunk must hold the first three bytes. Throws an EncodingError. */
export function* decodeChunks(chunks: Iterable<Uint8Array>): Generator<string> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  const decode = (bytes: Uint8Array | undefined): string => {
    decoder ??= new TextDecoder((bytes && getBOMEncoding(bytes)) ?? 'utf-8', { fatal: true });
    try {
      return decoder.decode(bytes, { stream: bytes !== undefined });
    } catch {
      // The decoder's error has no position. The chunk may begin in the middle of a character.
      const lenient = new TextDecoder(decoder.encoding).decode(bytes).replace(/^\uFFFD+/, '');
      line += lineEndsIn(lenient.slice(0, lenient.indexOf('\uFFFD') + 1));
      throw new EncodingError(
        `line ${line} has bytes that are not ${decoder.encoding.toUpperCase()}; save the file as UTF-8`,
      );
    }
  };
  for (const bytes of chunks) {
    const text = decode(bytes);
    line += lineEndsIn(text);
    yield text;
  }
  decode(undefined);
}
