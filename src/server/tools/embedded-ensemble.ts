/** Several servers inside this process that elect a leader among themselves. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { ServerAddress } from '../core/context/config.ts';
import { INITIALIZE_NAME } from '../core/storage/recovery.ts';
import { findFreePorts } from '../runtime/net/free-ports.ts';
import {
  type EmbeddedOptions,
  type EmbeddedServer,
  embeddedConfig,
  openDirectory,
  ServerInProcess,
} from './embedded-server.ts';
import { type Link, linkOver } from './link.ts';
import { SocketLinks } from './socket-links.ts';

/** The options of `createEnsemble`. */
export interface CreateEnsembleOptions extends EmbeddedOptions {
  /** How many vote; default 3. */
  readonly servers?: number;
  /** How many more follow without a vote, and answer reads; default 0. */
  readonly observers?: number;
}

/** An ensemble that runs inside this process. */
export interface EmbeddedEnsemble extends AsyncDisposable {
  /** By `sid`, from 1 on. */
  readonly servers: readonly EmbeddedServer[];
  /** All servers, as clients want them: `127.0.0.1:2181,127.0.0.1:2182,127.0.0.1:2183`. */
  readonly connectString: string;
  /** The server that leads a majority now; undefined during an election. */
  readonly leader: EmbeddedServer | undefined;
  /** Makes a link to all servers for one client, with faults on demand. */
  link(): Promise<Link>;
  /** Stops all servers for good and removes their directories if those are temporary. */
  close(): Promise<void>;
}

/** Upstream keeps the number of a server in one byte of its session ids. */
const SERVERS_MAX = 255;
const PORTS_PER_SERVER = 3;

/**
 * An ensemble that is ready for clients.
 *
 *     const ensemble = await createEnsemble({ servers: 3 });
 *     const client = await ZooKeeper.connect(ensemble.connectString);
 *     await ensemble.leader?.kill();
 *     await client.create('/still-here'); // the other two have elected a new leader
 *
 * @example
 * ```ts
 * import { createEnsemble } from 'umpire/server';
 * const ensemble = await createEnsemble({ servers: 3 });
 * console.log(ensemble.connectString);
 * await ensemble.close();
 * ```
 */
export async function createEnsemble(
  options: CreateEnsembleOptions = {},
): Promise<EmbeddedEnsemble> {
  const { servers: voters = 3, observers = 0, host = '127.0.0.1' } = options;
  if (!Number.isInteger(voters) || voters < 1 || voters > SERVERS_MAX) {
    throw new RangeError(`servers must be a whole number from 1 to ${SERVERS_MAX}, not ${voters}`);
  }
  const count = voters + observers;
  if (!Number.isInteger(observers) || observers < 0 || count > SERVERS_MAX) {
    const range = `a whole number from 0 to ${SERVERS_MAX - voters}`;
    throw new RangeError(`observers must be ${range}, not ${observers}`);
  }
  const ports = await findFreePorts(host, count * PORTS_PER_SERVER);
  const addresses = Array.from({ length: count }, (_, index): ServerAddress => {
    const [clientPort, quorumPort, electionPort] = ports.slice(index * PORTS_PER_SERVER);
    if (clientPort === undefined || quorumPort === undefined || electionPort === undefined) {
      throw new Error('too few ports');
    }
    const role = index < voters ? 'participant' : 'observer';
    return { sid: index + 1, host, clientPort, quorumPort, electionPort, role };
  });
  const directory = openDirectory(options.dataDir);
  const hasMajority = (): boolean =>
    2 * servers.slice(0, voters).filter((one) => one.isRunning).length > voters;
  const dataDirOf = (sid: number): string => join(directory.path, `server-${sid}`);
  const isNew = addresses.every(({ sid }) => !existsSync(join(dataDirOf(sid), 'version-2')));
  const servers = addresses.map(({ sid, clientPort = 0 }) => {
    const dataDir = dataDirOf(sid);
    // Later, a member with an empty directory has lost its data, and must not vote.
    if (isNew) {
      mkdirSync(dataDir, { recursive: true });
      writeFileSync(join(dataDir, INITIALIZE_NAME), '');
    }
    // One server alone is standalone, as Apache's configuration has it.
    const members = count === 1 ? [] : addresses;
    const config = embeddedConfig(options, sid, dataDir, host, clientPort, members);
    return new ServerInProcess({ ...config, createsDatabase: count === 1 }, options, {
      remove() {},
      canServe: hasMajority,
    });
  });
  const links = new SocketLinks();
  const close = async (): Promise<void> => {
    links.close();
    await Promise.all(servers.map((server) => server.close()));
    directory.remove();
  };
  try {
    await Promise.all(servers.map((server) => server.launch()));
    await Promise.all(servers.map((server) => server.serving()));
  } catch (error) {
    await close();
    throw error;
  }
  return {
    servers,
    connectString: servers.map(({ connectString }) => connectString).join(','),
    get leader() {
      return servers.find(({ role }) => role === 'leader' || role === 'standalone');
    },
    link: async () => linkOver(await links.open(host, servers), options.tls !== undefined),
    close,
    [Symbol.asyncDispose]: close,
  };
}
