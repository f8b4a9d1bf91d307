/** A program has the files and the user that it would have on a real node, and never those of this host. */
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { runUmpire } from '../../support/cli/command-line.ts';
import { runInSimulation, runReal } from '../../support/programs/fidelity.ts';
import { project, written } from '../../support/programs/written.ts';

const OPTIONS = 'test umpire.mjs --world simulation --seed 1 --nodes 1 --time-limit 5s'.split(' ');

const runCalm = (folder: string) => runUmpire(folder, [...OPTIONS, '--nemesis', 'none']);

test('whole files and whole trees are on the simulated disk', async () => {
  const file = written(`const fs = require('fs'), { promisify } = require('util');
    const callbacks = Object.fromEntries(['readFile', 'writeFile', 'appendFile', 'readdir'].map((name) => [name, promisify(fs[name])]));
    (async () => {
      fs.mkdirSync('a/b/c', { recursive: true });
      for (const { readFile, writeFile, appendFile, readdir } of [callbacks, fs.promises]) {
        await writeFile('a/b/f', '6869', { encoding: 'hex', mode: 0o600 });
        await appendFile('a/b/f', new Uint16Array([0x2121]));
        await writeFile('a/large', Buffer.alloc(1_200_000));
        console.log(await readFile('a/b/f', 'utf8'), fs.statSync('a/b/f').mode, (await readFile('a/large')).length);
        for (const failing of [() => writeFile('a/b/f', '', { flag: 'wx' }), () => readFile('none'), () => readFile('a')])
          await failing().catch(({ code, syscall }) => console.log(code, syscall));
        console.log(await readFile('new', { flag: 'a+' }), (await readdir('a', { recursive: true })).sort());
        const entries = await readdir('a', { recursive: true, withFileTypes: true });
        console.log(entries.map((one) => [one.parentPath, one.name, one.isFile()].join()).sort());
      }
    })();`);
  const real = runReal('', file);
  expect(real).toEqual({ code: 0, output: expect.stringContaining('hi!!') });
  expect(await runInSimulation('', file)).toEqual(real);
});

test('a test file reads its relative paths from the real working directory, and writes none', async () => {
  const reading = "import fs from 'node:fs'; fs.readFileSync('app.mjs');";
  const read = await runCalm(project('export const ping = () => 1;', undefined, reading));
  expect(read.exitCode, read.output).toBe(0);
  const writing = `import fs from 'node:fs';
    const operations = { ping: () => void fs.writeFileSync('app.mjs', '') };`;
  const folder = project('export const ping = () => 1;', undefined, writing);
  const { exitCode, output } = await runCalm(folder);
  expect([exitCode, output]).toEqual([5, expect.stringContaining('a write to')]);
  expect(readFileSync(join(folder, 'app.mjs'), 'utf8')).not.toBe('');
});

test.each([
  ['refusesRoot: true', '65534 EACCES'],
  ["user: 'root'", '0 written'],
])('a program with %s has the rights of that user', async (member, answer) => {
  const folder = project(
    `import fs from 'node:fs'; import http from 'node:http';
    fs.writeFileSync('a', '', { mode: 0o444 });
    const outcome = await fs.promises.writeFile('a', '').then(() => 'written', ({ code }) => code);
    http.createServer((_, response) => response.end(process.getuid() + ' ' + outcome)).listen(80);`,
    `name: 'user', ports: { http: 80 }, open: (node) => node,
    program: () => ({ command: ['node', import.meta.dirname + '/app.mjs'], ${member} })`,
    "const operations = { ping: async ({ host }) => (await fetch('http://' + host)).text() };",
  );
  const { exitCode, output } = await runCalm(folder);
  expect(exitCode, output).toBe(0);
  expect(readFileSync(join(folder, 'store/latest/history.ndjson'), 'utf8')).toContain(answer);
});

test('a pass says that it was without the addon', async () => {
  const folder = project(`import { createRequire } from 'node:module';
    try { createRequire(import.meta.url)('./addon.node') } catch {}
    export const ping = () => 1;`);
  writeFileSync(join(folder, 'addon.node'), '');
  const { exitCode, output } = await runCalm(folder);
  expect([exitCode, output]).toEqual([
    0,
    expect.stringMatching(/without its native.*addon\.node/s),
  ]);
});

test.each([
  ['addon.node', 5, /native addon.*simulatedModules/s],
  ['node_modules/bufferutil/addon.node', 1, /it holds/],
])('a failure after a caught error of %s has the exit code %i', async (addon, code, words) => {
  const folder =
    project(`import { createRequire } from 'node:module'; import { always } from 'umpire/assert';
    let isLoaded = true;
    try { createRequire(import.meta.url)('./${addon}') } catch { isLoaded = false }
    export const ping = () => (always(isLoaded, 'it holds'), 1);`);
  mkdirSync(dirname(join(folder, addon)), { recursive: true });
  writeFileSync(join(folder, addon), '');
  const { exitCode, output } = await runCalm(folder);
  expect([exitCode, output]).toEqual([code, expect.stringMatching(words)]);
});
