import { expect, onTestFinished, test } from 'vitest';
import { always, unreachable } from '../../../src/assertions/assertions.ts';
import { SINK } from '../../../src/assertions/sink.ts';
import { assertionOf } from '../../../src/harness/output/assertion-line.ts';

test('outside a test an assertion does not even look at its details', () => {
  let looks = 0;
  always(false, 'outside', { toJSON: () => looks++ });
  expect(looks).toBe(0);
});

test('each outcome is written once, and no details make it throw', () => {
  const lines = [];
  process[SINK] = { seen: new Set(), write: (line) => lines.push(assertionOf(line)) };
  onTestFinished(() => delete process[SINK]);
  const cycle = {};
  cycle.self = cycle;
  for (const count of [1, 2, 3, 4])
    always(count < 3, 'small', { count: BigInt(count), ids: new Set([1]) });
  unreachable('never', cycle);
  expect(lines).toMatchObject([
    { state: 'held' },
    {
      state: 'broken',
      details: '{"count":"3","ids":[1]}',
      place: expect.stringMatching(/index.test.ts.*:\d+$/),
    },
    { state: 'broken', details: expect.stringContaining('circular') },
  ]);
});
