/** Tests the engines of linearizability on an index of histories whose verdicts are known. */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { decodeText } from '../../base/decode-text.ts';
import type { History } from '../../checker/history/columns.ts';
import { parseJson } from '../../checker/history/json.ts';
import { check as decide, type HistoryVerdict } from '../../checker/linearizability/decide.ts';
import type { Model } from '../../checker/models/model.ts';
import { modelOptionNames } from '../../checker/models/registry.ts';
import { field, textField } from '../../checker/report.ts';
import { ExitCode } from '../../harness/interfaces/result.ts';
import { UsageError } from '../summary/errors.ts';
import type { CheckOutput } from './check-history.ts';
import { type Engine, modelOf, type Options } from './checkers.ts';
import { readHistoryFile, unreadable } from './history-file.ts';
import { TimeBudget } from './time-budget.ts';

interface IndexEntry extends Options {
  readonly file: string;
  readonly model: string;
  readonly expected?: string;
}

const EXPECTATIONS: readonly unknown[] = ['linearizable', 'non-linearizable', 'undecided'];

/** Checks every history with each engine. `show` gets each verdict, and then the totals. Returns the exit code. */
export function checkIndex(
  path: string,
  engines: readonly Engine[],
  budgetMs: number,
  show: (output: CheckOutput) => void,
): number {
  const entries = readIndex(path);
  const counts = { checked: 0, agree: 0, decided: 0, mismatches: 0, unknown: 0 };
  for (const entry of entries) {
    const { file } = entry;
    const expected = entry.expected ?? 'undecided';
    const model = modelOf(entry.model, optionsOf(entry));
    const { history } = readHistoryFile(join(dirname(path), file), model.name, {
      lostCalls: 'crash',
    });
    for (const asked of engines) {
      const budget = new TimeBudget(budgetMs);
      // The definition counts here, also if no operation succeeded.
      const found = decide(history, model, { engine: asked, budget: budget.forSearch });
      const [{ verdict }, cpuMs] = [found, budget.usedMs];
      // A fast path that does not apply says nothing about the history.
      if (asked === 'fast' && verdict === 'unknown') continue;
      const outcome = outcomeOf(verdict, expected);
      counts.checked++;
      counts[outcome]++;
      const engine = found.parts.find((part) => part.verdict === verdict)?.engine ?? asked;
      const confirmedBy = confirmation(found, history, model);
      const line =
        `${file.padEnd(52)} ${verdict.padEnd(16)} ${expected.padEnd(16)} ${engine.padEnd(12)} ` +
        `${cpuMs.toFixed(2).padStart(9)} ms  ${confirmedBy}${outcome === 'mismatches' ? '  MISMATCH' : ''}`;
      show({ lines: [line], json: { file, verdict, expected, engine, cpuMs, confirmedBy } });
    }
  }
  const { checked, agree, decided, mismatches, unknown } = counts;
  const totals =
    `${entries.length} histories, ${checked} verdicts: ${agree} as expected, ` +
    `${decided} without expectation, ${unknown} unknown, ${mismatches} mismatches`;
  show({ lines: [totals], json: { summary: { histories: entries.length, ...counts } } });
  if (mismatches > 0) return ExitCode.violation;
  return unknown > 0 && engines.length === 1 ? ExitCode.unknown : ExitCode.pass;
}

function outcomeOf(
  verdict: string,
  expected: string,
): 'unknown' | 'decided' | 'agree' | 'mismatches' {
  if (verdict === 'unknown') return 'unknown';
  if (expected === 'undecided') return 'decided';
  return verdict === expected ? 'agree' : 'mismatches';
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

/** An index has options for several models. Each model takes those that it supports. */
function optionsOf(entry: IndexEntry): Options {
  const { model, init } = entry;
  const isContainer = Array.isArray(init) || (init === null && !model.includes('register'));
  const names = modelOptionNames(model).filter(
    (name) => entry[name] !== undefined && !(name === 'init' && isContainer),
  );
  return Object.fromEntries(names.map((name) => [name, entry[name]]));
}

function readIndex(path: string): readonly IndexEntry[] {
  let entries: unknown;
  try {
    entries = parseJson(decodeText(readFileSync(path)));
  } catch (thrown) {
    throw unreadable(path, thrown);
  }
  const isWrong = (entry: unknown): boolean =>
    textField(entry, 'file') === undefined ||
    textField(entry, 'model') === undefined ||
    !EXPECTATIONS.includes(field(entry, 'expected') ?? 'undecided');
  const wrong = Array.isArray(entries) ? entries.findIndex(isWrong) : undefined;
  if (wrong === -1) return entries as readonly IndexEntry[];
  throw new UsageError({
    code: 'bad-index',
    what: `${path} is not a list of histories${wrong === undefined ? '' : `: see its entry ${wrong + 1}`}.`,
    next: `An index is a JSON array of {"file", "model", "expected", …}, where expected is ${EXPECTATIONS.join(' or ')}.`,
  });
}
