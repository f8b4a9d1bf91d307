/**
 * Classifies the end of an operation. An error is a `fail` only if the system calls it definite; any other is
 * `info`. A refusal that the workload recognises itself is a result, not an error.
 */

import type { HistoryEntry } from '../../checker/history.ts';
import { field, textField } from '../../checker/report.ts';
import type { ProgramOutcome } from '../../program/program.ts';
import { type ClassifyError, unansweredErrorsOf } from '../interfaces/client-driver.ts';
import type { OperationResult, Workload } from '../interfaces/workload.ts';

/** The error of an operation whose program threw an unexpected error. */
export const PROGRAM_FAILED = 'ProgramFailed';

export interface Ending {
  readonly type: 'ok' | 'fail' | 'info';
  readonly value?: unknown;
  readonly error?: string;
  readonly [fact: string]: unknown;
  /** The program threw an unexpected error: a mistake of the workload or of the harness. */
  readonly problem?: string;
}

export const NETWORK_ERRORS: ReadonlySet<string> = new Set([
  ...['ECONNREFUSED', 'ECONNRESET', 'ECONNABORTED', 'EPIPE'],
  ...['ETIMEDOUT', 'EHOSTUNREACH', 'EHOSTDOWN', 'ENETUNREACH', 'ENETDOWN', 'EADDRNOTAVAIL'],
  ...['ENOTFOUND', 'EAI_AGAIN', 'UND_ERR_CONNECT_TIMEOUT', 'UND_ERR_SOCKET'],
]);

/** The errors of the harness and of the network after which no server has answered. */
export const NO_ANSWER_ERRORS: ReadonlySet<string> = new Set([
  'timeout',
  'NotConnected',
  ...NETWORK_ERRORS,
]);

/** The error of an operation, unless it is a `fail`. The text of a refusal may equal any code of the harness. */
export const unknownOutcomeOf = (
  ending: Pick<HistoryEntry, 'type' | 'error'> | undefined,
): string | undefined => (ending?.type === 'info' ? ending.error : undefined);

/** Returns the members of a history entry that say whether a server answered. Only a `fail` needs them. */
export function answerMarks(
  { type, error = '' }: Ending,
  { system, clients }: Pick<Workload, 'system' | 'clients'>,
): Pick<HistoryEntry, 'isAnswered' | 'isIdle'> {
  if (type !== 'fail') return {};
  if (clients?.meaningOf?.(error) === 'idle') return { isAnswered: false, isIdle: true };
  return {
    isAnswered: !NO_ANSWER_ERRORS.has(error) && !unansweredErrorsOf(system).includes(error),
  };
}

/** A client library may wrap the error of its socket in one of its own. */
function isNetworkError(error: unknown): boolean {
  const seen = new Set<unknown>();
  for (let cause = error; cause !== undefined && !seen.has(cause); cause = field(cause, 'cause')) {
    if (NO_ANSWER_ERRORS.has(textField(cause, 'code') ?? '')) return true;
    seen.add(cause);
  }
  return false;
}

/** True if the client was open and the node declined the operation. A node may do that to the final operations. */
export function isRefusal({ type, error, isAnswered }: Ending): boolean {
  return isAnswered === true || (type === 'fail' && error !== 'NotConnected');
}

/** `hasBegun`: the operation's program has started. Before that, it cannot have had an effect. */
export function endingOf(
  outcome: ProgramOutcome,
  hasBegun: boolean,
  errorOf: ClassifyError,
): Ending {
  if (outcome.ok) return endingOfResult(outcome.value as OperationResult);
  const { error } = outcome;
  const known = errorOf(error);
  if (known !== undefined) {
    const { code, isDefinite, isAnswered, reason } = known;
    const type = isDefinite || !hasBegun ? 'fail' : 'info';
    const isLost = (type === 'fail' || isAnswered === true) && isNetworkError(error);
    return {
      type,
      error: code,
      ...(reason === undefined ? {} : { reason }),
      ...(isLost || isAnswered === true ? { isAnswered: !isLost } : {}),
    };
  }
  return { type: 'info', error: PROGRAM_FAILED, problem: withPlace(error) };
}

/** Fields of a history entry that only the harness sets. */
const RESERVED = ['index', 'process', 'f', 'key', 'time', 'client', 'op'];

function endingOfResult(result: OperationResult): Ending {
  const name = RESERVED.find((member) => member in result);
  if (name === undefined) return result;
  const problem = `its result has the field "${name}", which the history needs for itself. Rename it, or put it into "value".`;
  return { type: 'info', error: PROGRAM_FAILED, problem };
}

/** The error, and the calls that led to it. Those of Node.js and of installed packages are left out. */
function withPlace(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const calls = (error.stack ?? '').split('\n').filter((line) => /^ +at /.test(line));
  const own = calls.filter((line) => !/node:|node_modules/.test(line));
  return [String(error), ...(own.length > 0 ? own : calls)].join('\n');
}

/** The error of an operation that its client has cancelled. */
export const CANCELLED = 'Cancelled';
