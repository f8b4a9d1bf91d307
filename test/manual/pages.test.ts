/** The commands of every page do what the page says. steps.ts describes the marks. One page: `-t PAGE`. */
import { spawnSync } from 'node:child_process';
import { describe, expect, test, vi } from 'vitest';
import { whyNoFuse } from '../../src/harness/world/fuse/mount.ts';
import { whyNoNamespaces } from '../../src/harness/world/namespace/enter.ts';
import { readPage } from '../support/cli/snippets.ts';
import { sized } from '../support/setup/size.ts';
import { checkNames } from './names.ts';
import { isRun, runSteps } from './run-page.ts';
import { stepsIn } from './steps.ts';
import { openTerminal, projectFiles } from './terminal.ts';

const programs = [
  'curl',
  'jq',
  'openssl',
  'redis-server',
  'etcd',
  'mariadbd',
  'java',
  ...sized([], ['serf']),
];
const absent = programs.filter(
  (name) => spawnSync('sh', ['-c', `command -v ${name}`]).status !== 0,
);
const obstacle =
  (whyNoNamespaces() ?? whyNoFuse())?.why ??
  (absent.length > 0 ? `these programs are missing: ${absent.join(', ')}` : undefined);
if (obstacle !== undefined) console.warn(`The commands of the manual are not run: ${obstacle}`);

const pages = projectFiles
  .filter((file) => file.endsWith('.md'))
  .map((page) => [page, stepsIn(page, readPage(page))] as const)
  .filter(([, steps]) => steps.length > 0);

// Other test files run at the same time, and real runs must not starve.
vi.setConfig({ maxConcurrency: 2 });

test('the commands of the README are found', () => {
  expect(new Map(pages).get('README.md')?.some(isRun)).toBe(true);
});

describe('the scripts, options and files of all commands exist', () => {
  test.for(pages)('%s', async ([, steps]) => {
    for (const step of steps) {
      if ('file' in step) continue;
      await expect(checkNames(step.text), `${step.place}: ${step.text}`).resolves.toBeUndefined();
    }
  });
});

describe.skipIf(obstacle !== undefined)('the commands do what the page says', () => {
  const runnable = pages.filter(([, steps]) => steps.some(isRun));
  test.concurrent.for(runnable)('%s', async ([, steps], { onTestFinished }) => {
    const terminal = openTerminal();
    onTestFinished(terminal.close);
    await runSteps(steps, terminal);
  });
});
