/** The commands on Windows, which is only pretended here: a preloaded module replaces `process.platform`. */
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { projectRoot } from '../../src/build/installation.ts';
import { type Finished, runUmpire } from '../support/cli/command-line.ts';

const ADVICE = /WSL.*--world simulation/;

const folder = mkdtempSync(join(tmpdir(), 'umpire-windows-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const FILE = join(projectRoot, 'examples/key-value-store/umpire.ts');
const umpire = (line: string): Promise<Finished> =>
  runUmpire(
    folder,
    line.split(' ').map((word) => (word === 'FILE' ? FILE : word)),
  );

let simulated: Finished;

beforeAll(async () => {
  const preload = join(folder, 'windows.cjs');
  writeFileSync(preload, "Object.defineProperty(process, 'platform', { value: 'win32' });");
  writeFileSync(join(folder, 'node.ts'), '');
  vi.stubEnv('NODE_OPTIONS', `--require ${JSON.stringify(preload)}`);
  // esbuild would look for its binary for Windows.
  const binary = `@esbuild/${process.platform}-${process.arch}/bin/esbuild`;
  vi.stubEnv('ESBUILD_BINARY_PATH', createRequire(import.meta.url).resolve(binary));
  vi.stubEnv('TEMP', folder);
  vi.stubEnv('DOCKER_HOST', `unix://${join(folder, 'no-engine.sock')}`);
  simulated = await umpire('run --world simulation --workload lock --seed 5eed --time-limit 2s');
});

test('a simulation runs, and its stored run is checked again', async () => {
  expect(simulated.exitCode, simulated.output).toBe(0);
  const checked = await umpire('check store/latest');
  expect(checked.exitCode, checked.output).toBe(0);
});

test.each([
  'run',
  'run --job --world container',
  'run --world process --workload register',
  'run --world namespace --runs 2',
  'test FILE',
  'test FILE --world process --runs 2',
  'test --connect 127.0.0.1:1 --kill true --runs 2',
  'replay store/latest --trust --world process',
  'zoo run half-is-enough --world container',
  'tolerance --world simulation,process',
  'compare --world process',
  'evidence --world process',
  'maelstrom test --bin node.ts',
  'image',
])('umpire %s is refused before it starts or stores anything', async (line) => {
  const out = line.replace(/\W/g, '_');
  const { exitCode, output } = await umpire(`${line} --out ${out}`);
  expect(output).toMatch(/^.*The \w+ world does not work on Windows/);
  expect(output).toMatch(ADVICE);
  expect(exitCode).toBe(5);
  expect(existsSync(join(folder, out))).toBe(false);
});

test('doctor gives the same advice for processes, namespaces and containers', async () => {
  const { exitCode, output } = await umpire('doctor');
  for (const name of ['signals', 'namespaces', 'docker']) {
    expect(new RegExp(`– ${name} .*Windows.*\n.*\n(.*)`).exec(output)?.[1]).toMatch(ADVICE);
  }
  expect(exitCode).toBe(0);
});
