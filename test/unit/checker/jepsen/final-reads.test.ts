/** Every replica counts: the verdict does not depend on which one is read last. */
import { describe, expect, test } from 'vitest';
import {
  checkGCounter,
  checkKafka,
  checkSetFull,
  checkTotalQueue,
  type Operation,
} from '../../../../src/api/checker.ts';
import { inTurn, type Step } from './steps.ts';

const adds: readonly Step[] = [1, 2, 3, 4].map((value) => ({ f: 'add', value }));
const final = (node: number, answer?: unknown): Step => ({
  ...{ f: 'read', node, op: `final-1@${node}`, answer },
  type: answer === undefined ? 'fail' : 'ok',
});
const run = (...reads: readonly Step[]): readonly Operation[] => inTurn(...adds, ...reads);

describe.each([
  { check: checkSetFull, all: [1, 2, 3, 4], some: [1, 3], says: '2 of 4 elements lost on node' },
  { check: checkGCounter, all: 10, some: 4, says: 'got 4 from node' },
])('$check.name', ({ check, all, some, says }) => {
  test.each([1, 2, 3])('a loss on node %i is found', (lossy) => {
    const result = check(run(...[1, 2, 3].map((node) => final(node, node === lossy ? some : all))));
    expect(result.verdict).toBe('violation');
    expect(result.summary).toContain(`${says} ${lossy}`);
  });

  test('a replica may catch up', () => {
    const early = { f: 'read', answer: some };
    expect(check(run(early, final(1, some), final(2, all), final(1, all))).verdict).toBe('pass');
  });

  test('a replica may refuse, but one has to answer', () => {
    expect(check(run(final(1, all), final(2))).verdict).toBe('pass');
    expect(check(run({ f: 'read', answer: all }, final(1), final(2))).verdict).toBe('unknown');
  });
});

test.each([1, 2])('a log that is empty on node %i is found', (lossy) => {
  const polls = [1, 2].map((node) => ({
    ...final(node, node === lossy ? {} : { k: [[0, 'a']] }),
    f: 'poll',
    value: { k: 0 },
  }));
  const { summary } = checkKafka(inTurn({ f: 'send', key: 'k', value: 'a', answer: 0 }, ...polls));
  expect(summary).toContain(`1 of 1 records lost on node ${lossy}`);
});

test('a queue that refuses its final drain may still hold the values', () => {
  const steps: Step[] = [
    { f: 'enqueue', value: 1 },
    { f: 'drain', type: 'fail' },
  ];
  expect(checkTotalQueue(inTurn(...steps)).verdict).toBe('unknown');
  expect(checkTotalQueue(inTurn(...steps, { f: 'drain', answer: [] })).verdict).toBe('violation');
});
