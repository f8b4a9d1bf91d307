/** The commands and their options, as commander wants them. The code of a command is loaded on use. */
import { Command, CommanderError } from 'commander';
import { messageOf } from '../base/thrown.ts';
import { commandLine, helpLine, readVersion } from '../harness/installation.ts';
import { ExitCode } from '../harness/result.ts';
import { worldNames } from '../harness/runner/testbed.ts';
import { nearest } from './arguments.ts';
import type { CampaignOptions } from './campaign-command.ts';
import type { CheckCommandOptions } from './check-command.ts';
import type { ClaimsOptions } from './claims-command.ts';
import type { ClientOptions } from './client-command.ts';
import type { CompareOptions } from './compare-command.ts';
import {
  DEFAULT_ADDRESS,
  DEFAULT_DIRECTORY,
  DEFAULT_PORT,
  DEFAULT_STORE,
  DEFAULT_SYSTEM_FILE,
} from './defaults.ts';
import { UsageError } from './errors.ts';
import type { EvidenceOptions } from './evidence-command.ts';
import type { ImageCommandOptions } from './image-command.ts';
import type { KillMatrixOptions } from './kill-matrix-command.ts';
import { addOnUse, loadAllOptions } from './lazy-options.ts';
import type { MaelstromOptions } from './maelstrom-request.ts';
import type { ReplayOptions } from './replay-command.ts';
import type { RunOptions } from './run-request.ts';
import type { ServeOptions } from './serve-command.ts';
import type { ServerStartOptions } from './server-command.ts';
import type { Shell } from './shell.ts';
import type { ShrinkOptions } from './shrink-command.ts';
import type { SpecOptions } from './spec-request.ts';
import type { CleanOptions } from './stored-commands.ts';
import type { TestOptions } from './test-command.ts';
import type { ToleranceOptions } from './tolerance-command.ts';
import type { WorkerCommandOptions } from './worker-command.ts';
import type { ZooOptions } from './zoo-command.ts';
import type { ZooShrinkOptions } from './zoo-shrink-command.ts';

interface OutputOptions {
  readonly out?: string;
  readonly json?: boolean;
  readonly quiet?: boolean;
}

export const LATEST = `${DEFAULT_STORE}/latest`;

const examples = `
Examples:
  ${commandLine('run').padEnd(46)}  the main job: CP, no split brain, 2n−1 ≡ 2n
  ${commandLine('test', 'my-system.ts').padEnd(46)}  your own system; init writes such a file
  ${commandLine('run', '--workload lock --nodes 5 --seed 5eed')}
  ${commandLine('run', '--world process --nemesis kill,partition --time-limit 30s')}
  ${commandLine('zoo', 'run half-is-enough')}
  ${commandLine('replay', 'store/latest')}

Exit codes: 0 pass, 1 violation, 2 unknown, 3 not exercised, 4 one seed gave two traces,
5 harness error, 64 wrong usage, 130 interrupted.`;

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
    await program.parseAsync(withZooRun(argv), { from: 'user' });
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

/** `zoo` with an option that only `zoo run` has means `zoo run`. This form is deprecated. */
function withZooRun(argv: readonly string[]): readonly string[] {
  const [command, ...rest] = argv;
  const isBare = command === 'zoo' && !['run', 'matrix', 'shrink', 'help'].includes(rest[0] ?? '');
  const hasOption = rest.some((word) => /^--(world|times)(=|$)/.test(word));
  return isBare && hasOption ? ['zoo', 'run', ...rest] : argv;
}

async function withShell(
  work: (shell: Shell) => Promise<number> | number,
  options: OutputOptions,
): Promise<number> {
  const { out = DEFAULT_STORE, json = false, quiet = false } = options;
  const shell = new (await import('./shell.ts')).Shell({ out, json, quiet });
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

type Act = (
  work: (shell: Shell) => Promise<number> | number,
  options: OutputOptions,
) => Promise<void>;

function output(command: Command): Command {
  return command
    .option('--out <directory>', 'where runs are stored', DEFAULT_STORE)
    .option('--json', 'print one line of JSON at the end')
    .option('--quiet', 'print only errors');
}

/** Each command calls `act` with its work. */
export function buildProgram(act: Act): Command {
  const program = new Command('umpire')
    .description('Tests ZooKeeper, or your own system, under faults, and judges what clients saw.')
    .version(readVersion())
    .exitOverride()
    .configureOutput({ writeErr: () => {} })
    .showSuggestionAfterError(false)
    .enablePositionalOptions()
    .addHelpText('after', examples);
  addRun(program, act);
  addScale(program, act);
  addOwnSystems(program, act);
  addComparison(program, act);
  addReplays(program, act);
  addMaelstrom(program, act);
  addStored(program, act);
  addSpec(program, act);
  addClaims(program, act);
  addClient(program, act);
  addServer(program, act);
  return program;
}

function addRun(program: Command, act: Act): void {
  const command = output(program.command('run', { isDefault: true }));
  addOnUse(command, async () => {
    const { runFlags, runOptions } = await import('./run-request.ts');
    const options = Object.values({ ...runFlags, ...runOptions });
    for (const { flags, about } of options) command.option(flags, about);
  });
  command
    .description(
      'run workloads under faults; without options: the main job with its three verdicts',
    )
    .action((options: RunOptions & OutputOptions) =>
      act(async (shell) => (await import('./run-command.ts')).runCommand(options, shell), options),
    );
}

function addScale(program: Command, act: Act): void {
  const redis = [
    '--redis <url>',
    'redis://…; default: the variable REDIS_URL, or this host',
  ] as const;
  const campaign = output(program.command('campaign'));
  addOnUse(campaign, async () => {
    const { campaignRunOptions } = await import('./campaign-runs.ts');
    for (const [flags, about] of campaignRunOptions) campaign.option(flags, about);
  });
  campaign
    .description('share simulated runs among umpire worker processes on many machines')
    .option(...redis)
    .option('--id <name>', 'name of the campaign; goes on if it exists; default: random')
    .option('--batch <count>', 'how many runs a worker takes at once', '10')
    .action((options: CampaignOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./campaign-command.ts')).campaignCommand(options, shell),
        options,
      ),
    );
  output(program.command('worker'))
    .description('do runs of campaigns, until Ctrl-C')
    .option(...redis)
    .option(
      '--lease <duration>',
      'others take the runs of this worker if it is silent so long',
      '30s',
    )
    .action((options: WorkerCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./worker-command.ts')).workerCommand(options, shell),
        options,
      ),
    );
  output(program.command('merge'))
    .description('one verdict and one report from the results of all shards of a job')
    .argument('<directories...>', 'where run --shard wrote its results, or above')
    .action((paths: string[], options: OutputOptions) =>
      act(
        async (shell) => (await import('./merge-command.ts')).mergeCommand(paths, shell),
        options,
      ),
    );
}

function addOwnSystems(program: Command, act: Act): void {
  output(program.command('init'))
    .description('write a file to start from, with a small server that it tests')
    .argument('[file]', 'where to write it', DEFAULT_SYSTEM_FILE)
    .action((file: string, options: OutputOptions) =>
      act(async (shell) => (await import('./init-command.ts')).initCommand(file, shell), options),
    );
  const command = output(program.command('test'));
  addOnUse(command, async () => {
    const { testOptions } = await import('./test-command.ts');
    for (const { flags, about } of Object.values(testOptions)) command.option(flags, about);
  });
  command
    .description(
      'test your own system under faults, as a file describes it, or a cluster that runs already',
    )
    .argument('[file]', `TypeScript or JavaScript; default: ${DEFAULT_SYSTEM_FILE}`)
    .action((file: string | undefined, options: TestOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./test-command.ts')).testCommand(file, options, shell),
        options,
      ),
    );
}

function addComparison(program: Command, act: Act): void {
  output(program.command('compare'))
    .description('compare service registries under the same operations and the same fault')
    .option(
      '--systems <names>',
      'umpire, apache, registry, or files of yours; default: umpire,registry',
    )
    .option('--workload <name>', 'discovery, the only one so far')
    .option('--nemesis <name>', 'one fault; default: partition-halves')
    .option(
      '--world <name>',
      `${worldNames.join(', ')}; default: simulation, if all can be simulated`,
    )
    .option('--nodes <count>', 'servers of each system; default: 3')
    .option('--seed <hex>', 'random seed; default: random')
    .option(
      '--time-limit <duration>',
      'length of each run; default: 15m simulated, 30s on real servers',
    )
    .action((options: CompareOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./compare-command.ts')).compareCommand(options, shell),
        options,
      ),
    );
}

function addReplays(program: Command, act: Act): void {
  output(program.command('replay'))
    .description('run a stored plan again; a simulation repeats exactly')
    .argument('[run]', 'run directory, plan.json, or the link of a match of the playground', LATEST)
    .option('--world <name>', `${worldNames.join(', ')}; default: where it ran`)
    .option(
      '--times <count>',
      'how many times on real servers; default: 10 after a violation, else 1',
    )
    .action((run: string, options: ReplayOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./replay-command.ts')).replayCommand(run, options, shell),
        options,
      ),
    );
  output(program.command('shrink'))
    .description('find the smallest plan that still fails in the same way')
    .argument('[run]', 'run directory or plan.json', LATEST)
    .option('--budget <duration>', 'time limit')
    .action((run: string, options: ShrinkOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./shrink-command.ts')).shrinkCommand(run, options, shell),
        options,
      ),
    );
  output(program.command('tolerance'))
    .description('observe how many servers may fail, and compare with the model')
    .option('--world <names>', 'such as simulation,process; default: simulation')
    .option('--sizes <sizes>', 'servers of the ensembles, as 1..8 or 3,5; default: 3..4')
    .option('--all', 'all worlds that this host has, and 1 to 8 servers; some minutes')
    .option('--seed <hex>', 'random seed; default: random')
    .option('--zoo <ids>', 'known bugs to plant in a copy of the sources; see list')
    .option('--plans', 'write the patterns of crashes and partitions as plans instead')
    .option('--share <count>', 'how many of these plans run on real servers')
    .action((options: ToleranceOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./tolerance-command.ts')).toleranceCommand(options, shell),
        options,
      ),
    );
  const zoo = program
    .command('zoo')
    .description('plant known bugs and check that the harness finds them');
  output(zoo.command('matrix', { isDefault: true }))
    .description(
      'plant each bug and look for it with the plans of the default job: an hour for all',
    )
    .argument('[ids...]', 'ids of bugs; see list')
    .option('--budget <duration>', 'time limit for each bug', '60s')
    .option('--runs <count>', 'how many runs for each bug at most', '200')
    .option('--seed <hex>', 'random seed of the plans', '1')
    .option('--workload <names>', 'only these workloads; default: those of the default job')
    .option('--nemesis <names>', 'only these faults; default: all')
    .option('--nodes <count>', 'servers of each ensemble; default: drawn')
    .option('--resume', 'continue: keep what was found, and go on where the last search ended')
    .action((ids: string[], options: KillMatrixOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./kill-matrix-command.ts')).killMatrixCommand(ids, options, shell),
        options,
      ),
    );
  output(zoo.command('shrink'))
    .description('shrink a plan that finds each bug, and print how small it gets, and how fast')
    .argument('[ids...]', 'ids of bugs; default: all that the kill matrix found')
    .option('--budget <duration>', 'time limit for each plan', '20s')
    .action((ids: string[], options: ZooShrinkOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./zoo-shrink-command.ts')).zooShrinkCommand(ids, options, shell),
        options,
      ),
    );
  output(zoo.command('run'))
    .description(
      'plant bugs and find each with a run that was chosen for it; default: all that have one',
    )
    .argument('[ids...]', 'ids of bugs; see list')
    .option('--world <name>', worldNames.join(', '), 'simulation')
    .option('--times <count>', 'how many tries; on real servers')
    .action((ids: string[], options: ZooOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./zoo-command.ts')).zooCommand(ids, options, shell),
        options,
      ),
    );
}

function addMaelstrom(program: Command, act: Act): void {
  const maelstrom = program
    .command('maelstrom')
    .description("test nodes that speak Maelstrom's protocol, in any language");
  const test = output(maelstrom.command('test'));
  addOnUse(test, async () => {
    const { maelstromOptions } = await import('./maelstrom-request.ts');
    for (const { flags, about } of Object.values(maelstromOptions)) test.option(flags, about);
  });
  test
    .description('run a workload against your node; arguments after -- go to the node')
    .option('--log-stderr', 'show what nodes write to their standard error')
    .argument('[args...]', 'arguments of the node')
    .action((args: string[], options: MaelstromOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./maelstrom-command.ts')).maelstromCommand(args, options, shell),
        options,
      ),
    );
  output(maelstrom.command('workloads'))
    .description('list the requests that a node gets, and the replies that it owes')
    .action((options: OutputOptions) =>
      act(
        async (shell) => (await import('./maelstrom-command.ts')).maelstromWorkloadsCommand(shell),
        options,
      ),
    );
}

function addSpec(program: Command, act: Act): void {
  output(program.command('spec'))
    .description('check the models of Paxos, ZAB and others; default: all')
    .argument('[model]', 'name of the model')
    .option('--scope <sizes>', 'sizes such as servers=2,txns=1, or everyday or nightly')
    .option('--symmetry', 'treat states that differ only by names as one')
    .option('--ghosts', 'include history fields when comparing states')
    .option('--simulate', 'take random walks instead of visiting all states')
    .option('--seed <hex>', 'random seed of the walks; default: random')
    .option('--walks <count>', 'how many walks; default: 1000')
    .option('--steps <count>', 'most steps of a walk; default: 100')
    .option('--from <start>', 'named state where walks begin; default: the initial states')
    .option('--max-states <count>', 'stop after this many states')
    .option('--explore', 'choose each step yourself')
    .action((name: string | undefined, options: SpecOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./spec-command.ts')).specCommand(name, options, shell),
        options,
      ),
    );
}

function addClaims(program: Command, act: Act): void {
  output(program.command('claims'))
    .description('check claims about ZooKeeper, Paxos and CAP')
    .argument('[ids...]', 'ids such as Q2 R1; default: all')
    .option('--evidence <directory>', 'newer evidence, which replaces what the project keeps')
    .option('--mutant <model=mutant>', 'replace a model by a mutant, to see claims fail')
    .option('--recompute', 'run all models again: a minute; default: only those that have changed')
    .option('--update', 'save what the models answer now')
    .option('--verbose', 'print every check and every trace')
    .action((ids: string[], options: ClaimsOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./claims-command.ts')).claimsCommand(ids, options, shell),
        options,
      ),
    );
  output(program.command('evidence'))
    .description('run the experiments behind the claims and save the results')
    .argument('[ids...]', 'ids of claims; default: all that have an experiment in this world')
    .option('--world <name>', 'simulation, process, container or measure', 'simulation')
    .option('--seed <hex>', 'random seed; default: random')
    .option('--time-limit <duration>', 'length of the workload phase of one run, such as 30s')
    .option('--budget <duration>', 'time for more runs of each workload')
    .option('--evidence <directory>', 'where the results are saved; default: store/evidence')
    .action((ids: string[], options: EvidenceOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./evidence-command.ts')).evidenceCommand(ids, options, shell),
        options,
      ),
    );
}

function addStored(program: Command, act: Act): void {
  output(program.command('check'))
    .description(
      'judge a history by a model, or a stored run again with the checkers as they are now',
    )
    .argument('[path]', 'a run directory, or with --model a history', LATEST)
    .option(
      '--model <name>',
      'what the history is judged by: register, queue, list-append, pn-counter …',
    )
    .option(
      '--options <json>',
      'options of the model, such as {"init": 0} or {"level": "serializable"}',
    )
    .option('--html <file>', 'write a page about the verdict')
    .option('--index <file>', 'check all histories of an index, and compare with its verdicts')
    .option('--engine <name>', 'auto, fast, jit, wgl or plain; with --index also all', 'auto')
    .option('--budget <duration>', 'processor time limit for one history', '60s')
    .action((path: string, options: CheckCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./check-command.ts')).checkCommand(path, options, shell),
        options,
      ),
    );
  output(program.command('report'))
    .description('write the report of a stored run again')
    .argument('[run]', 'run directory', LATEST)
    .action((run: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./stored-commands.ts')).reportCommand(run, shell),
        options,
      ),
    );
  output(program.command('serve'))
    .description('show stored runs in a browser, on this host only')
    .option('--port <number>', 'port on the loopback address; 0: any free one', DEFAULT_PORT)
    .action((options: ServeOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./serve-command.ts')).serveCommand(options, shell),
        options,
      ),
    );
  output(program.command('list'))
    .description('list workloads, faults, checkers, goals, known bugs and models')
    .argument('[topic]', 'workloads, nemeses, checkers, goals, zoo or models')
    .action((topic: string | undefined, options: OutputOptions) =>
      act(async (shell) => (await import('./list-command.ts')).listCommand(topic, shell), options),
    );
  output(program.command('doctor'))
    .description('show which faults and worlds this host supports')
    .action((options: OutputOptions) =>
      act(async (shell) => (await import('./doctor-command.ts')).doctorCommand(shell), options),
    );
  output(program.command('image'))
    .description('build the missing container images')
    .option('--base <image>', 'an image that has node; host: pack one from this host')
    .action((options: ImageCommandOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./image-command.ts')).imageCommand(options, shell),
        options,
      ),
    );
  output(program.command('clean'))
    .description('remove stored runs, containers that dead runs left, and images')
    .option('--keep <count>', 'how many of the newest runs to keep')
    .option('--dry-run', 'print what would be removed')
    .action((options: CleanOptions & OutputOptions) =>
      act(
        async (shell) => (await import('./stored-commands.ts')).cleanCommand(options, shell),
        options,
      ),
    );
}

function addClient(program: Command, act: Act): void {
  const client = program
    .command('client')
    .description('read and change what ZooKeeper servers hold, with the commands of zkCli')
    .argument('[address]', 'host:port,host:port/chroot', DEFAULT_ADDRESS)
    .argument('[command...]', 'such as ls -s /; without one: from the terminal or a pipe')
    // What follows the address belongs to the command.
    .passThroughOptions()
    .option('--timeout <duration>', 'longest wait for a session and for each answer', '10s')
    .option(
      '-r, --read-only',
      'accept a server without a leader, which answers reads with old data',
    )
    .option('--json', 'print one line of JSON for each command');
  addOnUse(client, async () => {
    const { operationsHelp } = await import('./client-operations.ts');
    const { loginOption } = await import('./login-option.ts');
    const { tlsOptions } = await import('./tls-options.ts');
    for (const [flags, about] of [...tlsOptions, loginOption]) client.option(flags, about);
    client.addHelpText('after', () => `\nCommands:\n${operationsHelp()}`);
  });
  client.action((address: string, words: string[], options: ClientOptions & { json?: boolean }) =>
    act(
      async (shell) =>
        (await import('./client-command.ts')).clientCommand(address, words, options, shell),
      options,
    ),
  );
}

function addServer(program: Command, act: Act): void {
  const server = program
    .command('server')
    .description('run ZooKeeper servers in the background, on this machine');
  const path = [
    '[path]',
    'a zoo.cfg, or a directory for servers of its own',
    DEFAULT_DIRECTORY,
  ] as const;
  output(server.command('start'))
    .description('start a server, or an ensemble; makes the directory if it does not exist')
    .argument(...path)
    .option('--servers <count>', 'how many new servers; default: 1')
    .option('--observers <count>', 'how many more without a vote; default: 0')
    .option('--port <number>', 'port of the first new server for clients; default: 2181')
    .action((file: string, options: ServerStartOptions & OutputOptions) =>
      act(
        async (shell) =>
          (await import('./server-command.ts')).serverStartCommand(file, options, shell),
        options,
      ),
    );
  const others = {
    stop: { about: 'stop the servers; their data stays', run: 'serverStopCommand' },
    restart: { about: 'stop and start the servers', run: 'serverRestartCommand' },
    status: {
      about: 'show the servers; exits with 1 if one does not serve',
      run: 'serverStatusCommand',
    },
  } as const;
  for (const [name, { about, run }] of Object.entries(others)) {
    output(server.command(name))
      .description(about)
      .argument(...path)
      .action((file: string, options: OutputOptions) =>
        act(async (shell) => (await import('./server-command.ts'))[run](file, shell), options),
      );
  }
  addServerData(server, act);
}

function addServerData(server: Command, act: Act): void {
  output(server.command('check'))
    .description(
      'examine the data of a stopped server, as its next start would, and change nothing',
    )
    .argument(
      '[path]',
      'a zoo.cfg, a data directory, or a directory of server start',
      DEFAULT_DIRECTORY,
    )
    .action((path: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./data-command.ts')).serverCheckCommand(path, shell),
        options,
      ),
    );
  output(server.command('print'))
    .description('print a transaction log or a snapshot; data and ACLs are left out')
    .argument('<file>', 'a log or a snapshot of a directory version-2, or a backup')
    .action((file: string, options: OutputOptions) =>
      act(
        async (shell) => (await import('./data-command.ts')).serverPrintCommand(file, shell),
        options,
      ),
    );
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
