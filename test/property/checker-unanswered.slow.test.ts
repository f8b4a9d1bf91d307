/** Histories with unanswered operations: the shortcuts agree with the exact search, and long histories get small explanations. */
import { expect, test } from 'vitest';
import { prngStream } from '../../src/base/prng.ts';
import { historyOf } from '../../src/checker/history/builder.ts';
import { check } from '../../src/checker/linearizability/decide.ts';
import { describeVerdict } from '../../src/checker/linearizability/describe-verdict.ts';
import { sized } from '../support/setup/size.ts';
import { longHistory } from '../unit/checker/linearizability/long-histories.ts';
import { drawEvents, subjects } from '../unit/checker/linearizability/objects.ts';

const seed = sized('unanswered', `unanswered ${process.env.UMPIRE_TEST_SEED}`);
const subjectOf = (name) => subjects.find((subject) => subject.name === name);

test.each([
  'queue',
  'stack',
  'priority queue',
  'counter, ones',
  'counter, amounts',
  'cas-register, failed cas without effect',
])('the fast paths of %s agree with the exact search on up to 20 operations', (name) => {
  const subject = { ...subjectOf(name), crashes: 100 };
  const prng = prngStream(seed, name);
  let refuted = 0;
  for (let left = sized(1000, 200_000); left > 0; left--) {
    const sizes = { operations: prng.int(9, 20), clients: prng.int(1, 3), lies: 100 };
    const events = drawEvents(subject, prng, sizes);
    const verdictOf = (engine) =>
      check(historyOf(events), subject.model, { engine, isExplained: false }).verdict;
    const fast = verdictOf('fast');
    if (fast === 'non-linearizable') refuted++;
    if (fast !== 'unknown') expect(fast, JSON.stringify(events)).toBe(verdictOf('jit'));
  }
  expect(refuted).toBeGreaterThan(10);
});

function checkLong(name, own) {
  const subject = subjectOf(name);
  const shape = { operations: 3000, clients: 10, unanswered: 50, ...own };
  const history = historyOf(longHistory(subject, prngStream('1', name), shape));
  const found = check(history, subject.model, { budget: { maxSteps: 2_000_000 } });
  return { ...found, text: describeVerdict(found, history, subject.model) };
}

test.each([
  ['queue', 'fifo'],
  ['stack', 'lifo'],
  ['priority queue', 'priority'],
  ['counter, amounts', 'window'],
  ['multi-register', 'window'],
])('a long valid history of %s is decided by %s', (name, engine) => {
  expect(checkLong(name).text).toContain(`(algorithm "${engine}"), and verified it`);
});

test.each(['counter, ones', 'counter, amounts', 'counter, increments', 'sequence'])(
  'a stale response of %s is explained by two operations',
  (name) => {
    const { text } = checkLong(name, { lie: 'stale' });
    expect(text).toContain('These 2 operations contradict one another, whether or not');
  },
);

test('a core that stays large is shown as an excerpt, and is not called a contradiction', () => {
  const { text, parts } = checkLong('semaphore, tried', { lie: 'near', operations: 10_000 });
  expect(parts[0].violation.explanation.core).toHaveLength(12);
  expect(text).toContain('The search reached its limit before a small set');
  expect(text).not.toContain('contradict one another');
});
