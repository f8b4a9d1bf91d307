/** `txn-list-append` and `txn-rw-register`: transactions over several keys. */

import type { Prng } from '../../../base/prng.ts';
import type { TransactionOptions } from '../../../checker/transactions/check.ts';
import { type IsolationLevel, isolationLevels } from '../../../checker/transactions/levels.ts';
import { transactionCheck } from '../../../checker/transactions/transaction-check.ts';
import type { CheckResult } from '../../../checker/verdict.ts';
import { clausesOf, inClauses } from '../../../checker/wording.ts';
import { judging } from '../checks/operations.ts';
import type { TestParams } from '../params.ts';
import type { Definition } from './definition.ts';

type Micro = readonly [f: string, key: number, value: unknown];

/** Maelstrom's names of consistency models: an isolation level, and the order that it respects besides the data. */
export const consistencyModels: ReadonlyMap<
  string,
  Pick<TransactionOptions, 'level' | 'order'>
> = new Map([
  ['strict-serializable', { level: 'strict-serializable' }],
  ...isolationLevels
    .filter((level) => level !== 'strict-serializable')
    .flatMap((level: IsolationLevel) => [
      [level, { level }] as const,
      [`strong-session-${level}`, { level, order: 'session' }] as const,
      [`strong-${level}`, { level, order: 'real-time' }] as const,
    ]),
]);

/** Each key gets `maxWritesPerKey` writes, of 1, 2, 3 and so on. Then a new key takes its place. */
function drawer(write: string, prng: Prng, params: TestParams): () => readonly Micro[] {
  const { keyCount, maxTxnLength, maxWritesPerKey } = params;
  const keys = Array.from({ length: keyCount }, (_, key) => ({ key, writes: 0 }));
  let nextKey = keyCount;
  const micro = (): Micro => {
    const place = prng.int(0, keyCount - 1);
    const used = keys[place] as (typeof keys)[number];
    if (prng.chance(500)) return ['r', used.key, null];
    const { key } = used;
    const value = ++used.writes;
    if (value >= maxWritesPerKey) keys[place] = { key: nextKey++, writes: 0 };
    return [write, key, value];
  };
  return () => Array.from({ length: prng.int(1, maxTxnLength) }, micro);
}

/** The first sentence alone does not say which transactions are meant. */
const toldWhole = (result: CheckResult): CheckResult => ({
  ...result,
  anomalies: result.anomalies.map(({ story = [], ...anomaly }) => ({
    ...anomaly,
    ...inClauses(...clausesOf(anomaly), `: ${story.join('; ')}`),
  })),
});

function transactions(
  name: 'txn-list-append' | 'txn-rw-register',
  title: string,
  write: 'append' | 'w',
): Definition {
  const kind = write === 'w' ? 'rw-register' : 'list-append';
  return {
    name,
    title,
    draw(prng, params) {
      const next = drawer(write, prng, params);
      return () => ({ f: 'txn', value: next() });
    },
    operations: {
      txn: {
        request: ({ value }) => ({ type: 'txn', txn: value }),
        value: ({ txn }) =>
          // A list that does not exist is read as null.
          (txn as readonly Micro[]).map(([f, key, value]) => {
            return [f, key, f === 'r' && write === 'append' ? (value ?? []) : value];
          }),
      },
    },
    owed: ['txn'],
    checkers: (params) =>
      params.consistencyModels
        .split(',')
        .map((model) =>
          judging(model, `the transactions have an order that is ${model}`, (operations) =>
            toldWhole(transactionCheck({ kind, ...consistencyModels.get(model) })(operations)),
          ),
        ),
  };
}

export const txnListAppend = transactions(
  'txn-list-append',
  'Transactions that append to lists and read them',
  'append',
);
export const txnRwRegister = transactions(
  'txn-rw-register',
  'Transactions that write registers and read them',
  'w',
);
