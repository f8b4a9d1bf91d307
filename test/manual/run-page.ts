/** Runs the steps of a page in one terminal, from top to bottom, as a reader does. */
import { setTimeout } from 'node:timers/promises';
import { patched } from '../support/cli/snippets.ts';
import { decided } from '../support/harness/decided.ts';
import { sized } from '../support/setup/size.ts';
import { type Command, missingFrom, type Step } from './steps.ts';
import { quoted, type Terminal } from './terminal.ts';

const START_TIMEOUT_MS = 120_000;
const UNKNOWN = 2;

export const isRun = (step: Step): boolean =>
  'file' in step || sized(['always'], ['always', 'large']).includes(step.runs);

/** Throws at the first command that does not do what the page says. */
export async function runSteps(steps: readonly Step[], terminal: Terminal): Promise<void> {
  async function prepare(command: string): Promise<string> {
    const { exitCode, output } = await terminal.run(command);
    if (exitCode !== 0) throw new Error(`This preparation failed: ${command}\n${output}`);
    return output;
  }
  for (const step of steps.filter(isRun)) {
    if ('file' in step) {
      const { language, code } = step.block;
      const file = quoted(step.file);
      const text = language === 'diff' ? patched(await prepare(`cat ${file}`), code) : code;
      await prepare(`printf %s ${quoted(text)} >${file}`);
    } else {
      for (const command of step.given) await prepare(command);
      await (step.serves ? serve(step, terminal) : run(step, terminal));
    }
  }
}

function fail({ place, text }: Command, what: string, output: string): never {
  const advice =
    'Correct the product, the page or the marks above the block: test/manual/steps.ts.';
  throw new Error(`${place}: The command ${what}\n$ ${text}\n${output}\n${advice}`);
}

async function run(command: Command, terminal: Terminal): Promise<void> {
  const { exitCode, output } = await decided(
    () => terminal.run(sized(command.shortText, command.text)),
    // Other programs also exit with 2, so the verdict must be in the output.
    (end) => end.exitCode === UNKNOWN && command.exitCode !== UNKNOWN && /UNKNOWN/.test(end.output),
  );
  if (exitCode !== command.exitCode) {
    fail(command, `exits with ${exitCode}, and not with ${command.exitCode}.`, output);
  }
  const missing = missingFrom(output, command);
  if (missing !== undefined) fail(command, `does not print: ${missing}`, output);
}

async function serve(command: Command, terminal: Terminal): Promise<void> {
  const read = await terminal.start(command.text);
  const deadlineMs = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    const missing = missingFrom(read(), command);
    if (missing === undefined) return;
    if (performance.now() > deadlineMs) fail(command, `does not print: ${missing}`, read());
    await setTimeout(100);
  }
}
