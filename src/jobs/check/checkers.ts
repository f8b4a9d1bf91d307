/** The table of all checkers that can judge the file of a history. */
import { ownMember } from '../../base/own-member.ts';
import { commandLine } from '../../build/installation.ts';
import {
  type CheckOptions,
  check,
  checkBankByFirstRead,
  checkCausalReverse,
  checkCounterAdds,
  checkGCounter,
  checkKafka,
  checkListAppend,
  checkLongFork,
  checkPnCounter,
  checkRwRegister,
  checkSetFull,
  checkTotalQueue,
  checkUniqueIds,
  describeTransactions,
  describeVerdict,
  isModelName,
  isolationLevels,
  type Model,
  ModelOptionError,
  modelByName,
  modelNames,
  transactionOrders,
  undecided,
  unseenUpdates,
  verdictJson,
} from '../../checker/doors/checks.ts';
import {
  type CheckResult,
  type CheckVerdict,
  describeResult,
  type History,
  isNumber,
  jsonText,
  type Operation,
  operationsIn,
} from '../../checker/doors/results.ts';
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
        lines.push("Jepsen's checker of counters asks for less: --model counter-bounds.");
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
