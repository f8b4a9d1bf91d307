/** As much of PostgreSQL's protocol (version 3) as is needed to name statements and to recognize a commit. */
import { connect } from 'node:net';
import type { HostAndPort } from '../../harness/world/service-program.ts';
import {
  type Parser,
  StreamParser,
  viewOf,
  type Want,
} from '../../harness/world/wire-tap/stream-parser.ts';
import type { Protocol } from './description.ts';

/** The rest of a longer message is skipped. */
const HEAD_BYTES = 4096;
const VERSION = 3;
const WRITE_TAG = /^((INSERT 0|UPDATE|DELETE|MERGE|COPY) [1-9]|CALL|DO|COMMIT)/;
/** The tag of such a statement is that of a read. */
const HIDDEN_WRITE = /^with\b.*\b(insert|update|delete)\b/i;
const ANSWER_MS = 60_000;

function* readBody(): Generator<Want, Buffer, Uint8Array> {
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

export const postgresProtocol: Protocol = ({ message, acknowledged }) => {
  const prepared = new Map<string, string>();
  let statement = '';
  /** The server answers a request for encryption with a single byte. */
  let asksEncryption = false;
  let isEncrypted = false;

  function* requests(): Parser {
    do asksEncryption = (yield* readBody())[1] !== VERSION;
    while (asksEncryption && !isEncrypted);
    while (!isEncrypted) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      const body = yield* readBody();
      const [first = '', second = ''] = textsOf(body);
      if (type === 'P') prepared.set(first, second);
      if (type !== 'Q' && type !== 'B') continue;
      statement = type === 'Q' ? first : (prepared.get(second) ?? second);
      message(statement, type === 'B' ? parametersOf(body) : {});
    }
  }

  function* replies(): Parser {
    let write: string | undefined;
    while (!isEncrypted) {
      const type = String.fromCharCode(...(yield { take: 1 }));
      isEncrypted = asksEncryption && type !== 'N';
      if (asksEncryption) continue;
      const body = yield* readBody();
      if (type === 'E') {
        write = undefined;
        const field = (code: string): string | undefined =>
          textsOf(body)
            .find((text) => text.startsWith(code))
            ?.slice(1);
        message(`ERROR ${field('C')}: ${field('M')}`);
      } else if (type === 'C') {
        const [tag = ''] = textsOf(body);
        message(tag);
        if (WRITE_TAG.test(tag) || HIDDEN_WRITE.test(statement)) write = statement;
      } else if (type === 'Z') {
        // A write counts only if no transaction is open afterwards.
        if (write !== undefined && body.toString() === 'I') acknowledged(write);
        write = undefined;
      }
    }
  }
  return [requests(), replies()];
};

function framed(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}size${body}`);
  bytes.writeUInt32BE(bytes.length - type.length, type.length);
  return bytes;
}

/** Runs statements as the user `postgres`, and rejects with the first error. */
export async function runSql(at: HostAndPort, sql: string): Promise<void> {
  const said: string[] = [];
  const parser = new StreamParser(
    postgresProtocol({ message: (text) => said.push(text), acknowledged(): void {} })[1],
  );
  const socket = connect({ ...at, signal: AbortSignal.timeout(ANSWER_MS) });
  socket.write(
    Buffer.concat([
      framed('', '\0\x03\0\0user\0postgres\0\0'),
      framed('Q', `${sql}\n;SELECT 1\0`),
      framed('X', ''),
    ]),
  );
  for await (const chunk of socket) parser.push(chunk);
  if (said.at(-1) !== 'SELECT 1')
    throw new Error(said.at(-1) ?? 'the server closed the connection');
}
