/** Reads a message for a node of this library. */
import { hasRoundedInteger, parseExactJson } from '../../../checker/history/json.ts';
import { parseNumber } from '../../../checker/history/numbers.ts';
import type { Message } from './message.ts';

/** An integer above 2^53 is a bigint, unless it is written with a point or an exponent. */
export function readMessage(line: string): Message {
  const value: unknown = JSON.parse(line);
  return (hasRoundedInteger(value) ? parseExactJson(line, integerOf) : value) as Message;
}

const integerOf = (word: string): unknown => (/^-?\d+$/.test(word) ? parseNumber(word) : undefined);
