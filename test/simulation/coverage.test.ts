/** The plans of the main job execute the cores. Counting the lines doubles the time of a run. */
import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { sized } from '../support/setup/size.ts';

// Ten random plans differ much from ten others, so the small limit has more room.
const OPTIONS = sized('--runs 10 --max-missed 1800', '--full --max-missed 329');

test(`few lines are never executed: ${OPTIONS}`, async () => {
  const { exitCode, output } = await runUmpire(scratchFolder(), `coverage ${OPTIONS}`.split(' '));
  expect(output).toMatch(/These [\d,]+ lines were never executed/);
  expect(exitCode, output).toBe(0);
});
