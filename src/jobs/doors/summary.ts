/** What a command says at its end: summaries, exit codes and errors. */

export { CommandError, describeError, EnvironmentError, UsageError } from '../summary/errors.ts';
export { exitCodeOf } from '../summary/exit-code.ts';
export { describeEnvironment, shownPath } from '../summary/host.ts';
export { type Summary, verdictWords } from '../summary/summary.ts';
