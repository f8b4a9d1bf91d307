/** What docs/zookeeper/client.md shows compiles, runs, and prints what it says. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { complaintsAbout, runSnippet, snippetsOf } from '../../../support/cli/snippets.ts';

const snippets = snippetsOf('docs/zookeeper/client.md', 'umpire/discovery');
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'umpire-snippets-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

test('all examples compile', () => {
  expect(snippets).toHaveLength(1);
  expect(complaintsAbout(snippets, folder)).toBe('');
});

test.each(snippets)('$name prints what is said', async ({ code, prints }) => {
  expect(await runSnippet(code, folder)).toBe(prints);
});
