/**
 * Errors of the outside world, such as files and Docker. Each has a stable code, and is printed as what
 * happened, why, and what to do next. They are caught in one place, where the program begins.
 */
import { ExitCode } from '../../harness/interfaces/result.ts';

export interface ErrorText {
  /** Stable, kebab-case: scripts may look for it. */
  readonly code: string;
  readonly what: string;
  readonly why?: string;
  readonly next?: string;
}

export class CommandError extends Error {
  override readonly name: string = 'CommandError';
  readonly code: string;
  readonly why: string | undefined;
  readonly next: string | undefined;
  readonly exitCode: number;

  constructor(text: ErrorText, exitCode: number) {
    super(text.what);
    this.code = text.code;
    this.why = text.why;
    this.next = text.next;
    this.exitCode = exitCode;
  }
}

/** The command line asks for something that makes no sense. */
export class UsageError extends CommandError {
  override readonly name = 'UsageError';
  constructor(text: ErrorText) {
    super(text, ExitCode.usage);
  }
}

/** The host or a file does not allow what was asked. */
export class EnvironmentError extends CommandError {
  override readonly name = 'EnvironmentError';
  constructor(text: ErrorText) {
    super(text, ExitCode['harness-error']);
  }
}

export function describeError(error: CommandError): string {
  const lines = [`umpire: ${error.message} [${error.code}]`];
  if (error.why !== undefined) lines.push(`  why:  ${error.why}`);
  if (error.next !== undefined) lines.push(`  next: ${error.next}`);
  return lines.join('\n');
}
