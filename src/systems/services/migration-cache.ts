/**
 * Keeps the results of migrations in the user's cache. An entry lists the state of everything that a migration has read, and names its
 * result. Entries with the same result share one file.
 */
import { createHash } from 'node:crypto';
import { readFileSync, rmSync, utimesSync, writeFileSync } from 'node:fs';
import { deserialize, serialize } from 'node:v8';
import { keptFile, keptPath, limitBytes } from '../../harness/support/kept-files.ts';
import { type Read, stateOf } from './observed-reads.ts';

export interface MigrationResult {
  readonly dump: string;
  /** The files that the migration has written in its copy of the project. */
  readonly files: readonly { path: string; mode: number; bytes: Uint8Array }[];
  /** The warnings about its network, which still apply when the result is reused. */
  readonly notes: readonly string[];
}

export type ReadState = readonly [read: Read, state: string];

interface Entry {
  readonly states: readonly ReadState[];
  readonly digest: string;
  readonly expiresMs: number;
}

const NAME = 'migration';
const MAX_BYTES = 512 * 2 ** 20;

const digestOf = (bytes: Uint8Array): string => createHash('sha256').update(bytes).digest('hex');

function readAndRenew(inputs: readonly string[]): Buffer {
  const path = keptPath(NAME, inputs);
  const bytes = readFileSync(path);
  utimesSync(path, new Date(), new Date());
  return bytes;
}

/** `key` has the inputs that are not files. */
export function cachedResult(key: readonly string[]): MigrationResult | undefined {
  try {
    const { states, digest, expiresMs }: Entry = deserialize(readAndRenew(['entry', ...key]));
    if (Date.now() > expiresMs || states.some(([read, text]) => stateOf(read).text !== text))
      return undefined;
    const bytes = readAndRenew(['result', digest]);
    return digestOf(bytes) === digest ? deserialize(bytes) : undefined;
  } catch {
    // Whatever is wrong with the cache, running the migration is right.
    return undefined;
  }
}

/** Throws if the cache cannot be written. */
export function cacheResult(
  key: readonly string[],
  result: MigrationResult,
  validity: Omit<Entry, 'digest'>,
): void {
  const bytes = serialize(result);
  const digest = digestOf(bytes);
  const files = [
    { inputs: ['result', digest], content: bytes },
    { inputs: ['entry', ...key], content: serialize({ ...validity, digest }) },
  ];
  const size = files.reduce((sum, { content }) => sum + content.length, 0);
  if (size > MAX_BYTES) return;
  removeEarlier(key, digest);
  limitBytes(NAME, MAX_BYTES - size);
  for (const { inputs, content } of files)
    keptFile(NAME, inputs, (draft) => writeFileSync(draft, content, { mode: 0o600 }));
}

/** A migration that stores random values has a new result each time. Another entry that shares the old result is merely a miss. */
function removeEarlier(key: readonly string[], digest: string): void {
  const entry = keptPath(NAME, ['entry', ...key]);
  let earlier = digest;
  try {
    earlier = (deserialize(readFileSync(entry)) as Entry).digest;
  } catch {
    // There is no earlier entry, or it is damaged.
  }
  if (earlier !== digest) rmSync(keptPath(NAME, ['result', earlier]), { force: true });
  rmSync(entry, { force: true });
}
