/** Writes verdicts as text and as JSON. */

import { formatCount } from '../../base/counted.ts';
import { type History, NEVER } from '../history/columns.ts';
import type { Model } from '../models/model.ts';
import { describeOp } from '../models/model.ts';
import type { HistoryVerdict, PartVerdict, Violation } from './decide.ts';
import { drawOperations } from './draw.ts';
import type { CoreExplanation } from './explain.ts';

/** A text for people: one paragraph for each part that is not linearizable or not decided. */
export function describeVerdict<State>(
  verdict: HistoryVerdict,
  history: History,
  model: Model<State>,
): string {
  if (verdict.notExercised !== undefined) return `not-exercised: ${verdict.notExercised}`;
  const erased = model as Model;
  const count = `${formatCount(verdict.operations)} operations`;
  if (verdict.verdict === 'linearizable') {
    const engines = [...new Set(verdict.parts.map(({ engine }) => engine))].join(', ');
    const parts = verdict.parts.length === 1 ? '' : ` in ${verdict.parts.length} parts`;
    return `linearizable: ${count}${parts}, an order was found (${engines}) and replayed`;
  }
  const paragraphs = verdict.parts
    .filter((part) => part.verdict !== 'linearizable')
    .map((part) => describePart(part, history, erased));
  return [`${verdict.verdict}: ${count}`, ...paragraphs].join('\n\n');
}

function describePart(part: PartVerdict, history: History, model: Model): string {
  const where = part.key === '' ? '' : `${part.key}: `;
  if (part.verdict === 'unknown') {
    const { cause, message, progress } = part;
    const why = message === undefined ? cause : `${cause}: ${message}`;
    const far = `${formatCount(progress.passed)} of ${formatCount(progress.total)} answers`;
    return `${where}unknown (${why}) after ${formatCount(part.steps)} steps, ${far} passed`;
  }
  if (part.verdict === 'linearizable') return `${where}linearizable`;
  const { reasons, explanation } = part.violation;
  const lines = [`${where}not linearizable: ${reasons[0] ?? 'no order fits'}`];
  const others = isProjected(part.violation)
    ? 'other values left out'
    : 'with any outcome of the others';
  if (explanation !== undefined) {
    const shown = asWitnessed(history, part.violation);
    lines.push('', ...describeCore(explanation, shown, model, others));
  }
  lines.push('', foundBy(part.engine, explanation));
  return lines.join('\n');
}

/** True if a fast path has left out other values of the object to show the violation. */
export const isProjected = ({ witness }: Violation): boolean =>
  witness !== undefined && witness.isCore !== true;

export const EXCERPT_TITLE =
  'The budget ended before a small set of contradicting operations was found. These are the last operations up to the wrong response';

function coreTitle({ core, isExcerpt }: CoreExplanation, others: string): string {
  if (isExcerpt) return `${EXCERPT_TITLE}:`;
  if (core.length === 1) return `This operation is impossible, ${others}:`;
  return `These ${formatCount(core.length)} operations contradict one another, ${others}:`;
}

function describeCore(
  explanation: CoreExplanation,
  history: History,
  model: Model,
  others: string,
): readonly string[] {
  const name = (row: number): string => describeOp(model, history.op(row));
  const { core, waysOut } = explanation;
  const lines = [
    coreTitle(explanation, others),
    ...drawOperations(model, history, core).map((line) => `  ${line}`),
  ];
  if (waysOut.length > 0) lines.push('', 'No order of them is legal:');
  for (const { order, next, reason } of waysOut) {
    // The core is certain. Any other operation in an order only may have happened.
    const steps = order.map((row) => `${core.includes(row) ? '' : 'perhaps '}${name(row)}`);
    const begun = order.length === 0 ? 'at the beginning' : `after ${steps.join(', ')}`;
    lines.push(`  ${begun}: ${name(next)} has to be next, but ${reason}`);
  }
  return lines;
}

function foundBy(engine: string, explanation: CoreExplanation | undefined): string {
  const { confirmedBy, isIrreducible = false } = explanation ?? {};
  const second = confirmedBy === undefined ? 'not confirmed' : `confirmed by ${confirmedBy}`;
  return `Found by ${engine}, ${second}${isIrreducible ? '; this set is minimal' : ''}.`;
}

/** The history for a violation's witness: its reads do not show the values that were left out. */
export function asWitnessed(history: History, { witness }: Violation): History {
  if (witness === undefined) return history;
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
