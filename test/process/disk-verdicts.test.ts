/** The verdicts of whole runs on a store with planted flaws, under faults of its disk. */
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import type { RunResult } from '../../src/harness/interfaces/result.ts';
import { runDecided } from '../support/cli/command-line.ts';
import { cannotMount } from '../support/disk/disks.ts';

const root = mkdtempSync(join(tmpdir(), 'umpire-disk-'));
afterAll(() => rmSync(root, { recursive: true }));
const store = join(import.meta.dirname, '../support/disk/careless-store.ts');
const step = (fault: string, more: object = { forMs: 700 }): object => ({
  fault,
  target: 1,
  ...more,
});
const loss = step('power-loss');
const lossDuring = (fault: string): object[] => [step(fault, { during: [loss] })];

async function run(flaws, script, world, ...more): Promise<RunResult> {
  const folder = mkdtempSync(join(root, 'run-'));
  const argv = [
    'test',
    store,
    '--world',
    world,
    '--seed',
    '1',
    '--time-limit',
    `${1 + 2 * Math.max(1, script.length)}s`,
    '--shrink-budget',
    '0',
    ...more,
  ];
  await runDecided(folder, argv, { FLAWS: flaws, SCRIPT: JSON.stringify(script) });
  return JSON.parse(readFileSync(join(folder, 'store/latest/result.json'), 'utf8'));
}

test.each(['kill', 'pause'])(
  'a simulated program loses unflushed data during a %s',
  async (fault) => {
    expect((await run('lazy', lossDuring(fault), 'simulation')).sentence).toMatch(/lost/);
  },
);

describe.skipIf(cannotMount)('a real store', () => {
  test('a drawn power loss waits for the first write of a slow node', async () => {
    const result = await run('late', [], 'process', '--nemesis', 'power-loss');
    expect(result.verdict, result.sentence).toBe('pass');
  });

  const flushError = step('disk-error', { params: { operation: 'flush' }, forMs: 700 });
  test.each([
    ['lazy', 'violation', lossDuring('kill'), /lost/],
    ['lazy', 'violation', lossDuring('pause'), /lost/],
    ['lazy', 'violation', lossDuring('disk-full'), /lost/],
    ['deaf', 'violation', [step('disk-full')], /restarted it before the final reads/],
    ['outside,pid', 'not-exercised', [loss, loss], /written nothing below data/],
    ['outside', 'not-exercised', [step('damage-flip')], /no data below data/],
    ['lazy', 'not-exercised', [flushError, step('slow-disk')], /did not flush.*did not flush/],
    [
      'stops',
      'pass',
      [step('slow-disk'), flushError, loss, step('damage-flip')],
      /undid the damage/,
    ],
  ])('%#: that is %s gets the verdict %s', async (flaws, verdict, script, reason) => {
    const result = await run(flaws, script, 'process');
    expect([result.verdict, result.reasons.join()]).toEqual([
      verdict,
      expect.stringMatching(reason),
    ]);
  });
});
