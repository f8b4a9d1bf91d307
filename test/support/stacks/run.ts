/** Runs `umpire test` in a folder of its own, and reads what it has stored. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { RunDirectory } from '../../../src/harness/store/store.ts';
import { runDecided } from '../cli/command-line.ts';

export const LISTS = join(import.meta.dirname, 'umpire.mjs');
export const JOBS = join(import.meta.dirname, '../jobs/umpire.mjs');
export const ECHOES = join(import.meta.dirname, 'echo-test.mjs');
export const example = (path: string) =>
  join(import.meta.dirname, '../../../examples/stacks', path);

export function newFolder() {
  const folder = mkdtempSync(join(tmpdir(), 'umpire-stack-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

export async function runStack(
  file: string,
  options: string,
  environment = {},
  wrapper: readonly string[] = [],
) {
  const folder = newFolder();
  const argv = ['test', file, '--seed', '1', '--time-limit', '2s', ...options.split(' ')];
  const finished = await runDecided(folder, argv, environment, wrapper);
  const run = new RunDirectory(join(folder, 'store/latest'));
  const verified = () => run.readResult().faults.filter((one) => one.verified && one.healVerified);
  return { ...finished, folder, run, verified };
}
