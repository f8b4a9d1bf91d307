/** Runs one command line and sets the exit code. All errors of the outside world are reported here. */

import { plainLines } from '../base/plain-text.ts';
import { exitWith } from '../build/early-exit.ts';
import { ExitCode } from '../harness/interfaces/result.ts';
import { HarnessError, InputError } from '../harness/support/harness-error.ts';
import {
  CommandError,
  describeError,
  EnvironmentError,
  UsageError,
} from '../jobs/summary/errors.ts';
import { runProgram } from './program.ts';
import { loadTerminalLibraries } from './shared/output/terminal-libraries.ts';

function commandErrorOf(thrown: unknown): CommandError | undefined {
  if (thrown instanceof CommandError) return thrown;
  if (thrown instanceof HarnessError) {
    const { code, message, advice, why } = thrown;
    const words = { code, what: message, next: advice };
    const text = why === undefined ? words : { ...words, why };
    return thrown instanceof InputError ? new UsageError(text) : new EnvironmentError(text);
  }
  return undefined;
}

if (process.stdout.isTTY || process.stderr.isTTY) await loadTerminalLibraries();
let exitCode: number;
try {
  const argv = process.argv.slice(2);
  exitCode = await runProgram(argv.length === 0 ? ['--help'] : argv);
} catch (thrown) {
  const known = commandErrorOf(thrown);
  exitCode = known?.exitCode ?? ExitCode['harness-error'];
  if (known === undefined) {
    const text = `umpire: internal error, please report it [internal]\n${thrown instanceof Error ? thrown.stack : thrown}`;
    process.stderr.write(`${plainLines(text)}\n`);
  } else {
    const { Screen } = await import('./shared/output/screen.ts');
    process.stderr.write(`${new Screen(process.stderr).format(describeError(known))}\n`);
  }
}
// Exit explicitly, once everything is written: a test file or a worker thread may have left handles open.
process.stdout.write('', () => process.stderr.write('', () => exitWith(exitCode)));
