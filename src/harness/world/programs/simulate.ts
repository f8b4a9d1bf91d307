/** Runs a script of a test in the simulation, once for each seed. The script is a guest too. */

import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { setImmediate } from 'node:timers';
import { fileURLToPath } from 'node:url';
import { required } from '../../../base/assert.ts';
import { withoutCommands } from '../../../base/plain-text.ts';
import { hash32, type Prng } from '../../../base/prng.ts';
import { type Outcome, start } from '../../../base/task.ts';
import type { ServiceStarter } from '../../interfaces/used-services.ts';
import { ASSERTION_MARK, assertionsIn, describeBroken } from '../../output/assertion-line.ts';
import { checkArgument, RULES } from '../../support/arguments.ts';
import { ServiceWorld } from '../shared/service-world.ts';
import { Adjustments } from './adjustments.ts';
import { Audit } from './audit.ts';
import { launchOf } from './command.ts';
import { Computer } from './computer.ts';
import { patchGlobals } from './globals.ts';
import { type Guest, outside } from './guest.ts';
import { replacements } from './resolve.ts';
import { CheckedPrng, checkOptions } from './script-arguments.ts';
import { simulatedGroups } from './simulated-group.ts';
import { AFTER_REFUSAL, Site } from './site.ts';
import { computerOf, type SimulatedProgram, spawnProgram } from './spawned.ts';
import { sleep } from './timers.ts';
import { versionsOf } from './versions.ts';

/** The options of `simulate`. */
export interface SimulateOptions {
  /** Default: 1. */
  readonly runs?: number;
  /** Of the first run. Default: `1`. */
  readonly seed?: string;
  /** Simulated time after which a script fails. Default: one hour. */
  readonly limitMs?: number;
  /** Processor time after which one callback counts as an endless loop. Default: 30 seconds. */
  readonly callbackLimitMs?: number;
  /** Files that programs get in the place of modules, by the names that they import. */
  readonly simulatedModules?: Readonly<Record<string, string | URL>>;
}

/** The options of `Simulation.spawn`. */
export interface SpawnOptions {
  /** Default: `n1`, `n2` and so on. */
  readonly host?: string;
  /** Runs it on the machine of that program, in the same working directory. */
  readonly beside?: SimulatedProgram;
  readonly environment?: Readonly<Record<string, string>>;
  /** Text files by their paths in its working directory. */
  readonly files?: Readonly<Record<string, string>>;
  /** As in `defineSystem`. */
  readonly disk?: 'ordered' | 'strict';
  /** Without it an uncaught error of the program, or an exit code other than 0, fails the run. */
  readonly mayCrash?: boolean;
}

/** The argument of a script of `simulate`. */
export interface Simulation {
  readonly seed: string;
  readonly random: Prng;
  /** Starts `node FILE ARGS`, by default on a new machine. */
  spawn(file: string | URL, args?: readonly string[], options?: SpawnOptions): SimulatedProgram;
  /** Starts a service of `umpire/services`, and resolves when it serves. */
  use<Controls>(service: ServiceStarter<unknown, Controls>): Promise<Controls>;
  sleep(ms: number): Promise<void>;
  /** Asks every 10 simulated milliseconds, and rejects after `withinMs`, by default a minute. */
  until(condition: () => unknown, withinMs?: number): Promise<void>;
}

/** One run of a script that has passed. */
export interface ScriptRun<T> {
  readonly seed: string;
  /** What the script returned. */
  readonly value: T;
  readonly traceHash: string;
  readonly simulatedMs: number;
  /** The seed gives the same run as long as these stay the same. */
  readonly versions: Readonly<Record<string, string>>;
}

type Script<T> = (simulation: Simulation) => T | Promise<T>;

interface Reporter {
  print(host: string, line: string): void;
  fail(error: unknown): void;
}

const KNOBS = { networkLatencyMs: [0.2, 3], splitPerMille: 20 } as const;
const POLL_MS = 10;
const LAST_LINES = 20;

/**
 * Runs ordinary Node programs on a simulated clock, network and disk. It rejects at the first seed that fails, and names it.
 * A seed that fails runs a second time, to check that it repeats the failure.
 *
 * @example
 * ```ts
 * import { simulate } from 'umpire/harness';
 * export const test = () =>
 *   simulate({ runs: 20 }, async (sim) => {
 *     const server = sim.spawn('server.js');
 *     await sim.sleep(sim.random.int(0, 5000));
 *     await server.losePower();
 *     server.start();
 *     await sim.until(() => server.output.some((line) => line.startsWith('recovered')));
 *   });
 * ```
 */
export async function simulate<T>(
  options: SimulateOptions,
  script: Script<T>,
): Promise<ScriptRun<T>[]> {
  if (typeof script !== 'function') throw new TypeError('simulate() takes options and a function');
  checkOptions('simulate', options);
  const { seed = '1' } = options;
  const runs: ScriptRun<T>[] = [];
  for (let index = 0; index < (options.runs ?? 1); index++) {
    const own = { ...options, seed: index === 0 ? seed : `${seed}-${index}` };
    const audit = new Audit({ watchesResources: index === 0 });
    const printed: string[] = [];
    const end = await tryScript(own, script, printed, audit);
    if ('error' in end) {
      const difference = end.isOfSimulator ? undefined : await differenceOf(own, script, audit);
      throw withSeed(end, own.seed, difference);
    }
    for (const line of printed) console.log(line);
    runs.push(end);
  }
  return runs;
}

/** Repeats a failed run. Returns undefined if the seed gives the same run again. */
async function differenceOf<T>(
  options: SimulateOptions & { readonly seed: string },
  script: Script<T>,
  audit: Audit,
): Promise<string | undefined> {
  const end = await tryScript(options, script, [], audit);
  if (!('error' in end)) return 'a second run of this seed passed.';
  const logging = audit.withCallLogs();
  if (logging === undefined) return audit.failure;
  for (let run = 0; run < 2; run++) await tryScript(options, script, [], logging);
  return [audit.failure, logging.differentCall].join(' ').trim();
}

/** Node drains no promises inside a promise reaction, so a run needs a turn of the real event loop. */
export function inNewTurn<T>(work: () => T): Promise<T> {
  return new Promise((done, failed) => {
    setImmediate(() => {
      try {
        done(work());
      } catch (error) {
        failed(error);
      }
    });
  });
}

interface ScriptFailure {
  readonly error: unknown;
  /** The last output of all programs. */
  readonly lines: readonly string[];
  /** True if the simulator ended the run, for example at a call that it refuses. */
  readonly isOfSimulator: boolean;
}

/** Runs a script once. The script's own output is added to `printed`. */
export async function tryScript<T>(
  options: SimulateOptions & { readonly seed: string },
  script: Script<T>,
  printed: string[],
  audit?: Audit,
): Promise<ScriptRun<T> | ScriptFailure> {
  const adjustments = audit?.adjustments ?? new Adjustments();
  const aliases = new Map(replacements(options.simulatedModules, process.cwd()));
  const own = { knobs: KNOBS, patch: patchGlobals, replacesModules: aliases.size > 0 };
  const newSite = (): Site => new Site({ ...options, ...own, audit, adjustments, aliases });
  const earlierLines = printed.length;
  for (;;) {
    const end = await inNewTurn(() => runScript(newSite(), options, script, printed));
    if (!adjustments.needsNewRun) return end;
    printed.length = earlierLines;
  }
}

function runScript<T>(
  site: Site,
  { limitMs = 3_600_000 }: SimulateOptions,
  script: Script<T>,
  printed: string[],
): ScriptRun<T> | ScriptFailure {
  const { queue } = site;
  const { seed } = site.streams;
  const ends: ({ readonly value: T } | { readonly error: unknown })[] = [];
  const lines: string[] = [];
  const reporter: Reporter = {
    print(host, line) {
      for (const one of assertionsIn(line)) {
        if (one.state === 'broken') reporter.fail(describeBroken(one, ` on ${host}`));
        if (one.state === 'unreadable')
          reporter.fail(`an assertion on ${host} cannot be read: ${one.message}`);
      }
      if (line.includes(ASSERTION_MARK)) return;
      if (lines.push(`  ${(queue.nowUs / 1e6).toFixed(3)} s ${host}: ${line}`) > LAST_LINES)
        lines.shift();
    },
    fail: (error) => ends.push({ error }),
  };
  const main = new Computer(site, {
    name: 'the script',
    isScript: true,
    hostname: 'test',
    print(line) {
      if (!line.includes(ASSERTION_MARK)) printed.push(line);
      reporter.print('test', line);
    },
    onExit: ({ reason }) => reporter.fail(`the script ended: ${reason}`),
  }).startResident(process.cwd());
  const world = new ServiceWorld(site);
  const use = serviceStarter(site, main, world, reporter.print);
  const programs: SimulatedProgram[] = [];
  const finish = (value: T): void => {
    const late = programs
      .map((one) => computerOf(one).guest)
      .find((one) => one?.hasStarted === false);
    if (late === undefined) ends.push({ value });
    else {
      reporter.fail(
        `the script returned before ${late.options.name} had started. Await what it should do, such as sim.until(() => program.exit).`,
      );
    }
  };
  main.post(() => {
    Promise.resolve(simulationOf(main, reporter, use, programs))
      .then(script)
      .then(finish, reporter.fail);
  });
  queue.after(limitMs * 1000, () =>
    reporter.fail(
      `the script did not end within ${limitMs} simulated ms. It can await only what is simulated. If it needs longer, raise limitMs.`,
    ),
  );
  const failure = site.drive(() => ends.length > 0) ?? world.services.failure();
  // The callback in which the script returns may also leave an unhandled rejection.
  const errors = ends.filter((one) => 'error' in one);
  const [end = { error: failure }] = failure === undefined ? [...errors, ...ends] : [];
  if ('error' in end && failure === undefined && site.lack !== undefined) {
    const error = new Error(`${site.lack}. ${AFTER_REFUSAL}`, { cause: end.error });
    return { error, lines, isOfSimulator: true };
  }
  if ('error' in end) return { error: end.error, lines, isOfSimulator: failure !== undefined };
  return {
    seed,
    value: end.value,
    traceHash: site.hash.hex(),
    simulatedMs: queue.nowUs / 1000,
    versions: versionsOf(site.sources, site.servers),
  };
}

/** The error stays the same object, so that a test runner still shows the values of an assertion. */
function withSeed(
  { error: thrown, lines }: ScriptFailure,
  seed: string,
  difference: string | undefined,
): Error {
  const error = thrown instanceof Error ? thrown : new Error(String(thrown));
  const output = lines.length === 0 ? [] : ['The last output:', ...lines];
  const text = [
    `seed ${seed}: ${error.message}`,
    `Repeat it with { seed: '${seed}' }.`,
    ...(difference === undefined ? [] : [`A replay may differ from this run: ${difference}`]),
    ...output,
  ].join('\n');
  const message = withoutCommands(text);
  const stack = error.stack?.replace(error.message, () => message);
  const own = { configurable: true, writable: true };
  return Object.defineProperties(error, {
    message: { ...own, value: message },
    stack: { ...own, value: stack },
  });
}

function serviceStarter(
  site: Site,
  main: Guest,
  world: ServiceWorld,
  print: (name: string, line: string) => void,
): Simulation['use'] {
  const { services } = world;
  const groups = simulatedGroups({ site, services, nodes: [], print });
  let count = 0;
  return async <Controls>(service: ServiceStarter<unknown, Controls>) => {
    if (typeof service?.start !== 'function') {
      throw new TypeError("use() takes the result of a function from 'umpire/services'");
    }
    const name = `s${++count}`;
    const { promise, resolve: onEnd } = Promise.withResolvers<Outcome<void>>();
    world.schedule(0, () =>
      start(services.start({ [name]: service }, world, [], groups), (outcome) =>
        main.post(() => onEnd(outcome)),
      ),
    );
    const outcome = await promise;
    if (outcome.state === 'failed') throw outcome.error;
    const controls = services.get(name).controls?.((callback) => main.post(callback));
    return required(controls, 'the controls of a simulated service') as Controls;
  };
}

function pathOf(file: string | URL): string {
  checkArgument('the file of spawn()', file, RULES.file);
  const path = `${file}`.startsWith('file:') ? fileURLToPath(file) : resolve(`${file}`);
  if (existsSync(path) || existsSync(`${path}.js`)) return path;
  throw new Error(
    `spawn() finds no file ${path}. A relative path starts at the working directory of the test.`,
  );
}

function simulationOf(
  main: Guest,
  reporter: Reporter,
  use: Simulation['use'],
  programs: SimulatedProgram[],
): Simulation {
  const { hosts } = main.site;
  const { seed } = main.site.streams;
  return {
    seed,
    random: new CheckedPrng(hash32(`${seed}/script`)),
    sleep(ms) {
      checkArgument('the time of sleep()', ms, RULES.delay);
      return sleep(ms);
    },
    use,
    async until(condition, withinMs = 60_000) {
      checkArgument('the condition of until()', condition, RULES.condition);
      checkArgument('the limit of until()', withinMs, RULES.limit);
      const endMs = main.uptimeMs() + withinMs;
      // Only an error that is made here has the frame of the caller.
      const late = new Error(`still false after ${withinMs} simulated ms: ${condition}`);
      while (!(await condition())) {
        if (main.uptimeMs() >= endMs) throw late;
        await sleep(POLL_MS);
      }
    },
    spawn(file, args = [], options = {}) {
      checkArgument('the arguments of spawn()', args, RULES.args);
      checkOptions('spawn', options);
      const { environment = {}, files = {}, disk, mayCrash } = options;
      const beside = options.beside && computerOf(options.beside);
      if (beside !== undefined && (options.host ?? disk) !== undefined)
        throw new TypeError(
          'with `beside` the machine exists already: leave out `host` and `disk`',
        );
      const machines = new Set(programs.map(({ address }) => address)).size;
      const host = beside?.machine.name ?? options.host ?? `n${machines + 1}`;
      const hostname = host.toLowerCase();
      if (beside === undefined && hosts.has(hostname))
        throw new Error(`the host name ${host} is taken: choose another`);
      const name = beside === undefined ? host : `${host}#${beside.sharers.length + 1}`;
      const path = outside(() => pathOf(file));
      const launch = launchOf({ command: ['node', path, ...args.map(String)] });
      const program = spawnProgram(
        main,
        { ...launch, environment, files },
        {
          name,
          beside,
          hostname,
          disk,
          print: (line) => reporter.print(name, line),
          onExit({ code, isCrash, reason }) {
            if (mayCrash === true) return;
            if (isCrash) reporter.fail(`${name} crashed: ${reason}`);
            else if (code !== 0)
              reporter.fail(
                `${name} ended with code ${code}: ${reason}. If that is expected, spawn it with mayCrash.`,
              );
          },
        },
      );
      programs.push(program);
      return program;
    },
  };
}
