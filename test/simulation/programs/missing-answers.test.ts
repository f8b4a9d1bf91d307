/** What a verdict says about answers that are missing or late. */
import { expect, test } from 'vitest';
import { simulateRow } from '../../support/controls/run.ts';
import { toldOf } from '../../support/harness/told.ts';

const QUIET = { hasNoFaults: true, timeLimitMs: 3000, members: { progressMs: 8000 } };
const restart = (fault, more) => ({ ...QUIET, script: [{ fault, afterMs: 4000, ...more }] });
const throwing = (more) => ({ node: 2, how: 'throws', when: 'from the start', ...more });

test.each([
  [
    { system: 'register', sabotage: throwing(), ...QUIET },
    'violation',
    /^Unavailable: node 2 never responded to a call\W+none of \d+ calls .* × \w+: sabotage/,
  ],
  [
    {
      system: 'register',
      sabotage: throwing({ f: 'write', when: 'after a restart' }),
      ...restart('kill', { target: 2 }),
    },
    'violation',
    /^Unavailable: node 2 stopped serving write at .* × write: sabotage.* kill of node 2 /,
  ],
  [
    { system: 'register', sabotage: throwing({ f: 'read' }), ...QUIET },
    'not-exercised',
    /node 2 responded to none of \d+ calls of read at the end \(\d+ × read: sabotage\)/,
  ],
  [
    { system: 'register', leader: 'hidden', ...restart('kill-all') },
    'not-exercised',
    /node 1 responded to none of \d+ calls of write after the last heal .* give the system `role`/,
  ],
  [
    {
      system: 'lock',
      sabotage: { f: 'acquire', how: 'hangs', when: 'from some call on', node: 2 },
      ...QUIET,
      members: { progressMs: 8000, timeoutMs: 500, mayHang: ['acquire'] },
    },
    'violation',
    /^Unavailable: node 2 stopped serving acquire .* × acquire: timeout/,
  ],
  [
    // The last reads that succeeded came before the worker had finished its jobs.
    {
      system: 'set',
      sabotage: { f: 'read', how: 'throws', when: 'from some call on' },
      ...{ ...QUIET, timeLimitMs: 10_000 },
    },
    'violation',
    /^Unavailable: node \d stopped serving read/,
  ],
  [
    { system: 'set', workMs: 400, ...QUIET, members: { final: [] } },
    'unknown',
    /may only be late\. No final read ran/,
  ],
  [
    { system: 'register', hangingOpens: 1000, ...QUIET },
    'violation',
    /node 2 never responded to a call.*NotConnected \(`open` had not ended\)/,
  ],
  [
    {
      system: 'set',
      workMs: 8000,
      ...QUIET,
      timeLimitMs: 6000,
      isWriteOnly: true,
      members: { progressMs: 8000, catchUpMs: 60_000 },
    },
    'unknown',
    /still made progress 6\d\d s after .*: \d+ late writes had arrived \(0\.1\d a second\), and \d+ had not/,
  ],
  [
    { system: 'set', serviceStartMs: 400_000, ...restart('db-kill'), members: { pauseMs: 1000 } },
    'unknown',
    /^Undecided: the service was still starting 300 s after fault s1 \(db-kill\)/,
  ],
])('%j has the verdict %s', async (row, verdict, sentence) => {
  const result = await simulateRow(row);
  expect([result.verdict, toldOf(result)]).toEqual([verdict, expect.stringMatching(sentence)]);
});

test('a backlog that ends leaves only the true losses', async () => {
  const sabotage = { node: 2, f: 'add', how: 'drops its effect', when: 'from some call on' };
  const row = { system: 'set', sabotage, ...QUIET, isWriteOnly: true };
  const lostWith = async (workMs) =>
    (await simulateRow({ ...row, workMs })).checks.find(({ loss }) => loss).loss.lost;
  expect(await lostWith(500)).toBe(await lostWith(0));
});

test('a pass names the writes, nodes and faults of which it says nothing', async () => {
  const sabotage = throwing({ f: 'acquire' });
  const row = { system: 'lock', sabotage, concurrency: 2, timeLimitMs: 3000 };
  const { verdict, reasons } = await simulateRow(row);
  expect(verdict).toBe('pass');
  expect(reasons.join('\n')).toMatch(/^not tested in this run: .* \(add `callLimitMs`\)/m);
  expect(reasons.join('\n')).toMatch(/^node 2 never served acquire \(\d+ × acquire: sabotage/m);
  expect(reasons).toContain('no client called node 3: raise --concurrency');
});
