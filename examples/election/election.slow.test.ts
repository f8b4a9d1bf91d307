// These seeds take every action, or meet the bug, in few steps. The manual runs umpire.ts.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { drive, readItf } from 'umpire/harness';
import { afterAll, describe, expect, test } from 'vitest';
import { realNodes, simulatedNodes } from './driver.ts';
import { election, type State } from './model.ts';

const require = createRequire(import.meta.url);
const folder = mkdtempSync(join(tmpdir(), 'election-'));
afterAll(() => rmSync(folder, { recursive: true }));

describe.for(['simulation', 'real'] as const)('%s', (world) => {
  const run = (seed: string, flags: readonly string[]) =>
    drive(election, { world, seed, runs: 1, maxSteps: 15 }, (own) =>
      'onEnd' in own ? realNodes(own, flags) : simulatedNodes(own, flags),
    );

  test('the model finds the vote that a restart loses', async () => {
    await expect(run('4', ['--bug'])).rejects.toMatchObject({
      message: expect.stringMatching(/votedFor: the model has "n\d", the system has "none"/),
      steps: [{ action: 'campaign' }, { action: 'vote' }, { action: 'restart' }],
    });
  });

  // The bug fails this behaviour too, at its twelfth step.
  test('the fixed nodes follow the model', async () => {
    expect(await run('7', [])).toMatchObject({ behaviours: 1, steps: 15 });
  });
});

test('the model in Quint finds the bug, and passes the fix', async () => {
  const quint = require.resolve('@informalsystems/quint/dist/src/cli.js');
  // The default back end of Quint downloads a program.
  const options =
    '--backend=typescript --mbt --invariant oneLeaderInATerm --seed 1 --max-samples 3 --n-traces 3 --out-itf {seq}.itf.json';
  execFileSync(
    process.execPath,
    [quint, 'run', join(import.meta.dirname, 'election.qnt'), ...options.split(' ')],
    { cwd: folder },
  );
  const run = (flags: readonly string[]) =>
    drive(readItf<State>(folder), {}, (sim) => simulatedNodes(sim, flags));
  await expect(run(['--bug'])).rejects.toThrow(/restart.*\n.*the system has "none"/);
  expect(await run([])).toMatchObject({ behaviours: 3, steps: 60 });
});
