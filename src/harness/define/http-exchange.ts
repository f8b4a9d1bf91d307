/** Sends one HTTP request and reads its response. `fetch` cannot do that for a test, because it drops `Host` and refuses some ports. */

import { type IncomingMessage, request as startRequest } from 'node:http';
import { brotliDecompressSync, unzipSync, zstdDecompressSync } from 'node:zlib';
import { parseJson } from '../../checker/history/json.ts';
import { jsonText } from '../../checker/history/values.ts';

/** A response of the application. */
export interface HttpResponse {
  readonly status: number;
  readonly headers: Headers;
  /** The parsed value if the response is JSON, and otherwise its text. It is undefined if the response has no content. */
  readonly body: unknown;
}

export interface Exchange {
  readonly method: string;
  readonly body: unknown;
  readonly headers: Readonly<Record<string, string>>;
  readonly signal: AbortSignal | undefined;
}

const DECODERS: Readonly<Record<string, (bytes: Uint8Array) => Uint8Array>> = {
  gzip: unzipSync,
  deflate: unzipSync,
  br: brotliDecompressSync,
  zstd: zstdDecompressSync,
};

interface Content {
  readonly type: string | null;
  readonly data: string | Uint8Array;
}

async function contentOf(body: unknown): Promise<Content | undefined> {
  if (body === undefined || body === null) return undefined;
  if (Array.isArray(body) || body.constructor === Object)
    return { type: 'application/json', data: jsonText(body) };
  const encoded = new Response(body as ConstructorParameters<typeof Response>[0]);
  return { type: encoded.headers.get('content-type'), data: await encoded.bytes() };
}

async function responseOf(message: IncomingMessage): Promise<HttpResponse> {
  const status = message.statusCode as number;
  const headers = new Headers();
  for (const [name, values = []] of Object.entries(message.headersDistinct))
    for (const value of values) headers.append(name, value);

  const bytes = Buffer.concat(await message.toArray());
  if (bytes.length === 0) return { status, headers, body: undefined };
  const decode = DECODERS[headers.get('content-encoding') ?? ''];
  const text = new TextDecoder().decode(decode?.(bytes) ?? bytes);
  const isJson = /[/+]json\s*(;|$)/i.test(headers.get('content-type') ?? '');
  return { status, headers, body: isJson && text !== '' ? parseJson(text) : text || undefined };
}

/** It follows no redirect, because a redirect may lead to another host. */
export async function exchange(
  url: string,
  { method, body, headers, signal }: Exchange,
): Promise<HttpResponse> {
  const content = await contentOf(body);
  const defaults = {
    accept: '*/*',
    'user-agent': 'node',
    ...(content?.type && { 'content-type': content.type }),
    ...(content && { 'content-length': Buffer.byteLength(content.data) }),
  };
  const message = await new Promise<IncomingMessage>((resolve, reject) => {
    startRequest(url, { method, headers: { ...defaults, ...headers }, signal }, resolve)
      .on('error', reject)
      .end(content?.data);
  });
  return await responseOf(message);
}
