/** A clone runs from kept bundles, and never from one of older sources. */
import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { afterAll, expect, test } from 'vitest';
import { applyPatches } from '../../src/build/bundle.ts';
import { projectRoot } from '../../src/build/installation.ts';
import { BUNDLED_SOURCES } from '../../src/build/kept-bundles.ts';
import { cloneBuildOptions } from '../../src/build/modules.ts';
import { patchesOf, zooEntries } from '../../src/systems/zookeeper/zoo.ts';

const clone = mkdtempSync(join(tmpdir(), 'umpire-clone-'));
afterAll(() => rmSync(clone, { recursive: true, force: true }));

test('a second start makes no bundle, and an edited source runs at once', () => {
  for (const path of [...BUNDLED_SOURCES, 'zoo'])
    cpSync(join(projectRoot, path), join(clone, path), { recursive: true });
  mkdirSync(join(clone, 'node_modules'));
  for (const name of readdirSync(join(projectRoot, 'node_modules')))
    if (name !== '.cache')
      symlinkSync(join(projectRoot, 'node_modules', name), join(clone, 'node_modules', name));
  const run = () => {
    const line =
      'tools/scripts/start.js run --workload lock --nemesis none --time-limit 1s --seed 1';
    const { status, stdout, stderr } = spawnSync(process.execPath, line.split(' '), { cwd: clone });
    const bundles = readdirSync(join(clone, 'node_modules/.cache/umpire'));
    return { status, output: `${stdout}${stderr}`, bundles };
  };
  const first = run();
  expect(first, first.output).toMatchObject({ status: 0, bundles: { length: 2 } });
  expect(run()).toMatchObject({ status: 0, bundles: first.bundles });

  // The workers run the first of these files, and the command line runs the second.
  const word = { file: 'src/jobs/summary/summary.ts', find: 'VIOLATION', replacement: 'EDITED' };
  for (const patch of [...patchesOf(zooEntries(['lock-ignores-predecessor'])), word]) {
    const file = join(clone, patch.file);
    writeFileSync(file, applyPatches(readFileSync(file, 'utf8'), [patch]));
  }
  expect(run()).toMatchObject({ status: 1, output: expect.stringContaining('EDITED') });

  appendFileSync(join(clone, 'src/report/browser/style.css'), '.edited { color: red }');
  spawnSync(process.execPath, ['tools/scripts/start.js', 'report', 'store/latest'], { cwd: clone });
  expect(readFileSync(join(clone, 'store/latest/report.html'), 'utf8')).toContain('.edited{');
});

test('a clone starts although its cache of bundles is full', ({ skip }) => {
  const cache = join(projectRoot, 'node_modules/.cache/umpire');
  mkdirSync(cache, { recursive: true });
  // Only this command sees the mount.
  const inMount = (line) =>
    spawnSync(
      'unshare',
      [
        '-rm',
        'sh',
        '-c',
        `mount -t tmpfs -o size=4k none "$1" && ${line}`,
        process.execPath,
        cache,
      ],
      { cwd: projectRoot, encoding: 'utf8' },
    );
  skip(inMount('true').status !== 0, 'it needs unshare -rm');
  const { status, stdout, stderr } = inMount('"$0" tools/scripts/start.js --version');
  expect({ status, stdout }, stderr).toEqual({
    status: 0,
    stdout: expect.stringMatching(/\d\.\d/),
  });
});

test('the name of a kept bundle depends on every file in it', async () => {
  const { metafile } = await build({ ...cloneBuildOptions(clone), write: false, metafile: true });
  const isHashed = (file) =>
    file.includes('node_modules/') ||
    (/\.([cm]?[jt]s|json)$/.test(file) && BUNDLED_SOURCES.some((path) => file.startsWith(path)));
  expect(Object.keys(metafile.inputs).filter((file) => !isHashed(file))).toEqual([]);
});
