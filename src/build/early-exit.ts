/**
 * Node.js ends with 1 after an uncaught error, and with 0 or 13 if nothing is left to do. Scripts take such a code for a verdict.
 * So each end that the command has not chosen gets the code of a harness error.
 */
const HARNESS_ERROR = 5;
const UNSETTLED_AWAIT = 13;
let isChosen = false;

export function guardExitCode(): void {
  process.on('exit', (code) => {
    if (isChosen || (code > HARNESS_ERROR && code !== UNSETTLED_AWAIT)) return;
    process.stderr.write(
      'umpire: ended without a verdict, by an uncaught error or by process.exit() in a test file.\n',
    );
    process.exitCode = HARNESS_ERROR;
  });
}

export function exitWith(code: number): never {
  isChosen = true;
  process.exit(code);
}
