/** ES modules mean in the simulation what they mean on real Node. */
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { runInSimulation, runReal } from '../../support/programs/fidelity.ts';
import { outputOf, written } from '../../support/programs/written.ts';

/** The sources of a.mjs, b.mjs and so on. The first is imported. */
const graphs = {
  'several declarations': [
    'import * as b from B; log({ ...b })',
    'export const x = 1, { y, z: [w] } = { y: 2, z: [3] }',
  ],
  'every kind of assignment': [
    'import { x, steps } from B; for (const step of steps) log(step(), x)',
    'let x; export { x }; export const steps = [() => ({ x } = { x: 1 }), () => [x] = [2], () => x++, () => { for (x of [4]); }]',
  ],
  'constants and imports stay constant': [
    'import { x, set } from B; for (const f of [set, () => x++, () => ({ x } = {})]) try { f() } catch (e) { log(e.name) }',
    'export const x = 1, set = () => { x = 2 }',
  ],
  'uses of an import': [
    'import { f, C } from B; import * as b from B; f: log(f(), f``, { f }, new C, new b.C().n, ((f) => f)(1), eval("f"))\nf()',
    'export function f() { return this } export class C { n = 1 }',
  ],
  'defaults without a name': [
    'import b from B; import c from C; import d from D; log(b.name, c.name, d.name)',
    'export default async function* () {}',
    'export default class {}\n(1)',
    'export /* default */ default (() => {});',
  ],
  'hoisting in a cycle': [
    'import B; export default function () { return 1 } export var v = 1; export let l',
    'import f, { v, l } from A; log(f(), v); l',
  ],
  'stars and quoted names': [
    'import * as b from B; log(Object.keys(b), b.c.x)',
    "export * from C; export * from D; export * as c from C; export { x as 'a b' } from D",
    'export const x = 1, y = 2; export default 3',
    "export const x = 4; export { y } from C; export * from 'node:querystring'",
  ],
  'a missing export': ['import { y } from B', 'log(1); export const x = 1'],
  'the order with top-level await': [
    'import B; import C; log(4)',
    'log(1); await 0; log(3)',
    'log(2)',
  ],
  'a query and a hidden import': [
    "import B; await new Function('m', 'return import(m)')('./b.mjs?2')",
    'log(this)',
  ],
};

test.each(Object.entries(graphs))('%s', async (_, sources) => {
  const main = written(
    "globalThis.log = console.log; import('./a.mjs').catch((error) => log(error.name))",
  );
  for (const [index, source] of sources.entries()) {
    const text = source.replace(
      /(?<=from |import )[A-D]\b/g,
      (name) => `'./${name.toLowerCase()}.mjs'`,
    );
    writeFileSync(main.replace('app.cjs', `${'abcd'[index]}.mjs`), text);
  }
  const real = runReal('', main);
  expect(real.output).not.toBe('');
  expect(await runInSimulation('', main)).toEqual(real);
});

test.each([
  "import { computed } from './b.cjs'",
  "export { computed } from './b.cjs'",
  "import { computed } from './c.mjs'",
  "import { plain, later } from './b.cjs'; import { plain as again } from './c.mjs'; log(plain, later, again)",
  "import * as b from './b.cjs'; log(Object.keys(b), b.computed, b.default.computed)",
  "import { max } from './d.json' with { type: 'json' }",
  "import d from './d.json'",
  "await import('./d.json')",
  "import d from './d.json' with { type: 'json' }; log(d)",
])('%s means what it means to Node.js', async (source) => {
  const main = written(
    "globalThis.log = console.log; import('./a.mjs').catch((error) => log(error.name))",
  );
  const files = {
    'a.mjs': source,
    'b.cjs':
      "log('runs'); exports.plain = 1; exports['com' + 'puted'] = 2; () => { exports.later = 3 }",
    'c.mjs': "export * from './b.cjs'",
    'd.json': '{ "max": 7 }',
  };
  for (const [name, text] of Object.entries(files))
    writeFileSync(main.replace('app.cjs', name), text);
  const real = runReal('', main);
  expect(real.output).not.toBe('');
  expect(await runInSimulation('', main)).toEqual(real);
});

test.each(['b.mts', 'b.cts'])('TypeScript cannot import a name that %s lacks', async (name) => {
  const main = written(`import { lacking } from './${name}'; console.log(lacking)`, 'a.mts');
  writeFileSync(main.replace('a.mts', name), 'export const other = 1');
  await expect(outputOf(main)).rejects.toThrow("does not provide an export named 'lacking'");
});

test('decorators in JavaScript are refused', async () => {
  await expect(outputOf(written('@sealed\nclass A {}'))).rejects.toThrow(
    'only TypeScript may have',
  );
});

const loadingAddon = (onError) =>
  outputOf(
    written(
      `try { require(${JSON.stringify(written('', 'a.node'))}) } catch (error) { ${onError} }`,
    ),
  );

test('a program that can do without its addon runs', async () => {
  expect(await loadingAddon('console.log(error.code)')).toEqual([
    expect.stringMatching(/does not get the native addon .*\nERR_DLOPEN_FAILED$/),
  ]);
});

test.each([
  'throw error',
  'process.exit(1)',
  "setTimeout(() => { throw new Error('no driver') }, 10)",
  "setTimeout(() => { throw new Error('no driver', { cause: error }) }, 10)",
])('a program that needs its addon is refused: %s', async (onError) => {
  await expect(loadingAddon(onError)).rejects.toThrow(/uses the native addon .*--world process/);
});

test('createRequire of a folder searches that folder', async () => {
  const file = written('module.exports = 7', 'seven.cjs');
  const folder = JSON.stringify(file.replace('seven.cjs', ''));
  const main = written(`console.log(require('module').createRequire(${folder})('./seven.cjs'))`);
  expect(await outputOf(main)).toEqual(['7']);
});

test('namespaces of types, and text that looks like one, run', async () => {
  const source = `export namespace N { /** A. */ export type T = 1; export interface I {} }
    declare global { namespace NodeJS { interface ProcessEnv { A: string } const b: number } }
    declare namespace D { const c: number }
    console.log('module a {')`;
  expect(await outputOf(written(source, 'app.ts'))).toEqual(['module a {']);
});
