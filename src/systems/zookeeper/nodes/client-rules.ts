/**
 * Simulated ensembles with users, an audit log and limits for their clients. A plan's `cluster` has the limits under their names
 * in `ServerConfig`, `ThrottlingSettings` and `Thresholds`.
 */

import type { CoreSystem } from '../../../harness/interfaces/system.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import type { DigestAlgorithm, ServerConfig } from '../../../server/core/context/config.ts';
import { Listener } from '../../../server/core/context/seam.ts';
import { digestId } from '../contract/acl.ts';
import { zookeeper } from '../system.ts';
import { OBSERVER_MASTER_PORT, SUPER_PASSWORD, simulatedConfig } from './cluster.ts';

export const SASL_USER = { user: 'alice', password: 'of alice' };
export const SASL_SUPER_USER = { user: 'root', password: 'of root' };
export const SECURE_PORT = 2281;
/** The simulation has no TLS. Each client of the secure port counts as the owner of a certificate with this name. */
export const SUBJECT = 'CN=carol,O=Example';

/** Each plan has one. A set has only one limit of connections, because the lowest would hide the others. */
export const clientRules: readonly Partial<ClusterSpec>[] = [
  { hasUsers: 1, isAudited: 1, digestBits: 256, maxClientConnections: 8, outstandingLimit: 4 },
  {
    hasUsers: 1,
    requiresLogin: 1,
    maxConnections: 40,
    largeRequestBytes: 10_000,
    maxLargeRequestsBytes: 25_000,
  },
  {
    hasUsers: 1,
    isAudited: 1,
    isSubjectSuper: 1,
    digestBits: 512,
    maxRequests: 12,
    maxWaitMs: 1,
    waitingLists: 12,
    observerMasterPort: OBSERVER_MASTER_PORT,
  },
  {
    skipsAcl: 1,
    hasFewWords: 1,
    maxFrameSizeBytes: 66_000,
    connectionTokens: 30,
    fillTimeMs: 50,
    maxRequests: 3,
  },
].map((rules) => Object.assign(rules, { hasClientRules: 1 }));

function withRules(config: ServerConfig, cluster: ClusterSpec): ServerConfig {
  const limits = Object.entries(cluster).filter(([name]) => name in config.throttling);
  return {
    ...config,
    throttling: {
      ...config.throttling,
      ...Object.fromEntries(limits),
      dropsLateRequests: cluster.maxWaitMs !== undefined,
    },
    maxClientConnections: cluster.maxClientConnections ?? 0,
    maxFrameSizeBytes: cluster.maxFrameSizeBytes ?? config.maxFrameSizeBytes,
    digestAlgorithm: `SHA-${cluster.digestBits ?? 1}` as DigestAlgorithm,
    superDigest: digestId(`super:${SUPER_PASSWORD}`, cluster.digestBits),
    isAudited: cluster.isAudited === 1,
    skipsAcl: cluster.skipsAcl === 1,
    ...(cluster.requiresLogin === 1 && { requiredSchemes: ['sasl', 'digest', 'x509'] }),
    ...(cluster.hasFewWords === 1 && {
      fourLetterWords: new Set(['ruok', 'conf', 'isro', 'mntr']),
    }),
    ...(cluster.hasUsers === 1 && {
      saslUsers: new Map(
        [SASL_USER, SASL_SUPER_USER].map(({ user, password }) => [user, password]),
      ),
      saslSuperUsers: new Set([SASL_SUPER_USER.user]),
      secureClientPort: SECURE_PORT,
      certificates: cluster.isSubjectSuper === 1 ? { superUser: SUBJECT } : {},
    }),
  };
}

/** A whole conversation with a server must fit into one epoch. */
const MIN_TXNS_PER_EPOCH = 60;

/** ZooKeeper with plain sockets for its clients, and in simulation with one set of `clientRules`. */
export function zookeeperWithRules(): CoreSystem {
  const { nodes: cores, client, planner } = zookeeper;
  return {
    ...zookeeper,
    nodes: {
      ...cores,
      configure: (self, all, cluster) => withRules(simulatedConfig(self, all, cluster), cluster),
      subjects: { [Listener.secureClient]: SUBJECT },
    },
    client: {
      ...client,
      open: (options, observed, cluster) =>
        client.open(
          cluster.requiresLogin === 1 ? { ...options, sasl: SASL_USER } : options,
          observed,
          cluster,
        ),
    },
    planner: {
      ...planner,
      cluster: (nodes, prng) => ({ ...planner.cluster(nodes, prng), hasRawSockets: 1 }),
      settings(prng, areRare) {
        const { clientsHaveChroot: _, ...settings } = planner.settings?.(prng, areRare) ?? {};
        return { ...settings, ...prng.pick(clientRules) };
      },
      tune(drawn) {
        const plan = planner.tune?.(drawn) ?? drawn;
        // This threshold would hold requests back before the limits of the rules do.
        const { waitingBytes: _, skipsAcl, ...rest } = plan.cluster;
        // Plans with an operator keep their ACLs, so that they test the refusal of a change without a password.
        const hasOperator = (rest.changesMembers ?? rest.restores) !== undefined;
        const cluster: ClusterSpec =
          skipsAcl === undefined || hasOperator ? rest : { ...rest, skipsAcl };
        const isShort = (cluster.txnsPerEpoch ?? Infinity) < MIN_TXNS_PER_EPOCH;
        return {
          ...plan,
          cluster: isShort ? { ...cluster, txnsPerEpoch: MIN_TXNS_PER_EPOCH } : cluster,
        };
      },
    },
  };
}
