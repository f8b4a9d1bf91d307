/** Reads and writes the bodies of an API's messages. */
import type { IncomingMessage } from 'node:http';
import qs from 'qs';

/** The limits of the library would turn a long list into an object, and drop further fields. */
const FORM = { depth: 32, arrayLimit: 10_000, parameterLimit: Infinity };

/** `metadata[order]=7` becomes `{ metadata: { order: '7' } }`. */
export const parseForm = (text: string): Record<string, unknown> => qs.parse(text, FORM);

/** Throws a SyntaxError for JSON that does not parse. */
export function parseBody(text: string, { headers }: IncomingMessage): unknown {
  const type = headers['content-type'] ?? '';
  if (text === '') return {};
  if (/[/+]json\b/i.test(type)) return JSON.parse(text);
  return /x-www-form-urlencoded/i.test(type) ? parseForm(text) : text;
}

export interface Encoded {
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
}

export function encodeBody(body: unknown): Encoded {
  if (typeof body === 'string') return { text: body, headers: { 'content-type': 'text/plain' } };
  return { text: JSON.stringify(body ?? {}), headers: { 'content-type': 'application/json' } };
}

/** For reports. */
export const oneLine = (...words: readonly string[]): string =>
  words.join(' ').replace(/\s+/g, ' ').trim();
