import { expect, test } from 'vitest';
import { assertionIn } from '../../../../src/harness/output/assertion-line.ts';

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
  expect(assertionIn(lineOf(type, hit, must, condition))?.state).toBe(state);
});

test("a line of Python may have NaN, and a service's name may stand in front", () => {
  const more = { details: { rate: 0, text: 'NaN' }, location: { file: '/a.py', begin_line: 7 } };
  const line = lineOf('always', true, true, false, more).replace('"rate":0', '"rate": NaN');
  expect(assertionIn(`db: ${line}`)).toEqual({
    ...{ state: 'broken', kind: 'always', message: 'm', source: 'db', place: '/a.py:7' },
    details: '{"rate":"NaN","text":"NaN"}',
  });
});

test('a torn line is unreadable, and other lines are no assertions', () => {
  expect(assertionIn(lineOf('always', true, true, false).slice(0, -9)).state).toBe('unreadable');
  expect(assertionIn('{"antithesis_setup":{}}')).toBeUndefined();
});
