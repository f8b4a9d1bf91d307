/** Tests all operations of a history against their declared forms, before a checker sees them. */
import { HistoryFormatError } from '../history/builder.ts';
import type { History, Op } from '../history/columns.ts';
import { KeyTypes } from '../history/key-types.ts';
import {
  confirms,
  type Form,
  formOf,
  isNothing,
  unknownOperation,
  type Vocabulary,
  wrongAnswer,
  wrongKind,
} from '../models/forms.ts';

export type Rows = Pick<History, 'count' | 'op'>;

interface Unfit {
  readonly row: number;
  readonly part: 'name' | 'request' | 'answer';
  readonly why: string;
}

export interface Fit {
  /** The first operation that does not fit. */
  readonly unfit?: Unfit;
  /** Updates whose value stands only in the completion, as Knossos allows. */
  readonly late: ReadonlySet<number>;
}

const takesValue = (form: Form | undefined): boolean =>
  form?.role === 'update' && form.asked !== undefined;

/** `isFile`: the history is a file of another tool. */
export function fitRows(rows: Rows, vocabulary: Vocabulary, isFile: boolean = false): Fit {
  const { name } = vocabulary;
  const keyTypes = new KeyTypes();
  let late: ReadonlySet<number> | undefined;
  let hasEarlyAnswers: boolean | undefined;
  const refuse = (row: number, part: Unfit['part'], why: string): Fit => ({
    unfit: { row, part, why },
    late: new Set(),
  });
  for (let row = 0; row < rows.count; row++) {
    let op = rows.op(row);
    const form = formOf(vocabulary, op.f);
    if (form === undefined) return refuse(row, 'name', unknownOperation(vocabulary, op.f));
    if (isNothing(op.input) && takesValue(form)) {
      late ??= lateValues(rows, vocabulary);
      if (late.has(row)) op = { ...op, input: op.output };
      if (late.size > 0 && op.outcome === 'info') {
        const why = `${op.f} has neither a value nor a result; record the value in the invocation`;
        return refuse(row, 'request', why);
      }
    }
    const request =
      wrongKind(name, op.f, 'takes', form.asked, op.input) ??
      form
        .keysOf?.(op.input)
        .map((key) => keyTypes.clashOf(key))
        .find(Boolean);
    if (request !== undefined) return refuse(row, 'request', request);
    if (op.outcome === 'ok' && form.holdsAnswer !== undefined && isNothing(op.output)) {
      hasEarlyAnswers ??= someRequest(rows, form.holdsAnswer);
      if (hasEarlyAnswers) op = { ...op, output: op.input };
    }
    const answer = op.outcome === 'ok' ? wrongAnswer(name, form, op, isFile) : undefined;
    if (answer !== undefined) return refuse(row, 'answer', answer);
  }
  return { late: late ?? new Set() };
}

function someRequest(rows: Rows, has: (input: unknown) => boolean): boolean {
  for (let row = 0; row < rows.count; row++) if (has(rows.op(row).input)) return true;
  return false;
}

/** If other updates of the same name answer something else than their value, the answer is not the value. */
function lateValues(rows: Rows, vocabulary: Vocabulary): ReadonlySet<number> {
  const found: number[] = [];
  const withOwnAnswers = new Set<string>();
  for (let row = 0; row < rows.count; row++) {
    const op = rows.op(row);
    const form = formOf(vocabulary, op.f);
    if (op.outcome !== 'ok' || !takesValue(form)) continue;
    if (isNothing(op.input)) {
      if (isLateValue(form, op)) found.push(row);
    } else if (op.output === 'OK' || !confirms(op.input, op.output)) {
      withOwnAnswers.add(op.f);
    }
  }
  return new Set(found.filter((row) => !withOwnAnswers.has(rows.op(row).f)));
}

/** An update that needs no value, such as an add of 1, has none in its answer either. */
const isLateValue = (form: Form | undefined, { output }: Op): boolean =>
  form?.asked?.has(undefined) === false && output !== false && !confirms(null, output);

/** The forms that a history is known to have. The command tests a file, and its checker need not do that again. */
const fitting = new WeakMap<History, Vocabulary>();

const hasSameForms = (a: Vocabulary, b: Vocabulary): boolean =>
  a.otherwise === b.otherwise &&
  Object.keys({ ...a.forms, ...b.forms }).every((f) => a.forms[f] === b.forms[f]);

/** The history with every value in its request, or the error of the first line that does not fit. */
export function fitHistory(
  history: History,
  vocabulary: Vocabulary,
  isFile: boolean = false,
): History | HistoryFormatError {
  const known = fitting.get(history);
  if (!isFile && known !== undefined && hasSameForms(known, vocabulary)) return history;
  const { unfit, late } = fitRows(history, vocabulary, isFile);
  if (unfit !== undefined) {
    const rank = (unfit.part === 'answer' ? history.end : history.start)[unfit.row] as number;
    const field = unfit.part === 'name' ? 'f' : 'value';
    return new HistoryFormatError(history.lines?.[rank] ?? rank + 1, field, unfit.why);
  }
  if (late.size === 0) {
    fitting.set(history, vocabulary);
    return history;
  }
  const input = history.input.slice();
  for (const row of late) input[row] = history.output[row] as number;
  return history.with({ input });
}
