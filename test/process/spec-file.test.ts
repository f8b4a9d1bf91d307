/** `umpire spec FILE`. The manual checks a model in TypeScript that passes. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { runUmpire } from '../support/cli/command-line.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-spec-'));
afterAll(() => rmSync(folder, { recursive: true }));

const modelOf = (name: string, next: string, more = ''): string =>
  `export const ${name} = { name: '${name}', about: 'It counts.', scope: { most: 3 }, runs: { everyday: [{}] },
    define: ({ most }) => ({ init: { n: 0 }, actions: { up: { next: (s) => ${next} } }, ${more} }) };\n`;
const two = `import { except, impossible } from 'umpire/spec';
  ${modelOf('a', 's')}${modelOf('b', "s.n < most ? except(s, { n: s.n + 1 }) : impossible('over ' + most)")}`;

test.for<[string, string, number, string]>([
  ['two.mjs b --scope most=1', two, 1, 'over 1'],
  ['two.mjs --simulate', modelOf('a', 's') + modelOf('b', 's'), 64, 'two.mjs a --simulate'],
  ['endless.mjs --max-states 5', modelOf('a', '({ n: (s.n + 1) % 9000 })'), 2, 'unknown'],
  ['none.mjs', 'export const x = 1;', 64, 'none.mjs exports no model'],
  ['typo.mjs', modelOf('a', 's', 'invariants: {}'), 5, 'unknown name `invariants`'],
  ['outer.mjs', modelOf('a', 's').replace('runs', 'always: {}, runs'), 5, 'unknown name `always`'],
  ['run.mjs', modelOf('a', 's').replace('[{}]', '[{ most: 9 }]'), 5, 'unknown name `most`'],
  ['same.mjs', modelOf('a', '(s.n = 1, s)'), 5, 'up changes its state in place'],
])('umpire spec %s', async ([line, text, exitCode, said]) => {
  const words = line.split(' ');
  writeFileSync(join(folder, words[0] as string), text);
  expect(await runUmpire(folder, ['spec', ...words])).toEqual({
    exitCode,
    output: expect.stringContaining(said),
  });
});
