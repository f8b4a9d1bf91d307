/**
 * `check`: a recorded history of any system against a model, a whole index of histories with known verdicts,
 * or a stored run with the checkers as they are now.
 */

import { existsSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { decodeText } from '../../../base/decode-text.ts';
import { messageOf } from '../../../base/thrown.ts';
import { commandLine } from '../../../build/installation.ts';
import {
  type CheckOptions,
  describeVerdict,
  type History,
  type HistoryVerdict,
  type Model,
  modelByName,
  parseJson,
  verdictJson,
} from '../../../checker/index.ts';
import { check, undecided } from '../../../checker/linearizability/check-history.ts';
import { check as decide } from '../../../checker/linearizability/decide.ts';
import {
  ModelOptionError,
  modelNames,
  modelOptionNames,
} from '../../../checker/models/registry.ts';
import { ExitCode } from '../../../harness/result.ts';
import { followLatest } from '../../../harness/store/latest-run.ts';
import { UsageError } from '../../../pipeline/errors.ts';
import { shownPath } from '../../../pipeline/host.ts';
import type { CheckPageInput } from '../../../report/check/input.ts';
import { renderCheckPage } from '../../../report/check/page.ts';
import { parseDuration, unknownName } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';
import { checkJepsen, jepsenModels } from './check-jepsen.ts';
import { checkPageInput } from './check-page.ts';
import { checkStoredRun } from './check-stored-run.ts';
import {
  checkTransactions,
  isTransactionModel,
  transactionModels,
  withoutRealTime,
} from './check-transactions.ts';
import { readHistoryFile, unreadable } from './history-file.ts';
import { unseenUpdates } from './unseen-updates.ts';

export interface CheckCommandOptions {
  readonly trust?: boolean;
  readonly model?: string;
  /** JSON: options of the model, and `independent` for values that are [key, value]. */
  readonly options?: string;
  readonly html?: string;
  readonly index?: string;
  readonly engine?: string;
  readonly budget?: string;
}

const engines = ['auto', 'fast', 'jit', 'wgl', 'plain'] as const;
type Engine = (typeof engines)[number];
/** `--engine all`: without reductions most histories are out of reach. */
const comparedEngines = engines.filter((engine) => engine !== 'plain');
const exitCodes = { linearizable: 0, 'non-linearizable': 1, unknown: 2 } as const;
const allModels = [...modelNames, ...transactionModels, ...jepsenModels];
const DEFAULT_BUDGET = '60s';

export function checkCommand(
  given: string,
  options: CheckCommandOptions,
  shell: Shell,
): Promise<number> | number {
  const path = followLatest(given);
  if (options.index !== undefined) return checkIndex(options.index, options, shell);
  if (options.model !== undefined) return checkFile(path, options.model, options, shell);
  const isHistory = existsSync(path) && statSync(path).isFile() && !path.endsWith('plan.json');
  if (!isHistory) return checkStoredRun(path, options, shell);
  throw new UsageError({
    code: 'no-model',
    what: `${path} is a history. A history needs --model.`,
    why: `There are: ${allModels.join(', ')}.`,
    next: 'Name one with --model.',
  });
}

function checkFile(
  path: string,
  asked: string,
  options: CheckCommandOptions,
  shell: Shell,
): number {
  const { independent = false, ...given } = parseOptions(options.options);
  if (typeof independent !== 'boolean') {
    throw badOptions('The option independent must be true or false.');
  }
  const hasModel = !isTransactionModel(asked) && !jepsenModels.includes(asked);
  if (!hasModel && (options.engine ?? 'auto') !== 'auto') {
    throw new UsageError({
      code: 'no-engine',
      what: `There is only one engine for ${asked}.`,
      next: 'Leave out --engine.',
    });
  }
  const model = hasModel ? modelOf(asked, given) : undefined;
  const {
    history,
    model: name,
    lacksInvocations,
  } = readHistoryFile(path, model?.name ?? asked, {
    isIndependent: independent,
    onWarning: (text) => process.stderr.write(`warning: ${text}\n`),
  });
  if (model?.name !== name) {
    const { budget = DEFAULT_BUDGET, html } = options;
    const rules = lacksInvocations ? withoutRealTime(path, given) : given;
    return isTransactionModel(name)
      ? checkTransactions({ path, history, model: name, rules, budget, html }, shell)
      : checkJepsen({ path, history, model: name, options: given, html }, shell);
  }
  const engine = engineOf(options.engine ?? 'auto');
  const { verdict, cpuMs } = timed(history, model, engine, options.budget ?? DEFAULT_BUDGET);
  shell.print(describeVerdict(verdict, history, model));
  if (name === 'counter' && verdict.verdict === 'non-linearizable') {
    shell.print("Jepsen's checker of counters asks for less: --model counter-bounds.");
  }
  const isEmpty = verdict.notExercised !== undefined;
  const note =
    verdict.verdict === 'linearizable' && !isEmpty ? unseenUpdates(history, model) : undefined;
  if (note !== undefined) shell.print(`note: ${note}.`);
  const json = {
    file: path,
    cpuMs,
    ...(verdictJson(verdict, history, model) as object),
    ...(isEmpty ? { verdict: 'not-exercised' } : {}),
    ...(note === undefined ? {} : { note }),
  };
  if (options.html !== undefined) {
    const shown =
      verdict.notExercised === undefined
        ? verdict
        : undecided(history, name, 'not-applicable', verdict.notExercised);
    const title = basename(path);
    writePage(options.html, checkPageInput({ title, verdict: shown, history, model, cpuMs }));
    shell.print(`page  ${shownPath(options.html)}`);
  }
  shell.printJson(json);
  return isEmpty ? ExitCode['not-exercised'] : exitCodes[verdict.verdict];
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

interface IndexEntry {
  readonly file: string;
  readonly model: string;
  readonly expected?: string;
  readonly [option: string]: unknown;
}

interface IndexRow {
  readonly file: string;
  readonly verdict: string;
  readonly expected: string;
  readonly engine: string;
  readonly cpuMs: number;
  readonly confirmedBy: string;
}

/** Every entry by every engine that was asked for. */
function checkIndex(path: string, options: CheckCommandOptions, shell: Shell): number {
  const entries = parseIndex(path);
  const chosen =
    options.engine === 'all' ? comparedEngines : [engineOf(options.engine ?? 'auto', ['all'])];
  const counts = { checked: 0, agree: 0, decided: 0, mismatches: 0, unknown: 0 };
  for (const entry of entries) {
    const model = modelOf(entry.model, optionsOfEntry(entry));
    const { history } = readHistoryFile(join(dirname(path), entry.file), model.name, {
      lostCalls: 'crash',
    });
    for (const engine of chosen) {
      const row = indexRow(entry, history, model, engine, options.budget ?? DEFAULT_BUDGET);
      // A fast path that does not apply says nothing about the history.
      if (engine === 'fast' && row.verdict === 'unknown') continue;
      count(counts, row);
      const { file, verdict, expected, cpuMs, confirmedBy } = row;
      const mark = isMismatch(row) ? '  MISMATCH' : '';
      shell.print(
        `${file.padEnd(52)} ${verdict.padEnd(16)} ${expected.padEnd(16)} ` +
          `${row.engine.padEnd(12)} ${cpuMs.toFixed(2).padStart(9)} ms  ${confirmedBy}${mark}`,
      );
      shell.printJson(row);
    }
  }
  const { checked, agree, decided, mismatches, unknown } = counts;
  shell.print(
    `${entries.length} histories, ${checked} verdicts: ${agree} as expected, ` +
      `${decided} without expectation, ${unknown} unknown, ${mismatches} mismatches`,
  );
  shell.printJson({ summary: { histories: entries.length, ...counts } });
  if (mismatches > 0) return 1;
  return unknown > 0 && chosen.length === 1 ? 2 : 0;
}

const isMismatch = ({ verdict, expected }: IndexRow): boolean =>
  expected !== 'undecided' && verdict !== 'unknown' && verdict !== expected;

function count(
  counts: { checked: number; agree: number; decided: number; mismatches: number; unknown: number },
  row: IndexRow,
): void {
  counts.checked++;
  if (row.verdict === 'unknown') counts.unknown++;
  else if (row.expected === 'undecided') counts.decided++;
  else if (isMismatch(row)) counts.mismatches++;
  else counts.agree++;
}

function indexRow(
  entry: IndexEntry,
  history: History,
  model: Model,
  engine: Engine,
  budget: string,
): IndexRow {
  // An index tests the engines, so the definition counts, also if no operation succeeded.
  const { verdict, cpuMs } = timed(history, model, engine, budget, decide);
  const decisive = verdict.parts.find((part) => part.verdict === verdict.verdict);
  return {
    file: entry.file,
    verdict: verdict.verdict,
    expected: entry.expected ?? 'undecided',
    engine: decisive?.engine ?? engine,
    cpuMs,
    confirmedBy: confirmation(verdict, history, model),
  };
}

/** The second opinion on a verdict. */
function confirmation(verdict: HistoryVerdict, history: History, model: Model): string {
  if (verdict.verdict === 'unknown') return '';
  if (verdict.verdict === 'non-linearizable') {
    const failed = verdict.parts.find((part) => part.verdict === 'non-linearizable');
    const explanation =
      failed?.verdict === 'non-linearizable' ? failed.violation.explanation : undefined;
    const core = `core of ${explanation?.core.length ?? 0}`;
    return `${core}, ${explanation?.confirmedBy ?? 'not confirmed'}`;
  }
  // The order steers the other engine, which has to accept it by its own rules.
  const hint = new Float64Array(history.count).fill(Number.NaN);
  let at = 0;
  for (const part of verdict.parts) {
    if (part.verdict === 'linearizable') for (const row of part.order) hint[row] = at++;
  }
  const budget = { maxSteps: 100 * history.count + 10_000 };
  const second = decide(history.with({ hint }), model, { engine: 'wgl', budget });
  return second.verdict === 'linearizable' ? 'order replayed, wgl' : 'order replayed';
}

function timed(
  history: History,
  model: Model,
  engine: Engine,
  budgetText: string,
  judge: typeof check = check,
): { readonly verdict: HistoryVerdict; readonly cpuMs: number } {
  const budgetMs = parseDuration(budgetText, '--budget');
  const begun = process.cpuUsage();
  const usedMs = (): number => {
    const { user, system } = process.cpuUsage(begun);
    return (user + system) / 1000;
  };
  const options: CheckOptions = {
    engine,
    budget: { maxSteps: Number.MAX_SAFE_INTEGER, isPastDeadline: () => usedMs() > budgetMs },
  };
  const verdict = judge(history, model, options);
  return { verdict, cpuMs: usedMs() };
}

function engineOf(text: string, others: readonly string[] = []): Engine {
  if (engines.includes(text as Engine)) return text as Engine;
  throw unknownName(text, '--engine', [...engines, ...others]);
}

function parseOptions(text: string | undefined): Readonly<Record<string, unknown>> {
  if (text === undefined) return {};
  let value: unknown;
  try {
    value = parseJson(text);
  } catch {
    value = undefined;
  }
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) {
    return value as Readonly<Record<string, unknown>>;
  }
  throw badOptions(`--options ${JSON.stringify(text)} is not a JSON object.`);
}

const badOptions = (what: string): UsageError =>
  new UsageError({
    code: 'bad-options',
    what,
    next: 'Write for example --options \'{"init": 0, "failedCas": "observed"}\'.',
  });

function modelOf(name: string, options: Readonly<Record<string, unknown>>): Model {
  try {
    return modelByName(name, options);
  } catch (thrown) {
    if (!(thrown instanceof ModelOptionError)) throw thrown;
    throw new UsageError({
      code: 'bad-model',
      what: `${thrown.message.replace(modelNames.join(', '), allModels.join(', '))}.`,
      next: `See: ${commandLine('check', '--help')}`,
    });
  }
}

/** An index has options for several models. Each model takes those that it supports. */
function optionsOfEntry({ model, init, failedCas, nilReads, permits }: IndexEntry) {
  const given: Readonly<Record<string, unknown>> = { init, failedCas, nilReads, permits };
  const known = modelOptionNames(model);
  const isContainer = Array.isArray(init) || (init === null && !model.includes('register'));
  return Object.fromEntries(
    Object.entries(given).filter(([name, value]) => {
      return value !== undefined && known.includes(name) && !(name === 'init' && isContainer);
    }),
  );
}

function parseIndex(path: string): readonly IndexEntry[] {
  let entries: unknown;
  try {
    entries = parseJson(decodeText(readFileSync(path)));
  } catch (thrown) {
    throw unreadable(path, thrown);
  }
  if (Array.isArray(entries)) return entries as readonly IndexEntry[];
  throw new UsageError({
    code: 'bad-index',
    what: `${path} is not a list of histories.`,
    next: 'An index is a JSON array of {"file", "model", "expected", …}.',
  });
}
