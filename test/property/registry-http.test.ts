/** The registry's HTTP against that of Node.js, on streams in memory. */
import { createServer, request } from 'node:http';
import { type Duplex, duplexPair } from 'node:stream';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  encodeRequest,
  encodeResponse,
  HttpError,
  type HttpMessage,
  HttpReader,
  type HttpRequest,
  requestOf,
  responseOf,
} from '../../src/registry/core/http.ts';

const body = fc.string({ unit: 'binary', maxLength: 300 });
const target = fc.webPath().map((path) => `/${path.replace(/^\/+/, '')}`);
const method = fc.constantFrom('GET', 'POST', 'PUT', 'DELETE');

/** Feeds bytes in pieces of these lengths, again and again. */
function read(bytes: Uint8Array, lengths: readonly number[]): HttpReader {
  const reader = new HttpReader();
  for (let at = 0, piece = 0; at < bytes.length; piece++) {
    const length = lengths[piece % lengths.length] ?? bytes.length;
    reader.push(bytes.subarray(at, at + length));
    at += length;
  }
  return reader;
}

const pieces = fc.array(fc.integer({ min: 1, max: 200 }), { minLength: 1, maxLength: 5 });

/** The first message, which the reader looks for after every piece. */
function readAtOnce(bytes: Uint8Array, lengths: readonly number[]): HttpMessage | undefined {
  const reader = new HttpReader();
  for (let at = 0, piece = 0; at < bytes.length; piece++) {
    const length = lengths[piece % lengths.length] ?? bytes.length;
    reader.push(bytes.subarray(at, at + length));
    at += length;
    const message = reader.next();
    if (message !== undefined) return message;
  }
  return undefined;
}

/** What Node's server makes of these bytes: requests, and whether it then refuses the rest. */
async function asNodeReads(bytes: Uint8Array): Promise<readonly Partial<HttpRequest>[]> {
  const seen: Partial<HttpRequest>[] = [];
  const [near, far] = duplexPair();
  const server = createServer((incoming, answer) => {
    let text = '';
    incoming.setEncoding('utf8').on('data', (chunk: string) => {
      text += chunk;
    });
    incoming.on('end', () => {
      seen.push({ method: incoming.method ?? '', target: incoming.url ?? '', body: text });
      answer.end();
    });
  });
  const ended = new Promise<void>((done) => {
    server.on('clientError', (_error, socket) => socket.destroy());
    far.on('close', () => done());
    near.on('close', () => done()).on('end', () => done());
  });
  server.emit('connection', far);
  near.resume();
  near.end(bytes);
  await ended;
  return seen;
}

/** What Node's client sends. */
async function sentByNode(options: object, parts: readonly string[]): Promise<Uint8Array> {
  const [near, far] = duplexPair();
  const chunks: Buffer[] = [];
  far.on('data', (chunk: Buffer) => chunks.push(chunk));
  const sending = request({
    ...options,
    createConnection: () => near as Duplex as never,
  });
  sending.on('error', () => {});
  for (const part of parts) sending.write(part);
  await new Promise<void>((done) => sending.end(done));
  await new Promise((done) => setImmediate(done));
  sending.destroy();
  return Buffer.concat(chunks);
}

test("reads what Node's client sends, with a length or in chunks, however it is cut", async () => {
  const chunks = fc.array(body, { maxLength: 4 });
  // With other methods Node sends a body without its length.
  const withBody = fc.constantFrom('POST', 'PUT');
  await fc.assert(
    fc.property(withBody, target, chunks, pieces, async (verb, path, parts, lengths) => {
      const bytes = await sentByNode({ method: verb, path, headers: { 'X-Own': 'ä b' } }, parts);
      const message = read(bytes, lengths).next();
      expect(message).toBeDefined();
      expect(readAtOnce(bytes, lengths)).toEqual(message);
      if (message === undefined) return;
      const whole = Buffer.from(parts.join('')).toString();
      expect(requestOf(message)).toMatchObject({ method: verb, target: path, body: whole });
    }),
    { numRuns: 200 },
  );
});

test('takes a time that grows with the length, also for the smallest chunks', () => {
  const start = 'POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n';
  const bytes = Buffer.from(`${start}${'1\r\na\r\n'.repeat(200_000)}0\r\n\r\n`);
  const before = process.cpuUsage();
  expect(readAtOnce(bytes, [4096])?.body).toHaveLength(200_000);
  // It takes less than a second. It would take minutes if every piece made the reader begin again.
  expect(process.cpuUsage(before).user / 1000).toBeLessThan(15_000);
});

test('refuses a line of a chunk that does not end', () => {
  const start = 'POST / HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n1;';
  const endless = Buffer.from(start + 'a'.repeat(100_000));
  expect(() => readAtOnce(endless, [4096])).toThrow('a line is too long');
});

test("is understood by Node's server", async () => {
  await fc.assert(
    fc.property(method, target, body, async (verb, path, text) => {
      const whole = Buffer.from(text).toString();
      const bytes = encodeRequest(verb, 'registry', path, text);
      expect(await asNodeReads(bytes)).toEqual([{ method: verb, target: path, body: whole }]);
    }),
    { numRuns: 200 },
  );
});

test('reads its own answers', async () => {
  await fc.assert(
    fc.property(fc.constantFrom(200, 404, 503), body, pieces, (status, text, lengths) => {
      const message = read(encodeResponse({ status, body: text }, true), lengths).next();
      expect(message && responseOf(message)).toEqual({
        status,
        body: Buffer.from(text).toString(),
      });
    }),
  );
});

/** A request that is read differently than by others could be hidden in another one. */
test('refuses broken requests, or reads them as Node does', async () => {
  let accepted = 0;
  const change = fc.record({
    at: fc.nat(300),
    text: fc.constantFrom(
      '\r\nContent-Length: 1\r\n',
      '\r\n',
      '\n',
      ' ',
      ':',
      '0',
      'a',
      ',',
      '\t',
      ';',
      '',
    ),
  });
  await fc.assert(
    fc.property(
      method,
      body,
      fc.boolean(),
      fc.array(change, { minLength: 1, maxLength: 3 }),
      async (verb, text, isChunked, changes) => {
        const sent = isChunked
          ? await sentByNode(
              { method: verb, path: '/a', headers: { 'Transfer-Encoding': 'chunked' } },
              text === '' ? [] : [text],
            )
          : encodeRequest(verb, 'registry', '/a', text);
        let broken = Buffer.from(sent).toString('latin1');
        for (const { at, text: put } of changes) {
          const place = at % broken.length;
          broken = broken.slice(0, place) + put + broken.slice(place + 1);
        }
        const bytes = Buffer.from(broken, 'latin1');
        let own: HttpRequest | undefined;
        try {
          const message = read(bytes, [bytes.length]).next();
          own = message && requestOf(message);
        } catch (error) {
          expect(error).toBeInstanceOf(HttpError);
        }
        if (own === undefined) return;
        accepted++;
        const [first] = await asNodeReads(bytes);
        if (first !== undefined) expect(own).toMatchObject(first);
      },
    ),
    { numRuns: 1000 },
  );
  expect(accepted).toBeGreaterThan(50);
});
