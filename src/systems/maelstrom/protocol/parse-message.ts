/** Reads one line of a node's standard output. */

import { exactText, NumberLiteral } from '../../../base/exact-text.ts';
import { shortened } from '../../../base/plain-text.ts';
import { parseExactJson, parseJson } from '../../../checker/history/json.ts';
import { isTooDeep, MAX_DEPTH } from '../../../checker/history/limits.ts';
import { isNumber, parseNumber } from '../../../checker/history/numbers.ts';
import type { Body, Message } from '../node/message.ts';

/** The message, or what is wrong with the line. */
export function parseMessage(
  given: string,
): { readonly message: Message } | { readonly problem: string } {
  // This also removes a byte order mark.
  const line = given.trim();
  if (isTooDeep(line)) return { problem: `is nested deeper than the limit of ${MAX_DEPTH} levels` };
  let value: unknown;
  try {
    value = parseJson(line);
  } catch {
    return { problem: 'is not JSON' };
  }
  if (!isObject(value)) return { problem: 'is not a JSON object' };
  const { src, dest, body } = value;
  if (typeof src !== 'string') return { problem: 'has no text "src"' };
  if (typeof dest !== 'string') return { problem: 'has no text "dest"' };
  if (!isObject(body)) return { problem: 'has no object "body"' };
  const isPassedOn = !isClientName(dest) && /\d[.eE]|-0|\d{16}/.test(line);
  if (isPassedOn)
    return { message: { src, dest, body: (parseExactJson(line, asWritten) as Message).body } };
  // Nodes may send each other bodies of any form. Replies to clients are validated by their requests.
  return { message: { src, dest, body: body as Body } };
}

export const isClientName = (name: string): boolean => /^c\d/.test(name);

/** A part of a message, for an error or a log. */
export const excerpt = (value: unknown): string => shortened(exactText(value) ?? 'missing', 500);

function asWritten(word: string): unknown {
  const value = parseNumber(word);
  const isPlain = value === undefined || (isNumber(value) && String(value) === word);
  return isPlain ? value : new NumberLiteral(word, value);
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
