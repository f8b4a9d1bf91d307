/** Which values count as secrets, and how they are replaced. */
import { expect, test } from 'vitest';
import { shortened } from '../../../../src/base/plain-text.ts';
import { masked } from '../../../../src/harness/store/masking.ts';
import { secretsIn } from '../../../../src/harness/support/secret-values.ts';

test.each([
  ['PAYMENT_KEY', 'plain-words', ['plain-words']],
  ['DB_PASSWORD', 'hunter2', ['hunter2']],
  ['STRIPE', 'sk_test_51Hx9aQ0zzP', ['sk_test_51Hx9aQ0zzP']],
  ['authorization', 'Bearer opensesame', ['opensesame']],
  ['BROKER', 'amqp://app:open%20sesame@queue:5672', ['open%20sesame', 'open sesame']],
  ['HOOK', 'https://hooks.example/T01/a8Kq29xLm3Pz?token=letmein', ['letmein', 'a8Kq29xLm3Pz']],
  ['CONFIG', '{"user":"someone","password":"open-sesame"}', ['open-sesame']],
  ['sessionid', 'plain-words', ['plain-words']],
  ['FIXED', '1', []],
  ['PORT', '30001', []],
  ['NODE_ENV', 'production', []],
  ['POSTGRES_PASSWORD', 'postgres', []],
  ['PASSWORD_FILE', '/run/secrets/db', []],
  ['PEERS', 'node1=127.0.0.1:3000,node2=127.0.0.1:3001', []],
  ['NODE_OPTIONS', '--max-old-space-size=512', []],
  ['DATA', '/tmp/umpire-a8Kq29xLm3Pz/data', []],
  ['idempotency-key', 'order-17', []],
])('the secrets of %s=%s', (name, value, secrets) => {
  expect([...new Set(secretsIn(name, value))]).toEqual(secrets);
});

const LONG = `key-${'0123456789'.repeat(30)}-last-part`;
const secrets = ['token-one', 'token-one-more', LONG].map((text, index) => ({
  text,
  placeholder: `<${index}>`,
  scope: 'test' as const,
}));

test('each secret gets its own placeholder, at any depth', () => {
  const value = { 'token-one': [new Map([[1, 'a token-one-more, token-one.']])], count: 1n };
  expect(masked(value, secrets)).toEqual({ '<0>': [new Map([[1, 'a <1>, <0>.']])], count: 1n });
});

test('the ends of a shortened secret are masked too', () => {
  expect(masked(shortened(`got ${LONG} twice`, 80), secrets)).toMatch(/^got <2>….*…<2> twice$/);
});

test('a binary file keeps its length', () => {
  const files = [Buffer.from('\0token-one\0'), Buffer.from('token-one\n')];
  expect(masked(files, secrets).map(String)).toEqual(['\0*********\0', '<0>\n']);
});
