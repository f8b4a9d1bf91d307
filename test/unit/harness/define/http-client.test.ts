import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { defineSystem } from '../../../../src/harness/define/define-system.ts';
import { NodeHttpClient } from '../../../../src/harness/define/http-client.ts';
import { withoutRequests } from '../../../../src/harness/define/http-requests.ts';
import { HttpSession } from '../../../../src/harness/define/http-session.ts';

const { errorOf } = defineSystem({ command: 'app' }).client;

/** Responds with each of `replies` in turn, and then with the last one. `seen` has the requests. */
async function serve(...replies) {
  const seen = [];
  async function respond(request, response) {
    const { method, headers } = request;
    const { status = 200, body, bytes, ...own } = replies[seen.length] ?? replies.at(-1);
    const entry = { method, url: request.url, headers };
    seen.push(entry);
    entry.body = await text(request);
    if (status === 'reset') return void request.socket.destroy();
    if (status === 'never') return;
    response.writeHead(status, { 'content-type': 'application/json', ...own });
    response.end(bytes ?? JSON.stringify(body));
  }
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  onTestFinished(close);
  const url = `http://127.0.0.1:${server.address().port}`;
  return { client: new NodeHttpClient(url, new Map([[url, 1]])), seen, close };
}

function outcomeOf(promise) {
  return promise.then(
    () => 'ok',
    (error) => (errorOf(error).isDefinite ? 'fail' : 'info'),
  );
}

const write = { path: '/orders', body: { id: 1 } };

/** `isTwice` decides whether an idempotent request gets a copy. */
function scopeOf(isTwice) {
  const prng = Object.assign(prngStream('1', 'test'), { chance: () => isTwice, int: () => 1 });
  return { session: new HttpSession(), prng, timeoutMs: 30_000 };
}

describe('the outcome of a request', () => {
  test.each([
    [{ status: 201 }, 'ok'],
    [{ status: 200, body: { errors: [] } }, 'ok'],
    [{ status: 200, body: { errors: [{ message: 'deadlock' }] } }, 'info'],
    [{ status: 302, location: '/login' }, 'info'],
    [{ status: 400 }, 'fail'],
    [{ status: 408 }, 'info'],
    [{ status: 409 }, 'info'],
    [{ status: 429 }, 'fail'],
    [{ status: 503 }, 'info'],
    [{ status: 'reset' }, 'info'],
  ])('%j is %s', async (reply, expected) => {
    const { client, seen } = await serve(reply);
    expect(await outcomeOf(client.request(write))).toBe(expected);
    expect(seen).toMatchObject([{ method: 'POST', body: '{"id":1}' }]);
  });

  test('a refused connection did not happen', async () => {
    const { client, close } = await serve({});
    close();
    expect(await outcomeOf(client.request(write))).toBe('fail');
  });

  test('`outcome` replaces the default', async () => {
    const { client } = await serve({ status: 302 });
    expect(await outcomeOf(client.request({ ...write, outcome: () => 'ok' }))).toBe('ok');
  });

  test('a refusal after a successful write does not undo that write', async () => {
    const { client } = await serve({}, { status: 422 });
    await client.request(write);
    expect(await outcomeOf(client.request(write))).toBe('info');
  });

  test('a refusal after a read stays a refusal', async () => {
    const { client } = await serve({}, { status: 422 });
    await client.request({ path: '/orders' });
    expect(await outcomeOf(client.request(write))).toBe('fail');
  });
});

describe('an idempotent request', () => {
  const idempotent = { ...write, idempotent: true };
  const keysIn = (seen) => seen.map(({ headers }) => headers['idempotency-key']);

  test('is retried with the same key', async () => {
    const { client, seen } = await serve({ status: 500 }, { status: 'reset' }, {});
    expect(await outcomeOf(client.within(scopeOf(false)).request(idempotent))).toBe('ok');
    expect(keysIn(seen)).toEqual(Array(3).fill('11111111-1111-4111-8111-111111111111'));
  });

  test('may have happened if only its retry is refused', async () => {
    const { client } = await serve({ status: 500 }, { status: 422 });
    expect(await outcomeOf(client.within(scopeOf(false)).request(idempotent))).toBe('info');
  });

  test('may have happened if only its copy succeeds', async () => {
    const own = await serve({ status: 422 });
    const other = await serve({});
    const prng = Object.assign(scopeOf(true).prng, { pick: () => other.client.url });
    const client = own.client.within({ ...scopeOf(true), prng });
    expect(await outcomeOf(client.request(idempotent))).toBe('info');
    expect(keysIn(other.seen)).toEqual(keysIn(own.seen));
  });
});

describe('a request', () => {
  test('has the Host header of the test, and sends a 64-bit id back unchanged', async () => {
    const { client, seen } = await serve({ bytes: '{"id":9007199254740993}' });
    const { body } = await client.request({ path: '/' });
    await client.request({ path: '/', body, headers: { Host: 'shop.test' } });
    expect(seen[1]).toMatchObject({
      headers: { host: 'shop.test' },
      body: '{"id":9007199254740993}',
    });
  });

  test('sends a form, and reads a compressed response', async () => {
    const { client, seen } = await serve({ bytes: gzipSync('"ü"'), 'content-encoding': 'gzip' });
    const { body } = await client.request({ path: '/a b', body: new URLSearchParams({ a: 'ü' }) });
    expect(body).toBe('ü');
    expect(seen).toMatchObject([{ url: '/a%20b', body: 'a=%C3%BC' }]);
    expect(seen[0].headers['content-type']).toMatch(/^application\/x-www-form-urlencoded/);
  });

  test('reports status 5xx also if its retry succeeds, unless `outcome` expects it', async () => {
    const { client } = await serve({ status: 500, body: 'oops' }, {}, { status: 503 });
    const errors = [];
    const own = client.within({ ...scopeOf(false), onServerError: (one) => errors.push(one) });
    await own.request({ ...write, idempotent: true });
    await outcomeOf(own.request({ ...write, outcome: () => 'fail' }));
    expect(errors).toEqual([{ node: 1, request: 'POST /orders', status: 500, body: 'oops' }]);
  });
});

describe('the cookies of a session', () => {
  test.each([
    ['b=deleted; Max-Age=0', 'a=1'],
    ['b=deleted; Path=/; expires=Thu, 01 Jan 1970 00:00:00 GMT', 'a=1'],
    ['b=; Path=/old; Max-Age=0', 'a=1; b=2'],
    ['b=', 'a=1; b='],
    ['c=3; Domain=shop.example; Secure', 'a=1; b=2; c=3'],
  ])('after %s are %s', async (change, expected) => {
    const { client, seen } = await serve(
      { 'set-cookie': ['a=1; Secure; Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT', 'b=2'] },
      { 'set-cookie': change },
      {},
    );
    for (let count = 0; count < 3; count++) await client.request({ path: '/' });
    expect(seen.map(({ headers }) => headers.cookie)).toEqual([undefined, 'a=1; b=2', expected]);
  });

  test('expire although they are used, and the client then logs in again', async () => {
    vi.useFakeTimers({ toFake: ['Date'] });
    onTestFinished(() => void vi.useRealTimers());
    const { client, seen } = await serve({ 'set-cookie': 'a=1; Max-Age=60' }, {});
    const perform = workloadOn(client, { path: '/login' });
    for (let count = 0; count < 3; count++) {
      await perform((own) => own.request(write));
      vi.setSystemTime(Date.now() + 40_000);
    }
    expect(seen.map(({ url, headers }) => `${url} ${headers.cookie}`)).toEqual([
      '/login undefined',
      '/orders a=1',
      '/orders a=1',
      '/login undefined',
      '/orders undefined',
    ]);
  });
});

/** Returns a function that runs an operation of one client. */
function workloadOn(client, login) {
  const given = { name: 'a', ...(login && { login }), requests: { write } };
  const { http } = withoutRequests(defineSystem({ command: 'app' }), given);
  const context = { client: 0, prng: scopeOf(false).prng, lasting: new Map() };
  return (operation) => http.perform(client, context, { timeoutMs: 30_000, errorOf }, operation);
}

describe('a login', () => {
  const form = { ...write, outcome: ({ status }) => (status === 302 ? 'ok' : undefined) };
  const isLoggedOut = ({ status }) => status === 419;

  test.each([
    [{ status: 401 }, {}, 'fail', 2],
    [{ status: 403 }, {}, 'fail', 2],
    [{ status: 303, location: '/elsewhere' }, {}, 'info', 2],
    [{ status: 302, location: 'https://shop.example/login/?next=/orders' }, {}, 'info', 2],
    [{ status: 302, location: '/login/new' }, {}, 'info', 2],
    [{ status: 419 }, { isLoggedOut }, 'info', 2],
    [{ status: 302, location: '/logins' }, {}, 'ok', 1],
    [{ status: 422 }, {}, 'fail', 1],
  ])(
    'after %j with %j: the outcome is %s, and it runs %i times',
    async (reply, more, outcome, logins) => {
      const { client, seen } = await serve({}, reply, {});
      const perform = workloadOn(client, { path: '/login', ...more });
      expect(await outcomeOf(perform((own) => own.request(form)))).toBe(outcome);
      await perform((own) => own.request(form));
      expect(seen.filter(({ url }) => url === '/login')).toHaveLength(logins);
    },
  );

  test.each([
    [{}, 'the login gave no token or cookie'],
    [{ token: 'a' }, 'the header authorization of the login was not accepted'],
  ])('that returned %j is described after status 401', async (body, expected) => {
    const { client } = await serve({ body }, { status: 401, body: 'log in' });
    const perform = workloadOn(client, { path: '/login' });
    await expect(perform((own) => own.request(write))).rejects.toThrow(expected);
  });

  test.each([
    [undefined, { authorization: 'Bearer a' }],
    [({ body }) => body.user.key, { authorization: 'Bearer b' }],
    [({ body }) => ({ 'x-key': body.user.key }), { 'x-key': 'b' }],
  ])('gives its credentials to later requests: %#', async (token, expected) => {
    const { client, seen } = await serve({ body: { user: { token: 'a', key: 'b' } } });
    await workloadOn(client, { path: '/login', token })((own) => own.request(write));
    expect(seen[1].headers).toMatchObject(expected);
  });
});

describe('a refused operation', () => {
  test('may have happened if another of its requests is still running', async () => {
    const { client, seen } = await serve({ status: 'never' }, { status: 429 });
    const both = async (own) => {
      own.request(write).catch(() => {});
      await expect.poll(() => seen).toHaveLength(1);
      await own.request(write);
    };
    expect(await outcomeOf(workloadOn(client)(both))).toBe('info');
  });

  test('sends no further request', async () => {
    const { client, seen } = await serve({ status: 429 }, {});
    const operation = vi.fn((own) => own.request(write));
    expect(await outcomeOf(workloadOn(client)(operation))).toBe('fail');
    const [kept] = operation.mock.lastCall;
    await expect(kept.request(write)).rejects.toThrow('already been refused');
    expect(seen).toHaveLength(1);
  });
});
