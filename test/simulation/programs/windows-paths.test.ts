/** On Windows a simulated program builds its paths with `path.win32`. Here `process.platform` pretends to be Windows. */

import { beforeEach, expect, test, vi } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { outputOf, written } from '../../support/programs/written.ts';

beforeEach(() => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('win32');
});

const run = async (source: string): Promise<string | undefined> => {
  const head = "const fs = require('fs'); const path = require('path').win32;";
  return (await outputOf(written(head + source)))[0];
};

test.each([
  "path.join('data', 'logs', 'old')",
  "path.resolve('data', 'logs', 'old')",
  "path.join(process.cwd(), 'tmp', '..', 'data', 'logs', 'old')",
])('%s is a folder on the simulated disk', async (folder) => {
  const output = await run(`
    fs.mkdirSync(${folder}, { recursive: true });
    fs.writeFileSync(path.join(${folder}, 'log'), 'text');
    console.log(fs.readFileSync('data/logs/old/log', 'utf8'), fs.readdirSync('.').join());
    fs.rmSync(path.dirname(${folder}), { recursive: true });
    console.log(fs.readdirSync('data').length);`);
  expect(output).toBe('text data,tmp\n0');
});

test('a file URL and the target of a link may name the simulated disk', async () => {
  const output = await run(`
    fs.writeFileSync(new URL('file:///simulated/data/a%20b'), 'text');
    fs.symlinkSync(path.join('data', 'a b'), 'link');
    console.log(fs.readFileSync('link', 'utf8'));`);
  expect(output).toBe('text');
});

test.each([
  ["path.join('Q:', 'app', 'lib', '..', 'page.html')", 'Q:/app/page.html'],
  ["path.toNamespacedPath('Q:/app/page.html')", 'Q:/app/page.html'],
])('%s is a real file', async (file, real) => {
  await expect(run(`fs.writeFileSync(${file}, '');`)).rejects.toThrow(
    `a write to ${real}, a real file outside`,
  );
});

test('a program sees Linux, so it flushes directories as the simulated disk demands', async () => {
  const source = "const os = require('os'); console.log(process.platform, os.platform());";
  expect(await run(source)).toBe('linux linux');
});

test.each([
  "fs.writeSync(fs.openSync('a', 'as'), 'x')",
  "fs.appendFileSync('a', 'x', { flag: 'as+' })",
  "fs.promises.writeFile('a', 'x', { flag: 'rs+' })",
  "fs.createWriteStream('a', { flags: 'as' }).write('x')",
])('%s is durable', async (code) => {
  const file = written(
    `const fs = require('fs'); console.log(fs.readFileSync('a', 'utf8')); ${code}`,
  );
  await simulate({ runs: 6 }, async (sim) => {
    const app = sim.spawn(file, [], { files: { a: '' } });
    await sim.sleep(50);
    await app.losePower();
    app.start();
    await sim.sleep(50);
    expect(app.output).toEqual(['', 'x']);
  });
});
