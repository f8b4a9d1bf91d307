import { once } from 'node:events';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, expect, onTestFinished, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { defineSystem } from '../../../../src/harness/define/define-system.ts';
import { HttpSession, NodeHttpClient } from '../../../../src/harness/define/http-client.ts';
import { withoutRequests } from '../../../../src/harness/define/http-requests.ts';

const { errorOf } = defineSystem({ command: 'app' }).client;

/** Responds with each of `replies` in turn, and then with the last one. `seen` has the requests. */
async function serve(...replies) {
  const seen = [];
  async function respond(request, response) {
    const { method, headers } = request;
    const { status = 200, body, ...own } = replies[seen.length] ?? replies.at(-1);
    seen.push({ method, headers });
    seen.at(-1).body = await text(request);
    if (status === 'reset') return void request.socket.destroy();
    response.writeHead(status, { 'content-type': 'application/json', ...own });
    response.end(JSON.stringify(body));
  }
  const server = createServer((request, response) => void respond(request, response));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const close = () => server.close().closeAllConnections();
  onTestFinished(close);
  const url = `http://127.0.0.1:${server.address().port}`;
  return { client: new NodeHttpClient(url, [url]), seen, close };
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

test.each([
  'b=',
  'b=deleted; Max-Age=0',
  'b=deleted; Path=/; expires=Thu, 01 Jan 1970 00:00:00 GMT',
])('a session keeps cookies, and removes one after %s', async (removal) => {
  const { client, seen } = await serve(
    { 'set-cookie': ['a=1; Secure; Max-Age=60; Expires=Thu, 01 Jan 1970 00:00:00 GMT', 'b=2'] },
    { 'set-cookie': removal },
    {},
  );
  for (let count = 0; count < 3; count++) await client.request({ path: '/' });
  expect(seen.map(({ headers }) => headers.cookie)).toEqual([undefined, 'a=1; b=2', 'a=1']);
});

test('a client logs in once, and again after status 401', async () => {
  const { client } = await serve({}, {}, { status: 401 }, {});
  let logins = 0;
  const own = client.within({ ...scopeOf(false), logIn: async () => void logins++ });
  const counts = [];
  for (let count = 0; count < 4; count++) {
    await outcomeOf(own.request({ path: '/' }));
    counts.push(logins);
  }
  expect(counts).toEqual([1, 1, 1, 2]);
});

test.each([
  [{}, 'the login gave no token or cookie'],
  [{ authorization: 'Bearer a' }, 'the header authorization of the login was not accepted'],
])('status 401 after a login with %j says what was sent', async (credentials, expected) => {
  const { client } = await serve({ status: 401, body: 'log in' });
  const scope = scopeOf(false);
  const logIn = async () => void Object.assign(scope.session, { credentials });
  await expect(client.within({ ...scope, logIn }).request(write)).rejects.toThrow(expected);
});

test.each([
  [undefined, { authorization: 'Bearer a' }],
  [({ body }) => body.user.key, { authorization: 'Bearer b' }],
  [({ body }) => ({ 'x-key': body.user.key }), { 'x-key': 'b' }],
])('later requests have the credentials of the login: %#', async (token, expected) => {
  const { client, seen } = await serve({ body: { user: { token: 'a', key: 'b' } } });
  const given = { name: 'a', login: { path: '/login', token }, requests: { write } };
  const { http } = withoutRequests(defineSystem({ command: 'app' }), given);
  const context = { client: 0, prng: scopeOf(false).prng, lasting: new Map() };
  await http.clientFor(client, context, 30_000).request(write);
  expect(seen[1].headers).toMatchObject(expected);
});
