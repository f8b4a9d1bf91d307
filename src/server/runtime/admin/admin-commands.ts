/**
 * Commands of the admin server, with upstream's names and fields. Each answers a JSON object.
 * Upstream: Commands.
 */

import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { hostPort } from '../../../base/host-port.ts';
import { counterOf, epochOf, formatHex, zxidFrom } from '../../../wire/zxid.ts';
import type { ServerAddress } from '../../core/context/config.ts';
import type { WordTarget } from '../../core/monitoring/four-letter-words.ts';
import { monitorPairs } from '../../core/monitoring/monitor-values.ts';
import type { ConnectionStatus, ServerStatus } from '../../core/monitoring/server-status.ts';
import { hasNoPeers, operationName } from '../../core/monitoring/status-texts.ts';

type Fields = Readonly<Record<string, unknown>>;

interface Command {
  /** The first one is listed and answered. */
  readonly names: readonly string[];
  /** Whether a server without a leader answers as well. */
  readonly isAlwaysAnswered?: true;
  /** The response has paths of nodes, whatever their ACLs say. The last name is the four-letter word that shows the same. */
  readonly listsPaths?: true;
  readonly run: (status: ServerStatus, target: WordTarget) => Fields;
}

const commands: readonly Command[] = [
  { names: ['configuration', 'conf', 'config'], run: configuration },
  {
    names: ['connection_stat_reset', 'crst'],
    run: (_, target) => reset(() => target.resetConnectionStats()),
  },
  { names: ['connections', 'cons'], run: (status) => connections(status, connectionFields) },
  { names: ['dirs'], run: directorySizes },
  { names: ['dump'], listsPaths: true, run: dump },
  {
    names: ['environment', 'env', 'envi'],
    isAlwaysAnswered: true,
    run: ({ config, host }) => ({
      'zookeeper.version': config.version,
      ...Object.fromEntries(host.environment()),
    }),
  },
  { names: ['hash'], run: digests },
  { names: ['is_read_only', 'isro'], run: (status) => ({ read_only: isReadOnly(status) }) },
  { names: ['last_snapshot', 'lsnp'], run: lastSnapshot },
  { names: ['leader', 'lead'], run: leader },
  { names: ['monitor', 'mntr'], isAlwaysAnswered: true, run: monitor },
  { names: ['ruok'], run: () => ({}) },
  { names: ['server_stats', 'srvr'], run: serverStats },
  { names: ['stat_reset', 'srst'], run: (_, target) => reset(() => target.resetStats()) },
  {
    names: ['stats', 'stat'],
    run: (status) => ({ ...serverStats(status), ...connections(status, briefFields) }),
  },
  { names: ['voting_view'], run: votingView },
  { names: ['watch_summary', 'wchs'], run: watchSummary },
  {
    names: ['watches', 'wchc'],
    listsPaths: true,
    run: ({ lists }) => ({ session_id_to_watched_paths: byId(lists.watches()) }),
  },
  { names: ['watches_by_path', 'wchp'], listsPaths: true, run: watchesByPath },
  { names: ['zabstate'], isAlwaysAnswered: true, run: zabState },
];

export const commandNames = commands.map(({ names }) => names[0] as string);

/** If the command lists paths of nodes, returns its four-letter word. */
export function wordListingPaths(name: string): string | undefined {
  return commands.find(({ names, listsPaths }) => listsPaths && names.includes(name))?.names.at(-1);
}

/** As upstream, an error is a field of the answer and not a status of HTTP. */
export function runCommand(name: string, target: WordTarget): Fields {
  const command = commands.find(({ names }) => names.includes(name));
  if (command === undefined) return { command: name, error: `Unknown command: ${name}` };
  const status = target.status();
  if (!status.isServing && command.isAlwaysAnswered !== true) {
    return { command: name, error: 'This ZooKeeper instance is not currently serving requests' };
  }
  return { error: null, ...command.run(status, target), command: command.names[0] };
}

/** JSON with 64-bit integers as numbers, as Java writes them. */
export function toJson(fields: Fields): string {
  const text = JSON.stringify(
    fields,
    (_key, value: unknown) => (typeof value === 'bigint' ? `\0${value}` : value),
    2,
  );
  return text.replace(/"\\u0000(-?\d+)"/g, '$1');
}

function reset(action: () => void): Fields {
  action();
  return {};
}

function configuration({ config }: ServerStatus): Fields {
  return {
    client_port: config.clientPort,
    data_dir: join(config.dataDir, 'version-2'),
    data_log_dir: join(config.dataLogDir, 'version-2'),
    tick_time: config.tickTimeMs,
    max_client_cnxns: config.maxClientConnections,
    min_session_timeout: config.minSessionTimeoutMs,
    max_session_timeout: config.maxSessionTimeoutMs,
    server_id: config.servers.length === 0 ? 0 : config.sid,
    client_port_listen_backlog: -1,
  };
}

function connections(
  { lists }: ServerStatus,
  fieldsOf: (connection: ConnectionStatus) => Fields,
): Fields {
  const all = lists.connections();
  return {
    connections: all.filter(({ isSecure }) => !isSecure).map(fieldsOf),
    secure_connections: all.filter(({ isSecure }) => isSecure).map(fieldsOf),
  };
}

function briefFields({ remote, isReading, queued, received, sent }: ConnectionStatus): Fields {
  return {
    remote_socket_address: remote,
    interest_ops: isReading ? 1 : 0,
    outstanding_requests: queued,
    packets_received: received,
    packets_sent: sent,
  };
}

function connectionFields(connection: ConnectionStatus): Fields {
  const { session } = connection;
  if (session === undefined) return { ...briefFields(connection), session_id: 0 };
  return {
    ...briefFields(connection),
    session_id: session.sessionId,
    last_operation: operationName(session.lastOperation),
    established: session.establishedMs,
    session_timeout: session.timeoutMs,
    last_cxid: session.lastCxid,
    last_zxid: session.lastZxid,
    last_response_time: session.lastResponseMs,
    last_latency: session.lastLatencyMs,
    min_latency: session.minLatencyMs,
    avg_latency: Math.trunc(session.averageLatencyMs),
    max_latency: session.maxLatencyMs,
  };
}

function directorySizes({ config, host }: ServerStatus): Fields {
  return {
    datadir_size: host.directorySizeBytes(join(config.dataDir, 'version-2')),
    logdir_size: host.directorySizeBytes(join(config.dataLogDir, 'version-2')),
  };
}

function dump({ lists }: ServerStatus): Fields {
  const deadlines = lists.sessionDeadlines() ?? [];
  return {
    expiry_time_to_session_ids: Object.fromEntries(
      deadlines.map(({ wallMs, items }) => [wallMs, items]),
    ),
    session_id_to_ephemeral_paths: byId(lists.ephemerals()),
  };
}

function byId(lists: ReadonlyArray<readonly [id: bigint, paths: readonly string[]]>): Fields {
  return Object.fromEntries(lists.map(([id, paths]) => [`${id}`, paths]));
}

function digests({ lists }: ServerStatus): Fields {
  return {
    digests: lists.digests().map(({ zxid, digest }) => ({ zxid, digest, digest_version: 2 })),
  };
}

function lastSnapshot({ config }: ServerStatus): Fields {
  const directory = join(config.dataDir, 'version-2');
  const newest = readdirSync(directory)
    .filter((name) => /^snapshot\.[0-9a-f]+(\.gz|\.snappy)?$/.test(name))
    .map((name) => ({ name, zxid: name.split('.')[1] as string }))
    .sort((one, other) => Number(BigInt(`0x${one.zxid}`) - BigInt(`0x${other.zxid}`)))
    .at(-1);
  if (newest === undefined) return { zxid: '-1', timestamp: -1 };
  const { mtimeMs } = statSync(join(directory, newest.name));
  return { zxid: newest.zxid, timestamp: Math.floor(mtimeMs / 1000) };
}

function leader({ config, mode, leaderSid }: ServerStatus): Fields {
  const found = config.servers.find(({ sid }) => sid === leaderSid);
  if (found === undefined) return { error: 'server is not initialized' };
  return { is_leader: mode === 'leader', leader_id: found.sid, leader_ip: found.host };
}

function monitor(status: ServerStatus): Fields {
  return {
    version: status.config.version,
    server_state: status.mode,
    ...(hasNoPeers(status) ? {} : { peer_state: status.peerState }),
    ...Object.fromEntries(monitorPairs(status)),
  };
}

const isReadOnly = ({ mode }: ServerStatus): boolean => mode === 'read-only';

function serverStats(status: ServerStatus): Fields {
  const { datadir_size: dataSize, logdir_size: logSize } = directorySizes(status);
  const sizes = status.proposalSizes;
  return {
    version: status.config.version,
    read_only: isReadOnly(status),
    server_stats: {
      packets_sent: status.sent,
      packets_received: status.received,
      server_state: status.mode,
      outstanding_requests: status.outstanding,
      min_latency: status.minLatencyMs,
      avg_latency: status.averageLatencyMs,
      max_latency: status.maxLatencyMs,
      data_dir_size: dataSize,
      log_dir_size: logSize,
      last_processed_zxid: status.lastProcessedZxid,
      num_alive_client_connections: status.connectionCount,
      uptime: status.uptimeMs,
      auth_failed_count: status.metrics.counts.authFailedCount,
    },
    ...(sizes === undefined
      ? {}
      : {
          proposal_stats: {
            last_buffer_size: sizes.last,
            min_buffer_size: sizes.min,
            max_buffer_size: sizes.max,
          },
        }),
    node_count: status.nodeCount,
  };
}

function clientAddress({ clientHost = '0.0.0.0', clientPort }: ServerAddress): string {
  return clientPort === undefined ? '' : hostPort(clientHost, clientPort);
}

function votingView({ config }: ServerStatus): Fields {
  const voters = config.servers.filter(({ role }) => role === 'participant');
  return {
    current_config: Object.fromEntries(
      voters.map((server) => [
        server.sid,
        {
          server_addresses: [hostPort(server.host, server.quorumPort)],
          election_addresses: [hostPort(server.host, server.electionPort)],
          client_address: clientAddress(server),
          learner_type: server.role,
        },
      ]),
    ),
  };
}

function watchSummary({ lists }: ServerStatus): Fields {
  const watches = lists.watches();
  return {
    num_connections: watches.length,
    num_paths: new Set(watches.flatMap(([, paths]) => paths)).size,
    num_total_watches: watches.reduce((sum, [, paths]) => sum + paths.length, 0),
  };
}

function watchesByPath({ lists }: ServerStatus): Fields {
  const byPath = new Map<string, bigint[]>();
  for (const [id, paths] of lists.watches()) {
    for (const path of paths) byPath.set(path, [...(byPath.get(path) ?? []), id]);
  }
  return { path_to_session_ids: Object.fromEntries(byPath) };
}

function zabState(status: ServerStatus): Fields {
  const { config, lastProcessedZxid } = status;
  const own = config.servers.find(({ sid }) => sid === config.sid);
  if (own === undefined) return { voting: false, zabstate: '' };
  const zxid = zxidFrom(lastProcessedZxid);
  return {
    myid: config.sid,
    is_leader: status.mode === 'leader',
    quorum_address: hostPort(own.host, own.quorumPort),
    election_address: hostPort(own.host, own.electionPort),
    client_address: clientAddress(own),
    voting: own.role === 'participant',
    last_zxid: formatHex(zxid),
    zab_epoch: epochOf(zxid),
    zab_counter: counterOf(zxid),
    zabstate: status.peerState.split(' - ')[1] ?? 'election',
  };
}
