import { runInThisContext } from 'node:vm';
import { expect, test } from 'vitest';
import { applyPatches } from '../../../../src/build/bundle.ts';
import { builtPatch } from '../../../../tools/scripts/built-patch.ts';

const SOURCE = `import { add, unused } from './other.ts';
export function sum(first: number, second: number): object {
  const total = add(first, first);
  return { total, second };
}
export function dropped(): number {
  return 1;
}`;
const PROGRAM = `
// other.ts
function add2(a, b) {
  return a + b;
}

// sum.ts
function sum3(first, second2) {
  const total2 = add2(first, first);
  return { total: total2, second: second2 };
}
`;

function patched(find, replacement) {
  const built = builtPatch(PROGRAM, SOURCE, { file: 'sum.ts', find, replacement });
  return runInThisContext(`(() => { ${applyPatches(PROGRAM, [built])}; return sum3(1, 5); })()`);
}

test.each([
  ['add(first, first)', 'add(first, second)', { total: 6, second: 5 }],
  ['{ total, second }', '{ second, first: add(total, 1) }', { second: 5, first: 3 }],
  ['return {', 'const own = { total }; return { own,', { own: { total: 2 }, total: 2, second: 5 }],
  ['return 1;', 'return 2;', { total: 2, second: 5 }],
])('%s becomes %s, with the names of the bundle', (find, replacement, result) => {
  expect(patched(find, replacement)).toEqual(result);
});

test('a patch that needs a name which the bundle lacks is refused', () => {
  expect(() => patched('add(first, first)', 'unused(first)')).toThrow('cannot be built');
});
