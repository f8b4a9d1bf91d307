/** Judges the file of a history with any checker of the table. */
import { writeFileSync } from 'node:fs';
import { basename } from 'node:path';
import { messageOf } from '../../base/thrown.ts';
import { TransactionError } from '../../checker/transactions/input.ts';
import { checkPageInput } from '../../report/check/from-verdict.ts';
import type { CheckPageInput } from '../../report/check/input.ts';
import { renderCheckPage } from '../../report/check/page.ts';
import { UsageError } from '../summary/errors.ts';
import { exitCodeOf } from '../summary/exit-code.ts';
import { shownPath } from '../summary/host.ts';
import {
  type Checked,
  checkerByName,
  type Engine,
  familyOf,
  type HistoryChecker,
  type Options,
} from './checkers.ts';
import { readHistoryFile } from './history-file.ts';
import { TimeBudget } from './time-budget.ts';

export interface HistoryRequest {
  /** A name from the table of checkers. */
  readonly model: string;
  /** The options of the checker, `independent` for values that are [key, value], and `orderBy` for times that go back. */
  readonly options: Options;
  readonly engine: Engine;
  readonly budgetMs: number;
  /** The file for a page about the verdict. */
  readonly html?: string | undefined;
  readonly onWarning: (text: string) => void;
}

/** A verdict for people and for programs. */
export interface CheckOutput {
  readonly lines: readonly string[];
  readonly json: object;
}

/** Throws UsageError for a history that cannot be read, and for each part of the request that the checker cannot use. */
export function checkHistory(
  path: string,
  request: HistoryRequest,
): CheckOutput & { readonly exitCode: number } {
  const { engine, html, onWarning } = request;
  const { independent: isIndependent = false, orderBy, ...options } = request.options;
  if (typeof isIndependent !== 'boolean') {
    throw new UsageError({
      code: 'bad-options',
      what: 'The option independent must be true or false.',
      next: `Write --options '{"independent": true}' if the values are [key, value].`,
    });
  }
  if (orderBy !== undefined && orderBy !== 'lines' && orderBy !== 'time') {
    throw new UsageError({
      code: 'bad-options',
      what: 'The option orderBy must be "lines" or "time".',
      next: `Write --options '{"orderBy": "time"}' to sort the events by their times.`,
    });
  }
  const asked = checkerFor(request.model, options, request);
  const file = readHistoryFile(path, asked.name, { isIndependent, orderBy, onWarning });
  const rules = file.lacksInvocations ? withoutRealTime(path, options) : options;
  const checker = checkerFor(file.model, rules, request);
  const budget = new TimeBudget(request.budgetMs);
  let checked: Checked;
  try {
    checked = checker.check(file.history, budget, engine);
  } catch (thrown) {
    if (!(thrown instanceof TransactionError)) throw thrown;
    throw new UsageError({
      code: 'bad-history',
      what: `${path} is not a history of ${checker.name} transactions: ${thrown.message}.`,
      next: 'docs/reference/checkers.md describes them.',
    });
  }
  const { verdict, page } = checked;
  const cpuMs = budget.usedMs;
  const lines = [...checked.lines];
  if (html !== undefined && page !== undefined) {
    writePage(html, checkPageInput({ ...page, title: basename(path), cpuMs }));
    lines.push(`page  ${shownPath(html)}`);
  }
  const exitCode = exitCodeOf(verdict);
  const own = verdict === 'not-exercised' ? { ...checked.json, verdict } : checked.json;
  return { lines, exitCode, json: { file: path, model: checker.name, cpuMs, ...own, exitCode } };
}

function checkerFor(name: string, options: Options, request: HistoryRequest): HistoryChecker {
  const checker = checkerByName(name, options);
  const family = familyOf(name);
  if (family === 'linearizability') return checker;
  if (request.engine !== 'auto') {
    throw new UsageError({
      code: 'no-engine',
      what: `There is only one engine for ${name}.`,
      next: 'Leave out --engine.',
    });
  }
  if (request.html === undefined) return checker;
  throw new UsageError({
    code: 'no-page',
    what: `There is no page for ${family === 'transactions' ? family : name}.`,
    next: 'Leave out --html: the verdict in words has everything.',
  });
}

/** The options for transactions whose history has only completions. */
function withoutRealTime(path: string, options: Options): Options {
  const { level = 'serializable', order } = options;
  if (level !== 'strict-serializable' && order !== 'real-time') return { ...options, level };
  throw new UsageError({
    code: 'bad-options',
    what: `${path} has no invocations, so it does not show real time.`,
    next: `Write --options '{"level": "serializable"}', or record the invocations.`,
  });
}

function writePage(path: string, input: CheckPageInput): void {
  try {
    writeFileSync(path, renderCheckPage(input));
  } catch (thrown) {
    throw new UsageError({
      code: 'page-unwritable',
      what: `${path} can not be written.`,
      why: messageOf(thrown),
    });
  }
}
