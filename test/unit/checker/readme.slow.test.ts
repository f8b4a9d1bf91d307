/**
 * What the documents show is true: every TypeScript block about the checkers compiles under the project's own
 * rules, runs as it stands, and prints the block of text that follows it.
 */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { checkersIn } from '../../../src/harness/judge/judge.ts';
import { workloads } from '../../../workloads/index.ts';
import { complaintsAbout, runSnippet, snippetsOf } from '../../support/cli/snippets.ts';

const MAX_FIRST_LINES = 20;

const tutorial = snippetsOf('docs/guides/check-a-history.md', 'umpire/checker');
const reference = snippetsOf('docs/reference/checkers.md', 'umpire/checker');
const snippets = [...tutorial, ...reference];
let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'umpire-snippets-'));
});
afterAll(() => rmSync(folder, { recursive: true, force: true }));

describe('documents of the checkers', () => {
  test('show what there is to show, and the first example is short', () => {
    expect(tutorial).toHaveLength(2);
    expect(reference).toHaveLength(1);
    const lines = tutorial[0]?.code.split('\n').filter((line) => line.trim() !== '') ?? [];
    expect(lines.length).toBeLessThanOrEqual(MAX_FIRST_LINES);
  });

  test('name every checker of a run with its promise, in the order of the list', () => {
    const text = readFileSync('docs/reference/workloads.md', 'utf8');
    const table = text.slice(text.indexOf('| checker | property |')).split('\n\n')[0] ?? '';
    const rows = checkersIn(workloads.values()).map(
      ({ name, promise, needs = [] }) =>
        `| \`${name}\` | ${promise} | ${needs.map((need) => need.description).join(', ')} |`,
    );
    // An empty cell has one space.
    expect(table.split('\n').slice(2)).toEqual(rows.map((row) => row.replace('|  |', '| |')));
  });

  test.each(snippets)('$name runs and prints what is said', async ({ code, prints }) => {
    const printed = await runSnippet(code, folder);
    expect(printed).not.toBe('');
    if (prints !== undefined) expect(printed.trimEnd()).toBe(prints.trimEnd());
  });

  test('all of them compile', () => {
    expect(complaintsAbout(snippets, folder)).toBe('');
  });
});
