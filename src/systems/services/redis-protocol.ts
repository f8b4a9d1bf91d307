/** As much of RESP 2 and 3 as is needed to name commands and to recognize the reply to a write. */
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';
import { type Parser, readLine, type Want } from '../../harness/messages/wire-tap/stream-parser.ts';
import { mayStoreData } from '../../harness/support/service-files.ts';
import { MOST_REQUESTS, type Protocol } from './description.ts';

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
/** These have changed nothing if they answer nil. A script or GETSET may have. */
const NIL_IF_IDLE =
  /^(b?[lr]pop|b?rpoplpush|b?lmove|b?[lz]mpop|b?zpopm(in|ax)|xreadgroup|exec)( |$)/i;
const SUBSCRIPTION = /^[ps]?(un)?subscribe\b/i;
/** A script or a module can fail after it has written. */
const SCRIPT = /^(eval\w*|fcall|\S+\.\S+)( |$)/i;
/** Letters that digits and further letters follow belong to a generated id. */
const KEY_WORD = /^[a-z_]+(?![a-z_]|\d+[a-z])/i;
/** The first byte of a TLS connection. */
const TLS_HANDSHAKE = '\x16';
/** The number of values for each element of an aggregate. */
const WIDTHS: Readonly<Record<string, number>> = { '*': 1, '~': 1, '>': 1, '%': 2, '|': 2 };

type Reading<T> = Generator<Want, T, Uint8Array>;

/** Reads one value with all its elements. A line without a type is an inline command. */
function* readValue(): Reading<{ readonly type: string; readonly text: string }> {
  let [first, text] = ['', ''];
  for (let left = 1; left > 0; left--) {
    const line = yield* readLine(HEAD_BYTES);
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

/** Each script is a kind of write. Another command has a kind for each word that begins its keys, such as `lock` in `lock:7`. */
function kindOf(command: string): string {
  const [name = '', first = ''] = command.split(' ', 2);
  const subject = SCRIPT.test(command) ? first : KEY_WORD.exec(first)?.[0];
  return subject === undefined ? name : `${name} ${subject}`;
}

const CONTROL =
  /^(hello|auth|select|client|info|config|command|ping|echo|script|quit|multi|discard|unwatch|[ps]?(un)?subscribe)( |$)/i;

export function redisMeaningOf(command: string): CallMeaning {
  const name = kindOf(command);
  if (CONTROL.test(command)) return { name, effect: 'control', data: [] };
  if (/^exec$/i.test(command)) return { name, effect: 'commit', data: [] };
  const [, keys] = name.split(' ');
  const data = keys === undefined || SCRIPT.test(command) ? undefined : [keys];
  return { name, effect: READS.test(command) ? 'read' : 'write', data };
}

/** A subscription is refused by one error, or confirmed by one push for each channel. The first of these counts as its reply. */
function confirms(push: string, command: string): boolean {
  if (!SUBSCRIPTION.test(command)) return false;
  const [verb = '', channel] = command.split(' ', 2);
  const [pushedVerb, pushedChannel] = push.split(' ', 2);
  return verb.toLowerCase() === pushedVerb && (channel ?? pushedChannel) === pushedChannel;
}

export const redisProtocol: Protocol = ({ message, acknowledged }) => {
  const unanswered: string[] = [];
  const showsValues = mayStoreData();
  let hasSubscribed = false;
  let isInStep = true;
  let isEncrypted = false;

  function* requests(): Parser {
    for (;;) {
      const { type, text } = yield* readValue();
      isEncrypted = type === TLS_HANDSHAKE;
      if (isEncrypted) return;
      message(text.replace(/(?<=^(hello \d )?auth ).*/i, '…'));
      isInStep &&= unanswered.length < MOST_REQUESTS && !/^(monitor|client reply)\b/i.test(text);
      hasSubscribed ||= SUBSCRIPTION.test(text);
      if (text !== '' && isInStep) unanswered.push(text);
    }
  }

  function* replies(): Parser {
    let isQueueing = false;
    while (isInStep) {
      const { type, text } = yield* readValue();
      if (isEncrypted) return;
      message(showsValues || '+-:'.includes(type) || text === NIL ? text : '…');
      // RESP 2 has no type for what is pushed.
      const isPushed =
        hasSubscribed && type === '*' && /^[ps]?((un)?subscribe|message) /.test(text);
      if (type === '>' || isPushed) {
        if (confirms(text, unanswered[0] ?? '')) unanswered.shift();
        continue;
      }
      const command = unanswered.shift() ?? '';
      if (/^(multi|exec|discard|reset)$/i.test(command))
        isQueueing = /^multi/i.test(command) && type === '+';
      const isScript = SCRIPT.test(command);
      const hasFailed = type === '-' && (!isScript || text.startsWith('NOSCRIPT'));
      const isIdle = isQueueing || hasFailed || (text === NIL && NIL_IF_IDLE.test(command));
      if (!isIdle && !READS.test(command))
        acknowledged(command, kindOf(command), text === NIL || text === '0');
    }
  }
  return [requests(), replies()];
};
