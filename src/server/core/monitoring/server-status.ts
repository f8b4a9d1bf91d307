/**
 * The state of a server, as the four-letter words, the admin server and the metrics print it.
 * Upstream: ServerStats, ZooKeeperServerBean.
 */
import type { RoleName } from '../../../wire/protocol-event.ts';
import type { ClientConnection } from '../clients/client-connection.ts';
import type { ClientPort } from '../clients/client-port.ts';
import type { ServerConfig } from '../context/config.ts';
import type { Host } from '../context/host.ts';
import type { ServerMetrics, Summary } from '../context/server-metrics.ts';
import type { Replica } from '../replica/replica.ts';
import type { SessionTracker } from '../session/session-tracker.ts';
import type { LoggedDigest } from '../tree/database.ts';
import type { Leader } from '../zab/leader.ts';

export interface ConnectionStatus {
  /** `host:port` of the client. */
  readonly remote: string;
  /** It came through the port for TLS. */
  readonly isSecure: boolean;
  readonly isReading: boolean;
  readonly queued: number;
  readonly received: number;
  readonly sent: number;
  /** Absent before the session is established. */
  readonly session?: SessionStatus;
}

export interface SessionStatus {
  readonly sessionId: bigint;
  /** OpCode of the last request; 0 for none. */
  readonly lastOperation: number;
  /** Wall milliseconds. */
  readonly establishedMs: number;
  readonly timeoutMs: number;
  readonly lastCxid: number;
  readonly lastZxid: bigint;
  readonly lastResponseMs: number;
  readonly lastLatencyMs: number;
  readonly minLatencyMs: number;
  readonly averageLatencyMs: number;
  readonly maxLatencyMs: number;
}

export interface ProposalSizes {
  /** -1 before the first proposal. */
  readonly last: number;
  readonly min: number;
  readonly max: number;
}

/** What ends at the same time. */
export interface Deadline<T> {
  readonly wallMs: number;
  readonly items: readonly T[];
}

/** Lists that may be long. So each is made only when it is asked for. */
export interface StatusLists {
  connections(): readonly ConnectionStatus[];
  /** By the time at which they expire. Undefined on a follower, because only the leader knows it. */
  sessionDeadlines(): ReadonlyArray<Deadline<bigint>> | undefined;
  /** Of sessions that only this server knows. Undefined if it grants none. */
  localSessionDeadlines(): ReadonlyArray<Deadline<bigint>> | undefined;
  /** Session id → timeout in milliseconds. */
  sessions(): ReadonlyMap<bigint, number>;
  connectionDeadlines(): ReadonlyArray<Deadline<ClientAddress>>;
  ephemerals(): ReadonlyArray<readonly [sessionId: bigint, paths: readonly string[]]>;
  /**
   * Data watches, of persistent and recursive kinds too. As upstream, these lists leave out child watches.
   */
  watches(): ReadonlyArray<readonly [sessionId: bigint, paths: readonly string[]]>;
  digests(): readonly LoggedDigest[];
}

export interface ClientAddress {
  readonly remote: string;
  /** 0 before the session is established. */
  readonly sessionId: bigint;
}

export interface ServerStatus {
  readonly config: ServerConfig;
  readonly host: Host;
  readonly metrics: ServerMetrics;
  readonly isServing: boolean;
  readonly mode: 'leader' | 'follower' | 'observer' | 'standalone' | 'read-only';
  /** zk_peer_state: `looking`, `leading - broadcast`, `following - synchronization`, … */
  readonly peerState: string;
  readonly lastProcessedZxid: bigint;
  readonly minLatencyMs: number;
  readonly averageLatencyMs: number;
  readonly maxLatencyMs: number;
  readonly received: number;
  readonly sent: number;
  readonly outstanding: number;
  readonly connectionCount: number;
  readonly nodeCount: number;
  readonly watchCount: number;
  readonly ephemeralCount: number;
  readonly approximateDataSizeBytes: number;
  readonly globalSessionCount: number;
  readonly localSessionCount: number;
  readonly uptimeMs: number;
  /** Leader only. */
  readonly proposalSizes?: ProposalSizes;
  readonly learnerCount?: number;
  readonly syncedFollowerCount?: number;
  readonly syncedNonVotingFollowerCount?: number;
  readonly syncedObserverCount?: number;
  readonly pendingSyncCount?: number;
  readonly leaderUptimeMs?: number;
  /** Voting members of the ensemble. Undefined for a standalone server. */
  readonly quorumSize?: number;
  /** The server that this member of an ensemble follows, or itself. Undefined during an election. */
  readonly leaderSid?: number;
  readonly lists: StatusLists;
}

export interface StatusSources {
  readonly config: ServerConfig;
  readonly host: Host;
  readonly metrics: ServerMetrics;
  readonly roleName: RoleName;
  readonly replica: Replica | undefined;
  readonly clientPort: ClientPort | undefined;
  readonly leader: Leader | undefined;
  readonly leaderSid: number | undefined;
  /** Of a leader or a standalone server. */
  readonly tracker: SessionTracker | undefined;
  readonly now: number;
  readonly wallMs: number;
  readonly startedMs: number;
}

export function serverStatus(sources: StatusSources): ServerStatus {
  const { config, host, metrics, roleName, replica, clientPort, leader } = sources;
  const latencies = [metrics.readlatency, metrics.updatelatency].filter(({ count }) => count > 0);
  const requestCount = sumOf(latencies, 'count');
  const database = replica?.database;
  const isServing = clientPort?.isServing ?? false;
  return {
    config,
    host,
    metrics,
    isServing,
    mode: clientPort?.isReadOnly === true ? 'read-only' : (modes[roleName] ?? 'standalone'),
    peerState: peerState(roleName, isServing),
    lastProcessedZxid: replica?.lastProcessed ?? 0n,
    minLatencyMs: requestCount === 0 ? 0 : Math.min(...latencies.map(({ min }) => min)),
    averageLatencyMs: requestCount === 0 ? 0 : sumOf(latencies, 'sum') / requestCount,
    maxLatencyMs: Math.max(0, ...latencies.map(({ max }) => max)),
    received: metrics.counts.packetsReceived,
    sent: metrics.counts.packetsSent,
    outstanding: clientPort?.outstandingCount ?? 0,
    connectionCount: clientPort?.connections.size ?? 0,
    nodeCount: database?.nodeCount ?? 0,
    watchCount: clientPort?.watches.count ?? 0,
    ephemeralCount: database?.tree.ephemeralCount ?? 0,
    approximateDataSizeBytes: database?.tree.dataSizeBytes ?? 0,
    globalSessionCount: database?.sessions.size ?? 0,
    localSessionCount: clientPort?.localSessions?.count ?? 0,
    uptimeMs: sources.now - sources.startedMs,
    ...(leader === undefined ? {} : leaderStatus(leader, clientPort?.servingMs ?? 0)),
    ...(config.servers.length === 0 ? {} : { quorumSize: votersOf(config) }),
    ...(sources.leaderSid === undefined ? {} : { leaderSid: sources.leaderSid }),
    lists: statusLists(sources),
  };
}

/** As upstream: a server that looks for a leader prints `standalone`. */
const modes: { readonly [role in RoleName]?: ServerStatus['mode'] } = {
  leading: 'leader',
  following: 'follower',
  observing: 'observer',
};

function votersOf({ servers }: ServerConfig): number {
  return servers.filter(({ role }) => role === 'participant').length;
}

function sumOf(summaries: readonly Summary[], key: 'count' | 'sum'): number {
  return summaries.reduce((sum, summary) => sum + summary[key], 0);
}

function peerState(roleName: RoleName, isServing: boolean): string {
  if (!Object.hasOwn(modes, roleName)) return roleName;
  return `${roleName} - ${isServing ? 'broadcast' : 'synchronization'}`;
}

function leaderStatus(leader: Leader, leaderUptimeMs: number): Partial<ServerStatus> {
  const hasProposals = leader.maxProposalSizeBytes > 0;
  return {
    proposalSizes: {
      last: hasProposals ? leader.lastProposalSizeBytes : -1,
      min: hasProposals ? leader.minProposalSizeBytes : -1,
      max: hasProposals ? leader.maxProposalSizeBytes : -1,
    },
    learnerCount: leader.learnerCount,
    syncedFollowerCount: leader.syncedFollowerCount,
    syncedNonVotingFollowerCount: leader.syncedNonVotingFollowerCount,
    syncedObserverCount: leader.syncedObserverCount,
    pendingSyncCount: leader.pendingSyncCount,
    leaderUptimeMs,
  };
}

function statusLists(sources: StatusSources): StatusLists {
  const { replica, clientPort, tracker } = sources;
  const wallMsOf = (deadlineMs: number): number => sources.wallMs + deadlineMs - sources.now;
  const deadlinesOf = (sessions: SessionTracker | undefined) =>
    sessions?.deadlines().map(([deadlineMs, items]) => ({ wallMs: wallMsOf(deadlineMs), items }));
  const connections = (): ClientConnection[] => [...(clientPort?.connections.values() ?? [])];
  return {
    connections: () => connections().map(connectionStatus),
    sessionDeadlines: () => deadlinesOf(tracker),
    localSessionDeadlines: () => deadlinesOf(clientPort?.localSessions),
    sessions: () => replica?.database.sessions ?? new Map(),
    connectionDeadlines() {
      const byTime = new Map<number, ClientAddress[]>();
      for (const connection of connections()) {
        const { remote, sessionId } = connection;
        const wallMs = wallMsOf(connection.deadlineMs);
        const tickMs = Math.ceil(wallMs / sources.config.tickTimeMs) * sources.config.tickTimeMs;
        const others = byTime.get(tickMs);
        if (others === undefined) byTime.set(tickMs, [{ remote, sessionId }]);
        else others.push({ remote, sessionId });
      }
      return [...byTime]
        .sort(([one], [other]) => one - other)
        .map(([wallMs, items]) => ({ wallMs, items }));
    },
    ephemerals() {
      const tree = replica?.database.tree;
      if (tree === undefined) return [];
      return Array.from(tree.ephemeralOwners(), (id) => [id, tree.ephemeralsOf(id)] as const);
    },
    watches: () =>
      connections()
        .map(({ id, sessionId }) => [sessionId, clientPort?.watches.dataPaths(id) ?? []] as const)
        .filter(([, paths]) => paths.length > 0),
    digests: () => replica?.database.loggedDigests ?? [],
  };
}

function connectionStatus(connection: ClientConnection): ConnectionStatus {
  const { stats } = connection;
  // As upstream, the connection that sent the four-letter word counts as a packet and is not read any more.
  const hasWord = connection.opening !== undefined && connection.opening.length >= 4;
  return {
    remote: connection.remote,
    isSecure: connection.isSecure,
    isReading: !connection.isPaused && !hasWord,
    queued: 0,
    received: stats.received + (hasWord ? 1 : 0),
    sent: stats.sent,
    ...(connection.phase === 'open'
      ? {
          session: {
            sessionId: connection.sessionId,
            lastOperation: stats.lastOperation,
            establishedMs: connection.establishedWallMs,
            timeoutMs: connection.timeoutMs,
            lastCxid: stats.lastCxid,
            lastZxid: stats.lastZxid,
            lastResponseMs: stats.lastResponseMs,
            lastLatencyMs: stats.lastLatencyMs,
            minLatencyMs: stats.minLatencyMs,
            averageLatencyMs: stats.answered === 0 ? 0 : stats.totalLatencyMs / stats.answered,
            maxLatencyMs: stats.maxLatencyMs,
          },
        }
      : {}),
  };
}
