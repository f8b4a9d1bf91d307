/** `checkRwRegister` with the former option `hasLinearizableKeys`. */

import * as current from '../../checker/index.ts';
import { produced } from '../../checker/produced.ts';
import type { TransactionOptions, TransactionVerdict } from '../../checker/transactions/check.ts';
import { isRead, type Micro, microsIn, outcomeOf } from '../../checker/transactions/input.ts';
import { isOrdered } from '../../checker/transactions/rules.ts';

export interface RegisterTransactionOptions extends TransactionOptions {
  /**
   * Real time orders the writes of each key.
   * @deprecated Use `order: 'real-time'`, which orders all transactions.
   */
  readonly hasLinearizableKeys?: boolean;
}

/** Judges transactions of `["w", key, value]` and `["r", key, value]`. Keys begin as null. */
export function checkRwRegister(
  history: current.History,
  options: RegisterTransactionOptions = {},
): TransactionVerdict {
  return produced(() => judge(history, options));
}

function judge(
  history: current.History,
  { hasLinearizableKeys, ...options }: RegisterTransactionOptions,
): TransactionVerdict {
  const plain = current.checkRwRegister(history, options);
  const isDecided = plain.verdict !== 'valid' || plain.order === 'real-time';
  if (hasLinearizableKeys !== true || isDecided) return plain;
  // Under read-atomic, the read of a marker would demand that all writes of its transaction are visible.
  const level = plain.level === 'read-atomic' ? 'read-committed' : plain.level;
  const ordered = current.checkRwRegister(withWriteOrder(history), { ...options, level });
  return ordered.verdict === 'valid' ? plain : { ...ordered, level: plain.level };
}

/**
 * States real time as data: each committed writer of a key reads a marker of the writer that ended last before it began.
 */
function withWriteOrder(history: current.History): current.History {
  const microsOf = microsIn(history, 'w');
  const micros = Array.from({ length: history.count }, (_, row): Micro[] => [...microsOf(row)]);
  const committed = [...micros.keys()]
    .filter((row) => outcomeOf(history, row) === 'ok')
    .sort((a, b) => (history.end[a] as number) - (history.end[b] as number));
  const writers = new Map<string, number[]>();
  for (const row of committed) {
    const own = micros[row] as Micro[];
    const keys = own.filter((micro) => !isRead(micro)).map(([, key]) => key);
    for (const key of new Set(keys.map((one) => current.jsonText(one, true)))) {
      const earlier = writers.get(key) ?? [];
      const before = earlier.findLast((other) => isOrdered(history, other, row, 'real-time'));
      earlier.push(row);
      writers.set(key, earlier);
      if (before === undefined) continue;
      const marker = `(real time: row ${before} wrote ${key} before row ${row})`;
      micros[before]?.push(['w', marker, true]);
      own.push(['r', marker, true]);
    }
  }
  const output = history.output.slice();
  for (const row of committed) output[row] = history.dictionaries.values.idOf(micros[row]);
  const input = history.input.slice();
  for (const row of committed) input[row] = output[row] as number;
  return history.with({ input, output });
}
