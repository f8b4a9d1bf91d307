/** The name of a plan: SHA-1 over its canonical text, so that equal plans have equal hashes anywhere. */
import { sha1 } from '@noble/hashes/legacy.js';
import { bytesToHex, utf8ToBytes } from '@noble/hashes/utils.js';
import type { Plan } from './plan.ts';

export function planHash(plan: Plan): string {
  // The content of a plan.json has the hash of its plan, whichever version wrote the file.
  const bare = { ...plan, v: 1, umpireVersion: undefined };
  return textHash(canonicalJson(bare));
}

export function textHash(text: string): string {
  return bytesToHex(sha1(utf8ToBytes(text)));
}

/** JSON with sorted keys and without white space. Undefined members are left out. */
export function canonicalJson(value: unknown): string {
  // This text defines the hashes of stored plans, so it must not depend on the version of a library.
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null';
  if (Array.isArray(value)) return `[${value.map(canonicalJson).join(',')}]`;
  let text = '';
  for (const key of Object.keys(value).sort()) {
    const member = (value as Readonly<Record<string, unknown>>)[key];
    if (member === undefined) continue;
    text += `${text === '' ? '' : ','}${JSON.stringify(key)}:${canonicalJson(member)}`;
  }
  return `{${text}}`;
}

/** JSON for people and files; 64-bit values are hex strings. */
export function toJson(value: unknown, indent?: number): string {
  return JSON.stringify(
    value,
    (_, inner: unknown) =>
      typeof inner === 'bigint' ? `0x${BigInt.asUintN(64, inner).toString(16)}` : inner,
    indent,
  );
}
