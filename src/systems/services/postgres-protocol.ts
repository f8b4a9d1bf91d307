/** As much of PostgreSQL's protocol (version 3) as is needed to name statements and rows, and to recognize a commit. */
import { isUtf8 } from 'node:buffer';
import type { CallMeaning } from '../../harness/interfaces/service-calls.ts';
import { type Parser, viewOf, type Want } from '../../harness/messages/wire-tap/stream-parser.ts';
import { mayStoreData } from '../../harness/support/service-files.ts';
import { MOST_REQUESTS, type Protocol } from './description.ts';
import { isCertainlyRead, sqlMeaningOf } from './sql-meaning.ts';

/** The rest of a longer message is skipped. */
const HEAD_BYTES = 4096;
/** The trace shows so many rows of a result. */
const ROWS_MAX = 10;
const VERSION = 3;
/** The size of the type and the format that follow the name of a column. */
const COLUMN_BYTES = 18;
/** The `application_name` of the harness's own sessions. */
export const OWN_NAME = 'umpire';
const VALUES = /'[^']*'|\$?\d+/g;

const LITERAL = /'(?:[^']|'')*'|(?<![\w"])\$?\d+(?:\.\d+)?/g;
export const postgresMeaningOf = (sql: string): CallMeaning =>
  sqlMeaningOf(sql.replace(LITERAL, '?'), sql);

/** `length`: the field with which the message begins, if the caller has taken it. */
export function* readBody(length?: Uint8Array): Generator<Want, Buffer, Uint8Array> {
  const sizeBytes = viewOf(length ?? (yield { take: 4 })).getUint32(0) - 4;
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

const countIn = (body: Buffer, at: number): number =>
  at + 2 <= body.length ? body.readUInt16BE(at) : 0;

/** The sizes of `smallint`, `integer` and `bigint`, by the numbers of these types. */
const INTEGER_BYTES: Readonly<Record<number, number>> = { 21: 2, 23: 4, 20: 8 };
/** `text` and `varchar` */
const TEXT_TYPES = [25, 1043];

/** psycopg 3 and asyncpg send integers in binary form. A failure finds its statements by their values. */
function binaryText(bytes: Buffer, type = 0): string {
  if (TEXT_TYPES.includes(type)) return bytes.toString();
  if (INTEGER_BYTES[type] !== bytes.length) return `\\x${bytes.toString('hex')}`;
  return `${bytes.length === 8 ? bytes.readBigInt64BE() : bytes.readIntBE(0, bytes.length)}`;
}

/** A list of the numbers of types that begins with its length. */
function typesIn(body: Buffer, from: number): number[] {
  const count = Math.min(countIn(body, from), (body.length - from - 2) >> 2);
  return Array.from({ length: count }, (_, index) => body.readUInt32BE(from + 2 + 4 * index));
}

/** The position behind the two texts with which Parse and Bind begin. */
const behindNames = (body: Buffer): number => body.indexOf(0, body.indexOf(0) + 1) + 1;

/** A list of values that begins with its length, as far as the head of its message has them. */
function valuesIn(
  body: Buffer,
  from: number,
  isBinary: (index: number, bytes: Buffer) => boolean,
  types: readonly number[] = [],
): string[] {
  const values: string[] = [];
  for (let at = from + 2; values.length < countIn(body, from) && at + 4 <= body.length;) {
    const sizeBytes = body.readInt32BE(at);
    const bytes = body.subarray(at + 4, at + 4 + Math.max(0, sizeBytes));
    const text = isBinary(values.length, bytes)
      ? binaryText(bytes, types[values.length])
      : bytes.toString();
    values.push(sizeBytes < 0 ? 'NULL' : text);
    at += 4 + bytes.length;
  }
  return values;
}

function parametersOf(bind: Buffer, types?: readonly number[]): Record<string, string> {
  const formatsAt = behindNames(bind);
  const formats = countIn(bind, formatsAt);
  // One format applies to all values, and none means text.
  const isBinary = (index: number): boolean =>
    countIn(bind, formatsAt + 2 * Math.min(index + 1, formats)) === 1;
  const values = valuesIn(bind, formatsAt + 2 + 2 * formats, isBinary, types);
  return Object.fromEntries(values.map((value, index) => [`$${index + 1}`, value]));
}

/** The server does not repeat the format of a prepared statement, so the bytes have to show it. */
const rowOf = (body: Buffer): string =>
  `(${valuesIn(body, 0, (_, bytes) => bytes.includes(0) || !isUtf8(bytes)).join(', ')})`;

/** The values of a message DataRow in text form. */
export const textRowOf = (body: Buffer): string[] => valuesIn(body, 0, () => false);

/** The names in a message RowDescription. */
export function columnsOf(body: Buffer): string[] {
  const names: string[] = [];
  for (let at = 2, end = body.indexOf(0, at); end >= 0; end = body.indexOf(0, at)) {
    names.push(body.toString('utf8', at, end));
    at = end + 1 + COLUMN_BYTES;
  }
  return names;
}

/** One field of a message ErrorResponse. */
export const errorField = (body: Buffer, code: string): string | undefined =>
  textsOf(body)
    .find((text) => text.startsWith(code))
    ?.slice(1);

/** The first byte of a TLS connection. No startup message is so long that its length begins with it. */
const TLS_HANDSHAKE = 0x16;

interface Statement {
  readonly text: string;
  readonly isRead: boolean;
  /** The types of its parameters, as the client has declared them or the server has described them. */
  types?: readonly number[];
}

export const postgresProtocol: Protocol = ({ message, acknowledged, holds, settled }) => {
  const rowsMax = mayStoreData() ? ROWS_MAX : 0;
  /** The harness's own session runs the schema, which may have the rows of a dump. */
  let isHidden = false;
  /** The locks of the session that outlast its transactions. */
  let advisoryLocks = 0;
  const prepared = new Map<string, Statement>();
  /** The statements for whose descriptions the client waits. */
  const described: (Statement | undefined)[] = [];
  /** The server ends each batch of requests with ReadyForQuery. This has the last write of each, beginning with the handshake. */
  const unanswered: (string | undefined)[] = [undefined];
  /** The server answers a request for encryption with a single byte. */
  let asksEncryption = false;
  let isInStep = true;

  function* requests(): Parser {
    do {
      const length = yield { take: 4 };
      if (length[0] === TLS_HANDSHAKE) {
        // With sslnegotiation=direct, the client begins to encrypt without asking.
        asksEncryption = true;
        isInStep = false;
        return;
      }
      const startup = yield* readBody(length);
      asksEncryption = startup[1] !== VERSION;
      isHidden = rowsMax === 0 && startup.includes(`application_name\0${OWN_NAME}\0`);
    } while (asksEncryption && isInStep);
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
        const types = body.length < HEAD_BYTES ? typesIn(body, behindNames(body)) : [];
        prepared.set(first, { ...statementOf(second, 1), types });
      } else if (type === 'D' && first.startsWith('S')) {
        if (described.length < MOST_REQUESTS) described.push(prepared.get(first.slice(1)));
      } else if (type === 'Q' || type === 'B') {
        const statement = type === 'Q' ? statementOf(first, 0) : prepared.get(second);
        const { text = second, isRead = false } = statement ?? {};
        message(
          isHidden ? text.split(' ', 1).join() : text,
          type === 'B' ? parametersOf(body, statement?.types) : {},
        );
        if (/advisory_lock/i.test(text)) advisoryLocks++;
        if (/advisory_unlock/i.test(text)) advisoryLocks = Math.max(0, advisoryLocks - 1);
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
    const rows: string[] = [];
    /** The first write of the open transaction. It tells one COMMIT from another. */
    let firstWrite: string | undefined;
    while (isInStep) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      isInStep &&= !asksEncryption || type === 'N';
      if (asksEncryption) continue;
      const body = yield* readBody();
      if (type === 'D') {
        if (rows.length <= rowsMax) rows.push(rows.length < rowsMax ? rowOf(body) : '…');
      } else if (type === 't') {
        const statement = described.shift();
        if (statement !== undefined) statement.types = typesIn(body, 0);
      } else if (type === 'E') {
        hasFailed = true;
        described.length = 0;
        rows.length = 0;
        message(`ERROR ${errorField(body, 'C')}: ${errorField(body, 'M')}`);
      } else if (type === 'C') {
        [tag = ''] = textsOf(body);
        hasCommitted ||= tag === 'COMMIT' || tag === 'PREPARE TRANSACTION';
        message(tag, rows.length === 0 ? {} : { rows: rows.splice(0).join(' ') });
      } else if (type === 'Z') {
        holds(body.toString() === 'T' || advisoryLocks > 0);
        const write = unanswered.shift();
        if (unanswered.length === 0) settled();
        firstWrite ??= write;
        // A procedure can commit before it fails.
        const isUndone =
          tag === 'ROLLBACK' ||
          (hasFailed && !/\b(call|do)\b(?! (nothing|update))/i.test(write ?? ''));
        // A write in an open transaction counts only with its COMMIT.
        if (write !== undefined && (hasCommitted || (body.toString() === 'I' && !isUndone)))
          acknowledged(write, (firstWrite ?? write).replace(VALUES, '?'), tag.endsWith(' 0'));
        if (hasCommitted || body.toString() === 'I') firstWrite = undefined;
        [tag, hasFailed, hasCommitted] = ['', false, false];
      }
    }
  }
  return [requests(), replies()];
};
