/**
 * Judges transactions by an isolation level. It looks for anomalies of single reads first, then for lost
 * updates, and then searches for an order that explains everything. A valid verdict contains that order. An
 * invalid one contains a few transactions that contradict each other.
 */

import { assert } from '../../base/assert.ts';
import { counted } from '../../base/counted.ts';
import type { History } from '../history/columns.ts';
import {
  type Budget,
  checkBudget,
  DEFAULT_BUDGET,
  Meter,
  SearchStopped,
} from '../linearizability/budget.ts';
import { checkOptions, FLAG } from '../options.ts';
import { coreOf, hasOrder } from './core.ts';
import { decide } from './decide.ts';
import { explain } from './explain.ts';
import { isSameKey, showKey, showMicro } from './input.ts';
import {
  type AnomalyName,
  type IsolationLevel,
  isAtLeast,
  isolationLevels,
  meaningOf,
  type TransactionOrder,
  transactionOrders,
  weakestAgainst,
} from './levels.ts';
import { recoverLists } from './lists.ts';

import { recoverRegisters } from './registers.ts';
import { replay } from './replay.ts';
import type { Rules } from './rules.ts';
import { BEGINNING, ByVersion, type Recovered, range, type Version } from './versions.ts';

export interface TransactionOptions {
  /** Default: `strict-serializable`. */
  readonly level?: IsolationLevel;
  /**
   * The order that the transactions must respect besides the data: none (`any`, the default), the order
   * within each process (`session`), or real time. `strict-serializable` always requires real time.
   */
  readonly order?: TransactionOrder;
  readonly budget?: Partial<Budget>;
  /** True to find a few transactions that contradict each other, and the reason. Default: true. */
  readonly isExplained?: boolean;
}

export interface TransactionAnomaly {
  readonly name: AnomalyName;
  /** The weakest isolation level that forbids it. */
  readonly rulesOut: IsolationLevel;
  /** Describes what happened, sentence by sentence. The first sentence names the cause. */
  readonly why: readonly string[];
  /** The steps that matter of T1, T2 …, as far as `why` lists them. */
  readonly steps: readonly string[];
  /** Rows of the history: T1, T2 … */
  readonly rows: readonly number[];
}

export interface TransactionVerdict {
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  readonly level: IsolationLevel;
  readonly order: TransactionOrder;
  readonly transactions: number;
  /**
   * Anomalies in the history that the level forbids. Empty if the verdict is not `invalid`, or if
   * `isExplained` is false.
   */
  readonly anomalies: readonly TransactionAnomaly[];
  /**
   * With a valid verdict, an order that explains the history: starts (`2 * row`) and commits (`2 * row + 1`).
   * A transaction reads at its start and writes at its commit.
   */
  readonly events?: Int32Array;
  /** Why the history cannot be judged. */
  readonly why?: string;
  /** Set if no operation succeeded, or one kind never did. Then the history must not count as a passed test. */
  readonly notExercised?: string;
}

/** Transactions of `["w", key, value]` and `["r", key, value]`. Keys begin as null. */
export function checkRwRegister(
  history: History,
  options: TransactionOptions = {},
): TransactionVerdict {
  return judge(history, recoverRegisters(history), options);
}

/** Transactions of `["append", key, element]` and `["r", key, list]`. Keys begin as empty lists. */
export function checkListAppend(
  history: History,
  options: TransactionOptions = {},
): TransactionVerdict {
  const isDirty = options.level === 'read-uncommitted';
  return judge(history, recoverLists(history, { isDirty }), options);
}

export function checkTransactionOptions(options: TransactionOptions): void {
  checkOptions('a transaction checker', options, {
    level: isolationLevels,
    order: transactionOrders,
    budget: 'any',
    isExplained: FLAG,
  });
  checkBudget(options.budget);
}

function judge(
  history: History,
  recovered: Recovered,
  options: TransactionOptions,
): TransactionVerdict {
  checkTransactionOptions(options);
  const { level = 'strict-serializable' } = options;
  const order = level === 'strict-serializable' ? 'real-time' : (options.order ?? 'any');
  const rules = { level, order };
  const about = { ...rules, transactions: history.count };
  if (recovered.unclear !== undefined) {
    return { ...about, verdict: 'unknown', anomalies: [], why: recovered.unclear };
  }
  const anomalies = [...badReads(recovered), ...lostUpdates(recovered)].filter(({ rulesOut }) =>
    isAtLeast(level, rulesOut),
  );
  if (anomalies.length > 0) return { ...about, verdict: 'invalid', anomalies };
  const meter = new Meter({ ...DEFAULT_BUDGET, ...options.budget });
  try {
    const found = decide(history, recovered, rules, meter);
    if (!found.isPossible) {
      const { isExplained = true } = options;
      return {
        ...about,
        verdict: 'invalid',
        anomalies: isExplained ? [contradiction(history, recovered, found.among, rules)] : [],
      };
    }
    const events = found.events.map((event) => {
      return 2 * recovered.rowOf(event >> 1) + (event % 2);
    });
    const breach = replay(history, recovered.microsOf, events, rules);
    assert(breach === undefined, 'the order that was found does not explain the history', {
      breach,
    });
    return { ...about, verdict: 'valid', anomalies: [], events };
  } catch (thrown) {
    if (!(thrown instanceof SearchStopped)) throw thrown;
    const why = `the search was stopped (${thrown.cause}) after ${counted(meter.steps, 'step')}`;
    return { ...about, verdict: 'unknown', anomalies: [], why };
  }
}

function anomaly(
  name: AnomalyName,
  rows: readonly number[],
  steps: readonly string[],
  reasons: readonly string[],
): TransactionAnomaly {
  const members = steps.map((text, at) => `T${at + 1}: ${text}`);
  const why = [meaningOf(name), ...members, ...reasons];
  return { name, rulesOut: weakestAgainst(name), why, steps, rows };
}

/** A few of the transactions that have no order, and the reason. */
function contradiction(
  history: History,
  recovered: Recovered,
  among: readonly number[],
  rules: Rules,
): TransactionAnomaly {
  const core = coreOf(history, recovered, among, rules);
  const rows = range(0, core.count).map((node) => core.rowOf(node));
  assert(!hasOrder(history, core, rules), 'the transactions of an explanation have an order', {
    rows,
  });
  const { members, sentences, misses } = explain(history, core, rules);
  const weakest = isolationLevels.find(
    (level) => isAtLeast(rules.level, level) && !hasOrder(history, core, { level, order: 'any' }),
  );
  return anomaly(nameOf(weakest, misses), rows, members, sentences);
}

/**
 * `weakest`: the weakest level that forbids the anomaly in any order; undefined if only the required order
 * forbids it.
 */
function nameOf(weakest: IsolationLevel | undefined, misses: number): AnomalyName {
  switch (weakest) {
    case undefined:
      return misses === 0 ? 'future-read' : 'stale-read';
    case 'read-uncommitted':
      return 'G0';
    case 'read-committed':
      return 'G1c';
    case 'read-atomic':
      return 'fractured-read';
    case 'snapshot-isolation':
      return misses > 1 ? 'long-fork' : 'G-single';
    default:
      return 'G2';
  }
}

const badReads = ({ badReads: found }: Recovered): readonly TransactionAnomaly[] =>
  found.map(({ name, rows, why }) => anomaly(name, rows, [], [`T1 ${why}`]));

/** Transactions that read the same version of a key and wrote the next one. */
function lostUpdates(recovered: Recovered): readonly TransactionAnomaly[] {
  const firstRows = new ByVersion(recovered);
  const updates = new Map<Version, Set<number>>();
  /** By key: the last transaction so far that wrote it. */
  const writers = new Int32Array(recovered.keys.length).fill(-1);
  for (let node = 0; node < recovered.count; node++) {
    const row = recovered.rowOf(node);
    for (const version of recovered.writesOf(node)) writers[recovered.keyOf(version)] = node;
    for (const read of recovered.readsOf(node)) {
      const seen = recovered.sourceOf(read);
      if (seen === undefined || writers[recovered.keyOf(seen)] !== node) continue;
      const first = firstRows.get(seen);
      if (first === undefined) firstRows.set(seen, row);
      else if (first !== row) updates.set(seen, (updates.get(seen) ?? new Set([first])).add(row));
    }
  }
  return [...updates].map(([seen, [...rows]]) => {
    const name = recovered.keys[recovered.keyOf(seen)];
    const members = rows.map((row) => {
      const micros = recovered.microsOf(row).filter((micro) => isSameKey(micro[1], name));
      return micros.map(showMicro).join(', ');
    });
    const end = `all saw the same ${showKey(name)}, although each but the first should have seen the write of an earlier transaction`;
    const writer = recovered.writerOf(seen);
    if (writer === BEGINNING || rows.includes(recovered.rowOf(writer))) {
      return anomaly('lost-update', rows, members, [end]);
    }
    const source = `T${rows.length + 1} wrote what they saw`;
    return anomaly('lost-update', [...rows, recovered.rowOf(writer)], members, [end, source]);
  });
}
