/** As much of PostgreSQL's protocol (version 3) as is needed to name statements and to recognize a commit. */
import { type Parser, viewOf, type Want } from '../../harness/doors/basics.ts';
import { MOST_REQUESTS, type Protocol } from './description.ts';

/** The rest of a longer message is skipped. */
const HEAD_BYTES = 4096;
const VERSION = 3;
/** These statements change no data, unless they have a sign of a write or call a function. */
const READ =
  /^(select|with|values|table|show|set|reset|begin|start|rollback|discard|deallocate|(un)?listen|$)/i;
const SIGN_OF_WRITE = /\b(insert|update|delete|merge|into|prepared)\b|;|--|\/\*/i;
/** The name in front of each opening parenthesis. */
const CALLED = /(?<![\w$".\P{ASCII}])[\w$".\P{ASCII}]+(?=\s*\()/gu;
const CALLS_NO_WRITE =
  /^(select|from|join|where|and|or|not|in|on|as|by|any|all|exists|values|over|filter|using|array|cast|coalesce|count|sum|min|max|avg|now|lower|upper|(array|jsonb?|string)_agg)$/i;

function isCertainlyRead(sql: string): boolean {
  const bare = sql
    .replace(/^(\s|--.*\n|\/\*[^*/]*\*\/)*/, '')
    .trimEnd()
    .replace(/;$/, '');
  const called = bare.match(CALLED) ?? [];
  return (
    READ.test(bare) && !SIGN_OF_WRITE.test(bare) && called.every((one) => CALLS_NO_WRITE.test(one))
  );
}

export function* readBody(): Generator<Want, Buffer, Uint8Array> {
  const sizeBytes = viewOf(yield { take: 4 }).getUint32(0) - 4;
  const head =
    sizeBytes > 0 ? Buffer.from(yield { take: Math.min(sizeBytes, HEAD_BYTES) }) : Buffer.alloc(0);
  if (sizeBytes > HEAD_BYTES) yield { skip: sizeBytes - HEAD_BYTES };
  return head;
}

const textsOf = (body: Buffer): string[] =>
  body
    .toString()
    .replace(/\s+/g, ' ')
    .split('\0')
    .map((text) => text.trim());

/** The values of a message Bind, as far as its head has them. */
function parametersOf(body: Buffer): Record<string, string> {
  const values: Record<string, string> = {};
  const countAt = (at: number): number => (at + 2 <= body.length ? body.readUInt16BE(at) : 0);
  const formatsAt = body.indexOf(0, body.indexOf(0) + 1) + 1;
  const valuesAt = formatsAt + 2 + 2 * countAt(formatsAt);
  for (
    let [number, at] = [1, valuesAt + 2];
    number <= countAt(valuesAt) && at + 4 <= body.length;
    number++
  ) {
    const sizeBytes = body.readInt32BE(at);
    const bytes = body.subarray(at + 4, at + 4 + Math.max(0, sizeBytes));
    // One format applies to all values, and none means text.
    const isBinary = countAt(formatsAt + 2 * Math.min(number, countAt(formatsAt))) === 1;
    values[`$${number}`] =
      sizeBytes < 0 ? 'NULL' : isBinary ? `\\x${bytes.toString('hex')}` : bytes.toString();
    at += 4 + bytes.length;
  }
  return values;
}

/** One field of a message ErrorResponse. */
export const errorField = (body: Buffer, code: string): string | undefined =>
  textsOf(body)
    .find((text) => text.startsWith(code))
    ?.slice(1);

interface Statement {
  readonly text: string;
  readonly isRead: boolean;
}

export const postgresProtocol: Protocol = ({ message, acknowledged }) => {
  const prepared = new Map<string, Statement>();
  /** The server ends each batch of requests with ReadyForQuery. This has the last write of each, beginning with the handshake. */
  const unanswered: (string | undefined)[] = [undefined];
  /** The server answers a request for encryption with a single byte. */
  let asksEncryption = false;
  let isInStep = true;

  function* requests(): Parser {
    do asksEncryption = (yield* readBody())[1] !== VERSION;
    while (asksEncryption && isInStep);
    let write: string | undefined;
    let lastEnd = '';
    while (isInStep) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      const body = yield* readBody();
      const [first = '', second = ''] = type === 'd' ? [] : textsOf(body);
      const statementOf = (text: string, at: number): Statement => ({
        text,
        isRead: body.length < HEAD_BYTES && isCertainlyRead(body.toString().split('\0')[at] ?? ''),
      });
      if (type === 'P') {
        // A statement that is forgotten counts as a write.
        if (prepared.size >= MOST_REQUESTS) prepared.clear();
        prepared.set(first, statementOf(second, 1));
      } else if (type === 'Q' || type === 'B') {
        const statement = type === 'Q' ? statementOf(first, 0) : prepared.get(second);
        const { text = second, isRead = false } = statement ?? {};
        message(text, type === 'B' ? parametersOf(body) : {});
        if (!isRead) write = text;
      } else if (type === 'F') write = 'a call of a function';
      // The server ignores a Sync that comes during COPY, so that batch is still open.
      else if ('cf'.includes(type) && lastEnd === 'S' && write === undefined)
        write = unanswered.pop();
      if (!'QSF'.includes(type)) continue;
      isInStep = unanswered.push(write) < MOST_REQUESTS;
      [write, lastEnd] = [undefined, type];
    }
  }

  function* replies(): Parser {
    let [tag, hasFailed, hasCommitted] = ['', false, false];
    while (isInStep) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      isInStep &&= !asksEncryption || type === 'N';
      if (asksEncryption) continue;
      const body = yield* readBody();
      if (type === 'E') {
        hasFailed = true;
        message(`ERROR ${errorField(body, 'C')}: ${errorField(body, 'M')}`);
      } else if (type === 'C') {
        [tag = ''] = textsOf(body);
        hasCommitted ||= tag === 'COMMIT' || tag === 'PREPARE TRANSACTION';
        message(tag);
      } else if (type === 'Z') {
        const write = unanswered.shift();
        // A procedure can commit before it fails.
        const isUndone =
          tag === 'ROLLBACK' ||
          (hasFailed && !/\b(call|do)\b(?! (nothing|update))/i.test(write ?? ''));
        // A write in an open transaction counts only with its COMMIT.
        if (write !== undefined && (hasCommitted || (body.toString() === 'I' && !isUndone)))
          acknowledged(write, `${write.replace(/'[^']*'|\d+/g, '')} ${tag.endsWith(' 0')}`);
        [tag, hasFailed, hasCommitted] = ['', false, false];
      }
    }
  }
  return [requests(), replies()];
};
