/** The way into the checkers of transactions: it tests their forms, and judges each `key` of the history separately. */

import { HistoryFormatError } from '../history/builder.ts';
import type { History } from '../history/columns.ts';
import { partition } from '../history/partition.ts';
import { lackOfExercise, NOTHING_SUCCEEDED } from '../input/exercise.ts';
import { fitHistory } from '../input/fit.ts';
import { vocabularyOf } from '../models/vocabulary.ts';
import { produced } from '../produced.ts';
import {
  checkListAppend as judgeLists,
  checkRwRegister as judgeRegisters,
  type TransactionOptions,
  type TransactionVerdict,
} from './check.ts';
import { TransactionError } from './input.ts';

type Judge = (history: History) => TransactionVerdict;

/** Transactions of `["w", key, value]` and `["r", key, value]`. Keys begin as null. Throws TransactionError. */
export function checkRwRegister(
  history: History,
  options: TransactionOptions = {},
): TransactionVerdict {
  return admitted('rw-register', history, atLevel(judgeRegisters, options));
}

/**
 * Transactions of `["append", key, element]` and `["r", key, list]`. Keys begin as empty lists. Throws TransactionError.
 *
 * @example
 * ```ts
 * import { checkListAppend, historyOf } from 'umpire/checker';
 * const history = historyOf([
 *   { process: 0, type: 'invoke', f: 'txn', value: [['append', 'x', 1], ['r', 'x', null]] },
 *   { process: 0, type: 'ok', f: 'txn', value: [['append', 'x', 1], ['r', 'x', [1]]] },
 * ]);
 * console.log(checkListAppend(history, { level: 'serializable' }).anomalies);
 * ```
 */
export function checkListAppend(
  history: History,
  options: TransactionOptions = {},
): TransactionVerdict {
  return admitted('list-append', history, atLevel(judgeLists, options));
}

/** Most databases do not promise the highest level. So without `level`, an anomaly counts only if every level forbids it. */
function atLevel(judge: typeof judgeLists, options: TransactionOptions): Judge {
  return (history) => {
    const found = judge(history, options);
    if (options.level !== undefined || found.verdict !== 'invalid') return found;
    if (judge(history, { ...options, level: 'read-uncommitted' }).verdict === 'invalid')
      return found;
    const [first] = found.anomalies;
    const anomaly = first === undefined ? 'an anomaly' : `the anomaly ${first.name}`;
    const why = `the history has ${anomaly}, which some isolation levels allow. Set \`level\` to the level that the database promises`;
    return { ...found, verdict: 'unknown', anomalies: [], why };
  };
}

function admitted(
  name: 'rw-register' | 'list-append',
  history: History,
  judge: Judge,
): TransactionVerdict {
  return produced(() => {
    const vocabulary = vocabularyOf(name);
    const fitted = fitHistory(history, vocabulary);
    if (fitted instanceof HistoryFormatError) throw new TransactionError(fitted.message);
    const verdict = byKey(fitted, judge);
    const notExercised =
      verdict.verdict === 'valid' ? lackOfExercise(fitted, vocabulary) : undefined;
    if (notExercised === undefined) return verdict;
    if (notExercised !== NOTHING_SUCCEEDED) return { ...verdict, notExercised };
    return { ...verdict, verdict: 'unknown', why: notExercised, notExercised };
  });
}

function byKey(history: History, judge: Judge): TransactionVerdict {
  const parts = partition(history, undefined);
  if (parts.length === 1) return judge(history);
  const verdicts = parts.map(({ rows }) => inWhole(judge(history.select(rows)), rows));
  const worst =
    verdicts.find(({ verdict }) => verdict === 'invalid') ??
    verdicts.find(({ verdict }) => verdict === 'unknown');
  const transactions = history.count;
  if (worst !== undefined) {
    return { ...worst, transactions, anomalies: verdicts.flatMap(({ anomalies }) => anomalies) };
  }
  const events = Int32Array.from(verdicts.flatMap((verdict) => [...(verdict.events ?? [])]));
  return { ...(verdicts[0] as TransactionVerdict), transactions, events };
}

/** Translates the rows of a part to those of the whole history. */
function inWhole(verdict: TransactionVerdict, rows: Int32Array): TransactionVerdict {
  const rowOf = (row: number): number => rows[row] as number;
  const anomalies = verdict.anomalies.map((one) => ({ ...one, rows: one.rows.map(rowOf) }));
  const events = verdict.events?.map((event) => 2 * rowOf(event >> 1) + (event % 2));
  return { ...verdict, anomalies, ...(events === undefined ? {} : { events }) };
}
