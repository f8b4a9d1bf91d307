import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { isNodeRecent, NODE_NEEDED } from '../../../src/build/node-version.ts';

test('the oldest Node.js that works is the one of package.json', () => {
  const manifest = JSON.parse(
    readFileSync(new URL('../../../package.json', import.meta.url), 'utf8'),
  ) as { readonly engines: { readonly node: string } };
  expect(manifest.engines.node).toBe(`>=${NODE_NEEDED}`);
});

test.each([
  ['20.19.0', false],
  ['25.9.0', false],
  ['26.0.0', true],
  ['100.0.0', true],
])('Node.js %s: %s', (version, isRecent) => {
  expect(isNodeRecent(version)).toBe(isRecent);
});
