import { expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';
import { newFolder } from '../support/stacks/run.ts';

test("a clone's bundle finds that the saved answers of a claim are current", async () => {
  const { exitCode, output } = await runUmpire(newFolder(), ['claims', 'Q2']);
  expect(exitCode, output).toBe(0);
  expect(output).not.toContain('were run now');
});
