import { expect, test } from 'vitest';
import { readsOf } from '../../../../spec/kernel/reads.ts';

test('only the parts that were read are named, each with the step that changed it last', () => {
  const first = { status: ['open', 'open'], votes: [], nodes: { a: { term: 0 } }, other: 0 };
  const second = { ...first, status: ['open', 'commit'] };
  const third = { ...second, status: ['abort', 'commit'], votes: [1], other: 1 };
  const use = (s) => [s.status[1], s.votes.includes(2), s.nodes.a.term, 'b' in s.nodes];
  const behaviour = [[first], [second, 'commit'], [Object.freeze(third), 'abort']];
  expect(readsOf(use, third, behaviour)).toEqual([
    { name: 'votes', value: [1], changedBy: 'abort' },
    { name: 'status[1]', value: 'commit', changedBy: 'commit' },
    { name: 'nodes.a.term', value: 0 },
    { name: 'nodes.b' },
  ]);
});
