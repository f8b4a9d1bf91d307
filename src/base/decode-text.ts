/**
 * Decodes the bytes of a text file: UTF-8 or UTF-16, with or without a byte order mark. Other bytes are an error. A
 * lenient decoder turns them all into U+FFFD, so that different values become equal.
 */
type Encoding = 'UTF-8' | 'UTF-16LE' | 'UTF-16BE';

export class EncodingError extends Error {
  override readonly name = 'EncodingError';
}

/** Decodes a whole file. Throws an EncodingError that names the line. */
export function decodeText(bytes: Uint8Array): string {
  return [...decodeChunks([bytes])].join('');
}

/** Decodes a file chunk by chunk. The first chunk must hold the first four bytes. Throws an EncodingError. */
export function* decodeChunks(chunks: Iterable<Uint8Array>): Generator<string> {
  let encoding: Encoding = 'UTF-8';
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  let line = 1;
  const decode = (bytes: Uint8Array | undefined): string => {
    try {
      return decoder?.decode(bytes, { stream: bytes !== undefined }) ?? '';
    } catch {
      // The chunk may begin in the middle of a character.
      const lenient = new TextDecoder(encoding).decode(bytes).replace(/^\uFFFD+/, '');
      line += lineEndsIn(lenient.slice(0, lenient.indexOf('\uFFFD') + 1));
      throw new EncodingError(
        `line ${line} has bytes that are not ${encoding}; save the file as UTF-8`,
      );
    }
  };
  for (const bytes of chunks) {
    if (decoder === undefined) {
      encoding = encodingOf(bytes);
      decoder = new TextDecoder(encoding, { fatal: true });
    }
    const text = decode(bytes);
    line += lineEndsIn(text);
    yield text;
  }
  decode(undefined);
}

/** Without a byte order mark, the zero byte of a first ASCII character shows UTF-16. */
function encodingOf([a, b, c, d]: Uint8Array): Encoding {
  if ((a === 0 && b === 0) || (c === 0 && d === 0)) {
    throw new EncodingError('the file is UTF-32 or binary; save it as UTF-8');
  }
  if ((a === 0xff && b === 0xfe) || b === 0) return 'UTF-16LE';
  return (a === 0xfe && b === 0xff) || a === 0 ? 'UTF-16BE' : 'UTF-8';
}

/** Lines end with LF, CRLF or CR. A CR at the very end is not counted, because the next chunk may begin with LF. */
export function lineEndsIn(text: string): number {
  let count = 0;
  for (let at = text.indexOf('\n'); at !== -1; at = text.indexOf('\n', at + 1)) count++;
  return text.includes('\r') ? count + (text.match(/\r(?=[^\n])/g)?.length ?? 0) : count;
}
