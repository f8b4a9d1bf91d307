import assert from 'node:assert';
import { expect, test } from 'vitest';
import { defineFault, defineSystem } from '../../../../src/api/harness.ts';
import { postgres, redis, service } from '../../../../src/api/services.ts';
import { runCheck } from '../../../../src/harness/define/function-check.ts';
import {
  faultKinds,
  faultKindsNamed,
  faultKindsOf,
  mustWaitFor,
} from '../../../../src/harness/nemesis/faults.ts';

test.each([
  [() => assert.fail('charged twice'), 'violation', 'charged twice'],
  [() => expect(2).toBeLessThan(1), 'violation', 'expected 2 to be less than 1'],
  [() => assert(true), 'pass', 'no assertion failed'],
])('the check %s is judged', (check, verdict, summary) => {
  expect(runCheck('own', check, [])).toMatchObject([{ verdict, summary }]);
});

test.each([
  [() => JSON.parse('{'), 'JSON'],
  [async () => assert.fail('late'), 'async'],
])('the check %s is a mistake', (check, text) => {
  expect(() => runCheck('own', check, [])).toThrow(text);
});

test.each([
  ['reset', 'reset'],
  ['connection-limit', 'connection'],
])("a file's own fault %s is what %s selects", (name, asked) => {
  const own = defineFault({ name, start() {}, verify: () => true });
  expect(faultKindsNamed(asked, faultKindsOf({ faults: [own] }))).toEqual([own]);
  expect(mustWaitFor(own, faultKinds.get('lose-reply'))).toBe(true);
});

const composed = { compose: 'compose.yaml', nodes: ['a'], open() {} };

test.each([
  [() => postgres({ version: 16 }), 'no option version'],
  [() => redis({ faults: ['sleep'] }), 'faults of this service must be'],
  [() => service({}), 'program of service()'],
  [() => defineSystem({ ...composed, nodes: 3 }), 'names of different services'],
  [() => defineSystem({ ...composed, program() {} }), 'both `compose` and `program`'],
  [() => defineSystem({ ...composed, client: { command: ['a'] } }), 'both `client` and `open`'],
  [
    () => defineSystem({ ...composed, open: undefined, client: { command: 'a b' } }),
    'a list of strings',
  ],
])('%s is refused', (define, text) => {
  expect(define).toThrow(text);
});
