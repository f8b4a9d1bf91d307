/**
 * Node.js ends with 1 after an uncaught error, and with 0 or 13 if nothing is left to do. Scripts take such a code for a verdict.
 * So each end that the command has not chosen gets the code of a harness error.
 */
const HARNESS_ERROR = 5;
const UNSETTLED_AWAIT = 13;
let isChosen = false;

export function guardExitCode(): void {
  let advice = '';
  process.on('uncaughtExceptionMonitor', (error) => {
    if (error instanceof RangeError && error.message.includes('WebAssembly'))
      advice =
        ' Node.js needs 10 GB of address space for each WebAssembly module: lift `ulimit -v`.';
  });
  process.on('exit', (code) => {
    if (isChosen || (code > HARNESS_ERROR && code !== UNSETTLED_AWAIT)) return;
    process.stderr.write(
      `umpire: ended without a verdict, by an uncaught error or by process.exit() in a test file.${advice}\n`,
    );
    process.exitCode = HARNESS_ERROR;
  });
}

export function exitWith(code: number): never {
  isChosen = true;
  process.exit(code);
}
