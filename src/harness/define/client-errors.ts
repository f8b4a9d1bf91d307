/** Says what an error of a user's client means for its operation. */

import { messageOf } from '../../base/thrown.ts';
import { CANCELLED, PROGRAM_FAILED } from '../history/outcome.ts';
import type { KnownError } from '../interfaces/client-driver.ts';
import { NotConnectedError } from '../world/real/library-client.ts';
import { isFailedAssertion } from './function-check.ts';
import { HttpError } from './http-client.ts';
import { originOf } from './module-client.ts';
import { PartlyDoneError } from './partly-done.ts';
import { Refused } from './refused.ts';

export function errorOf(
  error: unknown,
  isRefusal: (error: unknown) => boolean,
): KnownError | undefined {
  if (error instanceof NotConnectedError) {
    return { code: 'NotConnected', isDefinite: true, reason: messageOf(error.cause) };
  }
  if (error instanceof HttpError) return error.known;
  if (error instanceof PartlyDoneError) {
    const known = errorOf(error.cause, isRefusal);
    return known && { ...known, isDefinite: false, reason: error.message };
  }
  if (isFailedAssertion(error))
    return { code: 'ERR_ASSERTION', isDefinite: false, reason: firstLineOf(error) };
  const refusal = { isDefinite: true, isAnswered: true };
  if (error instanceof Refused) return { code: error.message || 'refused', ...refusal };
  if (isRefusal(error)) return { code: codeOf(error), ...refusal };
  // The judge leaves out operations with these two codes of the harness.
  const own = codeOf(error);
  const code = own === CANCELLED || own === PROGRAM_FAILED ? `Error: ${own}` : own;
  // A module is the system under test, so its TypeError is no mistake of the test.
  const origin = originOf(error);
  if (origin !== undefined) return { code, isDefinite: false, reason: origin };
  return isMistake(error) ? undefined : { code, isDefinite: false };
}

/**
 * Errors that only wrong code throws. A TypeError with a cause is none of them: `fetch` throws it where a server cannot
 * be reached.
 */
function isMistake(error: unknown): boolean {
  if (error instanceof ReferenceError) return true;
  return error instanceof TypeError && (error.cause === undefined || isMistake(error.cause));
}

const MAX_CODE_CHARACTERS = 100;

/** A code where the error has one, else the beginning of its message. */
function codeOf(error: unknown): string {
  for (let cause = error; cause instanceof Object; cause = (cause as Error).cause) {
    const { code } = cause as NodeJS.ErrnoException;
    if (typeof code === 'string') return code;
  }
  return firstLineOf(error);
}

const firstLineOf = (error: unknown): string =>
  (messageOf(error).split('\n')[0] ?? '').slice(0, MAX_CODE_CHARACTERS) || 'error';
