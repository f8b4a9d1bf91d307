import { expect, test } from 'vitest';
import { readSources, resolveImport } from './imports.ts';

test('only entry points import deprecated forms, and no source imports an entry point', () => {
  const imports = readSources(['src', 'workloads', 'experiments', 'spec', 'tools']).flatMap(
    (file) =>
      file.imports.map((specifier) => `${file.path} → ${resolveImport(file.path, specifier)}`),
  );
  const ofDeprecated = imports.filter((line) => line.includes('→ src/deprecated/'));
  expect(ofDeprecated).not.toEqual([]);
  expect(ofDeprecated.filter((line) => !/^src\/(entry|deprecated)\//.test(line))).toEqual([]);
  const inner = imports.filter((line) => !line.startsWith('src/index.ts '));
  expect(inner.filter((line) => /→ (src\/entry\/|umpire\b)/.test(line))).toEqual([]);
});
