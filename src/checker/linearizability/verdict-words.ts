/** The sentences about a verdict that the terminal and the HTML page share. */

import { counted, formatCount } from '../../base/counted.ts';
import { ownMember } from '../../base/own-member.ts';
import type { History } from '../history/columns.ts';
import type { PartVerdict, Violation } from './decide.ts';
import type { CoreExplanation } from './explain.ts';

const SEARCH = 'searching the possible orders of the operations';

/** What each engine and fast path does. */
const methods: Readonly<Record<string, string>> = {
  jit: SEARCH,
  wgl: SEARCH,
  plain: SEARCH,
  window: SEARCH,
  appends: 'comparing the order of the values in each read',
  fifo: 'comparing the order of the enqueues with the order of the dequeues',
  'grow-only': 'comparing the elements that each read returned',
  growth: 'comparing each response with the lowest and highest possible value of the counter',
  holds: 'counting the processes that held the lock at each moment',
  lifo: 'comparing the order of the pushes with the order of the pops',
  overwritten: 'looking for a read of an overwritten value',
  priority: 'comparing each dequeue with the values that were in the queue',
  tokens: 'comparing the order of the fencing tokens with real time',
  'unit-counter': 'sorting the operations by the values that they returned',
  unwritten: 'looking for a value that was read but had not been written',
  zones: 'matching each read with the write that it saw',
};

/** Completes "found by …". */
export function methodOf(engine: string): string {
  return `${ownMember(methods, engine) ?? "using the model's own check"} (algorithm "${engine}")`;
}

/** How a violation was found and cross-checked. */
export function proofOf(engine: string, explanation: CoreExplanation | undefined): string[] {
  const found = `Umpire proved the violation by ${methodOf(engine)}.`;
  if (explanation === undefined) return [found];
  const second =
    explanation.confirmedBy === undefined
      ? 'The violation is certain, although the optional second search that double-checks it was too large to finish.'
      : 'A second search confirmed it.';
  const minimal = 'The set is minimal: each of its operations is needed for the contradiction.';
  return explanation.isIrreducible ? [found, second, minimal] : [found, second];
}

/** True if a fast path has left out other values of the object to show the violation. */
export const isProjected = ({ witness }: Violation): boolean =>
  witness !== undefined && witness.isCore !== true;

export function coreTitle(violation: Violation, { core, isExcerpt }: CoreExplanation): string {
  if (isExcerpt)
    return 'The search reached its limit before a small set of contradicting operations was found. These are the last operations up to the wrong response';
  const others = isProjected(violation)
    ? 'with unrelated values left out'
    : 'whether or not the other operations took effect';
  if (core.length === 1) return `This operation is impossible, ${others}`;
  return `These ${formatCount(core.length)} operations contradict one another, ${others}`;
}

/** The largest number of operations of a fast path's witness that are shown. */
const WITNESS_MAX = 50;

/** The operations outside the core that the reason or an attempted order refers to. */
export function relatedRows(violation: Violation): number[] {
  const { explanation, witness, blocked } = violation;
  const inReason = isProjected(violation) ? witness?.rows.subarray(0, WITNESS_MAX) : [blocked];
  const inOrders = explanation?.waysOut.flatMap(({ order, next }) => [...order, next]) ?? [];
  const rows = new Set([...(inReason ?? []), ...inOrders]);
  return [...rows.difference(new Set(explanation?.core))];
}

/** Such as `lines 3 and 8`, for the request and the response. Empty if the history has no line numbers. */
export function linesText(history: History, row: number): string {
  const lines = [...new Set(history.linesOf(row))];
  if (lines.length === 0) return '';
  return `${lines.length === 1 ? 'line' : 'lines'} ${lines.join(' and ')}`;
}

export const ORDERS_TITLE = 'Every possible order of these operations fails';

export const HELPERS_NOTE =
  'Operations outside this set are added only where they could make an order valid. Their responses are ignored.';

type Undecided = Extract<PartVerdict, { verdict: 'unknown' }>;

const causes: Readonly<Record<Undecided['cause'], string>> = {
  steps: 'the search reached its step limit',
  bytes: 'the search reached its memory limit',
  deadline: 'the search reached its time limit',
  aborted: 'the check was interrupted',
  'model-error': 'the model could not process an operation',
  skipped: 'not checked, because another key already has a violation',
  'not-applicable': 'the check does not apply to this history',
};

export function causeOf({ cause, message }: Undecided): string {
  return message === undefined ? causes[cause] : `${causes[cause]} (${message})`;
}

export function progressOf({ progress, steps }: Undecided): string {
  return `The search found a valid order for ${formatCount(progress.passed)} of ${counted(progress.total, 'response')}, in ${counted(steps, 'step')}.`;
}
