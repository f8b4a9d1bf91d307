/** Puts the commands together, runs one command line, and explains a wrong one. */
import { Command, CommanderError } from 'commander';
import { nearest } from '../base/nearest.ts';
import { messageOf } from '../base/thrown.ts';
import { commandLine, helpLine, readVersion } from '../build/installation.ts';
import { ExitCode } from '../harness/interfaces/result.ts';
import { UsageError } from '../jobs/summary/errors.ts';
import { declareCampaign } from './commands/campaign/declare.ts';
import { declareCheck } from './commands/check/declare.ts';
import { declareClaims } from './commands/claims/declare.ts';
import { declareClean } from './commands/clean/declare.ts';
import { declareClient } from './commands/client/declare.ts';
import { declareCompare } from './commands/compare/declare.ts';
import { declareCoverage } from './commands/coverage/declare.ts';
import { declareDoctor } from './commands/doctor/declare.ts';
import { declareEnsemble } from './commands/ensemble/declare.ts';
import { declareEvidence } from './commands/evidence/declare.ts';
import { declareImage } from './commands/image/declare.ts';
import { declareInit } from './commands/init/declare.ts';
import { declareList } from './commands/list/declare.ts';
import { declareMaelstrom } from './commands/maelstrom/declare.ts';
import { declareMerge } from './commands/merge/declare.ts';
import { declareReplay } from './commands/replay/declare.ts';
import { declareReport } from './commands/report/declare.ts';
import { declareRun } from './commands/run/declare.ts';
import { declareServe } from './commands/serve/declare.ts';
import { declareServer } from './commands/server/declare.ts';
import { declareShrink } from './commands/shrink/declare.ts';
import { declareSpec } from './commands/spec/declare.ts';
import { declareTest } from './commands/test/declare.ts';
import { declareTolerance } from './commands/tolerance/declare.ts';
import { declareWorker } from './commands/worker/declare.ts';
import { declareZoo } from './commands/zoo/declare.ts';
import type { Act, OutputOptions } from './shared/declaration.ts';
import { DEFAULT_STORE } from './shared/defaults.ts';
import { loadAllOptions } from './shared/lazy-options.ts';
import type { Shell } from './shared/shell.ts';

/** The commands under the headings of the help. */
const groups = {
  'Test a system:': [
    declareInit,
    declareTest,
    declareRun,
    declareMaelstrom,
    declareCompare,
    declareTolerance,
  ],
  'Examine results:': [declareReplay, declareShrink, declareCheck, declareReport, declareServe],
  'Test on many machines:': [declareCampaign, declareWorker, declareMerge],
  'Use ZooKeeper:': [declareServer, declareClient, declareEnsemble],
  'Check the models and the harness:': [
    declareSpec,
    declareClaims,
    declareEvidence,
    declareZoo,
    declareCoverage,
  ],
  'Other tasks:': [declareList, declareDoctor, declareImage, declareClean],
};

const examples = `
Examples:
  ${commandLine('init').padEnd(46)}  create a test file for your application
  ${commandLine('test').padEnd(46)}  test your application under faults
  ${commandLine('replay', 'store/latest').padEnd(46)}  repeat the latest run
  ${commandLine('run').padEnd(46)}  test the built-in ZooKeeper-compatible server
  ${commandLine('run', '--workload lock --nodes 5 --seed 5eed')}
  ${commandLine('run', '--world process --nemesis kill,partition --time-limit 30s')}
  ${commandLine('zoo', 'run half-is-enough')}

Exit codes: 0 pass, 1 violation, 2 unknown, 3 not exercised, 4 nondeterministic run,
5 harness error, 64 usage error, 130 interrupted.`;

/** Runs one command line; resolves to its exit code. */
export async function runProgram(argv: readonly string[]): Promise<number> {
  let exitCode = 0;
  const act = (work: (shell: Shell) => Promise<number> | number, options: OutputOptions) =>
    withShell(work, options).then((code) => {
      exitCode = code;
    });
  const program = buildProgram(act);
  // Commander answers `help COMMAND` without entering that command.
  if (argv.slice(0, 2).includes('help')) await loadAllOptions(program);
  try {
    await program.parseAsync(argv, { from: 'user' });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    // Commander throws for help and version too. These are not errors.
    if (error.exitCode === 0) return 0;
    if (error.code === 'commander.help') {
      // A group such as `server` was called without one of its commands.
      const group = argv[0] === 'help' ? program : commandIn(program, argv)[1];
      process.stderr.write(group.helpInformation());
      return ExitCode.usage;
    }
    throw usageErrorOf(error, program, argv);
  }
  return exitCode;
}

async function withShell(
  work: (shell: Shell) => Promise<number> | number,
  options: OutputOptions,
): Promise<number> {
  const { out = DEFAULT_STORE, json = false, quiet = false } = options;
  const shell = new (await import('./shared/shell.ts')).Shell({ ...options, out, json, quiet });
  try {
    return await work(shell);
  } catch (error) {
    // What fails while the command stops has no meaning of its own.
    if (!shell.signal.aborted) throw error;
    shell.progress.line(`stopped: ${messageOf(error)}`);
    return ExitCode.interrupted;
  } finally {
    shell.close();
  }
}

/** Each command calls `act` with its work. */
export function buildProgram(act: Act): Command {
  const program = new Command('umpire')
    .description(
      'Fault-injection testing for distributed systems, with deterministic simulation and Jepsen-style checkers. Includes a ZooKeeper-compatible server.',
    )
    .version(readVersion())
    .exitOverride()
    .configureOutput({ writeErr: () => {} })
    .showSuggestionAfterError(false)
    .enablePositionalOptions()
    .addHelpText('after', examples);
  for (const [heading, declarations] of Object.entries(groups)) {
    program.commandsGroup(heading);
    for (const declare of declarations) declare(program, act);
  }
  program.helpCommand(true);
  return program;
}

function usageErrorOf(
  error: CommanderError,
  program: Command,
  argv: readonly string[],
): UsageError {
  const commands = program.commands.map((command) => command.name());
  const word = argv[0] ?? '';
  // `run` is the default, so that a mistyped command comes here as an argument too many.
  if (error.code === 'commander.excessArguments' && !commands.includes(word)) {
    const near = nearest(word, commands);
    return new UsageError({
      code: 'unknown-command',
      what: `There is no command ${JSON.stringify(word)}.`,
      why: `There are: ${commands.join(', ')}.`,
      next: near === undefined ? `See: ${helpLine()}` : `Did you mean ${near}?`,
    });
  }
  const what = error.message.replace(/^error: /, '').replace(/^./, (first) => first.toUpperCase());
  const option = /'(--[^' ]+)/.exec(error.message)?.[1] ?? '';
  const [path, command] = commandIn(program, argv);
  const options = command.options.map(({ long }) => long ?? '');
  // Commander appends its suggestion to the message, but a usage error has it in the field `next`.
  const near = option === '' ? undefined : nearest(option, options);
  return new UsageError({
    code: 'wrong-usage',
    what: what.endsWith('.') ? what : `${what}.`,
    next:
      near === undefined || near === option ? `See: ${helpLine(path)}` : `Did you mean ${near}?`,
  });
}

/** The command that these arguments call, such as `server start`. Without a name it is `run`. */
function commandIn(
  program: Command,
  argv: readonly string[],
): readonly [path: readonly [string, ...string[]], command: Command] {
  let command = program;
  const path: string[] = [];
  for (const word of argv) {
    const next = command.commands.find((each) => each.name() === word);
    if (next === undefined) break;
    command = next;
    path.push(word);
  }
  const [first, ...rest] = path;
  return first === undefined ? commandIn(program, ['run']) : [[first, ...rest], command];
}
