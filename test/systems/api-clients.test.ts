/** Unchanged HTTPS clients against api(): the Stripe SDKs for Node.js and Python, and the usual clients of Java, Go and curl. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { sized } from '../support/setup/size.ts';
import { newFolder, runStack } from '../support/stacks/run.ts';

const subject = (name: string): string =>
  join(import.meta.dirname, '../support/apis/clients', name);
const SHORT = '--nodes 1 --shrink-budget 0';
// The payment is made, but the SDK gets status 504, and tries again by itself.
const RETRIES = '--nemesis stripe-timeout-after --time-limit 3s';

describe.each([
  ['node stripe-shop.mjs', 'process'],
  ['/usr/bin/python3 stripe_shop.py', 'namespace'],
])('the Stripe SDK in %s', (SHOP, realWorld) => {
  const run = async (options: string, MISTAKE = ''): Promise<string> =>
    (await runStack(subject('stripe.mjs'), `${SHORT} ${options}`, { SHOP, MISTAKE })).output;

  test.each(sized(['simulation', realWorld], ['simulation', 'process', 'namespace']))(
    'pays once and accepts the signed webhooks in the %s world',
    async (world) => {
      expect(await run(`--world ${world} ${RETRIES}`)).toContain('✓ PASS');
    },
  );

  test('pays twice with its retries if the API ignores idempotency keys', async () => {
    const output = await run(`--world simulation ${RETRIES}`, 'ignores keys');
    expect(output).toMatch(/VIOLATION +Duplicate: pay/);
  });

  test('refuses a webhook with a wrong signature', async () => {
    const output = await run('--world simulation --nemesis none --concurrency 1', 'wrong secret');
    expect(output).toMatch(/HARNESS ERROR.*did not accept.*No signatures found/s);
  });
});

test.each(sized(['process'], ['process', 'namespace']))(
  'Java, Go and curl trust the certificate in the %s world',
  async (world) => {
    const GO_CLIENT = join(newFolder(), 'client');
    execFileSync('go', ['build', '-o', GO_CLIENT, subject('client.go')]);
    const options = `${SHORT} --world ${world} --nemesis none`;
    const { output } = await runStack(subject('languages.mjs'), options, { GO_CLIENT });
    expect(output).toContain('✓ PASS');
  },
);
