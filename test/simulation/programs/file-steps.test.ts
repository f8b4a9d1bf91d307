/** Other work and faults fall between the system calls of an asynchronous function of `fs`. */
import { expect, test } from 'vitest';
import { simulate } from '../../../src/harness/world/programs/simulate.ts';
import { outputOf, written } from '../../support/programs/written.ts';

const HEAD = `import fs from 'fs'; import { promisify } from 'util'; const { promises } = fs;
  const text = (name) => fs.readFileSync(name, 'utf8');`;

test.each([
  ["promises.writeFile('a', 'xxx'), promises.writeFile('a', 'y')", "text('a') === 'yxx'"],
  ["promisify(fs.readFile)('a', 'utf8'), promisify(fs.writeFile)('a', 'x')", "first === ''"],
  ["promises.readFile('a', 'utf8'), promises.copyFile('d/b', 'a')", "first === ''"],
  ["promises.stat('d/n'), promises.appendFile('d/n', 'x')", 'first?.size === 0'],
  [
    "promises.readFile('a').then(() => fs.readdirSync('d')), promises.rm('d', { recursive: true })",
    'first?.length === 0',
  ],
  [
    "promises.readFile('a').then(() => fs.readdirSync('d/e')), promises.mkdir('d/e/f', { recursive: true })",
    'first?.length === 0',
  ],
])('%s can end with %s', async (calls, condition) => {
  const source = `${HEAD}
    for (let round = 0; round < 200; round++) {
      fs.rmSync('d', { recursive: true, force: true });
      fs.mkdirSync('d');
      for (const name of ['a', 'd/b']) fs.writeFileSync(name, 'old');
      const [{ value: first }] = await Promise.allSettled([${calls}]);
      if (${condition}) { console.log('seen'); break; }
    }`;
  expect(await outputOf(written(source, 'app.mjs'))).toEqual(['seen']);
});

test('a pause and a kill can fall inside the write of a handle', async () => {
  const file = written(
    `${HEAD} console.log(fs.statSync('a').size);
    await (await promises.open('a', 'w')).writeFile(Buffer.alloc(2 ** 22));`,
    'app.mjs',
  );
  const [run] = await simulate({}, async (sim) => {
    const app = sim.spawn(file, [], { files: { a: '' } });
    await sim.sleep(1);
    app.pause();
    await app.kill();
    app.start();
    await sim.sleep(1);
    return Number(app.output[1]);
  });
  expect(run?.value).toBeGreaterThan(0);
  expect(run?.value).toBeLessThan(2 ** 22);
});

test.each([
  'promises.unlink(import.meta.filename)',
  'fs.writeFile(import.meta.filename, "", () => {})',
  'fs.createWriteStream(import.meta.filename)',
])('the refusal of %s names its line', async (code) => {
  const file = written(`${HEAD}\n${code}`, 'app.mjs');
  await expect(outputOf(file)).rejects.toThrow(`at ${file}:3.`);
});
