/** `umpire run --system …`: Apache's servers from a distribution folder, in network namespaces. */

import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { RunResult } from '../../src/api/harness.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { runDecided } from '../support/cli/command-line.ts';
import { apacheMissing } from '../support/real-servers/apache.ts';

const missing = apacheMissing() ?? whyNoNamespaces()?.why;
if (missing !== undefined) console.warn(`skipped: ${missing}`);

const folder = mkdtempSync(join(tmpdir(), 'umpire-apache-run-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const run = (...argv: readonly string[]) =>
  runDecided(folder, [
    'run',
    '--workload',
    'register',
    '--seed',
    '5eed',
    '--time-limit',
    '3s',
    ...argv,
  ]);

test.skipIf(missing !== undefined)(
  'an unpacked distribution runs, and the result names its version',
  async () => {
    const library = join(folder, 'apache-zookeeper-bin/lib');
    mkdirSync(library, { recursive: true });
    for (const name of ['zookeeper-3.8.0.jar', 'slf4j-simple.jar']) {
      symlinkSync(join('/usr/share/java', name), join(library, name));
    }
    const argv = ['--system', 'apache', '--jars', 'apache-zookeeper-bin', '--nemesis', 'pause'];
    const { output, exitCode } = await run(...argv);
    expect(output).toContain('PASS');
    expect(exitCode).toBe(0);
    const file = readFileSync(join(folder, 'store/latest/result.json'), 'utf8');
    const result = JSON.parse(file) as RunResult;
    expect(result.world).toBe('namespace');
    expect(result.environment?.['server version']).toBe('3.8.0');
  },
);

test('a folder without ZooKeeper is named', async () => {
  const argv = ['--world', 'process', '--system', 'apache', '--jars', 'nothing'];
  const { output, exitCode } = await run(...argv);
  expect(output).toContain('nothing has no zookeeper jar');
  expect(exitCode).toBe(5);
});
