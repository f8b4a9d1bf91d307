/** The server of an API, on loopback and without a world. */
import { describe, expect, onTestFinished, test } from 'vitest';
import { api } from '../../../../../src/systems/services/api/api.ts';
import { queryCalls } from '../../../../../src/systems/services/api/call-queries.ts';
import { Disturbance } from '../../../../../src/systems/services/api/disturbance.ts';
import { httpProtocol } from '../../../../../src/systems/services/api/http-protocol.ts';
import { Provider } from '../../../../../src/systems/services/api/provider.ts';
import { Router } from '../../../../../src/systems/services/api/routes.ts';
import { readerOf } from '../../../../../src/systems/services/description.ts';

async function start(routes) {
  const failures = [];
  const site = { fail: (why) => failures.push(why), world: { nowNs: () => 0 } };
  const router = new Router(Object.keys(routes));
  const options = { router, routes, makeState: () => ({}), idempotencyKey: 'key', timeoutMs: 1 };
  const provider = new Provider(site, options);
  const { port, close } = await provider.listen({ host: '127.0.0.1', port: 0 });
  onTestFinished(close);
  const send = (path, init) =>
    fetch(`http://127.0.0.1:${port}${path}`, { method: 'POST', ...init });
  return { provider, failures, send };
}

test('a route gets the parts of its request', async () => {
  const { send } = await start({
    'POST /customers/:id/*': ({ params, query, body }) => ({ params, query, body }),
  });
  const body = new URLSearchParams({ 'metadata[order]': '7', 'items[0][name]': 'Müsli & tea' });
  expect(await (await send('/customers/a%20b/x/y?expand[]=card', { body })).json()).toEqual({
    params: { id: 'a b', 0: 'x/y' },
    query: { expand: ['card'] },
    body: { metadata: { order: '7' }, items: [{ name: 'Müsli & tea' }] },
  });
});

test('only calls that succeed are recorded', async () => {
  const { send, provider } = await start({
    'POST /charges': ({ body, respond }) =>
      respond(body.status, '<ok/>', { 'Content-Type': 'text/xml' }),
  });
  const headers = { 'content-type': 'application/json' };
  const created = await send('/charges', { headers, body: '{"status":201}' });
  expect([created.status, created.headers.get('content-type')]).toEqual([201, 'text/xml']);
  expect((await send('/charges', { headers, body: '{"status":402}' })).status).toBe(402);
  expect((await send('/charges', { headers, body: '{' })).status).toBe(400);
  expect(provider.entries.map(({ call }) => call.response)).toEqual(['<ok/>']);
});

test('an idempotency key repeats the response, but not for another request or too early', async () => {
  const [entered, released] = [Promise.withResolvers(), Promise.withResolvers()];
  const { send, provider } = await start({
    'POST /charges': async ({ id }) => {
      entered.resolve();
      await released.promise;
      return { id };
    },
  });
  const charge = (body) => send('/charges', { headers: { key: 'a' }, body });
  const first = charge('5');
  await entered.promise;
  expect((await charge('5')).status).toBe(409);
  released.resolve();
  expect(await (await first).json()).toEqual({ id: 1 });
  expect(await (await charge('5')).json()).toEqual({ id: 1 });
  expect((await charge('6')).status).toBe(400);
  expect(provider.entries).toHaveLength(1);
});

test.for([
  ['rate-limit', 429, 0],
  ['error', 500, 0],
  ['unavailable', 503, 0],
  ['timeout-before', 504, 0],
  ['timeout-after', 504, 1],
  ['late-response', 200, 1],
])('%s affects one call of its route', async ([fault, status, calls]) => {
  const { send, provider } = await start({
    'POST /charges': () => ({}),
    'POST /mails': () => ({}),
  });
  provider.disturbance = new Disturbance(fault, 'POST /charges');
  expect((await send('/mails')).status).toBe(200);
  const response = await send('/charges');
  expect([response.status, provider.entries.length - 1]).toEqual([status, calls]);
  expect(response.headers.get('retry-after')).toBe(status === 429 ? '1' : null);
  expect((await send('/charges')).status).toBe(200);
});

test('the route that a missing one suggests fits the call', async () => {
  const { send, failures } = await start({});
  expect((await send('/v1/customers/cus_12/cards/7:verify')).status).toBe(501);
  const [, route] = /such as: '(.*?)'/.exec(failures[0]);
  expect(route).toBe('POST /v1/customers/:id/cards/:id2');
  expect(new Router([route]).match('POST', '/v1/customers/cus_12/cards/7:verify')).toBeDefined();
});

test('a query of calls names its mistakes', () => {
  const entries = [{ route: 'POST /a', timeNs: 0, call: { method: 'POST', path: '/a', body: {} } }];
  const run = (query) => () => queryCalls(entries, ['POST /a'], { calls: 'bank', ...query });
  expect(run({})).toThrow('`value` must be a function');
  expect(run({ value: () => 1, path: '/a' })).toThrow('the property path');
  expect(run({ value: () => 1, route: '/a' })).toThrow('must be one of: POST /a');
  expect(run({ value: ({ body }) => body.a.b })).toThrow('failed for POST /a {}');
  expect(run({ value: ({ body }) => body.a })).toThrow('undefined for POST /a {}');
  expect(run({ value: () => null })().rows).toEqual([]);
});

test('the reader follows chunks, interim responses and responses without a body', () => {
  const read = readerOf(httpProtocol(new Router(['POST /a/:id'])));
  const texts = (text, isRequest) =>
    [...Buffer.from(text)]
      .map((byte) => read(Uint8Array.of(byte), isRequest))
      .filter((one) => one.texts.length > 0);
  const requests =
    'HEAD /a HTTP/1.1\r\n\r\nPOST /a/7 HTTP/1.1\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nab\r\n1\r\nc\r\n0\r\n\r\n';
  const ok = 'HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n';
  expect(texts(requests, true).flatMap((one) => one.wholeTexts)).toEqual([
    'HEAD /a',
    'POST /a/7 abc',
  ]);
  expect(texts(`${ok}HTTP/1.1 100 Continue\r\n\r\n${ok}{}`, false)).toMatchObject([
    { wholeTexts: ['200'], write: false },
    { wholeTexts: ['200 {}'], write: { kind: 'POST /a/:id' } },
  ]);
});

describe('api() refuses', () => {
  test.for([
    [['https://api.bank.example/v1', {}], 'a URL without a path'],
    [['127.0.0.1', {}], 'a host name'],
    [['localhost', {}], 'a host name'],
    [['bank.example', { '/charges': () => 1 }], 'by method and path'],
    [['bank.example', { 'POST /a/:': () => 1 }], 'no valid pattern'],
    [['bank.example', {}, { webhook: 'hooks' }], "a path such as '/hooks/bank'"],
    [['bank.example', {}, { faults: ['late-webhook'] }], 'a list of some of'],
  ])('%j', ([given, message]) => {
    expect(() => api(...given)).toThrow(message);
  });
});
