/** Objects and lists as values: equal ones are one value, wherever the history names them. */

import { describe, expect, test } from 'vitest';
import {
  check,
  historyOf,
  Monitor,
  modelByName,
  registerModel,
} from '../../../../src/api/checker.ts';
import type { HistoryEvent } from '../../../../src/checker/history/builder.ts';
import type { MonitorCheckpoint } from '../../../../src/checker/linearizability/monitor.ts';

type Done = readonly [f: string, asked: unknown, answer: unknown];

/** One operation after the other. Every event has objects of its own, as it has in a file. */
const eventsOf = (operations: readonly Done[]): readonly HistoryEvent[] =>
  operations.flatMap(([f, asked, answer]) =>
    structuredClone([
      { process: 0, type: 'invoke' as const, f, value: asked },
      { process: 0, type: 'ok' as const, f, value: answer },
    ]),
  );

const [one, two] = [{ id: 1, tags: ['a'] }, { id: 2 }];
const objects: readonly (readonly [model: string, right: readonly Done[], wrong: Done])[] = [
  ['register', [['write', one, one]], ['read', null, two]],
  [
    'cas-register',
    [
      ['write', one, one],
      ['cas', [one, two], [one, two]],
      ['read', null, two],
    ],
    ['read', null, one],
  ],
  [
    'multi-register',
    [
      ['txn', [['w', 'x', one]], [['w', 'x', one]]],
      ['txn', [['r', 'x', null]], [['r', 'x', one]]],
    ],
    ['txn', [['r', 'x', null]], [['r', 'x', two]]],
  ],
  [
    'append-list',
    [
      ['append', one, one],
      ['append', two, two],
      ['read', null, [one, two]],
    ],
    ['read', null, [two, one]],
  ],
  [
    'grow-only-set',
    [
      ['add', one, one],
      ['add', two, two],
      ['read', null, [two, one]],
    ],
    ['read', null, [one]],
  ],
  [
    'queue',
    [
      ['enqueue', one, one],
      ['enqueue', two, two],
      ['dequeue', null, one],
    ],
    ['dequeue', null, one],
  ],
  [
    'stack',
    [
      ['push', one, one],
      ['push', two, two],
      ['pop', null, two],
    ],
    ['pop', null, two],
  ],
];

describe.each(objects)('%s', (name, right, wrong) => {
  test.each(['auto', 'jit', 'wgl', 'plain'] as const)('judged by %s', (engine) => {
    const verdictOf = (operations: readonly Done[]) =>
      check(historyOf(eventsOf(operations)), modelByName(name, {}), { engine }).verdict;
    expect(verdictOf(right)).toBe('linearizable');
    expect(verdictOf([...right, wrong])).toBe('non-linearizable');
  });

  test('judged across checkpoints', () => {
    let monitor = new Monitor(modelByName(name, {}));
    for (const event of eventsOf(right)) {
      monitor.push(event);
      const text = JSON.stringify(monitor.checkpoint());
      monitor = Monitor.resume(modelByName(name, {}), JSON.parse(text) as MonitorCheckpoint);
    }
    expect(monitor.end().verdict).toBe('linearizable');
  });
});

test.each(['auto', 'jit', 'wgl', 'plain'] as const)(
  'a text is not the list that it spells, by %s',
  (engine) => {
    const events = eventsOf([
      ['write', '[1]', '[1]'],
      ['read', null, '[1]'],
      ['write', [1], [1]],
      ['read', null, [1]],
      ['read', null, '[1]'],
    ]);
    const { verdict } = check(historyOf(events), modelByName('register', {}), { engine });
    expect(verdict).toBe('non-linearizable');
  },
);

describe('values that are not plain JSON', () => {
  const writeAndRead = (written: unknown, read: unknown) => {
    const events: readonly HistoryEvent[] = [
      { process: 0, type: 'invoke', f: 'write', value: written },
      { process: 0, type: 'ok', f: 'write' },
      { process: 0, type: 'invoke', f: 'read' },
      { process: 0, type: 'ok', f: 'read', value: read },
    ];
    return check(historyOf(events), registerModel()).verdict;
  };

  test('NaN equals itself', () => {
    expect(writeAndRead(Number.NaN, Number.NaN)).toBe('linearizable');
    expect(writeAndRead(Number.NaN, 1)).toBe('non-linearizable');
  });

  test('two maps, sets or promises are refused, and not taken for equal', () => {
    const pairs = new Map([[1, 2]]);
    expect(() => writeAndRead(pairs, new Map())).toThrow('a Map cannot be compared as JSON: use');
    expect(() => writeAndRead([new Set([1])], [new Set()])).toThrow('a Set cannot be compared');
    expect(() => writeAndRead(1, Promise.resolve(2))).toThrow('an `await` is missing');
    expect(writeAndRead({}, {})).toBe('linearizable');
    expect(writeAndRead(new Uint8Array(0), new Uint8Array(0))).toBe('linearizable');
  });

  test('a write without a value cannot be judged', () => {
    const write: HistoryEvent = { process: 0, type: 'invoke', f: 'write' };
    const verdict = check(historyOf([write, { ...write, type: 'ok' }]), registerModel());
    const message = 'line 1, value: write of a register takes a value, not nothing';
    expect(verdict.parts).toMatchObject([{ verdict: 'unknown', cause: 'model-error', message }]);
    expect(writeAndRead(undefined, null)).toBe('unknown');
  });
});
