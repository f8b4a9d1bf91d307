/** An error of a client library that no operation can catch is a violation. */
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { simulatorOf } from '../../support/programs/test-files.ts';

const file = join(import.meta.dirname, '../../support/programs/crashing-clients.mjs');

async function resultOf(workload: string) {
  const run = await simulatorOf(file, [], workload);
  return (await run('1', { nodes: 1, concurrency: 1, timeLimitMs: 500 })).result;
}

test.for(['throws', 'rejects'])('a client that %s in a handler is a violation', async (name) => {
  const { verdict, sentence } = await resultOf(name);
  expect(sentence).toMatch(/client process crashed.*planted.*crashing-clients.mjs:\d+/s);
  expect(verdict).toBe('violation');
});

test('the same client passes without the error', async () => {
  expect(await resultOf('sound')).toMatchObject({ verdict: 'pass' });
});

test('a test file can replace a module', async () => {
  expect(await resultOf('replaced')).toMatchObject({ verdict: 'pass' });
});

test('a server that gives up is quoted with its reason, and not with its advice', async () => {
  const { sentence } = await resultOf('quits');
  expect(sentence).toMatch(
    /^Crash: server 1 exited by itself .*last words: the journal has a gap(\. Later it stayed down.*)?$/,
  );
});
