import { expect, test } from 'vitest';
import { increment } from '../../../src/client/core/recipes/counter.ts';
import { acquireLock, releaseLock } from '../../../src/client/core/recipes/lock.ts';
import { put, take } from '../../../src/client/core/recipes/queue.ts';
import { takeSegment } from '../../../src/client/core/recipes/segment.ts';
import { nextId } from '../../../src/client/core/recipes/unique-id.ts';
import { toText, zk } from '../../../src/client/core/zk.ts';
import { FakeEnsemble } from './fake-ensemble.ts';

const LAST = 2 ** 31 - 1;
/** Apache's servers give this to a create that overlaps with another. */
const NEGATIVE = -(2 ** 31);

function ensemble(seed = 'end') {
  const fake = new FakeEnsemble({ seed });
  fake.run(9, zk.create('/a'));
  const numbered = (created, program, client = 1) => {
    fake.nodes.get('/a').created = created;
    return fake.run(client, program);
  };
  return { fake, numbered };
}

test.each([
  [LAST, LAST],
  [NEGATIVE, LAST],
  [NEGATIVE + 1, NEGATIVE],
])('a holder with the number %i excludes a contender with %i', (first, second) => {
  const { fake, numbered } = ensemble();
  const held = numbered(first, acquireLock(zk, '/a', { id: 'z' }));
  expect(numbered(second, acquireLock(zk, '/a', { id: 'a', timeoutMs: 0 }), 2)).toBeUndefined();
  fake.run(1, releaseLock(zk, held));
  expect(numbered(second, acquireLock(zk, '/a', { id: 'b' }), 2).fence).toBeGreaterThan(held.fence);
});

test('ids end with the cause and the remedy', () => {
  const { fake, numbered } = ensemble();
  expect(numbered(LAST - 1, nextId(zk, '/a')).id).toBe('2147483646');
  for (const number of [LAST, NEGATIVE])
    expect(() => numbered(number, nextId(zk, '/a'))).toThrow(/used up.*Segments/);
  expect(fake.children('/a')).toEqual([]);
});

test('a queue keeps its order, and explains a refused item', () => {
  const { fake, numbered } = ensemble();
  const numbers = [LAST - 1, NEGATIVE + 1, LAST, NEGATIVE];
  for (const number of numbers) numbered(number, put(zk, '/a', `${number}`));
  expect(() => numbered(LAST, put(zk, '/a', 'more'))).toThrow(/used up.*another path/);
  expect(numbers.map(() => Number(toText(fake.run(1, take(zk, '/a')).data)))).toEqual(numbers);
});

test('a slow taker does not delete a new item that has the name of the one that it has read', () => {
  const { fake, numbered } = ensemble();
  numbered(LAST, put(zk, '/a', 'old'));
  const slow = take(zk, '/a');
  let step = slow.next();
  const advance = () => {
    const call = step.value;
    try {
      step = slow.next(
        fake.run(
          2,
          (function* () {
            return yield call;
          })(),
        ),
      );
    } catch (error) {
      step = slow.throw(error);
    }
  };
  while (!['delete', 'multi'].includes(step.value.request?.op)) advance();
  expect(toText(fake.run(1, take(zk, '/a')).data)).toBe('old');
  numbered(LAST, put(zk, '/a', 'new'));
  while (!step.done) advance();
  expect(toText(step.value.data)).toBe('new');
});

test('a version of -1 is not used for a compare-and-set', () => {
  const { fake } = ensemble();
  fake.nodes.get('/a').version = -1;
  for (const recipe of [increment(zk, '/a'), takeSegment(zk, '/a', 5)])
    expect(() => fake.run(1, recipe)).toThrow('overflowed');
});
