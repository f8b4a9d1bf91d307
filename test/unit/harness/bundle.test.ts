import { readFileSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { transform } from 'esbuild';
import { expect, test } from 'vitest';
import { bundleServer, withConstants } from '../../../src/harness/bundle.ts';

test('a bundle declares with const what is never assigned again', async () => {
  const bundled = [
    'var limit = 7;',
    'var count = 0;',
    'var Table = class {',
    '  size = limit;',
    '};',
    'var later;',
    'var twice = 1;',
    'var twice = 2;',
    'function next() {',
    '  var own = 1;',
    '  later = new Table();',
    '  return (count += own);',
    '}',
    'export { next };',
  ];
  const expected = bundled.with(0, 'const limit=7;').with(2, 'const Table=class {');
  expect((await withConstants(bundled.join('\n'))).split('\n')).toEqual(expected);
});

test('the functions of the server are not at the top of its module', async () => {
  const file = await bundleServer();
  const text = readFileSync(file, 'utf8');
  rmSync(dirname(file), { recursive: true });
  expect(text).toContain('\nfunction intAt(');
  // A module can export only what it declares at its top.
  const exporting = transform(`${text}\nexport { intAt };`, { logLevel: 'silent' });
  await expect(exporting.then(() => 'exported')).rejects.toThrow('"intAt" is not declared');
});
