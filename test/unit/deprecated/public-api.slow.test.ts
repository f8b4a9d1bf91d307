import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { addToList, compareWithList, LIST } from '../../../scripts/public-api/list.ts';
import { findNames } from '../../../scripts/public-api/names.ts';
import { projectRoot } from '../../../src/build/installation.ts';

test('the public names are those of their list', async () => {
  const { gone, unlisted } = compareWithList(projectRoot, await findNames());
  expect(gone, 'keep these names as deprecated forms: see CONTRIBUTING.md').toEqual([]);
  expect(unlisted, 'add these names with: npm run public-api').toEqual([]);
});

test('adding names does not remove one that is gone', () => {
  const root = mkdtempSync(join(tmpdir(), 'umpire-names-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeFileSync(join(root, LIST), 'script kept\nscript old\n');
  const names = ['script kept', 'script new'];
  expect(compareWithList(root, names)).toEqual({ gone: ['script old'], unlisted: ['script new'] });
  addToList(root, names);
  expect(readFileSync(join(root, LIST), 'utf8')).toBe('script kept\nscript new\nscript old\n');
  expect(compareWithList(root, names)).toEqual({ gone: ['script old'], unlisted: [] });
});
