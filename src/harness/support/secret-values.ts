/** Tells the secrets among named values, such as environment variables, from settings that the evidence has to show. */

import { unescape as percentDecoded } from 'node:querystring';

/** Masking a shorter text would replace parts of ordinary words and numbers. */
export const SECRET_LENGTH_MIN = 6;

const SECRET_NAME =
  /secret|passw|credential|(key|token|pass|pwd|passphrase|salt|auth|authorization|signature|session(id)?)s?$/i;
/** Numbers that may be limits, and the usual passwords of examples, which are also words of every log. */
const ORDINARY_VALUE =
  /^(\d{1,7}|secret|password|postgres|postgresql|example|testing|default|(dis|en)abled|required|umpire)$/i;
/** A word, a number, or a short mix such as `utf8mb4`. */
const HARMLESS_PIECE = /^([A-Z]?[a-z]{1,20}([A-Z][a-z]{2,20})*\d{0,4}|[A-Z]{1,20}|\d+|.{0,7})$/;
const URL_PASSWORD = /:\/\/[^\s:/@]*:([^\s/@]+)@/g;
const QUERY_PARAMETER = /[?&;]([\w-]+)=([^\s&;"]+)/g;
const JSON_PROPERTY = /"([\w-]+)": ?"([^"\\]+)"/g;
const ABSOLUTE_PATH = /^(\/[\w.@ -]+)+\/?(:|$)|^[A-Z]:\\/;

export const isSecretName = (name: string): boolean =>
  SECRET_NAME.test(name) && !/(_FILE|_PATH|_URL)$|^idempotency/i.test(name);

/** Returns the parts of the value that are secret: all of it if its name says so, and otherwise its passwords and random texts. */
export function secretsIn(name: string, value: string): string[] {
  const named = [
    ...(isSecretName(name) ? [value.replace(/^(Bearer|Basic|Token) /i, '')] : []),
    ...Array.from(value.matchAll(URL_PASSWORD), ([, password = '']) => [
      password,
      percentDecoded(password),
    ]).flat(),
    ...[...value.matchAll(QUERY_PARAMETER), ...value.matchAll(JSON_PROPERTY)].map(
      ([, key = '', text = '']) => (isSecretName(key) ? text : ''),
    ),
  ];
  return [...named, ...randomTextsIn(value)].filter(
    (text) => text.length >= SECRET_LENGTH_MIN && !ORDINARY_VALUE.test(text),
  );
}

/** An address or a list is split, so that its hosts and ports stay readable. */
function randomTextsIn(value: string): string[] {
  if (ABSOLUTE_PATH.test(value)) return [];
  const isCompound = /:\/\/|^\?|[\s,"]/.test(value);
  const parts = isCompound ? value.split(/[^\w+%-]+/) : [value];
  return parts.filter((part) =>
    part.split(/[^A-Za-z\d]+/).some((piece) => !HARMLESS_PIECE.test(piece)),
  );
}
