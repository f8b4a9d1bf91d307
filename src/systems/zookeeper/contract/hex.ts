/** Converts zxids and paths as histories write them. */
import { parseHex } from '../../../wire/zxid.ts';

/** Every event of a server repeats the same few zxids, and it takes long to parse them. */
const parsed = new Map<string, bigint>();
const MAX_PARSED = 10_000;

/** Undefined if the value is not a text or not hex. */
export function hexOf(value: unknown): bigint | undefined {
  if (typeof value !== 'string') return undefined;
  const known = parsed.get(value);
  if (known !== undefined) return known;
  if (parsed.size >= MAX_PARSED) parsed.clear();
  const zxid = parseHex(value);
  if (zxid !== undefined) parsed.set(value, zxid);
  return zxid;
}

/** The register workload uses numbered keys; final reads use the path itself. */
export function pathOfKey(key: string | undefined): string | undefined {
  if (key === undefined || key.startsWith('/')) return key;
  const register = /^r(\d+)$/.exec(key);
  return register === null ? `/${key}` : `/r/${register[1]}`;
}
