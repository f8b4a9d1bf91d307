import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import manifest from '../../../package.json' with { type: 'json' };
import { whyNotUsable } from '../../../src/build/optional-packages.ts';

const names = ['bullmq', 'dockerode', 'ioredis', 'testcontainers'] as const;

/** A module in a project with these packages. They export only their main file, which lies in a folder of its own. */
function projectWith(versions: Readonly<Record<string, string>>): string {
  const project = mkdtempSync(join(tmpdir(), 'umpire-optional-'));
  onTestFinished(() => rmSync(project, { recursive: true }));
  for (const [name, version] of Object.entries(versions)) {
    const folder = join(project, 'node_modules', name);
    mkdirSync(join(folder, 'lib'), { recursive: true });
    const exports = './lib/main.js';
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ name, version, exports }));
    writeFileSync(join(folder, 'lib/package.json'), '{ "type": "commonjs" }');
    writeFileSync(join(folder, exports), '');
  }
  return join(project, 'main.js');
}

test('npm accepts any version of each optional package, and those of the clone are usable', () => {
  expect(manifest.peerDependencies).toEqual(Object.fromEntries(names.map((name) => [name, '*'])));
  expect(whyNotUsable(names)).toBeUndefined();
});

test.each(names)('%s must be in the tested range', (name) => {
  const range = manifest.devDependencies[name];
  expect(range).toMatch(/^\^[1-9]\d*\.\d+\.\d+$/);
  const oldest = range.slice(1);
  const major = Number.parseInt(oldest, 10);
  const check = (version: string) => whyNotUsable([name], projectWith({ [name]: version }));
  for (const version of [oldest, `${major}.100.0`]) expect(check(version)).toBeUndefined();
  for (const version of [
    `${major - 1}.99.0`,
    `${major}.0.0`,
    `${major + 1}.0.0`,
    `${major}0.0.0`,
  ]) {
    expect(check(version)).toEqual({
      why: `${name} ${version} is installed, but Umpire needs ${oldest} or a later ${major}.x`,
      remedy: expect.stringMatching(`^npm install ${name}@${major} .*a folder of its own`),
    });
  }
});

test('all missing packages are named at once', () => {
  expect(whyNotUsable(['bullmq', 'ioredis'], projectWith({}))).toEqual({
    why: 'bullmq is not installed; ioredis is not installed',
    remedy: 'npm install bullmq@6 ioredis@6',
  });
});
