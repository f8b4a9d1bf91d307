/** Configuration of one server, as the core needs it: parsed, validated and complete. */

import { JUTE_MAX_BUFFER } from '../../../wire/jute.ts';
import type { Thresholds } from './thresholds.ts';

export interface ServerAddress {
  readonly sid: number;
  readonly host: string;
  readonly quorumPort: number;
  readonly electionPort: number;
  readonly role: 'participant' | 'observer';
  readonly clientHost?: string;
  readonly clientPort?: number;
}

export interface ContainerSettings {
  readonly checkIntervalMs: number;
  /** Deletions. */
  readonly maxPerMinute: number;
  /** Time after which a container is deleted that never had a child; 0 = never. */
  readonly maxNeverUsedMs: number;
}

export interface ThrottlingSettings {
  /** Connections of clients from all addresses; 0 = unlimited (upstream maxCnxns). */
  readonly maxConnections: number;
  /**
   * If so many requests wait, the server does not read from sessions that have one of them (upstream
   * globalOutstandingLimit).
   */
  readonly outstandingLimit: number;
  /** If so many requests wait, the server reads from no session; 0 = unlimited (upstream request_throttle_max_requests). */
  readonly maxRequests: number;
  /**
   * A request that had to wait longer than this because of `maxRequests` is refused; 0 = never (upstream
   * throttled_op_wait_time).
   */
  readonly maxWaitMs: number;
  /**
   * A connection is closed if its requests had to wait longer than the session timeout (upstream
   * request_stale_latency_check).
   */
  readonly dropsLateRequests: boolean;
  /** Requests above this size are large; `Infinity` = none (upstream largeRequestThreshold). */
  readonly largeRequestBytes: number;
  /** If more bytes of large requests would wait, the connection is closed (upstream largeRequestMaxBytes). */
  readonly maxLargeRequestsBytes: number;
  /** Clients that may connect at once; 0 = unlimited (upstream connection_throttle_tokens). */
  readonly connectionTokens: number;
  /** In this time so many more may connect. */
  readonly fillTimeMs: number;
  readonly fillCount: number;
}

export interface ReconfigSettings {
  /** Absolute path of zoo.cfg. The server changes it, and keeps the members in files beside it. */
  readonly configFile: string;
  /** Participants that must stay: 2, or 1 with standaloneEnabled=false. */
  readonly minVoters: number;
}

export type DigestAlgorithm = 'SHA-1' | 'SHA-256' | 'SHA-512';

/** The settings of a server's core. */
export interface ServerConfig {
  /** `myid`; 1 for a standalone server, as upstream counts it in session ids. */
  readonly sid: number;
  /** Absolute; snapshots and epoch files live in `<dataDir>/version-2`. */
  readonly dataDir: string;
  /** Whether missing data directories are made at the start (upstream datadir.autocreate). */
  readonly makesDirectories: boolean;
  /** The server also starts on a file system that cannot flush a directory (datadir.allowNoFsync). */
  readonly allowsUnflushedNames?: boolean;
  /** Absolute; logs live in `<dataLogDir>/version-2`. */
  readonly dataLogDir: string;
  readonly clientHost: string;
  /** -1 if only the secure port is open. */
  readonly clientPort: number;
  /** The port for clients with TLS. */
  readonly secureClientHost?: string;
  readonly secureClientPort?: number;
  /** The quorum and the election port are open on every address, not only on that of the server line. */
  readonly listensToPeersOnAllAddresses: boolean;
  /** How often the server tries to open the election port, a second apart; 0 = without end. */
  readonly electionBindAttempts: number;
  readonly tickTimeMs: number;
  readonly initLimit: number;
  readonly syncLimit: number;
  readonly minSessionTimeoutMs: number;
  readonly maxSessionTimeoutMs: number;
  /** Per source address; 0 = unlimited. */
  readonly maxClientConnections: number;
  readonly throttling: ThrottlingSettings;
  /** Whether clients may connect to this server while it leads (upstream leaderServes). */
  readonly servesAsLeader: boolean;
  /** Empty: standalone. */
  readonly servers: readonly ServerAddress[];
  /** Undefined: each participant counts the same. */
  readonly groups?: QuorumGroups;
  /** Zxid of the reconfiguration that led to `servers`; 0 where there was none. */
  readonly membershipVersion: bigint;
  /** On this port observers follow the followers. Undefined: they follow the leader. The same on all servers. */
  readonly observerMasterPort?: number;
  /** Undefined: `servers` cannot be changed while the ensemble runs (upstream reconfigEnabled=false). */
  readonly reconfig?: ReconfigSettings;
  /** A member of an ensemble without a leader serves reads (upstream readonlymode.enabled). */
  readonly hasReadOnlyMode: boolean;
  /**
   * New sessions are known to their server alone, and need no transaction (upstream localSessionsEnabled). With `upgraded` they
   * become sessions of the whole ensemble with their first ephemeral node; with `fixed` they cannot have any.
   */
  readonly localSessions: 'none' | 'fixed' | 'upgraded';
  /** After so many transactions a new epoch begins. Set in tests alone. Default: as many as the counter of a zxid allows. */
  readonly txnsPerEpoch?: number;
  /** Committed proposals kept in memory for DIFF (upstream commitLogCount, 500). */
  readonly commitLogCount: number;
  /**
   * A learner gets older transactions from the log if they take no more than so many times the size of a snapshot; negative = never
   * (upstream snapshotSizeFactor).
   */
  readonly snapshotSizeFactor: number;
  /** Nodes may have a TTL (upstream extendedTypesEnabled). */
  readonly hasTtlNodes: boolean;
  /** Writes above the hard limit of a quota are refused (upstream enforceQuota). */
  readonly isQuotaEnforced: boolean;
  /** How containers without children, and nodes whose TTL is over, are deleted. */
  readonly containers: ContainerSettings;
  /** A snapshot is taken after snapCount/2 + random(0..snapCount/2) transactions. */
  readonly snapCount: number;
  /** The same for the bytes of these transactions; `Infinity` = no limit (upstream snapSizeLimitInKb). */
  readonly snapSizeLimitBytes: number;
  /** Above this size the log continues in a new file; `Infinity` = no limit (upstream txnLogSizeLimitInKb). */
  readonly logSizeLimitBytes: number;
  /** An empty data directory is a new one, and not a loss of data (upstream db.autocreate). */
  readonly createsDatabase?: boolean;
  /** A member that has lost data gets it from the others. If false, it refuses to start. */
  readonly healsLostData?: boolean;
  /** New snapshots are written as gzip files (upstream snapshot.compression.method). */
  readonly isSnapshotCompressed: boolean;
  /** How often old snapshots and logs are removed; 0 = never. */
  readonly purgeIntervalMs: number;
  /** Snapshots that stay; at least 3. */
  readonly retainedSnapshots: number;
  /** Log files are preallocated in steps of this many bytes; 0 = never. */
  readonly preallocationSizeBytes: number;
  /** A flush that takes longer leaves a warning in the log (upstream fsync.warningthresholdms). */
  readonly slowFlushMs: number;
  /** The largest request of a client (upstream jute.maxbuffer). */
  readonly maxFrameSizeBytes: number;
  readonly connectTimeoutMs: number;
  /** Names and passwords of clients that authenticate by SASL (DIGEST-MD5); empty = SASL is off. */
  readonly saslUsers: ReadonlyMap<string, string>;
  /** Those of them that no ACL restricts (upstream superUser). */
  readonly saslSuperUsers: ReadonlySet<string>;
  /** Set if clients can show certificates. The owner named by `superUser` is restricted by no ACL. */
  readonly certificates?: { readonly superUser?: string };
  /** Clients must have an identity of one of these schemes. Default: they need none. */
  readonly requiredSchemes?: readonly string[];
  /** How passwords of the scheme `digest` are hashed (upstream DigestAuthenticationProvider.digestAlg). */
  readonly digestAlgorithm: DigestAlgorithm;
  /** `name:base64(hash(name:password))` of the user that no ACL restricts. */
  readonly superDigest?: string;
  /** ACLs are stored, but not checked (upstream skipACL). */
  readonly skipsAcl?: boolean;
  /** Whether changes are reported for the audit log. */
  readonly isAudited?: boolean;
  /** Four-letter words that are answered beside `srvr`; `*` = all. */
  readonly fourLetterWords: ReadonlySet<string>;
  /** Printed by `srvr` and `mntr`. */
  readonly version: string;
  /** Sizes and counts at which the code takes another way. Set in tests alone. */
  readonly thresholds?: Thresholds;
  /** Whether the server reports protocol events. */
  readonly isTraced: boolean;
}

export type SizeLimit = Pick<ServerConfig, 'maxFrameSizeBytes'>;

/**
 * Bound of a record that a server stored or another one sent. It is twice the limit for clients, so that each request that was
 * accepted can be read again, with its headers. Upstream: jute.maxbuffer and extrasize.
 */
export function maxRecordSizeBytes({ maxFrameSizeBytes }: SizeLimit): number {
  return 2 * Math.max(maxFrameSizeBytes, JUTE_MAX_BUFFER);
}

/** The schemes of authentication that the configuration turns on. */
export function optionalSchemes(config: ServerConfig): ReadonlySet<string> {
  const schemes = new Set<string>();
  if (config.saslUsers.size > 0) schemes.add('sasl');
  if (config.certificates !== undefined) schemes.add('x509');
  return schemes;
}

/** Address on which this server waits for its peers. `own` is its server line. */
export function peerListenHost(config: ServerConfig, own: ServerAddress): string {
  return config.listensToPeersOnAllAddresses ? ALL_ADDRESSES : own.host;
}

/** For logs and dumps: a configuration without passwords and their digests. */
export function withoutSecrets(
  config: ServerConfig,
): Omit<ServerConfig, 'saslUsers' | 'superDigest'> {
  const { saslUsers: _users, superDigest: _digest, ...open } = config;
  return open;
}

/** IPv6 included, as in Java. */
export const ALL_ADDRESSES = '0.0.0.0';

export const defaultConfig = {
  makesDirectories: true,
  clientHost: ALL_ADDRESSES,
  listensToPeersOnAllAddresses: false,
  electionBindAttempts: 3,
  tickTimeMs: 3000,
  initLimit: 10,
  syncLimit: 5,
  maxClientConnections: 60,
  throttling: {
    maxConnections: 0,
    outstandingLimit: 1000,
    maxRequests: 0,
    maxWaitMs: 0,
    dropsLateRequests: false,
    largeRequestBytes: Infinity,
    maxLargeRequestsBytes: 100 << 20,
    connectionTokens: 0,
    fillTimeMs: 1,
    fillCount: 1,
  },
  servesAsLeader: true,
  servers: [],
  membershipVersion: 0n,
  hasReadOnlyMode: false,
  localSessions: 'none',
  commitLogCount: 500,
  snapshotSizeFactor: 0.33,
  hasTtlNodes: false,
  isQuotaEnforced: false,
  containers: { checkIntervalMs: 60_000, maxPerMinute: 10_000, maxNeverUsedMs: 0 },
  snapCount: 100_000,
  snapSizeLimitBytes: 4 * 2 ** 30,
  logSizeLimitBytes: Infinity,
  createsDatabase: true,
  healsLostData: true,
  isSnapshotCompressed: false,
  purgeIntervalMs: 0,
  retainedSnapshots: 3,
  preallocationSizeBytes: 65536 * 1024,
  slowFlushMs: 1000,
  maxFrameSizeBytes: 0xfffff,
  connectTimeoutMs: 5000,
  saslUsers: new Map<string, string>(),
  saslSuperUsers: new Set<string>(),
  digestAlgorithm: 'SHA-1',
  fourLetterWords: new Set(['srvr']),
  version: '3.9.5-umpire-0.6.0',
  isTraced: false,
} as const;

export interface QuorumGroups {
  /** Sids by the number of their group. */
  readonly groups: ReadonlyMap<number, readonly number[]>;
  /** By sid, at least for the servers of the groups. */
  readonly weights: ReadonlyMap<number, number>;
}
