/** Writes verdicts as text and as JSON. */

import { counted } from '../../base/counted.ts';
import { type History, NEVER } from '../history/columns.ts';
import type { Model } from '../models/model.ts';
import { describeOp } from '../models/model.ts';
import type { HistoryVerdict, PartVerdict, Violation } from './decide.ts';
import { drawOperations } from './draw.ts';
import type { CoreExplanation } from './explain.ts';
import {
  causeOf,
  coreTitle,
  HELPERS_NOTE,
  isProjected,
  linesText,
  methodOf,
  ORDERS_TITLE,
  progressOf,
  proofOf,
  relatedRows,
} from './verdict-words.ts';

/** Explains a verdict in plain text, with a section for each key that is not linearizable or could not be decided. */
export function describeVerdict<State>(
  verdict: HistoryVerdict,
  history: History,
  model: Model<State>,
): string {
  if (verdict.notExercised !== undefined) return `not-exercised: ${verdict.notExercised}`;
  const erased = model as Model;
  const count = counted(verdict.operations, 'operation');
  if (verdict.verdict === 'linearizable') {
    const methods = [...new Set(verdict.parts.map(({ engine }) => methodOf(engine)))];
    const keys = verdict.parts.length === 1 ? '' : ` on ${counted(verdict.parts.length, 'key')}`;
    return `linearizable: ${count}${keys}\nUmpire found a valid order by ${methods.join(' and by ')}, and verified it with the model.`;
  }
  const paragraphs = verdict.parts
    .filter((part) => part.verdict !== 'linearizable')
    .map((part) => describePart(part, history, erased));
  return [`${verdict.verdict}: ${count}`, ...paragraphs].join('\n\n');
}

function describePart(part: PartVerdict, history: History, model: Model): string {
  const where = part.key === '' ? '' : `${part.key}: `;
  if (part.verdict === 'unknown') {
    const progress = part.steps === 0 ? '' : ` ${progressOf(part)}`;
    return `${where}unknown: ${causeOf(part)}.${progress}`;
  }
  if (part.verdict === 'linearizable') return `${where}linearizable`;
  const { violation } = part;
  const { reasons, explanation } = violation;
  const lines = [`${where}not linearizable: ${reasons[0] ?? 'there is no valid order'}`];
  if (explanation !== undefined)
    lines.push('', ...describeCore(violation, explanation, asWitnessed(history, violation), model));
  lines.push('', ...proofOf(part.engine, explanation));
  return lines.join('\n');
}

function describeCore(
  violation: Violation,
  explanation: CoreExplanation,
  history: History,
  model: Model,
): readonly string[] {
  const name = (row: number): string => describeOp(model, history.op(row));
  const { core, waysOut } = explanation;
  const lines = [
    `${coreTitle(violation, explanation)}:`,
    ...drawOperations(model, history, core).map((line) => `  ${line}`),
  ];
  if (waysOut.length > 0) lines.push('', `${ORDERS_TITLE}:`);
  for (const { order, next, reason } of waysOut) {
    const steps = order.map((row) => `${history.end[row] === NEVER ? 'perhaps ' : ''}${name(row)}`);
    const begun = order.length === 0 ? 'at the beginning' : `after ${steps.join(', ')}`;
    lines.push(`  ${begun}: ${name(next)} has to be next, but ${reason}`);
  }
  if (waysOut.some(({ order }) => order.some((row) => !core.includes(row))))
    lines.push(`  ${HELPERS_NOTE}`);
  const shown = [...core, ...relatedRows(violation)].sort((a, b) => a - b);
  return [...lines, ...describeLines(shown, history, model)];
}

function describeLines(rows: readonly number[], history: History, model: Model): string[] {
  if (history.lines === undefined) return [];
  const width = rows.reduce((most, row) => Math.max(most, linesText(history, row).length), 0);
  const lines = rows.map((row) => {
    const operation = `process ${history.processOf(row)}: ${describeOp(model, history.op(row))}`;
    const outcome = history.end[row] === NEVER ? ', which may or may not have taken effect' : '';
    return `  ${linesText(history, row).padEnd(width)}  ${operation}${outcome}`;
  });
  return ['', 'Where to find the requests and responses in the history:', ...lines];
}

/** The history for a violation's witness: its reads do not show the values that were left out. */
export function asWitnessed(history: History, violation: Violation): History {
  const { witness } = violation;
  if (witness === undefined || !isProjected(violation)) return history;
  const input = history.input.slice();
  const output = history.output.slice();
  witness.rows.forEach((row, at) => {
    const op = witness.history.op(at);
    input[row] = history.dictionaries.values.idOf(op.input);
    output[row] = history.dictionaries.values.idOf(op.output);
  });
  return history.with({ input, output });
}

/** Verdict, certificate or core, with every operation that it names. */
export function verdictJson<State>(
  verdict: HistoryVerdict,
  history: History,
  model: Model<State>,
): unknown {
  const describer = (shown: History) => (row: number) => {
    const end = history.end[row] as number;
    return {
      row,
      process: history.processOf(row),
      key: history.keyOf(row),
      ...history.op(row),
      text: describeOp(model, shown.op(row)),
      lines: history.linesOf(row),
      start: history.start[row],
      end: end === NEVER ? null : end,
    };
  };
  const parts = verdict.parts.map((part) => {
    if (part.verdict === 'linearizable') return { ...part, order: Array.from(part.order) };
    if (part.verdict === 'unknown') return part;
    const { violation, ...rest } = part;
    const { explanation } = violation;
    if (explanation === undefined) return { ...rest, reasons: violation.reasons };
    const operation = describer(asWitnessed(history, violation));
    return {
      ...rest,
      reasons: violation.reasons,
      blocked: operation(explanation.blocked),
      core: explanation.core.map(operation),
      waysOut: explanation.waysOut,
      confirmedBy: explanation.confirmedBy ?? null,
      isIrreducible: explanation.isIrreducible,
      isExcerpt: explanation.isExcerpt,
    };
  });
  return { ...verdict, parts };
}
