/**
 * Starts real Apache ZooKeeper servers (Debian's package `zookeeper`, 3.8.0), standalone or members of
 * an ensemble, as the control of conformance questions. Each server is a child process of the test with
 * a directory of its own; `stop` ends that process and nothing else.
 */

import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { closeSync, existsSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import { findFreePorts } from '../../../src/harness/world/real/free-ports.ts';

const JARS = '/usr/share/java';
const MAIN_CLASS = 'org.apache.zookeeper.server.quorum.QuorumPeerMain';
/** The manifest of zookeeper.jar names the rest; only a logger has to be chosen. */
export const CLASS_PATH = ['zookeeper.jar', 'slf4j-simple.jar'].map((jar) => join(JARS, jar));

/**
 * Come with the package, but its manifest does not name them: the first is for a port with TLS, the others for
 * the admin server.
 */
const MORE_JARS = ['netty-codec.jar', 'servlet-api.jar', 'jetty9-util-ajax.jar'].map((jar) =>
  join(JARS, jar),
);

/** Why no Apache server can be started on this host, or undefined if it can. */
export function apacheMissing(): string | undefined {
  for (const jar of CLASS_PATH) {
    if (!existsSync(jar)) return `${jar} is missing (apt-get install zookeeper)`;
  }
  const java = spawnSync('java', ['-version'], { stdio: 'ignore' });
  return java.error === undefined ? undefined : `java cannot be run: ${java.error.message}`;
}

/** The Java programs of tests end before the optimizing compiler and the parallel garbage collector pay off. */
export const QUICK_JAVA = ['-XX:TieredStopAtLevel=1', '-XX:+UseSerialGC'];

export interface ApacheOptions {
  /** Holds zoo.cfg, the log and `data`; made where it does not exist. */
  readonly dir: string;
  readonly clientPort: number;
  /** Lines of zoo.cfg beyond dataDir and clientPort: `server.1=…`, `tickTime=…`. */
  readonly config?: Readonly<Record<string, string | number>>;
  readonly myid?: number;
  /** Where the data directory is not `dir`/data. */
  readonly dataDir?: string;
  readonly systemProperties?: Readonly<Record<string, string>>;
  /** Memory and garbage collector of the Java machine. The default is small and starts quickly. */
  readonly javaOptions?: readonly string[];
}

export interface ApacheServer {
  readonly clientPort: number;
  readonly dataDir: string;
  readonly pid: number;
  /** SIGKILL by default; resolves when the process is gone. */
  stop(signal?: NodeJS.Signals): Promise<void>;
  log(): string;
}

/** Starts the process and waits until it answers `srvr` as a serving server, unless `untilServing` is false. */
export async function startApache(
  options: ApacheOptions,
  wait: { readonly untilServing: boolean } = { untilServing: true },
): Promise<ApacheServer> {
  const { dir, clientPort, myid } = options;
  const dataDir = options.dataDir ?? join(dir, 'data');
  mkdirSync(dataDir, { recursive: true });
  const config = { tickTime: 500, dataDir, clientPort, 'admin.enableServer': 'false' };
  const lines = Object.entries({ ...config, '4lw.commands.whitelist': '*', ...options.config });
  const configFile = join(dir, 'zoo.cfg');
  writeFileSync(configFile, lines.map(([key, value]) => `${key}=${value}\n`).join(''));
  if (myid !== undefined) writeFileSync(join(dataDir, 'myid'), `${myid}\n`);
  return startApacheWith(configFile, { ...options, dataDir }, wait);
}

/** As `startApache`, with a zoo.cfg that the caller wrote. The log goes to `dir`. */
export async function startApacheWith(
  configFile: string,
  options: Pick<ApacheOptions, 'dir' | 'clientPort' | 'systemProperties' | 'javaOptions'> & {
    readonly dataDir: string;
  },
  wait: { readonly untilServing: boolean } = { untilServing: true },
): Promise<ApacheServer> {
  const { clientPort, dataDir } = options;
  const logFile = join(options.dir, 'server.log');
  const child = spawnServer(configFile, logFile, options);
  const server = handleOf(child, { clientPort, dataDir, logFile });
  if (wait.untilServing) await untilServing(server, child);
  return server;
}

function spawnServer(
  configFile: string,
  logFile: string,
  {
    systemProperties = {},
    javaOptions = ['-Xmx256m', ...QUICK_JAVA],
  }: Pick<ApacheOptions, 'systemProperties' | 'javaOptions'>,
): ChildProcess {
  const properties = Object.entries({
    'org.slf4j.simpleLogger.showDateTime': 'true',
    'zookeeper.jmx.log4j.disable': 'true',
    ...systemProperties,
  }).map(([name, value]) => `-D${name}=${value}`);
  const log = openSync(logFile, 'a');
  try {
    const classPath = [...CLASS_PATH, ...MORE_JARS].join(':');
    const args = [...javaOptions, ...properties, '-cp', classPath];
    return spawn('java', [...args, MAIN_CLASS, configFile], { stdio: ['ignore', log, log] });
  } finally {
    closeSync(log);
  }
}

function handleOf(
  child: ChildProcess,
  facts: { readonly clientPort: number; readonly dataDir: string; readonly logFile: string },
): ApacheServer {
  const gone = new Promise<void>((resolve) => child.once('exit', () => resolve()));
  return {
    clientPort: facts.clientPort,
    dataDir: facts.dataDir,
    pid: child.pid ?? -1,
    stop: async (signal = 'SIGKILL') => {
      if (child.exitCode === null && child.signalCode === null) child.kill(signal);
      await gone;
    },
    log: () => readFileSync(facts.logFile, 'utf8'),
  };
}

const START_TIMEOUT_MS = 60_000;

async function untilServing(server: ApacheServer, child: ChildProcess): Promise<void> {
  const giveUpMs = performance.now() + START_TIMEOUT_MS;
  for (;;) {
    const answer = await fourLetterWord(server.clientPort, 'srvr').catch(() => '');
    if (/^Mode: /m.test(answer)) return;
    if (child.exitCode !== null || child.signalCode !== null || performance.now() > giveUpMs) {
      await server.stop();
      throw new Error(`Apache ZooKeeper did not start:\n${server.log().slice(-4000)}`);
    }
    await new Promise((resolve) => setTimeout(resolve, 100));
  }
}

export function fourLetterWord(port: number, word: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = connect({ host: '127.0.0.1', port, timeout: 10_000 });
    let answer = '';
    socket.on('connect', () => socket.write(word));
    socket.on('data', (bytes) => {
      answer += bytes.toString('utf8');
    });
    socket.on('timeout', () => socket.destroy(new Error(`no answer to ${word} on port ${port}`)));
    socket.on('error', reject);
    socket.on('close', () => resolve(answer));
  });
}

/** A server lost its leader between NEWLEADER and UPTODATE. */
export interface BrokenSync {
  /** The quorum port of that leader. */
  readonly leaderPort: number;
  /** `java.lang.NullPointerException`: ZOOKEEPER-4394. */
  readonly exception: string;
}

/**
 * Finds the moments after which a follower of version 3.8.0 must get new data. It has already logged the history of the leader, but
 * its memory does not have it. So it reports less than it has acknowledged, and it may lead without these transactions.
 */
export function brokenSyncsIn(log: string): BrokenSync[] {
  const found: BrokenSync[] = [];
  let isWaiting = false;
  let exception = '';
  for (const line of log.split('\n')) {
    exception = /^java[\w.]+/.exec(line)?.[0] ?? exception;
    if (line.includes('received NEWLEADER')) isWaiting = true;
    else if (/received UPTODATE|Starting quorum peer/.test(line)) isWaiting = false;
    else if (/Exception when following the leader/.test(line)) exception = '';
    const port = /Disconnected from leader \(with address: [^)]*:(\d+)\)/.exec(line)?.[1];
    if (port !== undefined && isWaiting) found.push({ leaderPort: Number(port), exception });
    if (port !== undefined) isWaiting = false;
  }
  return found;
}

/** Loopback ports that were free a moment ago. */
export const freePorts = findFreePorts;
