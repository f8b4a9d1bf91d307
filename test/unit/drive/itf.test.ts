import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { afterAll, expect, test } from 'vitest';
import { exactText } from '../../../src/base/exact-text.ts';
import { readItf } from '../../../src/drive/itf.ts';
import { differences, plainData } from '../../../src/drive/plain-data.ts';

const folder = mkdtempSync(join(tmpdir(), 'umpire-itf-'));
afterAll(() => rmSync(folder, { recursive: true }));

function fileOf(content: string | object, name = 'trace.json'): string {
  writeFileSync(
    join(folder, name),
    typeof content === 'string' ? content : JSON.stringify(content),
  );
  return join(folder, name);
}
const holding = (value: string): string => `{"vars":["x"],"states":[{"x":${value}}]}`;
const twoStates = (second: object) => ({ vars: ['x'], states: [{ x: 0 }, second] });

test.for<[string, unknown]>([
  ['{"#bigint":"-7"}', -7],
  ['{"#bigint":"9007199254740993"}', 9007199254740993n],
  ['9007199254740993', 9007199254740993n],
  ['{"#set":[10,9]}', [9, 10]],
  ['{"#set":[{},9007199254740993]}', [9007199254740993n, {}]],
  ['{"#tup":[2,[true,"a"]]}', [2, [true, 'a']]],
  ['{"#map":[[1,"a"]]}', { 1: 'a' }],
  ['{"#map":[[{"#tup":[1,2]},"a"]]}', [[[1, 2], 'a']]],
  ['{"tag":"None","value":{"#tup":[]}}', { tag: 'None', value: [] }],
])('reads %s', ([text, x]) => {
  expect(readItf(fileOf(holding(text)))[0]?.start).toEqual({ x });
});

test("Quint's variables name a step, and are not part of the state", () => {
  const picks = { a: { tag: 'Some', value: false }, b: { tag: 'None', value: {} } };
  const file = fileOf(twoStates({ x: 1, 'mbt::actionTaken': 'go', 'mbt::nondetPicks': picks }));
  expect(readItf(file)[0]?.steps).toStrictEqual([
    { before: { x: 0 }, action: 'go', params: { a: false }, after: { x: 1 } },
  ]);
});

test('step() names the steps of other traces, and constants stay in the state', () => {
  const file = fileOf({
    '#meta': { status: 'violation' },
    vars: ['x'],
    params: ['N'],
    states: [{ N: 3, x: 1 }, { x: 5 }],
  });
  const [trace] = readItf<{ x: number }>(file, {
    mayViolate: true,
    step: (after, before) => ['add', { by: after.x - before.x }],
  });
  expect(trace?.steps).toMatchObject([{ action: 'add', params: { by: 4 }, after: { N: 3, x: 5 } }]);
  expect(() => readItf(file)).toThrow('the model itself failed');
  expect(() => readItf(file, { mayViolate: true, step: () => undefined as never })).toThrow(
    'step() returned undefined for states[1]',
  );
});

test('a folder is read in the order of its numbers', () => {
  expect(() => readItf(folder)).toThrow('has no *.itf.json');
  const files = ['2.itf.json', '10.itf.json'].map((name) => fileOf(`\uFEFF${holding('1')}`, name));
  expect(readItf(folder).map(({ file }) => file)).toEqual(files);
});

test.for<[string, string | object]>([
  ['it is not JSON', '{"vars":'],
  ['a list `states` that is not empty', { vars: [], states: [] }],
  ['states[0].x must be a value of ITF', holding('1.00000000000000000001')],
  ['a well-formed #bigint', holding('{"#bigint":""}')],
  ['"more"', holding('{"#set":[],"more":1}')],
  ['could not write out', holding('{"#unserializable":"Nat"}')],
  ['one value for each key', holding('{"#map":[[1,2],[1,3]]}')],
  ['states[1] lacks the variable x', twoStates({})],
  ['states are missing', twoStates({ '#meta': { index: 2 }, x: 1 })],
  ['Run Quint with --mbt', twoStates({ x: 1 })],
])('refuses: %s', ([text, content]) => {
  expect(() => readItf(fileOf(content))).toThrow(text);
});

/** Each value has its form in ITF, and the form in which a system would hold it. */
const { anyValue } = fc.letrec((tie) => {
  const inner = tie('anyValue');
  const distinct = fc.uniqueArray(inner, { maxLength: 3, selector: ({ name }) => name });
  const each = (all, part) => all.map((one) => one[part]);
  const list = (mark) =>
    fc.array(inner, { maxLength: 3 }).map((all) => ({
      itf: mark ? { [mark]: each(all, 'itf') } : each(all, 'itf'),
      held: each(all, 'held'),
      name: `[${each(all, 'name')}]`,
    }));
  const key = fc.constantFrom('type', 'from', 'constructor', '__proto__');
  return {
    anyValue: fc.oneof(
      { maxDepth: 3 },
      fc.constantFrom(true, 'a', '1').map((one) => ({ itf: one, held: one, name: `"${one}"` })),
      fc
        .constantFrom(1n, 2n ** 70n)
        .map((one) => ({ itf: { '#bigint': `${one}` }, held: one, name: `${one}` })),
      list(''),
      list('#tup'),
      distinct.map((all) => ({
        itf: { '#set': each(all, 'itf') },
        held: new Set(each(all, 'held').reverse()),
        name: `[${each(all, 'name').sort()}]`,
      })),
      distinct.map((all) => ({
        itf: { '#map': all.map(({ itf }) => [{ '#tup': [itf] }, itf]) },
        held: new Map(all.map(({ held }) => [[held], held]).reverse()),
        name: `[${all.map(({ name }) => `[[${name}],${name}]`).sort()}]`,
      })),
      fc
        .uniqueArray(fc.tuple(key, inner), { minLength: 1, selector: ([name]) => name })
        .map((fields) => ({
          itf: Object.fromEntries(fields.map(([name, { itf }]) => [name, itf])),
          held: Object.fromEntries(fields.map(([name, { held }]) => [name, held]).reverse()),
          name: `{${fields.map(([field, { name }]) => `${field}:${name}`).sort()}}`,
        })),
    ),
  };
});
const read = (itf) => readItf(fileOf(holding(JSON.stringify(itf))))[0].start.x;
/** The keys and atoms in the text of a value, in any order. */
const atomsOf = (text) => text.match(/[\w]+/g)?.sort() ?? [];

test('a value that is written as ITF is read back whole', async () => {
  await fc.assert(
    fc.property(anyValue, ({ itf, held, name }) => {
      expect(differences(read(itf), plainData(held, 'x'))).toEqual([]);
      expect(atomsOf(exactText(read(itf)))).toEqual(atomsOf(name));
    }),
  );
});

test('records whose types are equal variants stay apart', () => {
  const votes = ['a', 'b'].map((from) => ({ type: { tag: 'Vote' }, from }));
  expect(read({ '#set': votes })).toEqual(votes);
});

test('an empty map matches both forms of a map, also inside of a set', () => {
  const [empty, full] = [[], [[{ '#tup': ['a'] }, true]]].map((pairs) => ({ '#map': pairs }));
  const differs = (itf, held) => differences(plainData(read(itf), 'x'), plainData(held, 'x'));
  for (const held of [[], {}, new Map()]) expect(differs(empty, held)).toEqual([]);
  expect(differs({ '#set': [full, empty] }, new Set([[[['a'], true]], []]))).toEqual([]);
  expect(differs(empty, [[['a'], true]])).toHaveLength(1);
});
