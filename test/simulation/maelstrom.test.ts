/** Every workload of Maelstrom passes a right node and finds what is wrong with another one, in simulation. */
import { describe, expect, test } from 'vitest';
import { simulateNode } from '../../src/api/systems.ts';
import { pairs } from '../support/maelstrom/nodes.ts';

const common = { nodes: 3, concurrency: 6, rate: 50, timeLimitMs: 10_000, seed: '5eed' };

test('availability asks for a share of the requests', () => {
  const workload = 'lin-kv';
  const right = pairs.find((pair) => pair.workload === workload)?.right ?? (() => {});
  const nemesis = ['kill'];
  const total = simulateNode(right, { ...common, workload, nemesis, availability: 1 });
  expect(total.result.sentence).toMatch(/^Unavailable: [\d,]+ of [\d,]+ requests succeeded/);
  const half = simulateNode(right, { ...common, workload, nemesis, availability: 0.5 });
  expect(half.result.verdict).toBe('pass');
});

describe.each(pairs)('$workload', ({ workload, right, wrong, sentence }) => {
  test('passes a right node under partitions', () => {
    const nemesis = ['partition-halves', 'partition-one-way'];
    const { result } = simulateNode(right, { ...common, workload, nemesis });
    expect(result.reasons).toEqual([]);
    expect(result.verdict).toBe('pass');
  });

  test('finds a wrong node, and names the reply', () => {
    const { result } = simulateNode(wrong, { ...common, workload });
    expect(result.reasons.join('\n')).toMatch(sentence);
    expect(result.verdict).toBe('violation');
  });
});
