/** A server inside this process that a program can stop, kill and start again. */

import { resolve } from 'node:path';
import { hostPort } from '../../base/host-port.ts';
import { defaultConfig, type ServerAddress, type ServerConfig } from '../core/context/config.ts';
import type { LogLevel } from '../core/context/seam.ts';
import { defaultProtocols } from '../runtime/config/tls-settings.ts';
import type { LoadedConfig } from '../runtime/config/zoo-cfg.ts';
import {
  makeTemporaryDirectory,
  removeTemporaryDirectory,
} from '../runtime/disk/temporary-directory.ts';
import { createLog, silentLog } from '../runtime/logging/log.ts';
import { findFreePorts } from '../runtime/net/free-ports.ts';
import { type RunningServer, type RunOptions, runServer } from '../runtime/run-server.ts';
import type { ServerTls } from '../runtime/tls/tls-ports.ts';
import { type ServerSettings, settingsLoader } from './embedded-settings.ts';
import { type Link, linkOver } from './link.ts';
import { SocketLinks } from './socket-links.ts';

/** The options that `createServer` and `createEnsemble` share. */
export interface EmbeddedOptions {
  /**
   * Created if it does not exist, and kept afterwards. Default: a temporary directory, removed by `close`
   * or when the process exits.
   */
  readonly dataDir?: string;
  /** Default 127.0.0.1. */
  readonly host?: string;
  /**
   * Default 500. Sessions may last from 2 to 20 ticks without a sign of life. Without this option, `createServer`
   * grants from 1 to 60 seconds.
   */
  readonly tickTimeMs?: number;
  /** Four-letter words that are answered; default all. */
  readonly fourLetterWords?: readonly string[];
  /** If set, clients must use TLS. */
  readonly tls?: EmbeddedTls;
  /** Names and passwords of clients that can authenticate by SASL (DIGEST-MD5). Default: none can. */
  readonly saslUsers?: Readonly<Record<string, string>>;
  /**
   * Any settings of `zoo.cfg`. They win over `tickTimeMs` and `fourLetterWords`. A function gives each server its own, such as
   * a port.
   */
  readonly settings?: ServerSettings | ((sid: number) => ServerSettings);
  /** Log lines on stderr from this level on; default none. */
  readonly logLevel?: LogLevel;
  /** Called when a server ends unexpectedly. */
  readonly onFailure?: (error: Error) => void;
}

/** Files are PEM or PKCS #12. */
export interface EmbeddedTls {
  /** File with the certificate of the servers and its private key. */
  readonly keyStore: string;
  /** File with the authorities whose clients are accepted. Default: those that Node.js trusts. */
  readonly trustStore?: string;
  /** Password of both files; default none. */
  readonly password?: string;
  /** Whether a client must (`need`), may (`want`) or cannot (`none`) show a certificate. Default: `need` with a trustStore. */
  readonly clientAuth?: 'need' | 'want' | 'none';
}

/** The options of `createServer`. */
export interface CreateServerOptions extends EmbeddedOptions {
  /** Default: a free one. */
  readonly port?: number;
}

/** A server that runs inside this process. */
export interface EmbeddedServer extends AsyncDisposable {
  /** Number within its ensemble, from 1 on. */
  readonly sid: number;
  readonly host: string;
  /** The port for clients. The server keeps it when it starts again. */
  readonly port: number;
  /** `127.0.0.1:2181`, as clients want it. */
  readonly connectString: string;
  readonly dataDir: string;
  /** `looking`: it runs, but has no leader and serves no clients. */
  readonly role: 'standalone' | 'leader' | 'follower' | 'observer' | 'looking' | 'stopped';
  /** Makes a link to this server for one client, with faults on demand. */
  link(): Promise<Link>;
  /** Stops the server as SIGTERM would. Everything is on disk afterwards. */
  stop(): Promise<void>;
  /** Ends the server as `kill -9` would. What was not flushed to disk is lost. */
  kill(): Promise<void>;
  /**
   * Starts a stopped or killed server on the same port and directory. Resolves when it serves clients; in
   * an ensemble without a running majority, which cannot serve, at once.
   */
  start(): Promise<void>;
  /** Stops the server for good and removes its directory if that is a temporary one. */
  close(): Promise<void>;
}

/**
 * One standalone server.
 *
 *     const server = await createServer();
 *     const client = await ZooKeeper.connect(server.connectString);
 *
 * @example
 * ```ts
 * import { createServer } from 'umpire/server';
 * const server = await createServer();
 * console.log(server.connectString);
 * await server.close();
 * ```
 */
export async function createServer(options: CreateServerOptions = {}): Promise<EmbeddedServer> {
  const { host = '127.0.0.1' } = options;
  const [port = 0] = options.port ? [options.port] : await findFreePorts(host, 1);
  const directory = openDirectory(options.dataDir);
  const config = embeddedConfig(options, 1, directory.path, host, port, []);
  // The default tick is short so that tests are quick. It must not cut the sessions that a usual server grants.
  const maxSessionTimeoutMs = 20 * (options.tickTimeMs ?? defaultConfig.tickTimeMs);
  const server = new ServerInProcess({ ...config, maxSessionTimeoutMs }, options, {
    remove: directory.remove,
  });
  try {
    await server.start();
  } catch (error) {
    await server.close();
    throw error;
  }
  return server;
}

/** `remove` only removes a temporary directory. */
export function openDirectory(dataDir: string | undefined): { path: string; remove: () => void } {
  if (dataDir !== undefined) return { path: resolve(dataDir), remove() {} };
  const path = makeTemporaryDirectory();
  return { path, remove: () => removeTemporaryDirectory(path) };
}

export function embeddedConfig(
  options: EmbeddedOptions,
  sid: number,
  dataDir: string,
  host: string,
  port: number,
  servers: readonly ServerAddress[],
): ServerConfig {
  const { tickTimeMs = 500, fourLetterWords = ['*'], saslUsers = {}, tls } = options;
  return {
    ...defaultConfig,
    sid,
    dataDir,
    dataLogDir: dataDir,
    clientHost: host,
    ...(tls === undefined
      ? { clientPort: port }
      : { clientPort: -1, secureClientHost: host, secureClientPort: port, certificates: {} }),
    servers,
    tickTimeMs,
    // A peer in the same process is never out of reach. It may be late when the machine is busy.
    initLimit: 60,
    syncLimit: 60,
    minSessionTimeoutMs: 2 * tickTimeMs,
    maxSessionTimeoutMs: 20 * tickTimeMs,
    // Preallocate little, because a restart has to read these zeros back.
    preallocationSizeBytes: 1 << 20,
    saslUsers: new Map(Object.entries(saslUsers)),
    fourLetterWords: new Set(fourLetterWords),
  };
}

function tlsOf({ tls }: EmbeddedOptions): { readonly tls?: ServerTls } {
  if (tls === undefined) return {};
  const { keyStore, trustStore, password = '' } = tls;
  const settings = {
    keyStore: { file: resolve(keyStore), password },
    ...(trustStore === undefined ? {} : { trustStore: { file: resolve(trustStore), password } }),
    clientAuth: tls.clientAuth ?? (trustStore === undefined ? 'none' : 'need'),
    protocols: defaultProtocols,
  };
  return { tls: { clients: { settings, isClientPortUnified: false } } };
}

function withTls(settings: ServerSettings, tls: EmbeddedTls): ServerSettings {
  if (settings.secureClientPort !== undefined) {
    throw new RangeError('settings: the option tls sets secureClientPort; use only one of the two');
  }
  const { keyStore, trustStore, password = '' } = tls;
  return {
    'ssl.keyStore.location': keyStore,
    'ssl.keyStore.password': password,
    ...(trustStore === undefined
      ? {}
      : { 'ssl.trustStore.location': trustStore, 'ssl.trustStore.password': password }),
    'ssl.clientAuth': tls.clientAuth ?? (trustStore === undefined ? 'none' : 'need'),
    ...settings,
  };
}

export interface Surroundings {
  /** Called once, after the server was closed. */
  readonly remove: () => void;
  /** False while too few members run for a majority. Default: always true. */
  readonly canServe?: () => boolean;
}

const START_TIMEOUT_MS = 30_000;
const POLL_MS = 5;

interface Life {
  readonly running: RunningServer;
  end?: { readonly code: number; readonly reason: string };
  onEnd?: () => void;
  isEndWanted: boolean;
}

export class ServerInProcess implements EmbeddedServer {
  readonly #config: ServerConfig;
  readonly #options: EmbeddedOptions;
  readonly #surroundings: Surroundings;
  readonly #links = new SocketLinks();
  #load: (() => LoadedConfig) | undefined;
  #life: Life | undefined;
  /** Resolves when the last run of the server has released the directory. */
  #left: Promise<void> = Promise.resolve();
  #closed: Promise<void> | undefined;

  constructor(config: ServerConfig, options: EmbeddedOptions, surroundings: Surroundings) {
    this.#config = config;
    this.#options = options;
    this.#surroundings = surroundings;
  }

  get sid(): number {
    return this.#config.sid;
  }
  get host(): string {
    return this.#config.clientHost;
  }
  get port(): number {
    return this.#config.secureClientPort ?? this.#config.clientPort;
  }
  get connectString(): string {
    return hostPort(this.host, this.port);
  }
  get dataDir(): string {
    return this.#config.dataDir;
  }
  get isRunning(): boolean {
    return this.#life !== undefined && this.#life.end === undefined;
  }
  get role(): EmbeddedServer['role'] {
    if (this.#life === undefined || !this.isRunning) return 'stopped';
    const mode = this.#life.running.isServing() ? this.#life.running.mode() : 'read-only';
    return mode === 'read-only' ? 'looking' : mode;
  }

  async link(): Promise<Link> {
    return linkOver(await this.#links.open(this.host, [this]), this.#options.tls !== undefined);
  }

  #configuration(): Pick<RunOptions, 'config' | 'http' | 'tls' | 'peerAuth'> {
    const { settings, tls } = this.#options;
    if (settings === undefined) return { config: this.#config, ...tlsOf(this.#options) };
    const own = typeof settings === 'function' ? settings(this.sid) : settings;
    this.#load ??= settingsLoader(this.#config, tls === undefined ? own : withTls(own, tls));
    return this.#load();
  }

  async start(): Promise<void> {
    await this.launch();
    await this.serving();
  }

  /** Starts the server, unless it is running. */
  async launch(): Promise<void> {
    await this.#left;
    if (this.#closed !== undefined) throw new Error(`the server ${this.connectString} was closed`);
    if (this.isRunning) return;
    const { logLevel, onFailure } = this.#options;
    const running = runServer({
      ...this.#configuration(),
      log: logLevel === undefined ? silentLog : createLog(logLevel, this.sid),
      onHalt: (code, reason) => {
        life.end = { code, reason };
        life.onEnd?.();
        if (!life.isEndWanted) onFailure?.(new Error(`the server ended (${code}): ${reason}`));
      },
    });
    const life: Life = { running, isEndWanted: false };
    this.#life = life;
  }

  /** Resolves when the server serves clients, or at once if it cannot. */
  async serving(): Promise<void> {
    const life = this.#life;
    const { canServe = () => true } = this.#surroundings;
    const deadlineMs = performance.now() + START_TIMEOUT_MS;
    while (life !== undefined && !life.isEndWanted && !life.running.isServing() && canServe()) {
      if (life.end !== undefined) throw new Error(`the server did not start: ${life.end.reason}`);
      if (performance.now() > deadlineMs) {
        throw new Error(
          `the server ${this.connectString} does not serve clients after ${START_TIMEOUT_MS / 1000} s; ` +
            "its log says why (option logLevel: 'info')",
        );
      }
      await new Promise((wake) => setTimeout(wake, POLL_MS));
    }
  }

  async stop(): Promise<void> {
    const life = this.#life;
    if (life === undefined) return;
    await new Promise<void>((ended) => {
      if (life.end !== undefined) return ended();
      const others = life.onEnd;
      life.onEnd = () => {
        others?.();
        ended();
      };
      life.isEndWanted = true;
      life.running.requestStop();
    });
    this.#left = life.running.abandon();
    await this.#left;
  }

  async kill(): Promise<void> {
    const life = this.#life;
    if (life === undefined || life.end !== undefined) return;
    life.isEndWanted = true;
    this.#left = life.running.abandon();
    life.end = { code: 137, reason: 'killed' };
    life.onEnd?.();
    await this.#left;
  }

  close(): Promise<void> {
    this.#links.close();
    this.#closed ??= this.stop().then(this.#surroundings.remove);
    return this.#closed;
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }
}
