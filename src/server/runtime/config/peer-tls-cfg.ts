/** The settings of zoo.cfg about TLS between servers. Upstream: QuorumPeerConfig, QuorumX509Util, UnifiedServerSocket. */
import type { ServerConfig } from '../../core/context/config.ts';
import type { ServerTls } from '../tls/tls-ports.ts';
import type { ConfigEntries } from './config-entries.ts';
import { readTlsSettings } from './tls-settings.ts';

export function readPeerTls(
  entries: ConfigEntries,
  { servers }: ServerConfig,
): Pick<ServerTls, 'peers'> {
  const isDialed = entries.isTrue('sslQuorum', false);
  const isPlainAccepted = entries.isTrue('portUnification', false);
  // Certificates are always read again when their files change.
  entries.isTrue('sslQuorumReloadCertFiles', false);
  if (servers.length === 0 || !(isDialed || isPlainAccepted)) return {};
  const verifiesHosts = entries.isTrue('ssl.quorum.hostnameVerification', true);
  const verifiesCallers = entries.isTrue('ssl.quorum.clientHostnameVerification', verifiesHosts);
  return {
    peers: {
      settings: readTlsSettings(entries, 'ssl.quorum.'),
      isDialed,
      isPlainAccepted,
      verifiesHosts,
      ...(verifiesHosts && verifiesCallers ? { callers: servers.map(({ host }) => host) } : {}),
    },
  };
}
