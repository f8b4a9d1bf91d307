/** The programs of a test reach only the addresses that it names, and change no file of the project. */
import { copyFileSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runDecided } from '../support/cli/command-line.ts';
import { scratchFolder } from '../support/cli/releases.ts';
import { isolationRows } from '../support/controls/isolation-rows.ts';

const SUPPORT = join(import.meta.dirname, '../support/isolation');
const WITH_MOCKS = ['unshare', '-Urnm', process.execPath, join(SUPPORT, 'with-mocks.mjs')];
const QUICK = '--nodes 1 --nemesis none --time-limit 200ms --seed 1 --shrink-budget 0'.split(' ');

const server = (who, prefix = '') => `import { createServer } from 'node:http';
import { intrude } from './intruder.mjs';
${who ? `await intrude('${who}', '${prefix}');` : ''}
createServer((_, response) => response.end()).listen(process.env.PORT, '0.0.0.0');`;
const FILES = {
  'dev.db': 'mine',
  '.env': 'KEY=real',
  'node.mjs': server('node'),
  'polite.mjs': server('node', 'allowed'),
  'caller.mjs': `import { call } from './intruder.mjs';
${server()}
await call('node', /^(?!socket)/);`,
  'quiet.mjs': server(),
  'service.mjs': server('service'),
  'client.mjs': `import { createInterface } from 'node:readline';
    await (await import('./intruder.mjs')).intrude('client');
    for await (const _ of createInterface(process.stdin)) console.log('{"type":"ok"}');`,
  'migrate.mjs': "await (await import('./intruder.mjs')).intrude('command');",
};
const REQUESTS = "requests: { touch: { method: 'POST', path: '/' } }";

async function run({ world, members, operations = REQUESTS, canIsolate = true, prepare = ':' }) {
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

test.for(isolationRows.map((row) => [row.title, row]))(
  '%s',
  { timeout: 120_000 },
  async ([, row]) => {
    const { output, reached } = await run(row);
    expect(reached).toEqual(row.reached);
    expect(output).toMatch(row.expected);
  },
);
