/** The three classic mistakes with node-zookeeper-client in simulation. Their test files have `uses`. */

import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { RunDirectory } from '../../src/harness/store/store.ts';
import { runTestFile } from '../../src/jobs/test-file/run-test-file.ts';
import {
  applications,
  fileOf,
  simulateApplication,
} from '../support/harness/zookeeper-applications.ts';
import { sized } from '../support/setup/size.ts';

const SIZE = sized('--time-limit 8s', '--runs 20');
const LENGTH = sized(' --time-limit 10s', '');

test('a drawn expiry gives the naive election two leaders', async () => {
  const out = mkdtempSync(join(tmpdir(), 'umpire-application-'));
  onTestFinished(() => rmSync(out, { recursive: true }));
  const outcome = await runTestFile(fileOf('leader'), {
    world: 'simulation',
    workload: 'naive',
    nemesis: 'zk-expire',
    nodes: 2,
    concurrency: 1,
    timeLimit: '2s',
    seed: '1',
    shrinkBudget: '0',
    out,
  }).catch((error) => error);
  expect(outcome.message).toMatch(/^VIOLATION .*both claimed to lead .* during zk-expire/);
  expect(new RunDirectory(dirname(outcome.report)).readResult().world).toBe('simulation');
});

test.for(applications)('the mended $name passes under all default faults', async ({ name }) => {
  const { exitCode, output } = await simulateApplication(name, `--workload mended ${SIZE}`);
  expect(output).toContain(sized('PASS', 'PASS  Nothing wrong in 20 runs'));
  expect(exitCode, output).toBe(0);
});

// test/manual runs the naive election, as the README of the examples shows it.
const others = applications.filter(({ name }) => name !== 'leader');

test.for(others)('the naive $name fails in its first run', async ({ name, says }) => {
  const { exitCode, output } = await simulateApplication(name, `--workload naive${LENGTH}`);
  expect(output).toMatch(says);
  expect(exitCode, output).toBe(1);
});
