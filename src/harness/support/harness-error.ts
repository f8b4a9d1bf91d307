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
