/** Three pairs of the benchmark of published bugs, with the phases that fit into a short run. The libraries come from the npm registry. */
import { execFile } from 'node:child_process';
import { expect, test } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { decided } from '../support/harness/decided.ts';
import { sized } from '../support/setup/size.ts';
import { newFolder } from '../support/stacks/run.ts';

const shortRun = sized(['--time-limit', '20s', '--nodes', '1', '--concurrency', '1'], []);

const measure = (id: string, options: readonly string[] = shortRun) =>
  new Promise<string>((ended) => {
    const words = [id, '--jobs', '2', '--out', newFolder(), '--', ...options];
    const argv = ['--import', 'tsx', 'tools/bench/published/main.ts', ...words];
    execFile(process.execPath, argv, { cwd: projectRoot }, (_, stdout, stderr) =>
      ended(stdout + stderr),
    );
  });

test.each(['redis-resubscribe', 'mqtt-resubscribe'])(
  '%s is found, and its fixed version passes',
  async (id) => {
    const output = await decided(
      () => measure(id),
      (text) => /seed 1 +unknown/.test(text),
    );
    expect(output.match(/^\S+ +fixed .*/m)?.[0] ?? output).toMatch(/seed 1 +pass /);
    expect(output).toMatch(/buggy +seed 1 +violation .* stopped responding/);
    expect(output).toContain('development: 1 of 1 runs of fixed versions passed');
  },
);

test('the bug of an application is found, and its fixed version passes', async () => {
  const options = '--world simulation --nemesis none --nodes 1 --time-limit 1s --shrink-budget 0';
  // With many clients, even a short run has the race many times.
  const output = await measure('saleor', [...options.split(' '), '--concurrency', '30']);
  expect(output).toMatch(/buggy +seed 1 +violation .* are allocated/);
  expect(output).toContain('applications: 1 of 1 runs of fixed versions passed');
});
