import { expect, test } from 'vitest';
import { checkFreshReads, pairOperations } from '../../../../src/api/checker.ts';
import { prngStream } from '../../../../src/base/prng.ts';
import { entriesOf, inTurn } from './steps.ts';

const write = (value, more = {}) => ({ f: 'write', value, ...more });
const read = (answer, more = {}) => ({ f: 'read', answer, ...more });

test.each([
  ['the newest value', [write(1), write(2), read(2)], 'pass'],
  ['a replaced value', [write(1), write(2), read(1)], 'violation'],
  ['nothing after a write', [write(1), read(1), read(null)], 'violation'],
  ['data from before the first write', [read(7), write(1), read(1)], 'pass'],
  ['a write without a response, later', [write(1, { type: 'info' }), write(2), read(1)], 'pass'],
  ['a refused write', [write(1), read(1), write(2, { type: 'fail' }), read(2)], 'violation'],
  [
    'the value of its own key',
    [write(1, { key: 'a' }), write(2, { key: 'b' }), read(1, { key: 'a' })],
    'pass',
  ],
  ['another form of the value', [write(1), read({ cents: 1 })], 'unknown'],
  ['nothing, without any write', [read(null)], 'not-exercised'],
])('a read of %s', (_, steps, verdict) => {
  expect(checkFreshReads(inTurn(...steps)).verdict).toBe(verdict);
});

/** The definition, pair by pair. */
function isStale(one, operations) {
  const endOf = ({ completion }) => (completion?.type === 'ok' ? completion.index : Infinity);
  const writes = operations.filter(({ f }) => f === 'write');
  const before = writes.filter((other) => endOf(other) < one.invoke.index);
  const mayBeSeen = (source) =>
    source.invoke.value === one.completion.value &&
    source.invoke.index < endOf(one) &&
    before.every((other) => other.invoke.index < endOf(source));
  return before.length > 0 && !writes.some(mayBeSeen);
}

test('it agrees with the definition on random histories', () => {
  const prng = prngStream('1', 'fresh-reads');
  const verdicts = new Set();
  for (let round = 0; round < 300; round++) {
    const steps = [write(1), read(1)];
    for (let count = 0; count < 6; count++) {
      const value = prng.int(1, 3);
      steps.push(
        prng.chance(600) ? write(value, { type: prng.pick(['ok', 'ok', 'info']) }) : read(value),
      );
    }
    const operations = pairOperations(entriesOf(steps, prng));
    const hasStale = operations.some((one) => one.f === 'read' && isStale(one, operations));
    const { verdict } = checkFreshReads(operations);
    expect(verdict === 'violation', JSON.stringify(steps)).toBe(hasStale);
    verdicts.add(verdict);
  }
  expect([...verdicts]).toEqual(expect.arrayContaining(['pass', 'violation']));
});
