/** Runs one server on this machine: the core, its driver and their resources. */

import { randomBytes } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type ServerConfig, withoutSecrets } from '../core/context/config.ts';
import { Listener } from '../core/context/seam.ts';
import type { ServerStatus } from '../core/monitoring/server-status.ts';
import { Server } from '../core/server.ts';
import type { AskServer } from './admin/admin-data-commands.ts';
import { openHttpServers } from './admin/http-servers.ts';
import { systemClock } from './clock.ts';
import type { HttpSettings } from './config/http-settings.ts';
import { URGENT } from './deliver.ts';
import { flushFoundDirectory, requireDirectoryFlush } from './disk/found-directory.ts';
import { Driver } from './driver.ts';
import { systemHost } from './host.ts';
import { withAuditFile } from './logging/audit-file.ts';
import { limitLog } from './logging/limited-log.ts';
import type { ServerLog } from './logging/log.ts';
import { openTraceFile } from './logging/trace-file.ts';
import { PeerAuth, type PeerAuthSettings } from './net/peer-auth.ts';
import { PeerLog } from './net/peer-log.ts';
import type { DialMap } from './net/sockets.ts';
import { ServerExitCode, StartupError } from './startup-error.ts';
import { type ServerTls, TlsPorts } from './tls/tls-ports.ts';

export interface RunOptions {
  readonly config: ServerConfig;
  readonly log: ServerLog;
  readonly onHalt: (code: number, reason: string) => void;
  /** Default: neither commands nor metrics over HTTP. */
  readonly http?: HttpSettings;
  /** Default: no port uses TLS. */
  readonly tls?: ServerTls;
  /** Default: servers need not authenticate to each other. */
  readonly peerAuth?: PeerAuthSettings;
  /** Tests only: see sockets.ts. */
  readonly dialMap?: DialMap;
  /** Tests only: see trace-file.ts. */
  readonly tracePath?: string;
}

export interface RunningServer {
  /** Closes connections, flushes, and ends in `onHalt` with code 0. */
  requestStop(): void;
  /** Its own client port is open and requests are served. */
  isServing(): boolean;
  /** As the four-letter word `srvr` prints it. Means something only while the server is serving. */
  mode(): ServerStatus['mode'];
  /** Drops the server as `kill -9` would. Resolves when another one may use its directories. */
  abandon(): Promise<void>;
}

export function runServer(options: RunOptions): RunningServer {
  const { tracePath } = options;
  const config = {
    ...options.config,
    version: `${options.config.version}, built on ${buildDate()}`,
    isTraced: tracePath !== undefined,
  };
  for (const directory of [config.dataDir, config.dataLogDir]) {
    if (!config.makesDirectories) requireDirectory(directory);
    checkDirectory(directory);
    if (config.allowsUnflushedNames !== true) requireDirectoryFlush(join(directory, 'version-2'));
  }
  if (config.reconfig !== undefined) checkConfigFile(config.reconfig.configFile);
  const limited = limitLog(options.log);
  const log = config.isAudited === true ? withAuditFile(limited, config.dataDir) : limited;
  const { tls = {} } = options;
  const isEncrypted = tls.clients !== undefined || tls.peers !== undefined;
  const encryption = isEncrypted ? new TlsPorts(tls, log) : undefined;
  const peerAuth = options.peerAuth && new PeerAuth(options.peerAuth, log);
  const arePeersProtected = tls.peers !== undefined || peerAuth !== undefined;
  const traceFile = tracePath === undefined ? undefined : openTraceFile(tracePath);
  const core = new Server(config, systemHost);
  const end = (code: number, reason: string): void => {
    http.close();
    options.onHalt(code, reason);
  };
  const driver = new Driver({
    core,
    clock: systemClock,
    log,
    lateTimerMs: config.tickTimeMs,
    urgent: URGENT,
    ...(options.dialMap === undefined ? {} : { dialMap: options.dialMap }),
    ...(encryption === undefined ? {} : { encryption }),
    ...(peerAuth === undefined ? {} : { peerAuth }),
    ...(arePeersProtected ? { peerLog: new PeerLog(log, peerAuth) } : {}),
    ...(traceFile === undefined ? {} : { traceFile }),
    onHalt: end,
    describeState: () => ({ ...core.status(), config: withoutSecrets(config) }),
  });
  const ask: AskServer = (command, argument) => driver.ask(command, argument);
  const http = openHttpServers(options.http ?? {}, core, ask, log, (reason) => {
    void driver.abandon();
    end(ServerExitCode.bindFailure, reason);
  });
  const clientListener = config.clientPort < 0 ? Listener.secureClient : Listener.client;
  driver.start(traceFile?.incarnation ?? 1, randomBytes(8).toString('hex'));
  return {
    requestStop: () => driver.enqueue({ type: 'stop-requested' }),
    isServing: () => driver.isListening(clientListener) && core.status().isServing,
    mode: () => core.status().mode,
    abandon: () => {
      http.close();
      return driver.abandon();
    },
  };
}

/** When the running file was written, in the form in which upstream prints the date of a build. */
function buildDate(): string {
  const { mtime } = statSync(fileURLToPath(import.meta.url));
  return `${mtime.toISOString().slice(0, 16).replace('T', ' ')} UTC`;
}

/** The server replaces this file, and writes others beside it, when the members of the ensemble change. */
function checkConfigFile(file: string): void {
  try {
    accessSync(dirname(file), constants.W_OK | constants.X_OK);
  } catch (error) {
    throw new StartupError('CONFIG_READ_ONLY', ServerExitCode.badInvocation, {
      what: `the members of the ensemble could not be saved (${file})`,
      why: (error as Error).message,
      whatToDo:
        'make its directory writable for this user, or remove reconfigEnabled=true so that the members never change',
    });
  }
}

/** A disk that is not mounted must not look like a new server. */
function requireDirectory(directory: string): void {
  const path = join(directory, 'version-2');
  if (existsSync(path)) return;
  throw new StartupError('DATA_DIRECTORY_MISSING', ServerExitCode.dataDirectory, {
    what: `a data directory is missing (${path})`,
    why: 'datadir.autocreate=false forbids to make it',
    whatToDo: 'mount its disk; for a new server make the directory, or remove that line',
  });
}

function checkDirectory(directory: string): void {
  try {
    mkdirSync(join(directory, 'version-2'), { recursive: true });
    accessSync(join(directory, 'version-2'), constants.R_OK | constants.W_OK | constants.X_OK);
    flushFoundDirectory(join(directory, 'version-2'));
  } catch (error) {
    throw new StartupError('DATA_DIRECTORY', ServerExitCode.dataDirectory, {
      what: `the data directory cannot be used (${directory})`,
      why: (error as Error).message,
      whatToDo: 'make it writable for this user, or set dataDir and dataLogDir to one that is',
    });
  }
}
