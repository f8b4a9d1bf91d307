/** Small histories that people have met, each with the verdict that it must get. */

import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  checkListAppend,
  checkRwRegister,
  historyOf,
  readHistory,
} from '../../../../src/api/checker.ts';
import type { TransactionOptions } from '../../../../src/checker/transactions/check.ts';

const folder = join(import.meta.dirname, '../../../corpus/cases');

interface Case {
  readonly options: TransactionOptions;
  /** What is found; undefined if the history is valid. */
  readonly name: string | undefined;
  readonly isOfLists?: boolean;
}

const strict = { level: 'strict-serializable' } as const;
const snapshots = { level: 'snapshot-isolation' } as const;
const sessions = { ...snapshots, order: 'session' } as const;

const cases: Readonly<Record<string, Case>> = {
  'txn-blind-write-then-old-read': { options: sessions, name: 'stale-read' },
  'txn-fractured-read': { options: { level: 'read-atomic' }, name: 'fractured-read' },
  'txn-future-read': {
    options: { level: 'read-uncommitted' },
    name: 'internal',
    isOfLists: true,
  },
  'txn-half-and-half': { options: { level: 'serializable' }, name: 'fractured-read' },
  'txn-long-fork': { options: snapshots, name: 'long-fork' },
  'txn-long-fork-lists': { options: snapshots, name: 'long-fork', isOfLists: true },
  'txn-lost-in-real-time': { options: strict, name: 'stale-read' },
  'txn-lost-update': { options: snapshots, name: 'lost-update' },
  'txn-null-written': { options: { level: 'serializable' }, name: undefined },
  'txn-session-goes-back': { options: sessions, name: 'stale-read' },
  'txn-stale-read': { options: strict, name: 'stale-read' },
};

test('every history of transactions has its verdict here', () => {
  const files = readdirSync(folder).filter((name) => name.startsWith('txn-'));
  expect(files.map((name) => name.replace('.ndjson', '')).sort()).toEqual(
    Object.keys(cases).sort(),
  );
});

test.each(Object.entries(cases))('%s', (file, { options, name, isOfLists = false }) => {
  const history = readHistory(readFileSync(join(folder, `${file}.ndjson`), 'utf8'));
  const { verdict, anomalies } = (isOfLists ? checkListAppend : checkRwRegister)(history, options);
  expect(anomalies.map((anomaly) => anomaly.name)).toEqual(name === undefined ? [] : [name]);
  expect(verdict).toBe(name === undefined ? 'valid' : 'invalid');
});

test('what breaks only the order of a session or real time is valid without it', () => {
  for (const file of ['txn-session-goes-back', 'txn-blind-write-then-old-read', 'txn-stale-read']) {
    const history = readHistory(readFileSync(join(folder, `${file}.ndjson`), 'utf8'));
    expect(checkRwRegister(history, { level: 'serializable' }).verdict, file).toBe('valid');
  }
});

test('a budget that runs out is unknown', () => {
  const history = readHistory(readFileSync(join(folder, 'txn-long-fork.ndjson'), 'utf8'));
  const { verdict, why } = checkRwRegister(history, { budget: { maxSteps: 1 } });
  expect([verdict, why]).toEqual(['unknown', 'the search was stopped (steps) after 1 step']);
});

test('the clock is asked within one step, which may look at every write of a value for every read', () => {
  const txns = Array.from({ length: 1000 }, (_, process) => {
    const value = [
      ['r', 'x', process % 2],
      ['w', 'x', process % 2],
    ];
    return (['invoke', 'ok'] as const).map((type) => ({ process, type, f: 'txn', value }));
  });
  const invoked = txns.flatMap(([invoke]) => invoke ?? []);
  const answered = txns.flatMap(([, ok]) => ok ?? []);
  let looks = 0;
  const budget = { isPastDeadline: () => ++looks > 1 };
  const options = { level: 'snapshot-isolation', budget } as const;
  const { verdict, why } = checkRwRegister(historyOf([...invoked, ...answered]), options);
  expect(verdict).toBe('unknown');
  expect(why).toContain('deadline) after 1 step');
});
