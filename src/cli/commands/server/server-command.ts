/** `umpire server start|stop|restart|status`: servers in the background, alone or as an ensemble on this machine. */
import { existsSync, readdirSync, rmdirSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { bundleServer } from '../../../build/bundle.ts';
import { commandLine, isBuilt, projectRoot } from '../../../build/installation.ts';
import { shellWord } from '../../../harness/support/shell-word.ts';
import { EnvironmentError, UsageError } from '../../../jobs/summary/errors.ts';
import { shownPath } from '../../../jobs/summary/host.ts';
import {
  clientAddressOf,
  createServers,
  findProcesses,
  type LocalServer,
  pidOf,
  startServers,
  statusOf,
  stopServers,
  type UnusableServer,
  usable,
} from '../../../local/local-servers.ts';
import { parseCount } from '../../shared/arguments.ts';
import type { Shell } from '../../shared/shell.ts';

export interface ServerStartOptions {
  readonly servers?: string;
  readonly observers?: string;
  readonly port?: string;
}

/** Each takes three ports of 100. */
const SERVERS_MAX = 100;
/** `status`: a server does not serve clients. */
const NOT_SERVING = 1;
const idle: readonly string[] = ['stopped', 'silent', 'looking'];

export async function serverStartCommand(
  path: string,
  options: ServerStartOptions,
  shell: Shell,
): Promise<number> {
  const isNewDirectory = !existsSync(path);
  const existing = findProcesses(path);
  // One that runs needs no start, so the problem of its files does not matter here. `status` shows it.
  const startable = existing.filter((one) => !('problem' in one) || pidOf(one) === undefined);
  const servers = existing.length === 0 ? newServers(path, options) : startable.map(usable);
  checkOptions(path, servers, options);
  try {
    await start(servers, shell);
  } catch (error) {
    const hasStarted = !(error instanceof EnvironmentError) || error.code !== 'port-not-free';
    if (existing.length > 0 || hasStarted) throw error;
    // The next try may choose another port, which would not match these new files.
    for (const { configFile } of servers) rmSync(dirname(configFile), { recursive: true });
    if (isNewDirectory) rmdirSync(path);
    throw new EnvironmentError({
      code: error.code,
      what: error.message,
      ...(error.why === undefined ? {} : { why: error.why }),
      next: 'Choose another port with --port, or stop what uses this one (ss -ltnp shows it).',
    });
  }
  return serverStatusCommand(path, shell);
}

function newServers(
  path: string,
  { servers = '1', observers = '0', port = '2181' }: ServerStartOptions,
) {
  if (path.endsWith('.cfg')) {
    throw new UsageError({
      code: 'no-configuration',
      what: `There is no file ${path}.`,
      next: 'Give the path of a zoo.cfg, or of a directory for new servers.',
    });
  }
  const voters = parseCount(servers, '--servers', 1, SERVERS_MAX);
  const others = parseCount(observers, '--observers', 0, SERVERS_MAX - voters);
  if (others > 0 && voters < 2) {
    throw new UsageError({
      code: 'no-ensemble',
      what: '--observers needs an ensemble to observe.',
      next: 'Add --servers 3.',
    });
  }
  const first = parseCount(port, '--port', 1, 65_535 - 3 * SERVERS_MAX);
  return createServers(path, voters, first, others);
}

/** The options describe new servers. Those that exist keep what they have. */
function checkOptions(
  path: string,
  servers: readonly LocalServer[],
  options: ServerStartOptions,
): void {
  const [first] = servers;
  const observers = servers.filter(({ config }) =>
    config.servers.some(({ sid, role }) => sid === config.sid && role === 'observer'),
  ).length;
  const found = {
    servers: `${servers.length - observers}`,
    observers: `${observers}`,
    port: `${first === undefined ? '' : clientAddressOf(first.config).port}`,
  };
  for (const key of ['servers', 'observers', 'port'] as const) {
    if (options[key] === undefined || Number(options[key]) === Number(found[key])) continue;
    throw new UsageError({
      code: 'servers-exist',
      what: `${path} has --${key} ${found[key]} already, and cannot change to ${options[key]}.`,
      next: `Leave the option out, or choose another directory: ${commandLine('server', 'start other')}`,
    });
  }
}

async function start(servers: readonly LocalServer[], shell: Shell): Promise<void> {
  const earlier = new Set(servers.flatMap(damagedDirectoriesOf));
  await startProgram(servers, shell.signal);
  for (const server of servers) {
    const places = damagedDirectoriesOf(server).filter((place) => !earlier.has(place));
    if (places.length === 0) continue;
    shell.print(
      `Server ${server.sid} had damaged data, and takes that of the leader. Its old files were set aside: ${places.map(shownPath).join(', ')}`,
    );
  }
}

function damagedDirectoriesOf({ config }: LocalServer): string[] {
  return [...new Set([config.dataDir, config.dataLogDir])].flatMap((parent) => {
    try {
      return readdirSync(parent)
        .filter((name) => /^aside\.\d+\.damaged$/.test(name))
        .map((name) => join(parent, name));
    } catch {
      // The start makes the directory, or explains why it cannot be used.
      return [];
    }
  });
}

async function startProgram(servers: readonly LocalServer[], signal: AbortSignal): Promise<void> {
  if (isBuilt) return startServers(servers, join(projectRoot, 'dist/server/main.js'), signal);
  const programFile = await bundleServer();
  try {
    await startServers(servers, programFile, signal);
  } finally {
    // Node.js has read the file when the server serves.
    rmSync(dirname(programFile), { recursive: true });
  }
}

export async function serverStopCommand(path: string, shell: Shell): Promise<number> {
  const count = await stopServers(existingServers(path));
  shell.print(
    count === 0
      ? 'No server was running.'
      : `Stopped ${count} ${count === 1 ? 'server' : 'servers'}.`,
  );
  shell.printJson({ stopped: count });
  return 0;
}

export async function serverRestartCommand(path: string, shell: Shell): Promise<number> {
  const servers = existingServers(path).map(usable);
  await stopServers(servers);
  await start(servers, shell);
  return serverStatusCommand(path, shell);
}

export async function serverStatusCommand(path: string, shell: Shell): Promise<number> {
  const servers = existingServers(path);
  const statuses = await Promise.all(servers.map(statusOf));
  for (const [index, { sid, mode, address = 'no address', pid, problem }] of statuses.entries()) {
    const process = pid === undefined ? '' : `  pid ${pid}`;
    const log = shownPath(servers[index]?.logFile ?? '');
    shell.print(`server ${sid}  ${mode.padEnd(10)}  ${address}${process}  log ${log}`);
    if (problem !== undefined) shell.print(`  it would not start again: ${problem}`);
  }
  const connectString = statuses.flatMap(({ address }) => address ?? []).join(',');
  if (statuses.length > 1) shell.print(`connect to ${connectString}`);
  shell.printJson({ connectString, servers: statuses });
  const isServing = statuses.every(({ mode }) => !idle.includes(mode));
  return isServing ? 0 : NOT_SERVING;
}

function existingServers(path: string): Array<LocalServer | UnusableServer> {
  const servers = findProcesses(path);
  if (servers.length > 0) return servers;
  throw new UsageError({
    code: 'no-servers',
    what: `There are no servers in ${path}.`,
    why: 'It is neither a zoo.cfg nor a directory that this command has made.',
    next: `Make one: ${commandLine('server', `start ${shellWord(path)}`)}`,
  });
}
