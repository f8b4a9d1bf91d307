/** `check` on a history of transactions: the verdict in words, as JSON and as an exit code. */

import {
  checkListAppend,
  checkRwRegister,
  type History,
  TransactionError,
} from '../../../checker/index.ts';
import type {
  TransactionAnomaly,
  TransactionOptions,
  TransactionVerdict,
} from '../../../checker/transactions/check.ts';
import { isolationLevels, transactionOrders } from '../../../checker/transactions/levels.ts';
import { ExitCode } from '../../../harness/result.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { parseDuration } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

const checkers = { 'list-append': checkListAppend, 'rw-register': checkRwRegister } as const;
type TransactionModel = keyof typeof checkers;
export const transactionModels = Object.keys(checkers) as readonly TransactionModel[];
export const isTransactionModel = (name: string): name is TransactionModel =>
  Object.hasOwn(checkers, name);

const exitCodes = { valid: 0, invalid: 1, unknown: 2 } as const;
const MOST_SHOWN = 5;

export interface TransactionRequest {
  readonly path: string;
  readonly history: History;
  readonly model: TransactionModel;
  /** The options `level` and `order` of the checker. */
  readonly rules: Readonly<Record<string, unknown>>;
  readonly budget: string;
  readonly html: string | undefined;
}

export function checkTransactions(request: TransactionRequest, shell: Shell): number {
  const { path, history, model, rules, budget, html } = request;
  if (html !== undefined) {
    throw new UsageError({
      code: 'no-page',
      what: 'There is no page for transactions.',
      next: 'Leave out --html: the verdict in words has everything.',
    });
  }
  const begun = process.cpuUsage();
  const cpuMs = (): number => {
    const { user, system } = process.cpuUsage(begun);
    return (user + system) / 1000;
  };
  const budgetMs = parseDuration(budget, '--budget');
  const limits = { maxSteps: Number.MAX_SAFE_INTEGER, isPastDeadline: () => cpuMs() > budgetMs };
  let verdict: TransactionVerdict;
  try {
    verdict = checkers[model](history, { ...optionsOf(rules), budget: limits });
  } catch (thrown) {
    if (!(thrown instanceof TransactionError)) throw thrown;
    throw new UsageError({
      code: 'bad-history',
      what: `${path} is not a history of ${model} transactions: ${thrown.message}.`,
      next: 'docs/reference/histories.md describes them.',
    });
  }
  if (verdict.notExercised !== undefined) {
    shell.print(`not-exercised: ${verdict.notExercised}`);
    shell.printJson({
      file: path,
      cpuMs: cpuMs(),
      ...verdict,
      events: undefined,
      verdict: 'not-exercised',
    });
    return ExitCode['not-exercised'];
  }
  for (const line of verdictLines(verdict, history)) shell.print(line);
  const { events, ...rest } = verdict;
  const order = events === undefined || !shell.options.json ? {} : { events: [...events] };
  shell.printJson({ file: path, cpuMs: cpuMs(), ...rest, ...order });
  return exitCodes[verdict.verdict];
}

/** The rules for a history that has only completions. */
export function withoutRealTime(
  path: string,
  rules: TransactionRequest['rules'],
): TransactionRequest['rules'] {
  const { level = 'serializable', order } = rules;
  if (level !== 'strict-serializable' && order !== 'real-time') return { ...rules, level };
  throw new UsageError({
    code: 'bad-options',
    what: `${path} has no invocations, so it does not show real time.`,
    next: `Write --options '{"level": "serializable"}', or record the invocations.`,
  });
}

function optionsOf(options: Readonly<Record<string, unknown>>): TransactionOptions {
  const allowed = { level: isolationLevels, order: transactionOrders } as const;
  for (const [name, value] of Object.entries(options)) {
    const values: readonly unknown[] | undefined = allowed[name as keyof typeof allowed];
    if (values?.includes(value) === true) continue;
    throw new UsageError({
      code: 'bad-options',
      what:
        values === undefined
          ? `Transactions have no option ${name}.`
          : `${JSON.stringify(value)} is not a known ${name}.`,
      why: values === undefined ? 'There are level and order.' : `There are: ${values.join(', ')}.`,
      next: 'Write for example --options \'{"level": "snapshot-isolation", "order": "session"}\'.',
    });
  }
  return options;
}

function verdictLines(found: TransactionVerdict, history: History): string[] {
  const { verdict, level, order, transactions, anomalies, why } = found;
  const asked =
    order === 'any' || level === 'strict-serializable' ? level : `${level} (${order} order)`;
  const count = `${transactions} transactions`;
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
