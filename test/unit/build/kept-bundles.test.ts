import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { BUNDLED_SOURCES, keptBundle } from '../../../src/build/kept-bundles.ts';

/** A project whose bundle is a copy of its one source. */
function project() {
  const root = mkdtempSync(join(tmpdir(), 'umpire-kept-'));
  onTestFinished(() => rmSync(root, { recursive: true, force: true }));
  for (const path of BUNDLED_SOURCES) {
    if (path.endsWith('/')) mkdirSync(join(root, path));
    else writeFileSync(join(root, path), '{}');
  }
  const source = join(root, 'src/main.ts');
  writeFileSync(source, 'one');
  const library = join(root, 'node_modules/@a/b/lib/index.js');
  mkdirSync(dirname(library), { recursive: true });
  writeFileSync(library, '');
  const made = [];
  const keep = (recipe, meanwhile: () => unknown = () => {}) =>
    keptBundle(
      recipe,
      async (path) => {
        made.push(recipe);
        await meanwhile();
        writeFileSync(path, `${readFileSync(source)}${readFileSync(library)}`);
        return ['src/main.ts', 'node_modules/@a/b/lib/index.js'];
      },
      root,
    );
  return { root, source, library, made, keep };
}

test('a bundle is made once for each recipe', async () => {
  const { made, keep } = project();
  const [first, again, other] = [await keep('a'), await keep('a'), await keep('b')];
  expect(made).toEqual(['a', 'b']);
  expect(again).toBe(first);
  expect(other).not.toBe(first);
});

test('an edit that keeps the size and the time of a source gives a new bundle', async () => {
  const { source, keep } = project();
  await keep('a');
  const { atime, mtime } = statSync(source);
  writeFileSync(source, 'two');
  utimesSync(source, atime, mtime);
  expect(readFileSync(await keep('a'), 'utf8')).toBe('two');
});

test('an edit during the bundling is not kept under the name of the old sources', async () => {
  const { source, keep } = project();
  expect(await keep('a', () => writeFileSync(source, 'two'))).toBeUndefined();
  writeFileSync(source, 'one');
  const path = await keep('a');
  expect(readFileSync(path, 'utf8')).toBe('one');
  expect(readdirSync(dirname(path))).toHaveLength(1);
});

test('another library gives a new bundle, although the lock file is the same', async () => {
  const { library, keep } = project();
  await keep('a');
  writeFileSync(library, ' more');
  const second = await keep('a');
  expect(readFileSync(second, 'utf8')).toBe('one more');
  writeFileSync(join(library, '../../package.json'), '{ "main": "other.js" }');
  expect(await keep('a')).not.toBe(second);
});

test('a bundle is not kept if a library is installed during the bundling', async () => {
  const { library, keep } = project();
  const install = async () => {
    await setTimeout(30);
    writeFileSync(library, ' more');
  };
  expect(await keep('a', install)).toBeUndefined();
});

test('old bundles are removed, except folders that a process may still load from', async () => {
  const { root, keep } = project();
  const aged = (path, minutes) => {
    const time = new Date(Date.now() - minutes * 60_000);
    utimesSync(path, time, time);
    return path;
  };
  const folder = (recipe) => keptBundle(recipe, async (path) => mkdirSync(path) ?? [], root);
  const old = [aged(await folder('ended'), 60), aged(await folder('in use'), 5)];
  old.push(aged(await keep('unused'), 5), aged(await keep('used again'), 5));
  await keep('used again');
  for (let recipe = 0; recipe < 15; recipe++) await keep(recipe);
  expect(old.map(existsSync)).toEqual([false, true, false, true]);
});

test('nothing is kept where no file can be written, and an error of the bundler is passed on', async () => {
  const { root, keep } = project();
  const fail = () => {
    throw new Error('a syntax error');
  };
  await expect(keep('a', fail)).rejects.toThrow('a syntax error');
  rmSync(join(root, 'node_modules'), { recursive: true });
  writeFileSync(join(root, 'node_modules'), '');
  expect(await keep('a')).toBeUndefined();
});
