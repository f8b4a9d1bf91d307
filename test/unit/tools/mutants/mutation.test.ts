import { compileFunction } from 'node:vm';
import { expect, test } from 'vitest';
import { mutantId, mutationOf, patchOf } from '../../../../src/build/mutation.ts';
import { zooEntries } from '../../../../src/systems/zookeeper/zoo.ts';
import { PROBES, Probes, probePatches } from '../../../../tools/mutants/probes.ts';
import { sitesOf } from '../../../../tools/mutants/sites.ts';

const mutantsOf = (text) =>
  sitesOf({ file: 'a.ts', text }).map((site) => patchOf(site).replacement);

test('conditions are negated, bounds shifted and statements dropped', () => {
  expect(mutantsOf('if (a < b || c) f(); else g();')).toEqual([
    'if (!(a < b || c)) f(); else g();',
    'if (a <= b || c) f(); else g();',
    'if (a < b || c) ; else g();',
    'if (a < b || c) f(); else ;',
  ]);
});

test('types, declarations and assertions stay', () => {
  expect(mutantsOf('const a = new Set<number>(); assert(a, "é");')).toEqual([]);
});

test.each([
  [1, 2, [1, 0, 1, 1, 0, 0, 0]],
  [2, 2, [1, 1, 0, 0, 1, 1, 1]],
  [3n, 2, [1, 0, 0, 0, 1, 1, 0]],
  [Number.NaN, 2, [1, 0, 0, 0, 1, 1, 0]],
])('probes keep the result for %s and %s, and report the reached sites', (a, b, reached) => {
  const text = 'let c = 0; if (a<b) {c++;c++;} else a >= b ? c++ : c--; return c;';
  const sites = sitesOf({ file: 'a.ts', text });
  const probes = new Probes(sites.length);
  const run = (code) => compileFunction(code, ['a', 'b', PROBES])(a, b, probes);
  expect(run(probePatches(sites)[0].replacement)).toBe(run(text));
  expect([...probes.reached]).toEqual(reached);
});

test('an id plants the same mutant, until its file changes', () => {
  const source = { file: 'a.ts', text: '/* ≡ */ f(); g();' };
  const id = mutantId(sitesOf(source)[1]);
  expect(patchOf(mutationOf(id, [source])).replacement).toBe('/* ≡ */ f(); ;');
  expect(mutationOf(id, [{ ...source, text: `${source.text} ` }])).toBeUndefined();
  expect(mutationOf(`${id}0`, [source])).toBeUndefined();
  expect(mutationOf(id.replace('-13-', '-12-'), [source])).toBeUndefined();
  expect(mutationOf(id.replace('drop', 'shift'), [source])).toBeUndefined();
  expect(() => zooEntries([id])).toThrow(/fits no file/);
});
