/** Runs a project's migration once on a temporary server. Both run in the sandbox. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import process from 'node:process';
import { Signal, type Task } from '../../base/task.ts';
import type { ServiceSite } from '../../harness/interfaces/running-service.ts';
import type { ProgramStart, Sandbox } from '../../harness/interfaces/sandbox.ts';
import { Watchdog } from '../../harness/support/watchdog.ts';
import { stepperTools } from '../../harness/world/stepped/stepper-tools.ts';
import { Cluster } from './cluster.ts';
import { type Description, type Login, urlOf } from './description.ts';
import { startLoneServices } from './lone-services.ts';
import { traced } from './observed-reads.ts';

/** The temporary server on which `migrate` runs. `url` also names its user and its database. */
export interface MigrationTarget {
  readonly url: string;
  readonly host: string;
  readonly port: number;
  readonly password: string;
}

/** What one kind of database contributes to `migrate`. */
export interface Migrator {
  /** The function that has the option, such as `postgres()`. */
  readonly caller: string;
  /** The environment variables of the database's own tools. A command gets them beside the service's `variable`. */
  variablesOf(target: MigrationTarget): Readonly<Record<string, string>>;
  /** Resolves with everything that the server stores, or with undefined if the migration has created nothing. */
  dump(at: Login): Promise<string | undefined>;
  /** Loads a dump into an empty server. The message of an error continues the words "the dump failed". */
  load(at: Login, dump: string): Promise<unknown>;
}

export interface MigrationRun {
  /** That of an empty server. */
  readonly description: Description;
  readonly migrator: Migrator;
  readonly sandbox: Sandbox;
  /** An empty temporary folder. */
  readonly folder: string;
  readonly isSimulated: boolean;
  /** If it is true, the folders of `TRACES` get the logs of strace. */
  readonly isObserved: boolean;
  startOf(target: MigrationTarget): ProgramStart;
  noteNetwork(text: string): void;
}

export const TRACES = { command: 'command', server: 'server' } as const;
const OUTPUT_CHARACTERS = 4000;
const INTERRUPTS = ['SIGINT', 'SIGTERM'] as const;

async function runCommand({ command, cwd, env }: ProgramStart): Promise<void> {
  const [program = '', ...words] = command;
  const watchdog = new Watchdog();
  const child = spawn(program, words, {
    cwd,
    env,
    stdio: ['ignore', 'pipe', 'pipe'],
    detached: true,
  });
  if (child.pid !== undefined) watchdog.add(child.pid);
  let output = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream.setEncoding('utf8').on('data', (text: string) => {
      output = (output + text).slice(-OUTPUT_CHARACTERS);
    });
  }
  // The watchdog ends all processes of the command, also if this process is killed.
  const end = (): void => watchdog.close();
  child.on('exit', end);
  for (const signal of INTERRUPTS) process.on(signal, end);
  const [code, signal] = await once(child, 'close').finally(() => {
    for (const signal of INTERRUPTS) process.off(signal, end);
    end();
  });
  if (code === 0) return;
  const ending = signal === null ? `exit code ${code}` : `signal ${signal}`;
  throw new Error(`It failed with ${ending}.\n${output.trimEnd()}`);
}

/** Resolves with the dump. */
export async function runMigration(migration: MigrationRun): Promise<string> {
  const { description, migrator, sandbox, folder, isSimulated, isObserved } = migration;
  // See fixed-clock.c.
  const turns = join(folder, 'turns');
  const resetClock = (): void => writeFileSync(turns, new Uint8Array(8), { flag: 'r+' });
  writeFileSync(turns, new Uint8Array(8));
  const clock = isSimulated
    ? [
        'env',
        `LD_PRELOAD=${stepperTools()['fixed-clock']}`,
        `UMPIRE_CLOCK_TURNS=${turns}`,
        'TZ=UTC',
      ]
    : [];
  const wrapped = (name: string, command: readonly string[]): readonly string[] => {
    mkdirSync(join(folder, name), { recursive: true });
    const timed = [...clock, ...command];
    return isObserved ? traced(join(folder, name, 'log'), timed) : timed;
  };
  const program: Description['program'] = (at, all) => {
    const plain = description.program(at, all);
    return { ...plain, command: wrapped(TRACES.server, plain.command) };
  };
  const interrupt = new Signal();
  const onInterrupt = (): void => interrupt.fire();
  const isOnHost = description.image === undefined;
  const start = (site: ServiceSite): Task<Cluster> =>
    Cluster.start(site, isOnHost ? { ...description, program } : description);
  for (const signal of INTERRUPTS) process.on(signal, onInterrupt);
  const { services } = await startLoneServices(
    { migration: { start } },
    { sandbox, interrupt },
  ).finally(() => {
    for (const signal of INTERRUPTS) process.off(signal, onInterrupt);
  });
  try {
    const server = (services.get('migration') as Cluster).direct;
    const { host, port, password = '' } = server;
    if (!isOnHost) await sandbox.open({ host, port });
    const own = migration.startOf({ url: urlOf(description, server), host, port, password });
    resetClock();
    await runCommand(sandbox.enclose({ ...own, command: wrapped(TRACES.command, own.command) }));
    const dump = await migrator.dump(server);
    if (dump !== undefined) return dump;
    throw new Error(
      `It created nothing. It has to use the server of ${description.variable} or \`url\`.`,
    );
  } finally {
    await services.stop();
    for (const { state, text } of services.ends())
      if (state === 'obstacle') migration.noteNetwork(text);
  }
}
