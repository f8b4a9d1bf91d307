/** Replaces the known secrets in values and files by their placeholders, and puts them back. */
import { isUtf8 } from 'node:buffer';
import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { SECRET_LENGTH_MIN } from '../support/secret-values.ts';
import { knownSecrets, PLACEHOLDER, type Secret } from '../support/secrets.ts';

type Change = (text: string) => string;

/** Long texts are shortened with this mark, which may leave the start or the end of a secret beside it. */
const CUT = '…';
/** A string cannot hold a large file. */
const CHUNK_BYTES = 64_000_000;

/** Returns the same value if it has no secret. */
export function masked<T>(value: T, secrets: readonly Secret[] = knownSecrets()): T {
  if (secrets.length === 0) return value;
  return withTexts(value, replacing(secrets), overwriting(secrets)) as T;
}

/** Puts back the secrets of the test. `learn` makes them known, and is called only if the value has a placeholder. */
export function revealed<T>(value: T, learn: () => void): T {
  let texts: ReadonlyMap<string, string> | undefined;
  const textOf = (placeholder: string): string => {
    if (texts === undefined) {
      learn();
      const own = knownSecrets().filter(({ scope }) => scope === 'test');
      texts = new Map(own.map((secret) => [secret.placeholder, secret.text]));
    }
    return texts.get(placeholder) ?? placeholder;
  };
  const reveal: Change = (text) => text.replace(PLACEHOLDER, textOf);
  return withTexts(value, reveal, (bytes) => bytes) as T;
}

/** Masks the files below a folder. Links are not followed. */
export function maskFiles(folder: string): void {
  const secrets = knownSecrets();
  if (secrets.length === 0) return;
  const overwrite = overwriting(secrets);
  for (const entry of readdirSync(folder, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const path = join(entry.parentPath, entry.name);
    const bytes = readFileSync(path);
    const changed = overwrite(bytes);
    if (changed === bytes) continue;
    // The file may be read-only, or a hard link to another one.
    const { mode } = statSync(path);
    rmSync(path);
    writeFileSync(path, changed, { mode });
  }
}

/** Copies only the objects in which something changes. */
function withTexts(
  root: unknown,
  change: Change,
  changeBytes: (bytes: Uint8Array) => Uint8Array,
): unknown {
  const visit = (value: unknown): unknown => {
    if (typeof value === 'string') return change(value);
    if (typeof value !== 'object' || value === null) return value;
    if (value instanceof Uint8Array) {
      if (value.includes(0) || value.length > CHUNK_BYTES || !isUtf8(value))
        return changeBytes(value);
      const text = new TextDecoder('utf8', { ignoreBOM: true }).decode(value);
      const changed = change(text);
      return changed === text ? value : Buffer.from(changed);
    }
    if (Array.isArray(value)) {
      const items = value.map(visit);
      return items.every((item, at) => Object.is(item, value[at])) ? value : items;
    }
    const entries = value instanceof Map ? [...value] : Object.entries(value);
    const changed = visit(entries) as [string, unknown][];
    if (changed === entries) return value;
    return value instanceof Map ? new Map(changed) : Object.fromEntries(changed);
  };
  return visit(root);
}

/** A file keeps its length, so that a database in it still opens. */
function overwriting(secrets: readonly Secret[]): (bytes: Uint8Array) => Uint8Array {
  const asBytes = secrets.map((secret) => {
    const text = Buffer.from(secret.text).toString('latin1');
    return { ...secret, text, placeholder: '*'.repeat(text.length) };
  });
  const longest = asBytes.reduce((most, { text }) => Math.max(most, text.length), 0);
  const replace = replacing(asBytes, false);
  return (bytes) => {
    let result = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    let isChanged = false;
    for (let from = 0; from < bytes.length; from += CHUNK_BYTES) {
      const text = result.toString('latin1', from, from + CHUNK_BYTES + longest);
      const changed = replace(text);
      if (changed === text) continue;
      if (!isChanged) result = Buffer.from(result);
      isChanged = true;
      result.write(changed, from, 'latin1');
    }
    return isChanged ? result : bytes;
  };
}

/** A run may have thousands of cookies, so the pattern finds only their first characters. */
function replacing(secrets: readonly Secret[], findsParts = true): Change {
  const longestFirst = secrets.toSorted((one, other) => other.text.length - one.text.length);
  const byHead = Map.groupBy(longestFirst, ({ text }) => text.slice(0, SECRET_LENGTH_MIN));
  const heads = new RegExp([...byHead.keys()].map((head) => RegExp.escape(head)).join('|'), 'g');
  return (text) => {
    let [result, done] = ['', 0];
    for (let found = heads.exec(text); found !== null; found = heads.exec(text)) {
      const { index } = found;
      const secret = byHead.get(found[0])?.find((one) => text.startsWith(one.text, index));
      heads.lastIndex = index + (secret?.text.length ?? 1);
      if (secret === undefined) continue;
      result += text.slice(done, index) + secret.placeholder;
      done = heads.lastIndex;
    }
    const whole = result + text.slice(done);
    return findsParts && whole.includes(CUT) ? withoutParts(whole, secrets) : whole;
  };
}

function withoutParts(text: string, secrets: readonly Secret[]): string {
  const pieces = text.split(CUT);
  return pieces
    .map((piece, at) => {
      const rest = at > 0 ? withoutEnd(piece, secrets) : piece;
      return at < pieces.length - 1 ? withoutStart(rest, secrets) : rest;
    })
    .join(CUT);
}

/** For a piece that begins with the end of a secret. */
function withoutEnd(piece: string, secrets: readonly Secret[]): string {
  for (const { text, placeholder } of secrets) {
    const at = piece.lastIndexOf(text.slice(-SECRET_LENGTH_MIN), text.length - SECRET_LENGTH_MIN);
    const length = at + SECRET_LENGTH_MIN;
    if (at >= 0 && text.endsWith(piece.slice(0, length))) return placeholder + piece.slice(length);
  }
  return piece;
}

/** For a piece that ends with the start of a secret. */
function withoutStart(piece: string, secrets: readonly Secret[]): string {
  for (const { text, placeholder } of secrets) {
    const at = piece.indexOf(text.slice(0, SECRET_LENGTH_MIN), piece.length - text.length);
    if (at >= 0 && text.startsWith(piece.slice(at))) return piece.slice(0, at) + placeholder;
  }
  return piece;
}
