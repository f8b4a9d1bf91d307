/** Settings of the two HTTP servers of a ZooKeeper server: commands for administrators, and metrics. */

import type { TlsSettings } from '../tls/settings.ts';
import type { ConfigEntries } from './config-entries.ts';
import { readTlsSettings } from './tls-settings.ts';

export interface AdminSettings {
  readonly host: string;
  readonly port: number;
  /** Path of the list of commands. */
  readonly path: string;
  /** Whether clients with all permissions may save all data, and replace it. */
  readonly hasSnapshots: boolean;
  readonly hasRestore: boolean;
  /** Whether all permissions on `/` are enough for both, even those of `world:anyone`. Default: false. */
  readonly isOpenToAnyHost?: boolean;
  /** Between two snapshots, and between two restores. */
  readonly pauseMs: number;
  /** Undefined if the port does not use TLS. */
  readonly tls?: {
    readonly settings: TlsSettings;
    /** Requests without TLS are answered too. */
    readonly isPlainAllowed: boolean;
  };
}

export interface MetricsSettings {
  readonly host: string;
  readonly port: number;
  /** Whether figures of the process are added: its memory, processor time and files. */
  readonly hasProcess: boolean;
}

export interface HttpSettings {
  readonly admin?: AdminSettings;
  readonly metrics?: MetricsSettings;
}

const PROMETHEUS = 'org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider';

/** `clientPortAddress`, without the brackets of an IPv6 address. */
export function readClientHost(entries: ConfigEntries): string | undefined {
  return entries.text('clientPortAddress')?.replace(/^\[(.*)\]$/, '$1');
}

export function readHttpSettings(entries: ConfigEntries): HttpSettings {
  // Neither port asks for a password. The entry point of the image sets the variable.
  const host = readClientHost(entries) ?? process.env.UMPIRE_HTTP_ADDRESS ?? '127.0.0.1';
  return { ...adminSettings(entries, host), ...metricsSettings(entries, host) };
}

function adminSettings(entries: ConfigEntries, host: string): Pick<HttpSettings, 'admin'> {
  const isEnabled = entries.isTrue('admin.enableServer', true);
  const admin = {
    host: entries.text('admin.serverAddress') ?? host,
    port: port(entries, 'admin.serverPort', 8080),
    path: entries.text('admin.commandURL') ?? '/commands',
    hasSnapshots: entries.isTrue('admin.snapshot.enabled', true),
    hasRestore: entries.isTrue('admin.restore.enabled', true),
    isOpenToAnyHost: entries.isTrue('admin.allowAnyHost', false),
    pauseMs: entries.integerOrDefault('admin.rateLimiterIntervalInMS', 300_000, 0),
  };
  if (isEnabled && admin.isOpenToAnyHost) {
    entries.warn(
      `${entries.place('admin.allowAnyHost')}: while / is open to world:anyone, every caller may read and replace all data, whatever the ACLs of other nodes say`,
    );
  }
  return isEnabled ? { admin: { ...admin, ...adminTls(entries) } } : {};
}

/** As upstream, the certificates are those for the connections between servers. */
function adminTls(entries: ConfigEntries): Pick<AdminSettings, 'tls'> {
  const isForced = entries.isTrue('admin.forceHttps', false);
  const isUnified = entries.isTrue('admin.portUnification', false);
  const needsCertificate = entries.isTrue('admin.needClientAuth', false);
  if (!isForced && !isUnified) return {};
  const settings = readTlsSettings(entries, 'ssl.quorum.');
  const optional = settings.trustStore === undefined ? 'none' : 'want';
  const clientAuth = needsCertificate ? 'need' : optional;
  return { tls: { settings: { ...settings, clientAuth }, isPlainAllowed: !isForced } };
}

/** Other providers of metrics are judged in unsupported-settings.ts. */
function metricsSettings(entries: ConfigEntries, host: string): Pick<HttpSettings, 'metrics'> {
  const isWanted = entries
    .unread()
    .some(({ key, value }) => key === 'metricsProvider.className' && value.trim() === PROMETHEUS);
  if (!isWanted) return {};
  entries.text('metricsProvider.className');
  return {
    metrics: {
      host: entries.text('metricsProvider.httpHost') ?? host,
      port: port(entries, 'metricsProvider.httpPort', 7000),
      hasProcess: entries.isTrue('metricsProvider.exportJvmInfo', true),
    },
  };
}

function port(entries: ConfigEntries, key: string, preset: number): number {
  const value = entries.integer(key, preset, 0);
  if (value > 65535) entries.fail(key, `${value} is not a TCP port`, 'choose one up to 65535');
  return value;
}
