/** Where the lines of assertions go. The harness and `umpire/assert` share it. */

/** Antithesis' SDKs write their lines to the file that this variable names. */
export const ASSERTION_FILE = 'ANTITHESIS_SDK_LOCAL_OUTPUT';

/** The member of `process` that takes the lines in place of the file, in a simulation and in the process of the harness. */
export const SINK = Symbol.for('umpire.assertions');

export interface Sink {
  /** Each assertion is written at most once as true, and once as false. */
  readonly seen: Set<string>;
  write(line: string): void;
}
