/** An ensemble's parameters, and how its nodes are configured with them: as `zoo.cfg`, or as a server core reads it. */

import type { Prng } from '../../../base/prng.ts';
import type { QuorumRule } from '../../../base/quorum-rule.ts';
import type { NodeAddress } from '../../../harness/interfaces/node-address.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { quorumRuleOf, voterCount } from '../../../harness/plan/voters.ts';
import { HarnessError } from '../../../harness/support/harness-error.ts';
import { defaultConfig, type ServerConfig } from '../../../server/core/context/config.ts';
import { defaultThresholds } from '../../../server/core/context/thresholds.ts';
import { parseQuorumGroups } from '../../../server/core/quorum/quorum-groups.ts';

/** Keys of `zoo.cfg`. */
export interface EnsembleSpec extends ClusterSpec {
  readonly initLimit: number;
  readonly syncLimit: number;
  readonly snapCount: number;
  readonly commitLogCount: number;
  /**
   * Servers allow nodes with a TTL, and look for nodes to delete once in this time. They delete a container that never had
   * a child after five times as much. Absent: servers allow no TTL.
   */
  readonly containerCheckMs?: number;
  /** 1: all clients have the same chroot. */
  readonly clientsHaveChroot?: number;
  /** 1: servers without a leader serve reads, and clients accept that. */
  readonly readOnlyMode?: number;
  /** 1: new sessions are known to their server alone, until they create an ephemeral node. */
  readonly localSessions?: number;
  /** In simulation, a new epoch begins after so many transactions. Default: 2^32 - 2 */
  readonly txnsPerEpoch?: number;
  /** In simulation, observers follow the followers on this port. */
  readonly observerMasterPort?: number;
  /** 1: in simulation, an operator restores a snapshot after the run. */
  readonly restores?: number;
  /** 1 for the other drills of drills.ts. */
  readonly wipesMajority?: number;
  readonly usesUpCounters?: number;
  /** Default: that of the servers. */
  readonly snapshotSizeFactor?: number;
  /** Real servers are set up as in production (`production/setup.ts`), and their keys are derived from this number. */
  readonly productionSeed?: number;
  /** 1: these servers get no further settings, and no client may lose its connection. */
  readonly isSteady?: number;
}

export const isProduction = (cluster: ClusterSpec): boolean => cluster.productionSeed !== undefined;

const CONTAINER_CHECK_MS = 1000;
/** While messages are held, sessions may last so long that none expires. */
export const HELD_SESSION_MAX_MS = 100_000_000;

export function drawEnsemble(nodes: number, prng?: Prng): EnsembleSpec {
  if (prng === undefined) {
    return {
      nodes,
      tickTimeMs: 500,
      initLimit: 10,
      syncLimit: 5,
      snapCount: 200,
      commitLogCount: 100,
      containerCheckMs: CONTAINER_CHECK_MS,
    };
  }
  return {
    nodes,
    tickTimeMs: prng.pick([200, 300, 500]),
    initLimit: prng.pick([5, 10]),
    syncLimit: prng.pick([3, 5]),
    // With few transactions between snapshots, a server often starts from a snapshot alone.
    snapCount: prng.pick([5, 20, 60, 200, 2000]),
    commitLogCount: prng.pick([3, 10, 50, 500]),
    containerCheckMs: CONTAINER_CHECK_MS,
  };
}

/**
 * A connected quorum without a fault commits within this time. A server may first have to give up a leader that was lost in silence
 * (`syncLimit`), and one that found no quorum (`initLimit`).
 */
export function progressBoundMs({
  initLimit,
  syncLimit,
  tickTimeMs,
}: Pick<EnsembleSpec, 'initLimit' | 'syncLimit' | 'tickTimeMs'>): number {
  return (initLimit + 2 * syncLimit) * tickTimeMs + 2000;
}

export const OBSERVER_MASTER_PORT = 2889;

/** Clients may have this chroot without any preparation, because the node is in every ensemble. */
export const CHROOT = '/zookeeper';

export function drawSettings(prng: Prng, areRare: boolean): Partial<EnsembleSpec> {
  return {
    ...(areRare ? drawRareSettings(prng) : {}),
    ...(prng.chance(80) ? { clientsHaveChroot: 1 } : {}),
  };
}

/** Most ensembles have one or two of them. */
function drawRareSettings(prng: Prng): Partial<EnsembleSpec> {
  const settings = {
    readOnlyMode: 1,
    localSessions: 1,
    txnsPerEpoch: prng.pick([30, 100, 300]),
    observerMasterPort: OBSERVER_MASTER_PORT,
  };
  return Object.fromEntries(Object.entries(settings).filter(() => prng.chance(400)));
}

/** Settings that go with any feature, so that features also meet each other. */
export function companions(prng: Prng): Partial<EnsembleSpec> {
  return {
    ...(prng.chance(200) ? { readOnlyMode: 1 } : {}),
    ...(prng.chance(200) ? { localSessions: 1 } : {}),
  };
}

const params = ['initLimit', 'syncLimit', 'snapCount', 'commitLogCount'] as const;

/** The cluster of a plan. Throws HarnessError if a parameter is missing or invalid. */
export function ensembleOf(cluster: ClusterSpec): EnsembleSpec {
  for (const name of params) {
    const value = cluster[name];
    if (Number.isSafeInteger(value) && Number(value) >= (name === 'snapCount' ? 2 : 1)) continue;
    throw new HarnessError(
      'plan-foreign',
      `the plan is not one for ZooKeeper: cluster.${name} is ${value}`,
      'correct it, or name the plan.json of a run directory',
    );
  }
  return cluster as EnsembleSpec;
}

/** In an ensemble whose members change, the user `super` with this password changes them. */
export const SUPER_PASSWORD = 'test';
export const SUPER_DIGEST = 'super:D/InIHSb7yEEbrWz8b9l71RjZJU=';

export function roleOf(node: number, cluster: ClusterSpec): 'participant' | 'observer' {
  return node <= voterCount(cluster) ? 'participant' : 'observer';
}

/** The entries `group.N` and `weight.N` of a configuration. */
export function groupLines({ groups = [] }: QuorumRule): { key: string; value: string }[] {
  return groups.flatMap((group, index) => [
    { key: `group.${index + 1}`, value: group.map(([node]) => node).join(':') },
    ...group.map(([node, weight]) => ({ key: `weight.${node}`, value: `${weight}` })),
  ]);
}

/**
 * The files of one server. All peers have the same `zoo.cfg` with the true addresses; only a single server
 * has its client port in a separate key.
 */
export function zooFiles(
  self: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
): Readonly<Record<string, string>> {
  const { tickTimeMs, initLimit, syncLimit, snapCount, commitLogCount, containerCheckMs } =
    ensembleOf(cluster);
  const lines = [
    `tickTime=${tickTimeMs}`,
    `initLimit=${initLimit}`,
    `syncLimit=${syncLimit}`,
    `snapCount=${snapCount}`,
    `commitLogCount=${commitLogCount}`,
    'preAllocSize=64',
    // No fault damages a disk. So lost data is a bug of the server, and healing would hide it.
    'db.autoheal=false',
    'maxClientCnxns=0',
    '4lw.commands.whitelist=*',
    'admin.enableServer=false',
    'enforceQuota=true',
    'dataDir=data',
  ];
  if (containerCheckMs !== undefined) {
    lines.push(
      'extendedTypesEnabled=true',
      `znode.container.checkIntervalMs=${containerCheckMs}`,
      `znode.container.maxNeverUsedIntervalMs=${5 * containerCheckMs}`,
    );
  }
  const { snapshotSizeFactor } = ensembleOf(cluster);
  if (snapshotSizeFactor !== undefined) lines.push(`snapshotSizeFactor=${snapshotSizeFactor}`);
  if (cluster.slowFlushMs !== undefined)
    lines.push(`fsync.warningthresholdms=${cluster.slowFlushMs}`);
  if (cluster.holdsMessages === 1) lines.push(`maxSessionTimeout=${HELD_SESSION_MAX_MS}`);
  if (cluster.readOnlyMode === 1) lines.push('readonlymode.enabled=true');
  if (cluster.localSessions === 1) {
    lines.push('localSessionsEnabled=true', 'localSessionsUpgradingEnabled=true');
  }
  if (all.length === 1) {
    lines.push(`clientPortAddress=${self.clientHost}`, `clientPort=${self.ports.client}`);
  } else {
    for (const { node, host, clientHost, ports } of all) {
      const peer = `${host}:${ports.quorum}:${ports.election}:${roleOf(node, cluster)}`;
      lines.push(`server.${node}=${peer};${clientHost}:${ports.client}`);
    }
  }
  for (const { key, value } of groupLines(quorumRuleOf(cluster))) lines.push(`${key}=${value}`);
  return { 'zoo.cfg': `${lines.join('\n')}\n`, 'data/myid': `${self.node}\n` };
}

/** The configuration of a simulated server, equal to the one from its `zoo.cfg`. */
export function simulatedConfig(
  self: NodeAddress,
  all: readonly NodeAddress[],
  cluster: ClusterSpec,
): ServerConfig {
  const { tickTimeMs, initLimit, syncLimit, snapCount, commitLogCount, containerCheckMs } =
    ensembleOf(cluster);
  const { snapshotSizeFactor, txnsPerEpoch, observerMasterPort } = ensembleOf(cluster);
  const { client = 0 } = self.ports;
  const servers = all.map(({ node, host, clientHost, ports }) => ({
    sid: node,
    host,
    quorumPort: ports.quorum ?? 0,
    electionPort: ports.election ?? 0,
    role: roleOf(node, cluster),
    clientHost,
    clientPort: client,
  }));
  const groups = parseQuorumGroups(groupLines(quorumRuleOf(cluster)), servers);
  return {
    sid: self.node,
    dataDir: '/data',
    dataLogDir: '/data',
    clientPort: client,
    minSessionTimeoutMs: 2 * tickTimeMs,
    maxSessionTimeoutMs: cluster.holdsMessages === 1 ? HELD_SESSION_MAX_MS : 20 * tickTimeMs,
    ...defaultConfig,
    tickTimeMs,
    initLimit,
    syncLimit,
    maxClientConnections: 0,
    servers: all.length === 1 ? [] : servers,
    ...(groups === undefined ? {} : { groups }),
    commitLogCount,
    snapCount,
    ...tunedConfig(cluster),
    fourLetterWords: new Set(['*']),
    isTraced: true,
    ...(cluster.changesMembers === undefined
      ? {}
      : { reconfig: { configFile: '/data/zoo.cfg', minVoters: 1 }, superDigest: SUPER_DIGEST }),
    hasReadOnlyMode: cluster.readOnlyMode === 1,
    ...(snapshotSizeFactor === undefined ? {} : { snapshotSizeFactor }),
    ...(txnsPerEpoch === undefined ? {} : { txnsPerEpoch }),
    ...(observerMasterPort === undefined ? {} : { observerMasterPort }),
    localSessions: cluster.localSessions === 1 ? 'upgraded' : 'none',
    isQuotaEnforced: true,
    ...(containerCheckMs === undefined
      ? {}
      : {
          hasTtlNodes: true,
          containers: {
            ...defaultConfig.containers,
            checkIntervalMs: containerCheckMs,
            maxNeverUsedMs: 5 * containerCheckMs,
          },
        }),
  };
}

const sizesAndTimes = [
  'preallocationSizeBytes',
  'purgeIntervalMs',
  'retainedSnapshots',
  'logSizeLimitBytes',
  'snapSizeLimitBytes',
  'slowFlushMs',
] satisfies (keyof ServerConfig)[];

/** The part of a server's configuration that `tune` draws. */
export function tunedConfig(cluster: ClusterSpec): Partial<ServerConfig> {
  const named = (names: readonly string[]): object =>
    Object.fromEntries(Object.entries(cluster).filter(([name]) => names.includes(name)));
  return {
    preallocationSizeBytes: 0,
    ...named(sizesAndTimes),
    ...(cluster.hasLogDirectory === 1 ? { dataLogDir: '/data/log' } : {}),
    isSnapshotCompressed: cluster.isSnapshotCompressed === 1,
    healsLostData: cluster.healsLostData === 1 || cluster.wipesMajority === 1,
    createsDatabase: cluster.healsLostData !== 1,
    thresholds: { ...defaultThresholds, ...named(Object.keys(defaultThresholds)) },
  };
}
