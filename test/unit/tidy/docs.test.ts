/** Everything that a page or a source points to exists. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { expect, test } from 'vitest';
import { root } from './imports.ts';

/** Other folders may hold the output of commands. */
const FOLDERS =
  '.ci .github bench docker docs examples experiments scripts spec src test workloads zoo';

const read = (path: string): string => readFileSync(join(root, path), 'utf8');
const exists = (path: string): boolean => existsSync(join(root, path));
const captures = (text: string, pattern: RegExp): string[] =>
  [...text.matchAll(pattern)].map((match) => match[1] ?? '');
const withoutBlocks = (text: string): string => text.replace(/^ *```[\s\S]*?^ *```/gm, '');

function filesIn(folder: string): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (entry.name === 'node_modules') return [];
    return entry.isDirectory() ? filesIn(path) : [path];
  });
}

const files = [...readdirSync(root), ...FOLDERS.split(' ').filter(exists).flatMap(filesIn)];
const pages = files.filter((path) => path.endsWith('.md'));

/** The anchors that GitHub gives a page. A repeated heading gets a number. */
function anchorsIn(text: string): Set<string> {
  const anchors = new Set<string>();
  for (const heading of captures(withoutBlocks(text), /^#+ (.*)$/gm)) {
    const slug = heading
      .toLowerCase()
      .replace(/\]\([^)]*\)|[^\p{L}\p{N}_ -]/gu, '')
      .replaceAll(' ', '-');
    let anchor = slug;
    for (let count = 1; anchors.has(anchor); count++) anchor = `${slug}-${count}`;
    anchors.add(anchor);
  }
  return new Set([...anchors, ...captures(text, /<a (?:id|name)="([^"]+)"/g)]);
}

const anchorsByPage = new Map(pages.map((page) => [page, anchorsIn(read(page))]));

/** The relative links of a page, as paths from the root, with their anchors. */
function linksIn(page: string, text: string): string[] {
  const prose = withoutBlocks(text).replace(/`[^`\n]*`/g, '');
  return captures(prose, /(?<!\\)\]\(([^)\s]+)[^)]*\)/g)
    .filter((link) => !/^[a-z]+:/.test(link))
    .map((link) => (link.startsWith('#') ? page + link : posix.join(posix.dirname(page), link)));
}

function brokenLinks(page: string, text: string): string[] {
  return linksIn(page, text).filter((link) => {
    const [path = '', anchor] = link.split('#');
    return (
      !exists(path) || (anchor !== undefined && anchorsByPage.get(path)?.has(anchor) === false)
    );
  });
}

/** A path with a placeholder, such as NAME or a star, is checked up to the folder before it. */
function missingPaths(text: string): string[] {
  return captures(withoutBlocks(text), /`([^`\n]+)`/g)
    .flatMap((code) => captures(code, /(?:^| )((?:src|test|spec|workloads)\/[^\s:#]*)/g))
    .filter((path) => !exists(path.replace(/[^/]*(?:\b(?!README)[A-Z]{2,}|[*…<{]).*/, '')));
}

function problems(paths: readonly string[], find: (path: string) => string[]): string[] {
  return paths.flatMap((path) => find(path).map((target) => `${path} → ${target}`));
}

test('relative links and their anchors resolve', () => {
  expect(pages).toContain('docs/internals/architecture.md');
  expect(problems(pages, (page) => brokenLinks(page, read(page)))).toEqual([]);
});

test('each page that a file names exists', () => {
  const texts = files.filter((path) => /(\.(md|[cm]?[jt]s|json|ya?ml|sh)|Dockerfile)$/.test(path));
  const missing = (path: string): string[] =>
    captures(read(path), /(?<![\w/])(docs\/[\w/-]+\.md)/g).filter((page) => !exists(page));
  expect(problems(texts, missing)).toEqual([]);
});

test('each path in backticks exists', () => {
  expect(problems(pages, (page) => missingPaths(read(page)))).toEqual([]);
});

test('the index links every page, and the API reference as one', () => {
  const pageOf = (link: string): string =>
    link.replace(/#.*/, '').replace(/^(docs\/reference\/api)\/.*/, '$1');
  const index = 'docs/README.md';
  const linked = new Set([index, ...linksIn(index, read(index)).map(pageOf)]);
  expect(pages.filter((page) => page.startsWith('docs/') && !linked.has(pageOf(page)))).toEqual([]);
});

test('the guide shows the whole test file of the full job, which fits on a page', () => {
  const file = read('examples/ensemble/umpire.ts');
  expect(read('docs/guides/test-a-replicated-system.md')).toContain(file);
  expect(file.trimEnd().split('\n').length).toBeLessThanOrEqual(60);
});

test('a wrong link, anchor or path is noticed', () => {
  const links = '[a](gone.md) [b](#gone) [c](#umpire) `[d](code)` [e](https://example.org)';
  expect(brokenLinks('README.md', links)).toEqual(['gone.md', 'README.md#gone']);
  expect([...anchorsIn('# A `b()`\n```sh\n# c\n```\n## A b')]).toEqual(['a-b', 'a-b-1']);
  const paths = '`tsx src/gone.ts` `src/base` `workloads/NAME/x.ts` `test/gone/NAME.ts`';
  expect(missingPaths(paths)).toEqual(['src/gone.ts', 'test/gone/NAME.ts']);
});
