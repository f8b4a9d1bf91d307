/**
 * Real servers as an operator runs them: without a trace file, with a directory for logs, a secure port for clients, the admin
 * server and metrics. Servers of an ensemble use TLS and SASL among themselves, so no proxy or wire tap is between them.
 */
import type { ClusterSpec } from '../../../harness/plan/plan.ts';
import type { MakeNodeProgram, NodeAddress, System } from '../../../harness/system.ts';
import { SUPER_DIGEST } from '../cluster.ts';
import { credentialsOf } from './certificates.ts';

export const operatorPorts = { secure: 2281, admin: 8080, metrics: 7000 } as const;
export const UNTRACED = 'servers without a trace file do not report their clocks';
/** This server dials the others without TLS and SASL, as during the upgrade of an ensemble. So both ways carry data. */
export const PLAIN_SERVER = 1;

const LOGIN_MODULE = 'org.apache.zookeeper.server.auth.DigestLoginModule required';

type Settings = Readonly<Record<string, string | number | boolean | undefined>>;

export function inProduction(system: System): System {
  const { linkProbe: _, decodeWire: __, program, ...rest } = system;
  return {
    ...rest,
    ports: { ...system.ports, ...operatorPorts },
    clockMissing: UNTRACED,
    ...(program === undefined ? {} : { program: productionProgram(program) }),
  };
}

export function productionProgram(usual: MakeNodeProgram): MakeNodeProgram {
  return (self, all, cluster) => {
    const { command, environment = {}, files = {} } = usual(self, all, cluster);
    const { UMPIRE_TRACE: _, ...untraced } = environment;
    const { productionSeed: seed = 0 } = cluster;
    const hosts = [self.host, '127.0.0.1'];
    const { ca, cert, key } = credentialsOf(seed, `server ${self.node}`, hosts);
    const settings = {
      ...commonSettings(self, cluster),
      ...(all.length === 1 ? singleSettings : ensembleSettings(self)),
    };
    const kept = (files['zoo.cfg'] ?? '')
      .split('\n')
      .filter((line) => !((line.split('=')[0] as string) in settings));
    const added = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`);
    return {
      command,
      environment: untraced,
      files: {
        ...files,
        'zoo.cfg': kept.join('\n') + added.join(''),
        'own.pem': cert + key,
        'trusted.pem': ca,
        'jaas.conf':
          `QuorumServer { ${LOGIN_MODULE} user_peer="${seed}"; };\n` +
          `QuorumLearner { ${LOGIN_MODULE} username="peer" password="${seed}"; };\n`,
      },
    };
  };
}

function commonSettings({ clientHost, ports }: NodeAddress, cluster: ClusterSpec): Settings {
  return {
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
    'admin.rateLimiterIntervalInMS': 0,
    'metricsProvider.className':
      'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider',
    'metricsProvider.httpHost': clientHost,
    'metricsProvider.httpPort': ports.metrics,
  };
}

/** A server purges at each start. Its snapshots and logs stay large, so that it reads them ahead. */
const singleSettings: Settings = { 'autopurge.purgeInterval': 1 };

function ensembleSettings({ node }: NodeAddress): Settings {
  return {
    'snapshot.compression.method': 'gz',
    txnLogSizeLimitInKb: 1500,
    sslQuorum: node !== PLAIN_SERVER,
    portUnification: true,
    'ssl.quorum.keyStore.location': 'own.pem',
    'ssl.quorum.trustStore.location': 'trusted.pem',
    'java.security.auth.login.config': 'jaas.conf',
    'quorum.auth.enableSasl': true,
    'quorum.auth.learnerRequireSasl': node !== PLAIN_SERVER,
  };
}
