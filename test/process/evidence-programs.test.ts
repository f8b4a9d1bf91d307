/** The experiments that need real processes. In the lane of low priority, their servers would starve. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { experiments } from '../../src/experiments/index.ts';
import { runUmpire } from '../support/cli/command-line.ts';

const withPrograms = experiments.filter(({ startsPrograms }) => startsPrograms === true);

test('experiments with programs of their own, and the large requests of D2, come to what is expected', async () => {
  const claimed = withPrograms.map(({ claim }) => claim);
  expect(claimed).toEqual(['R9', 'O3', 'O1', 'O2']);
  const folder = mkdtempSync(join(tmpdir(), 'umpire-evidence-'));
  const argv = ['evidence', ...claimed, 'D2', '--world', 'process', '--out', folder];
  const { exitCode, output } = await runUmpire(process.cwd(), argv);
  rmSync(folder, { recursive: true, force: true });
  expect(exitCode, output).toBe(0);
  for (const claim of claimed) {
    const lines = output.split('\n').filter((line) => line.startsWith(`${claim} `));
    expect(output, lines.join('; ')).toMatch(new RegExp(`${claim} +holds +\\d+ obs`));
  }
  expect(output).toMatch(/D2 +qualified +\d+ obs/);
});
