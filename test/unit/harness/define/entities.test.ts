import { expect, test } from 'vitest';
import { defineSystem, defineWorkload } from '../../../../src/api/harness.ts';
import { prngStream } from '../../../../src/base/prng.ts';
import { createdBy, referencesIn, withEntities } from '../../../../src/harness/define/entities.ts';
import { EntityPool } from '../../../../src/harness/run/entity-pool.ts';

test('references are replaced in the path, the headers and the body, and other braces stay', () => {
  const request = {
    path: '/accounts/{account}?q={other}',
    headers: { 'if-match': '{account:2}' },
    body: { to: '{account:2}', notes: ['for {account}', '{ account }'] },
  };
  expect(referencesIn(request, new Set(['account']))).toEqual(['account', 'account:2']);
  expect(withEntities(request, { account: 'a/b', 'account:2': 7 })).toEqual({
    path: '/accounts/a%2Fb?q={other}',
    headers: { 'if-match': '7' },
    body: { to: 7, notes: ['for a/b', '{ account }'] },
  });
});

test.each([
  ['order', { id: 3 }, 3],
  ['order', { data: { id: 'x' } }, 'x'],
  ['order', 'created', 9],
  [{ order: ({ body }, value) => `${body.number}-${value}` }, { number: 4 }, '4-9'],
])('creates: %o finds the id in %j', (creates, body, id) => {
  expect(createdBy(creates, { body }, 9)).toEqual({ kind: 'order', id });
});

test('a function that finds no id is a mistake in the test', () => {
  expect(() => createdBy({ order: ({ body }) => body.nope }, { body: {} }, 9)).toThrow(TypeError);
});

test.each([
  [
    { requests: { pay: { path: '/orders/{order}' } }, atomic: true },
    /uses \{order\}, but no request creates/,
  ],
  [
    { requests: { place: { path: '/', creates: 'two words' } }, atomic: true },
    /creates of the request place/,
  ],
  [{ requests: { place: { path: '/' } }, atomic: { acept: [] } }, /atomic of the workload/],
])('%j is refused', (members, message) => {
  const system = defineSystem({ command: 'node app.mjs' });
  expect(() => defineWorkload(system, { name: 'shop', ...members })).toThrow(message);
});

test('generated operations get different entities of one kind, and an item with its order', () => {
  const pool = new EntityPool();
  const prng = prngStream('1', 'pool');
  pool.add({ created: { kind: 'order', id: 1 } });
  expect(pool.choose(['order', 'order:2'], 0, prng)).toBeUndefined();
  pool.add({ created: { kind: 'order', id: 2 } });
  pool.add({ created: { kind: 'item', id: 5 }, entities: { order: 2 } });
  for (let turn = 0; turn < 20; turn++) {
    expect(Object.values(pool.choose(['order', 'order:2'], 0, prng)).sort()).toEqual([1, 2]);
    expect(pool.choose(['order', 'item'], 0, prng)).toEqual({ order: 2, item: 5 });
  }
});
