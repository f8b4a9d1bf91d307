/** Reads the events in Jepsen's `jepsen.log`, console output and `history.txt`: process, type, f and value. */
import { HistoryFormatError } from '../history/builder.ts';
import { EdnError, readEdn } from './edn.ts';
import type { Fields } from './events.ts';

/** The name of a logger ends with ` - `, `: ` or a space. `history.txt` has none. Some forks then print `[ nanoseconds ]`. */
const START = String.raw`(?:^\s*|\bjepsen\.[\w.-]+(?::|\s+-)?\s+)(?:\[\s*\d+\s*\]\s*)?`;
const eventLine = new RegExp(
  String.raw`${START}(-?\d+|:[\w-]+)\s+:(\w+)\s+(:\S+|nil)\s*(.*)$`,
  's',
);
/** A line of a client that was cut off, or that has an unknown beginning. */
const brokenLine = new RegExp(
  String.raw`${START}\d+\s+:\w*[\s:]*$|\d\s+:?(invoke|ok|fail|info) *\t|\t:(invoke|ok|fail) *\t`,
);
const colours = new RegExp(`${String.fromCharCode(0x1b)}\\[[\\d;]*m`, 'g');
const types = ['invoke', 'ok', 'fail', 'info'];

export function isJepsenLog(beginning: string): boolean {
  return /^[ \t]*(\[\s*\d+\s*\]\s*)?(\d+|:nemesis)\s+:\w+\s|(INFO|WARN).{0,200}jepsen\.\w|jepsen\.[\w.]+\s+-\s/m.test(
    beginning,
  );
}

export const beginsTest = (text: string): boolean => /jepsen\.core\W+Running test/.test(text);

/** Undefined for the other lines of the log. */
export function logEvent(coloured: string, line: number): Fields | undefined {
  const text = coloured.replace(colours, '');
  const match = eventLine.exec(text);
  if (match === null) {
    if (!brokenLine.test(text) || /:nemesis\s+:/.test(text)) return undefined;
    throw new HistoryFormatError(line, undefined, 'an event looks like `0 :invoke :write 1`');
  }
  const [, name = '', type = '', word = '', rest = ''] = match;
  const isNamed = name.startsWith(':');
  // The maps that Jepsen prints into its log have lines of keywords too, but no tabs.
  if (name === ':nemesis' || (isNamed && !text.includes(`\t:${type}`))) return undefined;
  if (!types.includes(type)) {
    throw new HistoryFormatError(line, 'type', `:${type} is not one of :invoke, :ok, :fail, :info`);
  }
  return {
    process: isNamed ? name.slice(1) : Number(name),
    type,
    f: word === 'nil' ? undefined : word.slice(1),
    value: type === 'invoke' || type === 'ok' ? valueIn(rest, line) : partialAnswerIn(rest, line),
  };
}

/** The value may be followed by an error, which plays no part. */
function valueIn(rest: string, line: number): unknown {
  if (rest === '')
    throw new HistoryFormatError(line, 'value', 'it is missing; write nil for no value');
  try {
    const [first] = readEdn(rest, line);
    // Some versions print a text without its quotes.
    const isBare = typeof first?.value === 'string' && /^\p{L}/u.test(rest);
    return isBare ? rest.split('\t')[0]?.trimEnd() : (first?.value ?? null);
  } catch (thrown) {
    if (!(thrown instanceof EdnError)) throw thrown;
    throw new HistoryFormatError(line, 'value', thrown.why);
  }
}

/** A transaction that did not commit may show what it had polled. Other failures may print anything. */
function partialAnswerIn(rest: string, line: number): unknown {
  return /^\[\[:(poll|send)\b/.test(rest) ? valueIn(rest, line) : null;
}
