/** Errors that the user can fix, with the advice to show. */
import { messageOf } from '../../base/thrown.ts';

/** An error of the environment: what happened and what to do next, with a stable code. */
export class HarnessError extends Error {
  override readonly name = 'HarnessError';
  readonly code: string;
  readonly advice: string;
  /** The cause, if the message does not give it. */
  readonly why: string | undefined;
  constructor(code: string, message: string, advice: string, why?: string) {
    super(message);
    this.code = code;
    this.advice = advice;
    this.why = why;
  }
}

/** The user's input is wrong, or asks for more than a stated limit allows. */
export class InputError extends HarnessError {}

/** The message of an error with its cause and its advice, for a place that can only pass on a text. */
export function fullMessageOf(error: unknown): string {
  if (!(error instanceof HarnessError)) return messageOf(error);
  return [error.message, error.why, error.advice].filter(Boolean).join(' ');
}
