/** A compacted part has the same operations in the same order of events, and numbers that depend only on its own size. */
import { expect, test } from 'vitest';
import { prngStream } from '../../../../src/base/prng.ts';
import { historyOf } from '../../../../src/checker/history/builder.ts';
import { NEVER } from '../../../../src/checker/history/columns.ts';
import { compacted } from '../../../../src/checker/history/compact.ts';
import { partition } from '../../../../src/checker/history/partition.ts';
import { longHistory } from '../linearizability/long-histories.ts';
import { subjects } from '../linearizability/objects.ts';

const queue = subjects.find(({ name }) => name === 'queue');
const shape = { operations: 800, clients: 60, unanswered: 100, keys: 40 };
const events = [...longHistory(queue, prngStream('1', 'compact'), shape)];
const withOwnValues = events.map((event) => ({
  ...event,
  value: event.value && [event.key, event.value],
}));

function factsOf(history) {
  const { start, end } = history;
  return Array.from(start, (_, row) => ({
    ...history.op(row),
    isOpen: end[row] === NEVER,
    endsBeforeStarts: Array.from(start, (other) => end[row] < other).join(),
    endsBeforeEnds: Array.from(end, (other) => end[row] < other).join(),
  }));
}

test('each key keeps its operations, and pays only for them', () => {
  const parts = partition(historyOf(withOwnValues), undefined);
  expect(parts).toHaveLength(40);
  for (const { history } of parts) {
    const own = compacted(history);
    const { values } = own.dictionaries;
    expect(factsOf(own)).toEqual(factsOf(history));
    expect(own.eventCount).toBeLessThanOrEqual(2 * own.count);
    expect(values.size).toBeLessThanOrEqual(2 + own.count);
    expect(own.input.map((id) => values.idOf(values.at(id)))).toEqual(own.input);
  }
});
