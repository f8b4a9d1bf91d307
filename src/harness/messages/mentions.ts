/** Finds the messages and lines that carry the value of an example. It also runs in a browser. */
import type { Operation } from '../../checker/history.ts';
import type { TracedMessage } from './message-trace.ts';

/** An operation as the message trace and the logs know it. Times are nanoseconds. */
export interface Example {
  /** Its value, or else its answer. Empty if neither is a number or a text. */
  readonly word: string;
  readonly from: number;
  readonly to: number;
}

/** A word that comes more often after the call, such as `1`, has other meanings too. */
export const MENTIONS_MAX = 40;
/** A call without an answer went wrong at its beginning, and not at its timeout. */
const STUCK_NS = 0.5e9;

export function exampleOf({ invoke, completion = invoke }: Operation): Example {
  const value = [invoke.value, completion.value].find((one) =>
    /^(number|string)$/.test(typeof one),
  );
  const to = Math.min(
    completion.time,
    completion.type === 'info' ? invoke.time + STUCK_NS : Infinity,
  );
  return { word: `${value ?? ''}`, from: invoke.time, to };
}

export const wordsOfMessage = ({ sentUs, text, detail = '' }: TracedMessage): [number, string] => [
  sentUs * 1000,
  `${text} ${detail}`,
];

/** `read` returns the time and the text of an item. */
export function mentionsOf<Item>(
  { word, from, to }: Example,
  items: readonly Item[],
  read: (item: Item) => readonly [time: number, text: string],
): ReadonlySet<Item> {
  if (word === '') return new Set();
  const pattern = new RegExp(`(?<![\\w.$])${word.replace(/\W/g, '\\$&')}(?!\\.?\\w)`);
  const found = items.filter((item) => read(item)[0] >= from && pattern.test(read(item)[1]));
  return new Set(found.length > MENTIONS_MAX ? found.filter((item) => read(item)[0] <= to) : found);
}
