/** The table of all checkers that can judge the file of a history. */
import { ownMember } from '../../base/own-member.ts';
import { commandLine } from '../../build/installation.ts';
import type { History } from '../../checker/history/columns.ts';
import { isNumber } from '../../checker/history/numbers.ts';
import { jsonText } from '../../checker/history/values.ts';
import type { Operation } from '../../checker/history.ts';
import { unseenUpdates } from '../../checker/input/unseen-updates.ts';
import { checkBankByFirstRead } from '../../checker/jepsen/bank.ts';
import { checkCausalReverse } from '../../checker/jepsen/causal.ts';
import { checkCounterAdds } from '../../checker/jepsen/counter.ts';
import { checkGCounter, checkPnCounter } from '../../checker/jepsen/final-counter.ts';
import { checkKafka } from '../../checker/jepsen/kafka/check.ts';
import { checkLongFork } from '../../checker/jepsen/long-fork.ts';
import { checkSetFull } from '../../checker/jepsen/set-full.ts';
import { checkTotalQueue } from '../../checker/jepsen/total-queue.ts';
import { checkUniqueIds } from '../../checker/jepsen/unique-ids.ts';
import { check, undecided } from '../../checker/linearizability/check-history.ts';
import type { CheckOptions } from '../../checker/linearizability/decide.ts';
import { describeVerdict, verdictJson } from '../../checker/linearizability/describe-verdict.ts';
import type { Model } from '../../checker/models/model.ts';
import {
  isModelName,
  ModelOptionError,
  modelByName,
  modelNames,
} from '../../checker/models/registry.ts';
import { operationsIn } from '../../checker/pairing.ts';
import { describeResult } from '../../checker/report.ts';
import { checkListAppend, checkRwRegister } from '../../checker/transactions/check-transactions.ts';
import { describeTransactions } from '../../checker/transactions/describe-verdict.ts';
import { isolationLevels, transactionOrders } from '../../checker/transactions/levels.ts';
import type { CheckResult, CheckVerdict } from '../../checker/verdict.ts';
import type { CheckPageParts } from '../../report/check/from-verdict.ts';
import { UsageError } from '../summary/errors.ts';
import type { TimeBudget } from './time-budget.ts';

export type Options = Readonly<Record<string, unknown>>;
export type Engine = NonNullable<CheckOptions['engine']>;

/** The verdict of any checker on a history. */
export interface Checked {
  readonly verdict: CheckVerdict;
  readonly lines: readonly string[];
  /** The verdict in the checker's own terms. */
  readonly json: object;
  readonly page?: Pick<CheckPageParts, 'verdict' | 'history' | 'model'>;
}

export interface HistoryChecker {
  /** The name that the table has, also if an alias was asked for. */
  readonly name: string;
  check(history: History, budget: TimeBudget, engine: Engine): Checked;
}

interface OptionType {
  readonly text: string;
  fits(value: unknown): boolean;
}

interface Row {
  readonly family: 'transactions' | 'jepsen';
  readonly options: Readonly<Record<string, OptionType>>;
  check(history: History, budget: TimeBudget, options: Options, name: string): Checked;
}

const oneOf = (values: readonly unknown[]): OptionType => ({
  text: values.join(' or '),
  fits: (value) => values.includes(value),
});
const FLAG = oneOf([true, false]);

const rows: Readonly<Record<string, Row>> = {
  'list-append': ofTransactions(checkListAppend),
  'rw-register': ofTransactions(checkRwRegister),
  'set-full': ofJepsen(checkSetFull, { isLinearizable: FLAG }),
  'total-queue': ofJepsen(checkTotalQueue, { isOnce: FLAG, isRedelivered: FLAG }),
  'unique-ids': ofJepsen((operations) => checkUniqueIds(operations)),
  'long-fork': ofJepsen(checkLongFork),
  'g-counter': ofJepsen(checkGCounter),
  'pn-counter': ofJepsen(checkPnCounter),
  'counter-bounds': ofJepsen(checkCounterAdds),
  'causal-reverse': ofJepsen(checkCausalReverse),
  bank: ofJepsen(checkBankByFirstRead, {
    mayBeNegative: FLAG,
    accounts: { text: 'a list', fits: Array.isArray },
    total: { text: 'a number', fits: isNumber },
  }),
  kafka: ofJepsen(checkKafka, { isReadToEnd: FLAG }),
};

export const checkerNames: readonly string[] = [...modelNames, ...Object.keys(rows)];

/** Only the checkers of linearizability have several engines and a page. */
export const familyOf = (name: string): Row['family'] | 'linearizability' =>
  ownMember(rows, name)?.family ?? 'linearizability';

/** Throws UsageError for an unknown checker, an unknown option, or an option of the wrong type. */
export function checkerByName(name: string, options: Options = {}): HistoryChecker {
  const row = ownMember(rows, name);
  if (row === undefined) return ofModel(modelOf(name, options, checkerNames));
  for (const [option, value] of Object.entries(options)) {
    const type = ownMember(row.options, option);
    if (type?.fits(value) === true) continue;
    const known = Object.entries(row.options).map(([key, { text }]) => `${key} (${text})`);
    throw new UsageError({
      code: 'bad-options',
      what:
        type === undefined
          ? `${name} has no option ${option}.`
          : `The option ${option} must be ${type.text}, not ${jsonText(value)}.`,
      next: known.length === 0 ? 'Leave out --options.' : `Its options are: ${known.join(', ')}.`,
    });
  }
  return { name, check: (history, budget) => row.check(history, budget, options, name) };
}

/** A model of linearizability. `offered`: the names that an error lists. */
export function modelOf(name: string, options: Options, offered = modelNames): Model {
  const refusal = (why: string): UsageError =>
    new UsageError({
      code: 'bad-model',
      what: `${why}.`,
      next: `See: ${commandLine('check', '--help')}`,
    });
  if (!isModelName(name))
    throw refusal(`there is no model ${name}; there are ${offered.join(', ')}`);
  try {
    return modelByName(name, options);
  } catch (thrown) {
    throw thrown instanceof ModelOptionError ? refusal(thrown.message) : thrown;
  }
}

const VERDICTS = {
  linearizable: 'pass',
  valid: 'pass',
  'non-linearizable': 'violation',
  invalid: 'violation',
  unknown: 'unknown',
} as const;

function ofModel(model: Model): HistoryChecker {
  const { name } = model;
  return {
    name,
    check(history, budget, engine) {
      const found = check(history, model, { engine, budget: budget.forSearch });
      const { notExercised } = found;
      const verdict = notExercised === undefined ? VERDICTS[found.verdict] : 'not-exercised';
      const lines = [describeVerdict(found, history, model)];
      if (name === 'counter' && verdict === 'violation') {
        lines.push(
          "note: Jepsen's counter checker (--model counter-bounds) is weaker, and can miss this bug.",
        );
      }
      const note = verdict === 'pass' ? unseenUpdates(history, model) : undefined;
      if (note !== undefined) lines.push(`note: ${note}.`);
      const json = { ...(verdictJson(found, history, model) as object), ...(note && { note }) };
      const shown =
        notExercised === undefined
          ? found
          : undecided(history, name, 'not-applicable', notExercised);
      return { verdict, lines, json, page: { verdict: shown, history, model } };
    },
  };
}

function ofTransactions(judge: typeof checkListAppend): Row {
  return {
    family: 'transactions',
    options: { level: oneOf(isolationLevels), order: oneOf(transactionOrders) },
    check(history, budget, options) {
      const found = judge(history, { ...options, budget: budget.forSearch });
      const { events, ...json } = found;
      const verdict = found.notExercised === undefined ? VERDICTS[found.verdict] : 'not-exercised';
      const order = verdict === 'pass' && events !== undefined ? { events: [...events] } : {};
      return { verdict, lines: describeTransactions(found, history), json: { ...json, ...order } };
    },
  };
}

function ofJepsen(
  judge: (operations: readonly Operation[], options: Options) => CheckResult,
  options: Row['options'] = {},
): Row {
  return {
    family: 'jepsen',
    options,
    check(history, budget, given, name) {
      const result = budget.limit(name, () => [
        judge(operationsIn(history), given),
      ])[0] as CheckResult;
      return { verdict: result.verdict, lines: describeResult(result), json: result };
    },
  };
}
