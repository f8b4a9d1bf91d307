/**
 * Settings that Apache ZooKeeper 3.8 and 3.9 document and this server does not implement. Most of them tune
 * or add something: the server starts without it and warns. Where data or access would be less safe than the
 * file says, the server refuses to start.
 */
import type { ConfigEntries } from './config-entries.ts';

interface Unsupported {
  /** What this server does instead. */
  readonly effect: string;
  /** Values, in lower case, that ask for exactly this. They need no message. */
  readonly matches?: readonly string[];
  readonly isUnsafe?: true;
}

const noPeerTls = 'servers do not use TLS among themselves';
const noHttps = 'the server for metrics does not use TLS';
const noClientTls = 'no port for clients uses TLS';
const noServerSasl =
  'servers authenticate to each other only by password, with the settings in docs/server/configuration.md';
const noThrottling = 'this server does not limit new connections in this way';
const tuning = 'it tunes a part of Apache ZooKeeper that this server does not have';

const settings: Readonly<Record<string, Unsupported>> = {
  // Access
  'client.secure': { effect: 'it is a setting of clients' },
  requireClientAuthScheme: {
    effect: 'clients need not authenticate, and Apache ZooKeeper ignores this key as well',
  },
  'DigestAuthenticationProvider.enabled': {
    effect: 'the scheme digest cannot be turned off',
    matches: ['true'],
    isUnsafe: true,
  },
  ensembleAuthName: { effect: 'this server does not have the scheme ensemble' },

  // Data
  emulate353TTLNodes: {
    effect: 'TTL nodes in the format of 3.5.3 would be read as ephemeral ones',
    matches: ['false'],
    isUnsafe: true,
  },
  oraclePath: { effect: 'only a majority of the voting servers decides', isUnsafe: true },
  forceSync: { effect: 'every write is flushed to disk', matches: ['yes'] },
  'snapshot.trust.empty': {
    effect: 'logs without a snapshot are judged by their content',
    matches: ['false'],
  },
  'digest.enabled': { effect: 'digests of the tree are always kept', matches: ['true'] },

  // Ensemble
  'multiAddress.enabled': { effect: 'a server has one address', matches: ['false'] },
  syncEnabled: { effect: 'observers always keep a log on disk', matches: ['true'] },
  connectToLearnerMasterLimit: { effect: 'initLimit is used for it', matches: ['0'] },

  // Operation
  serverCnxnFactory: {
    effect: tuning,
    matches: [
      'org.apache.zookeeper.server.nettyservercnxnfactory',
      'org.apache.zookeeper.server.nioservercnxnfactory',
    ],
  },
  'metricsProvider.httpsPort': { effect: noHttps, isUnsafe: true },
  request_throttle_stall_time: { effect: 'a request that waits goes on as soon as there is room' },
  request_stale_connection_check: {
    effect: 'requests that wait always end with their connection',
    matches: ['true'],
  },
  clientPortListenBacklog: { effect: 'the default backlog is used', matches: ['-1'] },
  'metricsProvider.className': {
    effect: 'this server has the provider for Prometheus, and the four-letter word mntr',
    matches: [
      'org.apache.zookeeper.metrics.impl.defaultmetricsprovider',
      'org.apache.zookeeper.metrics.impl.nullmetricsprovider',
    ],
  },
};

/** By the beginning of the key, for what is not listed above. */
const families: readonly (readonly [prefix: string, effect: string])[] = [
  ['ssl.quorum.', noPeerTls],
  ['ssl.', noClientTls],
  ['fips-mode', 'node --force-fips decides about it'],
  ['X509AuthenticationProvider.', noClientTls],
  ['quorum.auth.', noServerSasl],
  ['kerberos.', 'this server does not support Kerberos'],
  ['sasl.', 'the users for SASL stand in java.security.auth.login.config'],
  ['allowSaslFailedClients', 'a client that fails to authenticate is always refused'],
  [
    'authProvider',
    'this server has the schemes digest and ip, and sasl where java.security.auth.login.config names users',
  ],
  ['IPAuthenticationProvider.', 'the address of a client is that of its connection'],
  ['admin.', 'the admin server has neither this setting nor what it is for'],
  ['metricsProvider.', 'it is a setting of another provider of metrics, or tunes its threads'],
  ['observerMaster.', tuning],
  ['observer.', 'an observer connects without a delay'],
  ['multiAddress.', 'a server has one address'],
  ['audit.', 'the audit log is always a file'],
  ['connection', noThrottling],
  ['request_throttler.', tuning],
  ['requestStale', 'Apache ZooKeeper ignores this name too; write request_stale_latency_check'],
  [
    'requestThrottle',
    'Apache ZooKeeper ignores this name too; write request_throttle_max_requests',
  ],
  ['throttledOpWaitTime', 'Apache ZooKeeper ignores this name too; write throttled_op_wait_time'],
  ...[
    ...['advancedFlowControlEnabled', 'bitHashCacheSize', 'clientTcpKeepAlive'],
    ...['closeSessionTxn.', 'commitProcessor.', 'enableEagerACLCheck', 'fastleader.'],
    ...['flushDelay', 'follower.', 'forward_learner_requests', 'fsync.', 'jute.maxbuffer.'],
    ...['jvm.pause.', 'leader.', 'leaderConnectDelay', 'learner.', 'maxBatchSize'],
    ...['maxConcurrentDiffSyncs', 'maxConcurrentSnapSyncs', 'maxGetChildrenResponseCacheSize'],
    ...['maxInProcessingDeadWatchers', 'maxResponseCacheSize', 'maxTimeToWaitForEpoch'],
    ...['maxWriteQueuePollTime', 'messageTracker.', 'netty.', 'nio.', 'outstandingHandshake.'],
    ...['pathStats.', 'quorum.cnxn.threads.size', 'quorumCnxnTimeoutMs'],
    ...['serializeLastProcessedZxid.'],
    ...['tcpKeepAlive', 'traceFile'],
    ...['watchManagerName', 'watcherClean'],
  ].map((prefix) => [prefix, tuning] as const),
];

/**
 * Checks every setting that was not read: it logs a warning with the line, or refuses to start. Values are
 * not printed, since some are passwords.
 */
export function checkUnreadSettings(entries: ConfigEntries): void {
  for (const { key, value } of entries.unread()) {
    const isListed = Object.hasOwn(settings, key);
    const setting = isListed ? settings[key] : familyOf(key, entries);
    const spelling = isListed ? undefined : rightSpelling(key, setting !== undefined, entries);
    if (spelling !== undefined) {
      entries.fail(
        key,
        `${key} is not a setting: it is called ${spelling}`,
        'correct or remove the line',
      );
    }
    if (setting === undefined) {
      entries.warn(`${entries.place(key)} is ignored: ZooKeeper does not have such a setting`);
      continue;
    }
    const wish = value.trim().toLowerCase();
    if (wish === '' || setting.matches?.includes(wish) === true) continue;
    if (setting.isUnsafe === true) {
      const whatToDo = 'remove the line if the server may run without it';
      entries.fail(key, `${key}: ${setting.effect}`, whatToDo);
    }
    entries.warn(`${entries.place(key)} is ignored: ${setting.effect}`);
  }
}

/** The names in a family are more alike than others, so they are compared more strictly, and only with those in use. */
function rightSpelling(
  key: string,
  isOfFamily: boolean,
  entries: ConfigEntries,
): string | undefined {
  return isOfFamily
    ? entries.rightSpelling(key, [], 2)
    : entries.rightSpelling(key, Object.keys(settings), 3);
}

function familyOf(key: string, entries: ConfigEntries): Unsupported | undefined {
  const effect = families.find(([prefix]) => key.startsWith(prefix))?.[1];
  const tlsPrefix =
    effect === noClientTls ? 'ssl.' : effect === noPeerTls ? 'ssl.quorum.' : undefined;
  if (tlsPrefix !== undefined && entries.wasRead(`${tlsPrefix}keyStore.location`))
    return { effect: 'TLS is on, with the settings that docs/server/configuration.md lists' };
  return effect === undefined ? undefined : { effect };
}
