/** Reads the file of a history for `check`, and tests it against the forms of its model. */

import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { decodeChunks } from '../../base/decode-text.ts';
import { messageOf } from '../../base/thrown.ts';
import { Events, isKeyedCas, type ReadOptions } from '../../checker/formats/events.ts';
import {
  detectFormat,
  type HistoryReader,
  readerInto,
} from '../../checker/formats/read-history.ts';
import { HistoryFormatError } from '../../checker/history/builder.ts';
import type { History, Op } from '../../checker/history/columns.ts';
import { fitHistory } from '../../checker/input/fit.ts';
import { missingKey } from '../../checker/input/missing-key.ts';
import { confirms, formOf, isPair, type Vocabulary } from '../../checker/models/forms.ts';
import { type DeclaredName, vocabularyOf } from '../../checker/models/vocabulary.ts';
import { UsageError } from '../summary/errors.ts';
import { familyOf } from './checkers.ts';

const CHUNK_BYTES = 1 << 20;
const MAX_FILE_BYTES = 4 * 2 ** 30;
/** A gzipped file is unpacked in memory. */
const MAX_UNPACKED_BYTES = 512 * 2 ** 20;

export interface HistoryFile {
  readonly history: History;
  /** The model that was asked for, or the one that Jepsen means by its name. */
  readonly model: string;
  readonly lacksInvocations: boolean;
}

/** `asked`: the name of one of our models or checkers. Throws UsageError. */
export function readHistoryFile(path: string, asked: string, options: ReadOptions): HistoryFile {
  const events = new Events(options, familyOf(asked) === 'transactions');
  const read = readEvents(path, asked, events);
  const names = read.dictionaries.names.list;
  const isWholeSet =
    asked === 'set' && names.includes('read') && names.every((f) => f === 'add' || f === 'read');
  const model = isWholeSet ? 'set-full' : asked;
  if (isWholeSet)
    options.onWarning?.('the set is read as a whole, so it is checked with the set-full model.');
  const vocabulary = vocabularyOf(model as DeclaredName);
  const history = fitHistory(read, vocabulary, !events.isOfHarness);
  if (history instanceof HistoryFormatError) {
    const hasPairs = read.input.every((_, row) => isKeyed(read.op(row)));
    throw badHistory(path, model, history, hasPairs && options.isIndependent !== true);
  }
  // A poll has no key, because it reads many logs.
  const missing = model === 'kafka' ? undefined : missingKey(history);
  if (missing !== undefined) {
    if (familyOf(model) !== 'jepsen' && !events.isOfHarness)
      throw badHistory(path, model, missing.error, false);
    if (!missing.isByKind) options.onWarning?.(`${missing.error.message}.`);
  }
  // The answers of `add` and `remove` of a set are judged.
  const unused = model === 'set' ? undefined : unusedAnswer(history, vocabulary);
  if (unused !== undefined) options.onWarning?.(unused);
  return { history, model, lacksInvocations: events.lacksInvocations };
}

const isKeyed = ({ f, input }: Op): boolean =>
  (isPair(input) || isKeyedCas(f, input)) && !Array.isArray(input[0]);

function unusedAnswer(history: History, vocabulary: Vocabulary): string | undefined {
  for (let row = 0; row < history.count; row++) {
    const name = history.dictionaries.names.list[history.f[row] as number] as string;
    if (formOf(vocabulary, name)?.role !== 'update') continue;
    const { input, output } = history.op(row);
    if (confirms(input, output)) continue;
    return `responses of ${name}, as on line ${history.linesOf(row)[1]}, count as successes. Their values are not checked.`;
  }
  return undefined;
}

function readEvents(path: string, model: string, events: Events): History {
  let history: History | undefined;
  try {
    let reader: HistoryReader | undefined;
    for (const text of decodeChunks(unpacked(chunksOf(path)))) {
      reader ??= readerInto(detectFormat(text), events);
      reader.feed(text);
    }
    history = reader?.end();
  } catch (thrown) {
    throw thrown instanceof HistoryFormatError
      ? badHistory(path, model, thrown, false)
      : unreadable(path, thrown);
  }
  if (history !== undefined && history.count > 0) return history;
  throw new UsageError({
    code: 'empty-history',
    what: `${path} holds no operation.`,
    next: 'docs/reference/checkers.md describes the formats.',
  });
}

/** In chunks, because a history may be longer than a string can be. */
function* chunksOf(path: string): Generator<Buffer> {
  const file = openSync(path, 'r');
  try {
    const { size } = fstatSync(file);
    for (let total = 0; Math.max(size, total) <= MAX_FILE_BYTES; total += CHUNK_BYTES) {
      const chunk = readChunk(file);
      if (chunk.length === 0) return;
      yield chunk;
    }
    throw new Error('it is larger than the limit of 4 GiB; split it by key');
  } finally {
    closeSync(file);
  }
}

/** A pipe returns few bytes at a time, and the format is detected from the first chunk. */
function readChunk(file: number): Buffer {
  const bytes = Buffer.allocUnsafe(CHUNK_BYTES);
  let filled = 0;
  for (let size = 1; size > 0 && filled < CHUNK_BYTES; filled += size) {
    size = readSync(file, bytes, filled, CHUNK_BYTES - filled, null);
  }
  return bytes.subarray(0, filled);
}

function* unpacked(chunks: Generator<Buffer>): Generator<Buffer> {
  for (const first of chunks) {
    if (first[0] !== 0x1f || first[1] !== 0x8b) {
      yield first;
      return yield* chunks;
    }
    const bytes = gunzip(Buffer.concat([first, ...chunks]));
    for (let at = 0; at < bytes.length; at += CHUNK_BYTES)
      yield bytes.subarray(at, at + CHUNK_BYTES);
  }
}

function gunzip(packed: Buffer): Buffer {
  try {
    return gunzipSync(packed, { maxOutputLength: MAX_UNPACKED_BYTES, chunkSize: CHUNK_BYTES });
  } catch (cause) {
    const why =
      cause instanceof RangeError
        ? 'it unpacks to more than the limit of 512 MiB; unpack it with gunzip first'
        : `its gzip data is damaged: ${messageOf(cause)}`;
    throw new Error(why, { cause });
  }
}

function badHistory(
  path: string,
  model: string,
  error: HistoryFormatError,
  seemsIndependent: boolean,
): UsageError {
  return new UsageError({
    code: 'bad-history',
    what: `${path} is not a history of a ${model}: ${error.message}.`,
    next: seemsIndependent
      ? `If the values are [key, value], add --options '{"independent": true}'.`
      : 'docs/reference/checkers.md describes the formats and the models.',
  });
}

export function unreadable(path: string, thrown: unknown): UsageError {
  return new UsageError({
    code: 'unreadable',
    what: `${path} can not be read.`,
    why: messageOf(thrown),
  });
}
