/**
 * Settings of `zoo.cfg` about nodes, the files with them, and limits for requests and connections. Apache ZooKeeper
 * takes some of them only as flags of its Java machine. This server reads all of them from the file.
 */
import {
  defaultConfig,
  type ServerConfig,
  type ThrottlingSettings,
} from '../../core/context/config.ts';
import type { ConfigEntries } from './config-entries.ts';

type DataSettings = Pick<
  ServerConfig,
  | 'hasTtlNodes'
  | 'isQuotaEnforced'
  | 'containers'
  | 'createsDatabase'
  | 'healsLostData'
  | 'isSnapshotCompressed'
  | 'snapSizeLimitBytes'
  | 'logSizeLimitBytes'
  | 'purgeIntervalMs'
  | 'retainedSnapshots'
>;

export function readDataSettings(entries: ConfigEntries): DataSettings {
  const { containers } = defaultConfig;
  const name = (setting: string) => `znode.container.${setting}`;
  return {
    hasTtlNodes: entries.isTrue('extendedTypesEnabled', defaultConfig.hasTtlNodes),
    isQuotaEnforced: entries.isTrue('enforceQuota', defaultConfig.isQuotaEnforced),
    containers: {
      checkIntervalMs: entries.integerOrDefault(
        name('checkIntervalMs'),
        containers.checkIntervalMs,
        1,
      ),
      maxPerMinute: entries.integerOrDefault(name('maxPerMinute'), containers.maxPerMinute, 1),
      maxNeverUsedMs: entries.integerOrDefault(
        name('maxNeverUsedIntervalMs'),
        containers.maxNeverUsedMs,
        0,
      ),
    },
    createsDatabase: entries.isTrue('db.autocreate', true),
    healsLostData: entries.isTrue('db.autoheal', true),
    isSnapshotCompressed: isSnapshotCompressed(entries),
    snapSizeLimitBytes:
      sizeLimitBytes(entries, 'snapSizeLimitInKb') ?? defaultConfig.snapSizeLimitBytes,
    logSizeLimitBytes:
      sizeLimitBytes(entries, 'txnLogSizeLimitInKb') ?? defaultConfig.logSizeLimitBytes,
    purgeIntervalMs: entries.integerOrDefault('autopurge.purgeInterval', 0, 0) * 3_600_000,
    retainedSnapshots: retainedSnapshots(entries),
  };
}

/** As upstream, 0 or less turns the limit off, and a value that is not a number leaves the default. */
function sizeLimitBytes(entries: ConfigEntries, key: string): number | undefined {
  const text = entries.text(key);
  if (text === undefined) return undefined;
  const kilobytes = Number(text);
  if (Number.isInteger(kilobytes)) return kilobytes > 0 ? 1024 * kilobytes : Infinity;
  entries.warn(
    `${entries.place(key)}: ${key}=${text} is ignored: give a whole number of kilobytes`,
  );
  return undefined;
}

function isSnapshotCompressed(entries: ConfigEntries): boolean {
  const key = 'snapshot.compression.method';
  const method = entries.text(key);
  if (method === undefined || method === 'gz') return method === 'gz';
  if (method === 'snappy') {
    const why = `${key}=snappy is not supported, and this server cannot read existing snapshots in that format`;
    const whatToDo = `set ${key}=gz, and restart Apache's server once with it, so that it writes a new snapshot`;
    entries.fail(key, why, whatToDo);
  }
  return entries.fail(key, `${key}=${method} is not supported`, `set ${key}=gz or remove the line`);
}

function retainedSnapshots(entries: ConfigEntries): number {
  const key = 'autopurge.snapRetainCount';
  const least = defaultConfig.retainedSnapshots;
  // A default in place of a mistyped number would remove snapshots that should stay.
  const count = entries.integer(key, least, -1);
  if (count >= least) return count;
  entries.warn(`${entries.place(key)}: ${least} snapshots stay, because fewer are not safe`);
  return least;
}

/** `voterCount`: of the ensemble; 0 for a standalone server. */
export function readThrottling(entries: ConfigEntries, voterCount: number): ThrottlingSettings {
  const preset = defaultConfig.throttling;
  const maxRequests = entries.integerOrDefault(
    'request_throttle_max_requests',
    preset.maxRequests,
    0,
  );
  const maxWaitMs = entries.integerOrDefault('throttled_op_wait_time', preset.maxWaitMs, 0);
  const dropsLate = entries.isTrue('request_stale_latency_check', false);
  const dropsStale = entries.isTrue('request_throttle_drop_stale', true);
  // Only `maxRequests` makes requests wait in upstream's throttler.
  const isOn = maxRequests > 0;
  return {
    maxConnections: entries.integerOrDefault('maxCnxns', preset.maxConnections, 0),
    outstandingLimit: outstandingLimit(entries, voterCount),
    maxRequests,
    maxWaitMs: isOn ? maxWaitMs : 0,
    dropsLateRequests: isOn && dropsStale && dropsLate,
    ...largeRequests(entries),
    connectionTokens: entries.integerOrDefault(
      'connection_throttle_tokens',
      preset.connectionTokens,
      0,
    ),
    fillTimeMs: entries.integerOrDefault('connection_throttle_fill_time', preset.fillTimeMs, 1),
    fillCount: entries.integerOrDefault('connection_throttle_fill_count', preset.fillCount, 1),
  };
}

/** The configured number is for the whole ensemble, as upstream divides it. */
function outstandingLimit(entries: ConfigEntries, voterCount: number): number {
  const key = 'globalOutstandingLimit';
  const preset = defaultConfig.throttling.outstandingLimit;
  const limit = entries.integerOrDefault(key, preset, 1);
  if (entries.text(key) === undefined || voterCount < 3) return limit;
  return Math.max(1, Math.floor(limit / (voterCount - 1)));
}

function largeRequests(
  entries: ConfigEntries,
): Pick<ThrottlingSettings, 'largeRequestBytes' | 'maxLargeRequestsBytes'> {
  const { largeRequestBytes, maxLargeRequestsBytes } = defaultConfig.throttling;
  const threshold = entries.integerOrDefault('largeRequestThreshold', -1, -1);
  return {
    largeRequestBytes: threshold > 0 ? threshold : largeRequestBytes,
    maxLargeRequestsBytes: entries.integerOrDefault(
      'largeRequestMaxBytes',
      maxLargeRequestsBytes,
      1,
    ),
  };
}
