/** A failure of real nodes shrinks to its fault, and becomes a regression test. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { runTestFile } from '../../src/jobs/test-file/run-test-file.ts';
import { runUmpire } from '../support/cli/command-line.ts';

const file = join(import.meta.dirname, '../support/process/restarting-ids-test.mjs');
const out = mkdtempSync(join(tmpdir(), 'umpire-real-shrink-'));
let stored: string;

beforeAll(async () => {
  const { report, verdict } = await runTestFile(file, { out, world: 'process' }).catch(
    (error) => error,
  );
  expect(verdict).toBe('violation');
  stored = join(report, '..');
}, 120_000);
afterAll(() => rmSync(out, { recursive: true, force: true }));

const shrink = (...words: string[]) =>
  runUmpire(process.cwd(), ['shrink', stored, '--out', out, ...words]);

test('on real nodes it keeps the needed fault, and says how often the result fails', async () => {
  const { exitCode, output } = await shrink('--world', 'process', '--budget', '150s');
  expect(output).toMatch(/shrunk from 3 faults and \d+ operations to 1 fault /);
  expect(output).toMatch(
    /kill of node 1 at \S+ s is needed: 0 of 4 .*\n +with it, [34] of 4 repeats fail/,
  );
  expect(exitCode).toBe(1);
}, 240_000);

test('it hands over a simulated failure, whose regression test is red before the fix and green after it', async () => {
  const { output } = await shrink();
  expect(output).toContain('it also fails in simulation');
  expect(output).toMatch(/^debug .* --inspect --break-at /m);
  const [, plan] = /First: cp -R (\S+)/.exec(output);
  // The copy has to know its world.
  const options = { plan: join(out, 'copy'), out };
  cpSync(plan, options.plan, { recursive: true });
  await expect(runTestFile(file, options)).rejects.toThrow('was returned twice');
  const { verdict, report } = await runTestFile(file, { ...options, environment: { FIXED: '1' } });
  expect([verdict, new RunDirectory(join(report, '..')).readResult().world]).toEqual([
    'pass',
    'simulation',
  ]);
}, 240_000);
