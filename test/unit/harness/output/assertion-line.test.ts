import { expect, test } from 'vitest';
import { assertionOf, assertionsIn } from '../../../../src/harness/output/assertion-line.ts';

const lineOf = (assert_type, hit, must_hit, condition, more = {}) =>
  JSON.stringify({
    antithesis_assert: { assert_type, hit, must_hit, condition, message: 'm', ...more },
  });

test.each([
  ['always', true, true, true, 'held'],
  ['always', true, true, false, 'broken'],
  ['always', true, false, false, 'broken'],
  ['always', false, true, false, 'open'],
  ['always', false, false, false, undefined],
  ['sometimes', true, true, true, 'held'],
  ['sometimes', true, true, false, 'open'],
  ['reachability', true, true, true, 'held'],
  ['reachability', false, true, true, 'open'],
  ['reachability', true, false, false, 'broken'],
  ['reachability', false, false, false, undefined],
  ['eventually', true, true, true, 'unreadable'],
])('%s with hit %s, must_hit %s and condition %s is %s', (type, hit, must, condition, state) => {
  expect(assertionOf(lineOf(type, hit, must, condition))?.state).toBe(state);
});

test("a line of Python may have NaN, and a service's name may stand in front", () => {
  const more = { details: { rate: 0, text: 'NaN' }, location: { file: '/a.py', begin_line: 7 } };
  const line = lineOf('always', true, true, false, more).replace('"rate":0', '"rate": NaN');
  expect(assertionsIn(`db: ${line}`)[0]).toEqual({
    ...{ state: 'broken', kind: 'always', message: 'm', source: 'db', place: '/a.py:7' },
    details: '{"rate": NaN,"text":"NaN"}',
  });
});

test('a torn line is unreadable, and other lines are no assertions', () => {
  expect(assertionOf(lineOf('always', true, true, false).slice(0, -9)).state).toBe('unreadable');
  expect(assertionOf('{"antithesis_setup":{}}')).toBeUndefined();
});

const withText = (name, json, condition = true) =>
  lineOf('always', true, true, condition, { [name]: '?' }).replace('"?"', () => json);

test.each([
  ...['1', '-1.5', '"no"', '[0]', '{"a": 0}', 'NaN'].map((json) => [json, 'held']),
  ...['0', '-0.0', '""', 'null', '[]', '{}'].map((json) => [json, 'broken']),
])("Python's condition %s is %s", (json, state) => {
  expect(assertionOf(withText('condition', json)).state).toBe(state);
});

test.each([
  ['numbers of C++', '{"a":-nan,"b":inf,"c":nan(ind),"d":1,5}'],
  ['brackets and quotes in a text', JSON.stringify({ a: '}]\\', b: '"{' })],
  ['the names of members', '{"condition":false,"hit":false}'],
  [
    'another assertion',
    `[${lineOf('always', true, true, false)}, ${lineOf('always', true, true, false)}]`,
  ],
  ['a text of 12 MB', `"${'x'.repeat(12e6)}"`],
  ['deep lists', '['.repeat(1e5) + ']'.repeat(1e5)],
])('details with %s decide nothing', (_, json) => {
  const line = withText('details', json) + withText('details', json, false);
  const found = assertionsIn(line);
  expect(found.map(({ state }) => state)).toEqual(['held', 'broken']);
  expect(found[1].details.length).toBeLessThan(1100);
});

test('a line with other text between two assertions, or without `hit`, is unreadable', () => {
  const [held, broken] = [true, false].map((one) => lineOf('always', true, true, one));
  expect(assertionsIn(`${held}, ${broken}`)).toMatchObject([{ state: 'unreadable' }]);
  expect(assertionsIn(lineOf('always', undefined, true, false))).toMatchObject([
    { state: 'unreadable' },
  ]);
});
