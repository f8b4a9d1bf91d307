/**
 * Reads recorded histories of several tools, chunk by chunk:
 *
 *  ndjson      one event a line: `{"process", "type", "f", "key"?, "value", "time"?}`; Umpire's own format too
 *  json        the same events as one array, or over several lines each
 *  edn         Jepsen's history.edn (maps one after the other, or one vector of them) and porcupine's logs
 *              `{:process 0, :type :invoke, :f :get, :key "0", :value nil}`
 *  jepsen-log  the lines of Jepsen's log, console output and history.txt:
 *              `INFO  jepsen.util - 0  :invoke  :cas  [1 3]`
 */
import { messageOf } from '../../base/thrown.ts';
import { HistoryFormatError } from '../history/builder.ts';
import type { History } from '../history/columns.ts';
import {
  hasLongFraction,
  hasRoundedInteger,
  mayHaveFraction,
  parseExactJson,
} from '../history/json.ts';
import { isTooDeep, TOO_DEEP } from '../history/limits.ts';
import { JsonObjects, Lines } from './cutter.ts';
import { EdnEvents } from './edn-events.ts';
import { Events, type Fields, type ReadOptions } from './events.ts';
import { beginsTest, isJepsenLog, logEvent } from './jepsen-log.ts';
import { JSON_SYNTAX, PlainEvents } from './plain-events.ts';

export const historyFormats = ['ndjson', 'json', 'edn', 'jepsen-log'] as const;
export type HistoryFormat = (typeof historyFormats)[number];

export interface HistoryReader {
  feed(chunk: string): void;
  /** Throws HistoryFormatError if the text is not a history. */
  end(): History;
}

/** Guesses the format of a text from its beginning. */
export function detectFormat(beginning: string): HistoryFormat {
  const text = beginning.trimStart().slice(0, 65_536);
  if (/^(\[\s*\{|\{[ \t]*[\r\n])\s*"/.test(text)) return 'json';
  if (/^\{\s*"/.test(text)) return /^.*,[ \t]*[\r\n]/.test(text) ? 'json' : 'ndjson';
  if (!/^[[(]?\s*[#{;]/.test(text) && isJepsenLog(text)) return 'jepsen-log';
  return /^[[(#{;]/.test(text) ? 'edn' : 'ndjson';
}

/** Makes a reader that takes a recorded history chunk by chunk. */
export function historyReader(format: HistoryFormat, options: ReadOptions = {}): HistoryReader {
  return readerInto(format, new Events(options));
}

/** An unusual event is seldom alone, and trying the reader of usual events on it costs as much as parsing it. */
const LINES_AFTER_MISS = 16;

export function readerInto(format: HistoryFormat, events: Events): HistoryReader {
  let plain: PlainEvents | undefined;
  let nextPlainLine = 0;
  const push = (event: Fields | undefined, line: number): void => {
    if (event !== undefined) events.push(event, line);
  };
  const useJson = (text: string, line: number): void => {
    const isTried = line >= nextPlainLine;
    const usual = isTried ? plain?.read(text, 0) : undefined;
    if (isTried && usual === undefined) nextPlainLine = line + LINES_AFTER_MISS;
    // `trim` also removes a byte order mark. Files that were joined have one at the beginning of each.
    const event = usual && plain?.at === text.length ? usual : jsonEvent(text.trim(), line);
    if (event !== undefined) plain ??= PlainEvents.after(JSON_SYNTAX, event, line);
    push(event, line);
  };
  const useLog = (text: string, line: number): void => {
    if (events.hasBegun && beginsTest(text)) {
      throw new HistoryFormatError(
        line,
        undefined,
        'a second test begins; give each test its own file',
      );
    }
    push(logEvent(text, line), line);
  };
  const cutter = {
    ndjson: () => new Lines(useJson),
    json: () => new JsonObjects(useJson),
    edn: () => new EdnEvents(push),
    'jepsen-log': () => new Lines(useLog),
  }[format]();
  return {
    feed: (chunk) => cutter.feed(chunk),
    end: () => {
      cutter.end();
      return events.build();
    },
  };
}

/** Reads a history from its whole text. */
export function readHistory(text: string, options: ReadOptions = {}): History {
  const reader = historyReader(detectFormat(text), options);
  reader.feed(text);
  return reader.end();
}

function jsonEvent(text: string, line: number): Fields | undefined {
  if (text === '') return undefined;
  if (isTooDeep(text)) throw new HistoryFormatError(line, undefined, TOO_DEEP);
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (thrown) {
    const why = messageOf(thrown);
    throw new HistoryFormatError(line, undefined, `no JSON: ${why}`);
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new HistoryFormatError(line, undefined, 'an event must be an object');
  }
  const event = value as Fields;
  return isRounded(event) || (mayHaveFraction(text) && hasLostDigits(event, text))
    ? (parseExactJson(text) as Fields)
    : event;
}

/** True if `JSON.parse` may have rounded an integer of an event, other than its time. */
function isRounded({ process, key, value, node }: Fields): boolean {
  return (
    hasRoundedInteger(value) ||
    hasRoundedInteger(key) ||
    hasRoundedInteger(process) ||
    hasRoundedInteger(node)
  );
}

/** The same check for fractions. Only the text shows their digits. */
function hasLostDigits({ time }: Fields, text: string): boolean {
  const isFraction = typeof time === 'number' && !Number.isInteger(time);
  if (!isFraction) return hasLongFraction(text);
  return hasLongFraction(text.replace(`"time":${time}`, '').replace(`"time": ${time}`, ''));
}
