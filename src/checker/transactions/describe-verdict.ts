/** Writes a verdict on transactions as lines of text. */
import { formatCount } from '../../base/counted.ts';
import type { History } from '../history/columns.ts';
import { MOST_SHOWN } from '../report.ts';
import type { TransactionAnomaly, TransactionVerdict } from './check.ts';

export function describeTransactions(found: TransactionVerdict, history: History): string[] {
  if (found.notExercised !== undefined) return [`not-exercised: ${found.notExercised}`];
  const { verdict, level, order, transactions, anomalies, why } = found;
  const asked =
    order === 'any' || level === 'strict-serializable' ? level : `${level} (${order} order)`;
  const count = `${formatCount(transactions)} transactions`;
  if (verdict === 'unknown') return [`unknown whether ${asked}: ${why}`];
  if (verdict === 'valid') return [`${asked}: ${count}, an order that explains them was found`];
  const [first, ...others] = anomalies as readonly [TransactionAnomaly, ...TransactionAnomaly[]];
  const lines = [`not ${asked}: ${first.why[0]} (${first.name})`, ...membersOf(first, history)];
  for (const other of others.slice(0, MOST_SHOWN - 1)) {
    lines.push(`also: ${other.why[0]} (${other.name})`, ...membersOf(other, history));
  }
  if (others.length >= MOST_SHOWN) lines.push(`and ${others.length + 1 - MOST_SHOWN} more`);
  return lines;
}

function membersOf({ why, rows }: TransactionAnomaly, history: History): string[] {
  const places = rows.map((row, index) => {
    const lines = history.linesOf(row);
    return `T${index + 1}: ${lines.length === 1 ? 'line' : 'lines'} ${lines.join(' and ')}`;
  });
  return [...why.slice(1), `In the file, ${places.join('; ')}`].map((text) => `  ${text}`);
}
