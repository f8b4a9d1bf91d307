/** The programs of a test reach only the addresses that it names, and change no file of the project. */
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runDecided } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';

const SUPPORT = join(import.meta.dirname, '../support/isolation');
const WITH_MOCKS = ['unshare', '-Urnm', process.execPath, join(SUPPORT, 'with-mocks.mjs')];
const QUICK = '--nodes 1 --nemesis none --time-limit 200ms --seed 1 --shrink-budget 0'.split(' ');
const BLOCKED = /blocked connections to 127.0.0.1:9002, 192.0.2.7:9002, live.bank.example\./;

const server = (who) => `import { createServer } from 'node:http';
import { intrude } from './intruder.mjs';
${who ? `await intrude('${who}');` : ''}
createServer((_, response) => response.end()).listen(process.env.PORT, '0.0.0.0');`;
const FILES = {
  'dev.db': 'mine',
  '.env': 'KEY=real',
  'node.mjs': server('node'),
  'quiet.mjs': server(),
  'service.mjs': server('service'),
  'client.mjs': `import { createInterface } from 'node:readline';
    await (await import('./intruder.mjs')).intrude('client');
    for await (const _ of createInterface(process.stdin)) console.log('{"type":"ok"}');`,
  'migrate.mjs': "await (await import('./intruder.mjs')).intrude('command');",
};
const REQUESTS = "requests: { touch: { method: 'POST', path: '/' } }";

async function run(
  world,
  members,
  { operations = REQUESTS, canIsolate = true, prepare = ':' } = {},
) {
  const outer = scratchFolder();
  const folder = join(outer, 'project');
  mkdirSync(folder);
  symlinkSync(join(import.meta.dirname, '../../node_modules'), join(folder, 'node_modules'));
  copyFileSync(join(SUPPORT, 'intruder.mjs'), join(folder, 'intruder.mjs'));
  const file = `import { execFileSync } from 'node:child_process';
    import { checkStats } from 'umpire/checker';
    import { defineSystem, defineWorkload } from 'umpire/harness';
    import { postgres, service } from 'umpire/services';
    import { intrude } from './intruder.mjs';
    const allowedAddresses = ['localhost:9001', 'sandbox.bank.example:9001'];
    const system = defineSystem({ allowedAddresses, ${members} });
    export const workload = defineWorkload(system, { name: 'intrude', pauseMs: 50, check: checkStats, ${operations} });`;
  for (const [name, text] of Object.entries({ ...FILES, 'umpire.mjs': file }))
    writeFileSync(join(folder, name), text);
  if (!canIsolate)
    writeFileSync(join(outer, 'unshare'), 'echo denied >&2; exit 1', { mode: 0o755 });
  const environment = { SOCKET: join(outer, 'database.sock'), UMPIRE_NAMED_VARIABLES: 'SOCKET' };
  const preparing = ['sh', '-ec', `${prepare}; exec "$@"`, 'sh'];
  const wrapper = [...WITH_MOCKS, ...preparing, 'env', `PATH=${outer}:${process.env.PATH}`];
  const argv = ['test', 'umpire.mjs', '--world', world, ...QUICK];
  const { exitCode, output } = await runDecided(folder, argv, environment, wrapper);
  expect(exitCode, output).toBe(0);
  expect(readFileSync(join(folder, 'dev.db'), 'utf8')).toBe('mine');
  return { output, reached: /reached: \[(.*)\]/.exec(output)?.[1]?.split(' ') };
}

const allowedFor = (...programs) =>
  programs.flatMap((who) => [`${who}:allowed-loopback`, `${who}:allowed-name`]);

test('nodes, services and client programs in the process world', async () => {
  const members = `command: 'node node.mjs', client: { command: ['node', 'client.mjs'] }, uses: {
    bank: service({ program: ({ port }) => ({ command: ['node', 'service.mjs'], cwd: import.meta.dirname, environment: { PORT: String(port) } }) }),
  }`;
  const operations = "draw: () => ({ f: 'touch' })";
  const { output, reached } = await run('process', members, { operations });
  expect(reached).toEqual(allowedFor('client', 'node', 'service'));
  expect(output).toMatch(BLOCKED);
}, 120_000);

test('nodes in the namespace world', async () => {
  const { output, reached } = await run('namespace', "command: 'node node.mjs'");
  expect(reached).toEqual(allowedFor('node'));
  expect(output).toMatch(BLOCKED);
}, 120_000);

test('a read-only mount in the project is visible, and the project is not copied for it', async () => {
  const prepare =
    'mkdir vendor; mount -t tmpfs none vendor; touch vendor/a; mount -o remount,ro vendor';
  // In a copy, Umpire would replace the path in a variable, so the variable lacks its first slash.
  const command = 'test -e vendor/a && test "$(pwd -P)" = "/$ORIGINAL" && exec node node.mjs';
  const members = `command: '${command}', environment: { ORIGINAL: import.meta.dirname.slice(1) }`;
  const { reached } = await run('process', members, { prepare });
  expect(reached).toEqual(allowedFor('node'));
}, 120_000);

test.for([
  ['command', `'node migrate.mjs && psql -c "CREATE TABLE pets ()"'`],
  [
    'function',
    "async ({ url }) => { await intrude('function'); execFileSync('psql', [url, '-c', 'CREATE TABLE pets ()']); }",
  ],
])('a %s that migrates before a simulation', { timeout: 120_000 }, async ([who, migrate]) => {
  const members = `command: 'node quiet.mjs', uses: { db: postgres({ migrate: ${migrate} }) }`;
  const { output, reached } = await run('simulation', members);
  expect(reached).toEqual(allowedFor(who));
  expect(output).toMatch(BLOCKED);
});

test('without namespaces, the copy has no .env file, and the verdict names the open network', async () => {
  const { output, reached } = await run('process', "command: 'node node.mjs'", {
    canIsolate: false,
  });
  expect(reached).toContain('node-without-env:loopback');
  expect(output).toMatch(/the network was open.*denied/);
}, 120_000);
