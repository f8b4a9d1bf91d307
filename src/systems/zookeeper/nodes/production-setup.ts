/**
 * Real servers as an operator runs them: without a trace file, with a directory for logs, a secure port for clients, the admin
 * server and metrics. Servers of an ensemble use TLS and SASL among themselves, so no proxy or wire tap is between them.
 */

import type { NodeAddress } from '../../../harness/interfaces/node-address.ts';
import type { MakeNodeProgram } from '../../../harness/interfaces/nodes.ts';
import { observersExcept } from '../../../harness/interfaces/observer.ts';
import type { System } from '../../../harness/interfaces/system.ts';
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import { credentialsOf } from './certificates.ts';
import { SUPER_DIGEST } from './cluster.ts';
import { zookeeperNodes } from './nodes.ts';
import { GIVEN_FILE, IGNORED_HEADING } from './stored-files.ts';

const operatorPorts = { secure: 2281, admin: 8080, metrics: 7000 } as const;
/** The ports of a container that the operator calls. */
export const publishedPorts = {
  ...operatorPorts,
  election: zookeeperNodes.ports.election as number,
};
export const UNTRACED = 'servers without a trace file do not report their clocks';
/** This server dials the others without TLS and SASL, as during the upgrade of an ensemble. So both ways carry data. */
export const PLAIN_SERVER = 1;
export const PEER_USER = 'peer';
/** The path of the admin server's commands. */
export const COMMANDS = '/admin';
/** One more than the default. */
export const RETAINED_SNAPSHOTS = 4;

const LOGIN_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';

type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

export function inProduction(system: System): System {
  const { linkProbe: _, nodes, ...rest } = system;
  const clock = { kind: 'unreadable', why: UNTRACED } as const;
  return {
    ...rest,
    ports: { ...system.ports, ...operatorPorts },
    nodes:
      nodes.kind === 'program'
        ? { ...nodes, clock, program: productionProgram(nodes.program) }
        : { ...nodes, clock },
    observers: observersExcept(system, 'wires'),
  };
}

export function productionProgram(usual: MakeNodeProgram): MakeNodeProgram {
  return (self, all, cluster) => {
    const { command, environment = {}, files = {} } = usual(self, all, cluster);
    const { UMPIRE_TRACE: _, ...untraced } = environment;
    const { productionSeed: seed = 0 } = cluster;
    const hosts = [self.host, '127.0.0.1'];
    const { ca, cert, key } = credentialsOf(seed, `server ${self.node}`, hosts);
    const ofSize = all.length === 1 ? singleSettings : ensembleSettings(self, all);
    const settings = cluster.isSteady === 1 ? {} : { ...commonSettings(self, cluster), ...ofSize };
    const kept = (files['zoo.cfg'] ?? '')
      .split('\n')
      .filter((line) => !((line.split('=')[0] as string) in settings));
    const text = `${kept.join('\n')}${linesOf(settings)}${IGNORED_HEADING}\n${linesOf(ignoredSettings)}`;
    return {
      command,
      environment: untraced,
      files: {
        ...files,
        'zoo.cfg': text,
        [`data/${GIVEN_FILE}`]: text,
        'own.pem': cert + key,
        'trusted.pem': ca,
        'jaas.conf':
          `QuorumServer { ${LOGIN_MODULE} user_${PEER_USER}="${seed}"; };\n` +
          `QuorumLearner { ${LOGIN_MODULE} username="${PEER_USER}" password="${seed}"; };\n`,
      },
    };
  };
}

function linesOf(settings: Settings): string {
  return Object.entries(settings)
    .map(([name, value]) => `${name}=${value}\n`)
    .join('');
}

/** These change nothing that a run does. The server must accept each of them without a warning. */
const harmlessSettings: Settings = {
  maxClientCnxns: 900,
  maxCnxns: 1000,
  cnxTimeout: 5500,
  electionPortBindRetry: 4,
  'fsync.warningthresholdms': 1500,
  snapSizeLimitInKb: 1_000_000,
  'znode.container.maxPerMinute': 9000,
  'ssl.keyStore.type': 'PEM',
  // They ask for what the server does anyway.
  clientPortListenBacklog: -1,
  electionAlg: 3,
  forceSync: 'yes',
  skipACL: 'no',
  'DigestAuthenticationProvider.enabled': true,
};

/** There is one for each reason: a wrong number, an unsupported value, an unsupported key, and an unknown key. */
const ignoredSettings: Settings = {
  largeRequestMaxBytes: '100M',
  syncEnabled: false,
  maxResponseCacheSize: 400,
  noSuchSetting: true,
};

function commonSettings({ clientHost, ports }: NodeAddress, cluster: ClusterSpec): Settings {
  return {
    ...harmlessSettings,
    // Each is 1 ms from its default. The clients of these plans ask for timeouts between them.
    minSessionTimeout: 2 * cluster.tickTimeMs + 1,
    maxSessionTimeout: 20 * cluster.tickTimeMs + 1,
    '4lw.commands.whitelist': 'ruok, srvr, conf',
    dataLogDir: 'data/log',
    // The server pads a write with up to 128 kB of the preallocated space.
    preAllocSize: 512,
    'audit.enable': cluster.isAudited === 1,
    'DigestAuthenticationProvider.superDigest': SUPER_DIGEST,
    secureClientPortAddress: clientHost,
    secureClientPort: ports.secure,
    'ssl.keyStore.location': 'own.pem',
    'ssl.trustStore.location': 'trusted.pem',
    'admin.enableServer': true,
    'admin.serverAddress': clientHost,
    'admin.serverPort': ports.admin,
    'admin.commandURL': COMMANDS,
    'admin.rateLimiterIntervalInMS': 0,
    'metricsProvider.className':
      'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost': clientHost,
    'metricsProvider.httpPort': ports.metrics,
  };
}

/** A server purges at each start. Its snapshots and logs stay large, so that it reads them ahead. */
const singleSettings: Settings = {
  'autopurge.purgeInterval': 1,
  'autopurge.snapRetainCount': RETAINED_SNAPSHOTS,
  // Without these lines, a handshake would choose others.
  'ssl.enabledProtocols': 'TLSv1.2',
  'ssl.ciphersuites': 'TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384',
};

function ensembleSettings({ node }: NodeAddress, all: readonly NodeAddress[]): Settings {
  return {
    // One group with equal weights has the same quorums as a majority.
    'group.1': all.map((server) => server.node).join(':'),
    ...Object.fromEntries(all.map((server) => [`weight.${server.node}`, 2])),
    'admin.portUnification': true,
    'X509AuthenticationProvider.superUser': 'CN=operator',
    'snapshot.compression.method': 'gz',
    txnLogSizeLimitInKb: 1500,
    sslQuorum: node !== PLAIN_SERVER,
    portUnification: true,
    'ssl.quorum.enabledProtocols': 'TLSv1.3',
    'ssl.quorum.keyStore.location': 'own.pem',
    'ssl.quorum.trustStore.location': 'trusted.pem',
    'java.security.auth.login.config': 'jaas.conf',
    'quorum.auth.enableSasl': true,
    'quorum.auth.learnerRequireSasl': node !== PLAIN_SERVER,
  };
}
