/** `umpire init` and `umpire test` as a newcomer uses them: in a folder that has nothing of this project. */
import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { type Finished, runDecided, runUmpire } from '../support/cli/command-line.ts';

const EXAMPLE = join(import.meta.dirname, '../../examples/key-value-store');
const folder = mkdtempSync(join(tmpdir(), 'umpire-test-command-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const umpire = (...argv: readonly string[]): Promise<Finished> => runUmpire(folder, argv);

/** Runs again where the host was too busy for a verdict. */
const decided = (...argv: readonly string[]): Promise<Finished> => runDecided(folder, argv);

const short = ['--world', 'process', '--seed', '5eed', '--time-limit', '3s'];

test('init writes a file to start from, and never replaces one', async () => {
  const written = await umpire('init');
  expect(written.output).toContain('test umpire.ts');
  const again = await umpire('init');
  expect(again).toMatchObject({ exitCode: 64 });
  expect(again.output).toContain('umpire.ts exists already');
});

test('its test passes', async () => {
  const sound = await decided('test', ...short);
  expect(sound.output).toContain('PASS');
  expect(sound.exitCode).toBe(0);
  const replayed = await decided('replay', 'store/latest');
  expect(replayed.output).toMatch(/0 of 1 violated\.$/m);
});

const mistakes: Readonly<Record<string, readonly [string, string]>> = {
  'no workload': ['export const system = 1;', 'exports no workload.'],
  'text that is not TypeScript': ['export const = 1;', 'cannot be loaded.'],
  'an import that does not exist': ["import './no-such-file.ts';", 'no-such-file.ts'],
  'a name that the package does not export': [
    "\nimport { registerModl } from 'umpire/checker';\nexport const workload = registerModl;",
    'not-export.ts:2',
  ],
  'a system that cannot be opened': [
    "import { defineSystem } from 'umpire/harness';\n" +
      "export const system = defineSystem({ name: 'kv', ports: {}, program: () => ({}) });",
    'the system kv has no `open` (/',
  ],
  'a system without a name': [
    "import { defineSystem } from 'umpire/harness';\n" +
      'export const system = defineSystem({ ports: { http: 80 }, program: () => ({}) });',
    'the system has no `name` (/',
  ],
  'a workload without a check': [
    "import { defineSystem, defineWorkload } from 'umpire/harness';\n" +
      "const system = defineSystem({ module: './app.mjs' });\n" +
      "export const workload = defineWorkload(system, { name: 'set', draw: () => {} });",
    'the workload set has no `check` (/',
  ],
  'a workload without a system': [
    "import { defineWorkload } from 'umpire/harness';\n" +
      "export const workload = defineWorkload({ name: 'set', draw: () => {}, check() {} });",
    'the first argument of defineWorkload must be a system of defineSystem',
  ],
  'a workload that throws': ['const text: string = null!;\ntext.trim();', 'that-throws.ts:2'],
};

test.each(Object.keys(mistakes))('names the mistake in a file with %s', async (name) => {
  const [text, sentence] = mistakes[name] as (typeof mistakes)[string];
  const path = `mistake-in-${name.replaceAll(' ', '-')}.ts`;
  writeFileSync(join(folder, path), text);
  const { exitCode, output } = await umpire('test', path, ...short);
  expect(output).toContain(sentence);
  expect(output).toContain(path);
  expect(exitCode).toBe(64);
});

test('a run that would be too long is refused as a mistake of the command line', async () => {
  const file = join(EXAMPLE, 'umpire.ts');
  const { exitCode, output } = await umpire('test', file, '--time-limit', '24h');
  expect([exitCode, output]).toEqual([64, expect.stringContaining('too many operations')]);
});

test('an error that a client library throws into the event loop does not end the run', async () => {
  const text = readFileSync(join(EXAMPLE, 'umpire.ts'));
  const open = `open: (node) => {
    setTimeout(() => { throw new Error('socket closed'); }, 100);
    return node;
  },`;
  cpSync(join(EXAMPLE, 'kv-server.mjs'), join(folder, 'kv-server.mjs'));
  writeFileSync(join(folder, 'loud.ts'), String(text).replace('open: (node) => node,', open));
  const { exitCode, output } = await decided('test', 'loud.ts', '--nemesis', 'none', ...short);
  expect(output).toContain("the client does not handle an error, for example by client.on('error'");
  expect(output).toContain('socket closed');
  expect(exitCode).toBe(5);
});

test('a running cluster needs a workload that removes earlier data', async () => {
  const { output, exitCode } = await umpire(
    'test',
    join(EXAMPLE, 'umpire.ts'),
    '--connect',
    '127.0.0.1:1',
  );
  expect(output).toContain('has no setup');
  expect(exitCode).toBe(5);
  const apart = await umpire('test', 'umpire.ts', '--kill', 'true');
  expect(apart.output).toContain('--kill needs --connect');
  expect(apart.exitCode).toBe(64);
});

test('the test that init writes for a package runs, and does not pass', async () => {
  const project = mkdtempSync(join(folder, 'package-'));
  const manifest = { scripts: { start: 'node server.cjs' } };
  writeFileSync(join(project, 'package.json'), JSON.stringify(manifest));
  writeFileSync(
    join(project, 'server.cjs'),
    `require('node:http').createServer((_, reply) => reply.writeHead(404).end()).listen(process.env.PORT, process.env.HOST);`,
  );
  expect((await runUmpire(project, ['init'])).output).toContain('run `node server.cjs`');
  const options = '--world simulation --nodes 1 --nemesis none --time-limit 1s'.split(' ');
  const { output, exitCode } = await runUmpire(project, ['test', ...options]);
  expect(output).toMatch(/NOT EXERCISED.*checks no data yet/);
  expect(exitCode).toBe(3);
});
