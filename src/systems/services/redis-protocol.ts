/** As much of RESP 2 and 3 as is needed to name commands and to recognize the reply to a write. */
import type { Parser, Want } from '../../harness/world/wire-tap/stream-parser.ts';
import type { Protocol } from './description.ts';

/** The rest of a longer value is skipped. */
const HEAD_BYTES = 200;
const NIL = '(nil)';
/** Every other command may write, as scripts and the commands of modules do. */
const READS = new RegExp(
  `^(${[
    '[hm]*get|hgetall|h?exists|h?keys|hvals|type|p?ttl|[hlx]len|strlen|[sz]card|[hsz]?scan|dbsize',
    'lindex|lpos|[lxz](rev)?range(byscore|bylex)?|smembers|sm?ismember|z(count|score|rank)|xread|xinfo|xpending|\\w+_ro',
    'hello|auth|select|client|info|config|command|ping|echo|time|script|quit|multi|discard|(un)?watch|[ps]?(un)?subscribe',
  ].join('|')})( |$)`,
  'i',
);
/** The number of values for each element of an aggregate. */
const WIDTHS: Readonly<Record<string, number>> = { '*': 1, '~': 1, '>': 1, '%': 2, '|': 2 };

type Reading<T> = Generator<Want, T, Uint8Array>;

function* readLine(): Reading<string> {
  const bytes: number[] = [];
  for (;;) {
    const [byte = 0] = yield { take: 1 };
    if (byte === 0x0a) return Buffer.from(bytes).toString().trimEnd();
    if (bytes.length < HEAD_BYTES) bytes.push(byte);
  }
}

/** Reads one value with all its elements. A line without a type is an inline command. */
function* readValue(): Reading<{ readonly type: string; readonly text: string }> {
  let [first, text] = ['', ''];
  for (let left = 1; left > 0; left--) {
    const line = yield* readLine();
    const [type, size] = [line.charAt(0), Number.parseInt(line.slice(1), 10) || 0];
    const width = WIDTHS[type];
    let word = line.replace(/^[-+:,#(]/, '');
    first ||= type;
    if (/^(_|[$*]-1)$/.test(line)) word = NIL;
    else if (width !== undefined) {
      // Attributes stand in front of their value.
      left += width * size + Number(type === '|');
      word = size === 0 ? '(empty)' : '';
    } else if (/^[$=!]\d/.test(line)) {
      word = size === 0 ? '""' : Buffer.from(yield { take: Math.min(size, HEAD_BYTES) }).toString();
      yield { skip: Math.max(0, size - HEAD_BYTES) + 2 };
    }
    if (text.length < HEAD_BYTES) text += ` ${word}`;
  }
  return { type: first, text: text.replace(/\s+/g, ' ').trim() };
}

export const redisProtocol: Protocol = ({ message, acknowledged }) => {
  const unanswered: string[] = [];

  function* requests(): Parser {
    for (;;) {
      const { text } = yield* readValue();
      message(text);
      // The replies to these are pushed, as many as there are channels.
      if (!/^([ps]?(un)?subscribe\b|$)/i.test(text)) unanswered.push(text);
    }
  }

  function* replies(): Parser {
    for (;;) {
      const { type, text } = yield* readValue();
      message(text);
      const command = type === '>' ? undefined : unanswered.shift();
      const isIdle = type === '-' || text === NIL || (type === '+' && text === 'QUEUED');
      if (command !== undefined && !READS.test(command) && !isIdle) acknowledged(command);
    }
  }
  return [requests(), replies()];
};
