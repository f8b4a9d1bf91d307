/** A red job: its failures are printed and grouped, and each command fails in the same way without a stored file. */

import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { scratchFolder, umpire } from '../support/cli/releases.ts';

/** Every run shows this bug, also a short one with one server. */
const BUG = 'lock-ignores-predecessor';
const JOB = `run --zoo ${BUG} --workload lock --nodes 1 --nemesis kill --time-limit 1s --concurrency 3 --seed 1`;

async function run(line) {
  const out = scratchFolder();
  const ended = await umpire(...line.split(' '), '--out', out);
  const directory = join(out, 'latest');
  const read = (path = '.') => JSON.parse(readFileSync(join(directory, path, 'result.json')));
  return { ...ended, directory, read };
}

/** Runs a printed command with an empty store. */
const runPrinted = (command) => run(command.replace(/^npm run (\w+) --/, '$1'));

test('each failure is printed with its command, and the first of a group is stored and shrunk', async () => {
  const { exitCode, text, read } = await run(`${JOB} --runs 3 --shrink-budget 5m`);
  const { failures, runs } = read();
  const failed = runs.filter(({ verdict }) => verdict === 'violation');
  expect([exitCode, failed.length > failures.length]).toEqual([1, true]);
  expect(failures.reduce((sum, { count }) => sum + count, 0)).toBe(failed.length);
  for (const { command } of failed) expect(text).toContain(`✕ ${command}`);

  const [{ command, sentence, run: stored, shrunk }] = failures;
  const { traceHash, replay } = read(stored);
  expect(replay[0]).toBe(command);
  expect(read(shrunk.run).verdict).toBe('violation');
  const operations = ({ counts }) => Object.values(counts).reduce((sum, { ok }) => sum + ok, 0);
  expect(operations(read(shrunk.run))).toBeLessThan(operations(read(stored)));

  const again = await runPrinted(command);
  expect([again.exitCode, again.read()]).toMatchObject([1, { sentence, traceHash }]);
  expect((await runPrinted(`${replay[1]} --budget 1s`)).exitCode).toBe(1);

  // Without the bug the seed gives another plan. Its pass says nothing about the failure.
  const other = await runPrinted(command.replace(` --zoo ${BUG}`, ''));
  expect([other.exitCode, other.text]).toEqual([3, expect.stringContaining('This code generates')]);
});

test('--fail-fast ends the job at its first failure, with the exit code of that failure', async () => {
  const { exitCode, read, directory } = await run(
    `${JOB} --runs 500 --fail-fast --shrink-budget 0`,
  );
  const { failures, runs, verdict } = read();
  expect([exitCode, verdict, runs.length < 40]).toEqual([1, 'violation', true]);
  expect(failures[0].run).toBeDefined();
  expect(failures[0].circumstance).toMatch(/^no fault (affected|overlapped|was injected)/);
  expect(existsSync(join(directory, 'shrunk'))).toBe(false);
});

test('a single run is shrunk on request', async () => {
  const { exitCode, read } = await run(`${JOB} --shrink-budget 1s`);
  expect([exitCode, read('shrunk').verdict]).toEqual([1, 'violation']);
});

test.each([
  ['--sizes 2', 'quorum-model'],
  ['--sizes 2 --plans', 'who-served'],
])('a pattern of tolerance %s fails in its replay too', async (options, checker) => {
  const job = await run(
    `tolerance ${options} --zoo half-is-enough --seed 1 --fail-fast --shrink-budget 0`,
  );
  const again = await runPrinted(job.read().failures[0].command);
  expect([job.exitCode, again.exitCode]).toEqual([1, 1]);
  expect(again.read().sentence).toBe(job.read().failures[0].sentence);
  expect(again.read().checks.map((check) => check.checker)).toContain(checker);
});
