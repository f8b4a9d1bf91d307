/** Converts a verdict on a history into the data of its page. */

import { type History, NEVER } from '../../checker/history/columns.ts';
import { jsonText } from '../../checker/history/values.ts';
import type { HistoryVerdict, PartVerdict } from '../../checker/linearizability/decide.ts';
import { asWitnessed } from '../../checker/linearizability/describe-verdict.ts';
import {
  causeOf,
  coreTitle,
  linesText,
  methodOf,
  progressOf,
  proofOf,
  relatedRows,
} from '../../checker/linearizability/verdict-words.ts';
import { describeOp, type Model } from '../../checker/models/model.ts';
import type { CheckPageInput, PageOperation, PagePart, PageStep, PageWayOut } from './input.ts';

const MAX_STEPS = 250;
const MAX_AROUND = 80;
const MAX_STATE = 80;

export interface CheckPageParts {
  readonly title: string;
  readonly verdict: HistoryVerdict;
  readonly history: History;
  readonly model: Model;
  readonly cpuMs: number;
}

export function checkPageInput(parts: CheckPageParts): CheckPageInput {
  const { title, verdict, history, model, cpuMs } = parts;
  const describer = new OperationDescriber(history, model);
  return {
    title,
    cpuMs,
    model: verdict.model,
    verdict: verdict.verdict,
    operations: verdict.operations,
    parts: verdict.parts.map((part) => pagePart(part, describer)),
  };
}

class OperationDescriber {
  readonly history: History;
  readonly model: Model;

  constructor(history: History, model: Model) {
    this.history = history;
    this.model = model;
  }

  text(row: number): string {
    return describeOp(this.model, this.history.op(row));
  }

  operation(row: number): PageOperation {
    const end = this.endOf(row);
    return {
      row,
      process: this.history.processOf(row),
      text: this.text(row),
      lines: linesText(this.history, row),
      start: this.history.start[row] as number,
      end: end === NEVER ? null : end,
    };
  }

  endOf(row: number): number {
    return this.history.end[row] as number;
  }

  state(state: unknown): string {
    const named: unknown = this.model.identify?.(state) ?? state;
    const text = typeof named === 'string' ? named : jsonText(named);
    return text.length > MAX_STATE ? `${text.slice(0, MAX_STATE - 1)}…` : text;
  }
}

function pagePart(part: PartVerdict, { history, model }: OperationDescriber): PagePart {
  const isBad = part.verdict === 'non-linearizable';
  const describer = new OperationDescriber(
    isBad ? asWitnessed(history, part.violation) : history,
    model,
  );
  const { key, engine, operations, crashed } = part;
  const common = { key, method: methodOf(engine), operations, crashed };
  switch (part.verdict) {
    case 'linearizable': {
      const order = stepsOf(part.order, describer);
      const leftOut = leftOutOf(key, part.order, describer);
      const orderLength = part.order.length;
      return { ...common, verdict: 'linearizable', order, orderLength, leftOut };
    }
    case 'non-linearizable': {
      const { reasons, explanation, witness, blocked } = part.violation;
      const core = explanation?.core ?? [];
      const due = explanation?.blocked ?? blocked;
      return {
        ...common,
        verdict: 'non-linearizable',
        // A fast path's reason is about values; the search's is about the operation that is due.
        reasons:
          witness !== undefined
            ? reasons
            : reasons.map((reason) => `${describer.text(blocked)} is not possible: ${reason}`),
        blocked: due,
        core: core.map((row) => describer.operation(row)),
        named: relatedRows(part.violation).map((row) => describer.operation(row)),
        around: around(core, explanation?.prefix ?? [], describer),
        waysOut: (explanation?.waysOut ?? []).map((way): PageWayOut => {
          const order = way.order.map((row) => {
            const isUnanswered = describer.endOf(row) === NEVER;
            return { text: describer.text(row), isOfCore: core.includes(row), isUnanswered };
          });
          return { order, next: describer.text(way.next), reason: way.reason };
        }),
        title: explanation === undefined ? '' : coreTitle(part.violation, explanation),
        proof: proofOf(engine, explanation),
      };
    }
    case 'unknown':
      return {
        ...common,
        ...part.progress,
        verdict: 'unknown',
        cause: causeOf(part),
        progress: progressOf(part),
      };
  }
}

/** The beginning of the order, replayed. */
function stepsOf(order: Int32Array, describer: OperationDescriber): readonly PageStep[] {
  const { model, history } = describer;
  let state: unknown = model.init;
  return Array.from(order.subarray(0, MAX_STEPS), (row) => {
    state = model.step(state, history.op(row));
    return { operation: describer.operation(row), state: describer.state(state) };
  });
}

/** Operations of the part without a place in the order, as far as the drawing reaches. */
function leftOutOf(
  key: string,
  order: Int32Array,
  describer: OperationDescriber,
): readonly PageOperation[] {
  const { history, model } = describer;
  const drawn = order.subarray(0, MAX_STEPS);
  const last = drawn.reduce((latest, row) => Math.max(latest, history.start[row] as number), 0);
  const isPlaced = new Set(order);
  const found: PageOperation[] = [];
  for (let row = 0; row < history.count && found.length < MAX_AROUND; row++) {
    if (isPlaced.has(row) || (history.start[row] as number) > last) continue;
    const names = [history.keyOf(row), model.partition?.(history.op(row))];
    const own = names.filter((name) => name !== undefined).join('/');
    if (own === key) found.push(describer.operation(row));
  }
  return found;
}

/** Operations of the shortest failing beginning that ran at the same time as the core. */
function around(
  core: readonly number[],
  prefix: readonly number[],
  describer: OperationDescriber,
): readonly PageOperation[] {
  const { start } = describer.history;
  const from = Math.min(...core.map((row) => start[row] as number));
  const to = Math.max(...core.map((row) => finite(describer.endOf(row), start[row] as number)));
  return prefix
    .filter(
      (row) => !core.includes(row) && describer.endOf(row) > from && (start[row] as number) < to,
    )
    .slice(-MAX_AROUND)
    .map((row) => describer.operation(row));
}

const finite = (end: number, otherwise: number): number => (end === NEVER ? otherwise : end);
