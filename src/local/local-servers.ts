/**
 * Servers that run in the background on this machine. Each is found again by the file `zookeeper_server.pid` in its
 * data directory, which zkServer.sh of Apache ZooKeeper uses too.
 */

import { type ChildProcess, spawn } from 'node:child_process';
import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { connect } from 'node:tls';
import { hostPort } from '../base/host-port.ts';
import { HarnessError } from '../harness/support/harness-error.ts';
import { parseStored, type StoredFormat } from '../harness/support/stored-format.ts';
import { askSocket, askText } from '../harness/world/real/probes.ts';
import { processState } from '../harness/world/real/process-state.ts';
import { EnvironmentError } from '../jobs/summary/errors.ts';
import { peerListenHost, type ServerConfig } from '../server/core/context/config.ts';
import { INITIALIZE_NAME } from '../server/core/storage/recovery.ts';
import { ConfigEntries, settingLine } from '../server/runtime/config/config-entries.ts';
import { loadServerConfig } from '../server/runtime/config/zoo-cfg.ts';
import { HEAP_FLAGS } from '../server/runtime/heap-limits.ts';
import { portProblem } from '../server/runtime/net/free-ports.ts';
import { bindError, StartupError } from '../server/runtime/startup-error.ts';
import { readIdentity } from '../server/runtime/tls/identity.ts';
import type { TlsSettings } from '../server/runtime/tls/settings.ts';
import { readPart } from '../server/tools/data-files.ts';
import { hasQuorumWithout, salvageLine } from './damage-advice.ts';

/** Enough to find the process of a server, and to stop it. */
export interface LocalProcess {
  readonly sid: number;
  /** Absolute path of its zoo.cfg. */
  readonly configFile: string;
  readonly pidFile: string;
  readonly logFile: string;
}

export interface LocalServer extends LocalProcess {
  readonly config: ServerConfig;
  /** Certificates, where only a port for TLS is open. */
  readonly tls?: TlsSettings;
}

/** A server that cannot start with its files. It may run, because the files were changed after its start. */
export interface UnusableServer extends LocalProcess {
  readonly problem: EnvironmentError;
}

export interface LocalStatus {
  readonly sid: number;
  /** Undefined if its configuration cannot be used. */
  readonly address: string | undefined;
  readonly pid: number | undefined;
  /**
   * `silent`: it does not answer, because it starts or hangs. `looking`: it serves no clients, because it has no leader yet.
   * `running`: its whitelist, its port for TLS or its configuration does not let us see more.
   */
  readonly mode:
    | 'leader'
    | 'follower'
    | 'observer'
    | 'standalone'
    | 'silent'
    | 'looking'
    | 'running'
    | 'stopped';
  /** Why it would not start again. */
  readonly problem?: string;
}

interface Launched {
  readonly server: LocalServer;
  readonly child: ChildProcess;
  /** Where the lines of this start begin in its log. */
  readonly logOffset: number;
}

/** Beside each zoo.cfg that `createServers` writes, and so outside of the data directory. */
const LAYOUT_FILE = 'umpire-server.json';
const LAYOUT: StoredFormat = { name: 'a server layout', version: 1 };

const START_TIMEOUT_MS = 60_000;
/** A server whose ensemble has members elsewhere may have to wait for these, so its start ends without a leader. */
const LEADER_TIMEOUT_MS = 5000;
const STOP_TIMEOUT_MS = 30_000;
const POLL_MS = 50;
const STOPPED_AGAIN = 'The servers that this command started are stopped again.';

/** The servers that `path` names: a zoo.cfg, or a directory that `createServers` has made. Fails if one cannot be used. */
export function findServers(path: string): LocalServer[] {
  return findProcesses(path).map(usable);
}

/** As `findServers`, for servers that may run although their files cannot be used any more. */
export function findProcesses(path: string): Array<LocalServer | UnusableServer> {
  if (!existsSync(path)) return [];
  if (statSync(path).isFile()) return [readServer(path)];
  return readdirSync(path)
    .flatMap((name) => {
      const sid = /^server-(\d+)$/.exec(name)?.[1];
      return sid === undefined ? [] : [readServer(join(path, name, 'zoo.cfg'), Number(sid))];
    })
    .sort((one, other) => one.sid - other.sid);
}

export function usable(server: LocalServer | UnusableServer): LocalServer {
  if ('problem' in server) throw server.problem;
  return server;
}

/** `directorySid` is the number in the name of its directory, if `createServers` has made that. */
function readServer(file: string, directorySid?: number): LocalServer | UnusableServer {
  const configFile = resolve(file);
  try {
    const layoutFile = join(dirname(configFile), LAYOUT_FILE);
    if (existsSync(layoutFile)) parseStored(readFileSync(layoutFile), layoutFile, LAYOUT);
    const { config, tls } = loadServerConfig(configFile);
    const { sid, dataDir } = config;
    const files = { configFile, ...filesIn(dataDir) };
    if (directorySid !== undefined && sid !== directorySid) {
      return { sid: directorySid, ...files, problem: otherDataError(configFile, config) };
    }
    const isSecure = config.clientPort < 0 && tls.clients !== undefined;
    return { sid, ...files, config, ...(isSecure ? { tls: tls.clients.settings } : {}) };
  } catch (error) {
    const problem = problemOf(error);
    const dataDir = dataDirectoryOf(configFile);
    return {
      sid: directorySid ?? (Number.parseInt(readIfThere(join(dataDir, 'myid')), 10) || 1),
      configFile,
      ...filesIn(dataDir),
      problem,
    };
  }
}

/** Throws the error again unless it is about the files of a server. */
function problemOf(error: unknown): EnvironmentError {
  if (error instanceof HarnessError) {
    return new EnvironmentError({ code: error.code, what: error.message, next: error.advice });
  }
  if (!(error instanceof StartupError)) throw error;
  const { message, why, whatToDo } = error;
  return new EnvironmentError({ code: 'bad-configuration', what: message, why, next: whatToDo });
}

const filesIn = (dataDir: string): Pick<LocalProcess, 'pidFile' | 'logFile'> => ({
  pidFile: join(dataDir, 'zookeeper_server.pid'),
  logFile: join(dataDir, 'server.log'),
});

/** For a configuration that is wrong elsewhere. Without its setting the place is that of `createServers`. */
function dataDirectoryOf(configFile: string): string {
  const entries = new ConfigEntries(readIfThere(configFile), configFile);
  return resolve(entries.text('dataDir') ?? join(dirname(configFile), 'data'));
}

const readIfThere = (file: string): string => (existsSync(file) ? readFileSync(file, 'utf8') : '');

function otherDataError(configFile: string, { sid, dataDir }: ServerConfig): EnvironmentError {
  const directory = dirname(configFile);
  return new EnvironmentError({
    code: 'data-of-another-server',
    what: `The data in ${directory} belongs to server ${sid}.`,
    why: `${join(dataDir, 'myid')} contains ${sid}.`,
    next: `Put the data of ${basename(directory)} back, or write its number into that file if the data is its own.`,
  });
}

/**
 * Writes the configuration of new servers. Their ports for clients are `port`, `port` + 1, … The last ones are
 * `observers`.
 */
export function createServers(
  directory: string,
  voters: number,
  port: number,
  observers = 0,
): LocalServer[] {
  const count = voters + observers;
  const sids = Array.from({ length: count }, (_, index) => index + 1);
  const members = sids.map((sid) => {
    const client = port + sid - 1;
    const role = sid > voters ? ':observer' : '';
    return `server.${sid}=127.0.0.1:${client + 100}:${client + 200}${role};127.0.0.1:${client}`;
  });
  for (const sid of sids) {
    const dataDir = resolve(directory, `server-${sid}`, 'data');
    mkdirSync(dataDir, { recursive: true });
    const lines = [
      ...['tickTime=2000', 'initLimit=10', 'syncLimit=5', settingLine('dataDir', dataDir)],
      ...['4lw.commands.whitelist=*', 'admin.enableServer=false', 'db.autocreate=false'],
      ...(count === 1 ? ['clientPortAddress=127.0.0.1', `clientPort=${port}`] : members),
    ];
    writeFileSync(join(directory, `server-${sid}`, 'zoo.cfg'), `${lines.join('\n')}\n`);
    writeFileSync(
      join(dirname(dataDir), LAYOUT_FILE),
      `${JSON.stringify({ v: LAYOUT.version })}\n`,
    );
    writeFileSync(join(dataDir, 'myid'), `${sid}\n`);
    writeFileSync(join(dataDir, INITIALIZE_NAME), '');
  }
  return findServers(directory);
}

/**
 * Starts those that do not run, or none of them if one fails. Resolves when all of them serve clients. If members of
 * their ensemble are missing from `servers`, it does not wait long for a leader.
 */
export async function startServers(
  servers: readonly LocalServer[],
  programFile: string,
  signal?: AbortSignal,
): Promise<void> {
  const stopped = servers.filter((server) => pidOf(server) === undefined);
  // Another server on such a port would answer in the place of this one.
  for (const server of stopped) await checkPorts(server);
  for (const server of stopped) prepareLog(server);
  const children = stopped.map((server) => launch(server, programFile));
  // In its first moments a process has no command line. A stop would then overlook it.
  while (children.some((one) => !hasEnded(one) && pidOf(one.server) === undefined))
    await sleep(POLL_MS);
  try {
    await untilServing(servers, children, signal);
  } catch (error) {
    await stopServers(children.map(({ server }) => server));
    throw error;
  }
}

const hasEnded = ({ child }: Launched): boolean =>
  child.exitCode !== null || child.signalCode !== null;

const notReady: readonly string[] = ['stopped', 'silent'];

async function untilServing(
  servers: readonly LocalServer[],
  children: readonly Launched[],
  signal: AbortSignal | undefined,
): Promise<void> {
  const hasAllMembers = servers.length >= (servers[0]?.config.servers.length ?? 0);
  const startMs = performance.now();
  const leaderTimeoutMs = hasAllMembers ? START_TIMEOUT_MS : LEADER_TIMEOUT_MS;
  for (const server of servers) {
    for (;;) {
      signal?.throwIfAborted();
      const failed = children.find(hasEnded);
      if (failed !== undefined) throw startError(failed);
      requireIntactQuorum(children);
      const { mode } = await statusOf(server);
      const waitedMs = performance.now() - startMs;
      if (waitedMs > START_TIMEOUT_MS) throw slowStartError(server);
      if (mode === 'looking' ? waitedMs > leaderTimeoutMs : !notReady.includes(mode)) break;
      await sleep(POLL_MS);
    }
  }
}

async function checkPorts({ config }: LocalServer): Promise<void> {
  const own = config.servers.find(({ sid }) => sid === config.sid);
  const { host: clientHost, port: clientPort } = clientAddressOf(config);
  const ports: Array<readonly [name: string, host: string, port: number]> = [
    ['client port', clientHost, clientPort],
  ];
  if (own !== undefined) {
    const host = peerListenHost(config, own);
    ports.push(['quorum port', host, own.quorumPort], ['election port', host, own.electionPort]);
  }
  for (const [name, host, port] of ports) {
    const problem = await portProblem(host, port);
    if (problem === undefined) continue;
    const error = bindError(`the ${name} cannot be opened: ${hostPort(host, port)}: ${problem}`);
    throw new EnvironmentError({
      code: 'port-not-free',
      what: `Server ${config.sid} cannot start: ${error.message}.`,
      why: error.why,
      next: error.whatToDo,
    });
  }
}

/** The log of a server is in its data directory, which the server itself makes only later. */
function prepareLog({ config, logFile }: LocalServer): void {
  try {
    if (config.makesDirectories) mkdirSync(config.dataDir, { recursive: true });
    closeSync(openSync(logFile, 'a'));
  } catch (error) {
    throw new EnvironmentError({
      code: 'log-not-writable',
      what: `Server ${config.sid} cannot start: its log ${logFile} cannot be written.`,
      why: (error as Error).message,
      next: `Make ${config.dataDir} a directory that you may write to, or correct dataDir in zoo.cfg.`,
    });
  }
}

function launch(server: LocalServer, programFile: string): Launched {
  const { configFile, pidFile, logFile } = server;
  const logOffset = statSync(logFile).size;
  const log = openSync(logFile, 'a');
  const child = spawn(process.execPath, [...HEAP_FLAGS, programFile, configFile], {
    detached: true,
    windowsHide: true,
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  writeFileSync(pidFile, `${child.pid}\n`);
  child.unref();
  return { server, child, logOffset };
}

function logOf({ server: { logFile }, logOffset }: Launched): string {
  const sizeBytes = Math.max(0, statSync(logFile).size - logOffset);
  return new TextDecoder().decode(readPart(logFile, logOffset, sizeBytes));
}

const DAMAGE_LINE = /"reason":("(?:[^"\\]|\\.)*").*"msg":"data is damaged or missing/;

/** Damaged members do not vote. If the others are no quorum, waiting for a leader is useless. */
function requireIntactQuorum(children: readonly Launched[]): void {
  const damaged = children.flatMap((one) => {
    const reason = DAMAGE_LINE.exec(logOf(one))?.[1];
    return reason === undefined ? [] : [{ ...one.server, reason: JSON.parse(reason) as string }];
  });
  const [first] = damaged;
  const sids = damaged.map(({ sid }) => sid);
  if (first === undefined || hasQuorumWithout(first.config, sids)) return;
  throw new EnvironmentError({
    code: 'too-few-intact',
    what: `Too few members have intact data to elect a leader. ${STOPPED_AGAIN}`,
    why: damaged.map(({ sid, reason }) => `server ${sid}: ${reason}`).join('; '),
    next: `Salvage as many as a quorum needs, then start again. For server ${first.sid}: ${salvageLine(first.configFile)}`,
  });
}

/** The server has printed why it ended, after its other log lines. */
function startError(launched: Launched): EnvironmentError {
  const { server } = launched;
  rmSync(server.pidFile, { force: true });
  const [, what, why, next] =
    /^umpire-server: (.*)\n {2}why: (.*)\n {2}do: {2}(.*)\n$/m.exec(logOf(launched)) ?? [];
  return new EnvironmentError({
    code: 'server-ended',
    what: `Server ${server.config.sid} did not start: ${what ?? 'it exited'}.`,
    ...(why === undefined ? {} : { why }),
    next: next ?? `Read ${server.logFile}.`,
  });
}

function slowStartError(server: LocalServer): EnvironmentError {
  return new EnvironmentError({
    code: 'server-not-serving',
    what: `Server ${server.config.sid} did not serve clients within ${START_TIMEOUT_MS / 1000} s. ${STOPPED_AGAIN}`,
    next: `Read ${server.logFile}.`,
  });
}

/** Stops them as SIGTERM does, and resolves when they have ended. Returns how many were running. */
export async function stopServers(servers: readonly LocalProcess[]): Promise<number> {
  const running = servers.flatMap((server) => {
    const pid = pidOf(server);
    return pid === undefined ? [] : [{ server, pid }];
  });
  for (const { pid } of running) process.kill(pid, 'SIGTERM');
  const deadlineMs = performance.now() + STOP_TIMEOUT_MS;
  for (const { server, pid } of running) {
    // A process that ends loses its command line first, and its ports last.
    while (pidOf(server) !== undefined || processState(pid) !== 'dead') {
      if (performance.now() > deadlineMs) {
        throw new EnvironmentError({
          code: 'server-does-not-stop',
          what: `Server ${server.sid} still runs after ${STOP_TIMEOUT_MS / 1000} s.`,
          next: `Read ${server.logFile}, or kill the process: kill -9 ${pid}`,
        });
      }
      await sleep(POLL_MS);
    }
    rmSync(server.pidFile, { force: true });
  }
  return running.length;
}

export async function statusOf(server: LocalServer | UnusableServer): Promise<LocalStatus> {
  const { sid } = server;
  if ('problem' in server) {
    const { message, why } = server.problem;
    const pid = pidOf(server);
    const mode = pid === undefined ? 'stopped' : 'running';
    return { sid, address: undefined, pid, mode, problem: why ?? message };
  }
  const { host: listening, port } = clientAddressOf(server.config);
  const host = listening === '0.0.0.0' ? '127.0.0.1' : listening;
  const address = hostPort(host, port);
  const pid = pidOf(server);
  if (pid === undefined) return { sid, address, pid, mode: 'stopped' };
  const answer =
    server.tls === undefined
      ? await askText(host, port, 'srvr')
      : await askBySecurePort(server.tls, host, port);
  const mode = /^Mode: (leader|follower|observer|standalone)$/m.exec(answer)?.[1];
  if (mode !== undefined) return { sid, address, pid, mode: mode as LocalStatus['mode'] };
  if (answer === '') return { sid, address, pid, mode: 'silent' };
  return {
    sid,
    address,
    pid,
    mode: answer.includes('not in the whitelist') ? 'running' : 'looking',
  };
}

/** Where clients connect: the port for TLS, if the server has no other. */
export function clientAddressOf(config: ServerConfig): {
  readonly host: string;
  readonly port: number;
} {
  const { clientHost, clientPort, secureClientHost = '0.0.0.0', secureClientPort = -1 } = config;
  return clientPort >= 0
    ? { host: clientHost, port: clientPort }
    : { host: secureClientHost, port: secureClientPort };
}

/**
 * Asks with the certificate of the server itself. Where it does not trust that one, an open port still shows that the server runs.
 */
async function askBySecurePort(tls: TlsSettings, host: string, port: number): Promise<string> {
  const socket = connect({ ...readIdentity(tls), host, port, rejectUnauthorized: false });
  const answer = await askSocket(socket, 'secureConnect', 'srvr');
  if (answer !== '' || (await portProblem(host, port)) === undefined) return answer;
  return 'not in the whitelist';
}

/** The process id, if the process still runs and is this server. */
export function pidOf({ pidFile, configFile }: LocalProcess): number | undefined {
  if (!existsSync(pidFile)) return undefined;
  const pid = Number(readFileSync(pidFile, 'utf8'));
  try {
    process.kill(pid, 0);
  } catch {
    return undefined;
  }
  const commandFile = `/proc/${pid}/cmdline`;
  // After a restart of the machine another process may have the number. Only Linux lets us look.
  if (!existsSync('/proc/self/cmdline')) return pid;
  try {
    return readFileSync(commandFile, 'utf8').includes(configFile) ? pid : undefined;
  } catch {
    return undefined;
  }
}
