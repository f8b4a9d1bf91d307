/** The settings of zoo.cfg about clients with TLS. Upstream: QuorumPeerConfig, NettyServerCnxnFactory. */
import type { ServerConfig } from '../../core/context/config.ts';
import type { ServerTls } from '../tls/tls-ports.ts';
import type { ConfigEntries } from './config-entries.ts';
import { readTlsSettings } from './tls-settings.ts';

interface ClientTls {
  readonly config: Pick<ServerConfig, 'secureClientHost' | 'secureClientPort' | 'certificates'>;
  readonly clients?: NonNullable<ServerTls['clients']>;
}

const X509_PROVIDER = 'org.apache.zookeeper.server.auth.X509AuthenticationProvider';

export function readClientTls(entries: ConfigEntries): ClientTls {
  const secureClientPort = readPort(entries);
  const isClientPortUnified = entries.isTrue('client.portUnification', false);
  // Certificates are always read again when their files change.
  entries.isTrue('client.certReload', false);
  if (secureClientPort === undefined && !isClientPortUnified) return { config: {} };
  const host = entries.text('secureClientPortAddress')?.replace(/^\[(.*)\]$/, '$1');
  const superUser = entries.text('X509AuthenticationProvider.superUser');
  entries.isTrue('ssl.hostnameVerification', true);
  if (entries.isTrue('ssl.clientHostnameVerification', false)) {
    const why = 'this server does not compare the certificates of clients with their addresses';
    const whatToDo = 'remove the line if the server may run without it';
    entries.fail('ssl.clientHostnameVerification', why, whatToDo);
  }
  for (const { key, value } of entries.unread()) {
    if (/^authProvider\b/.test(key) && value.trim() === X509_PROVIDER) entries.text(key);
  }
  return {
    config: {
      ...(secureClientPort === undefined ? {} : { secureClientPort }),
      ...(host === undefined ? {} : { secureClientHost: host }),
      certificates: superUser === undefined ? {} : { superUser },
    },
    clients: { settings: readTlsSettings(entries, 'ssl.'), isClientPortUnified },
  };
}

function readPort(entries: ConfigEntries): number | undefined {
  const key = 'secureClientPort';
  if (entries.text(key) === undefined) {
    if (entries.text('secureClientPortAddress') === undefined) return undefined;
    const why = 'secureClientPortAddress is set without secureClientPort';
    return entries.fail('secureClientPortAddress', why, 'add secureClientPort=2281');
  }
  const port = entries.integer(key, 0, 0);
  return port > 65535
    ? entries.fail(key, `${port} is not a TCP port`, 'choose one up to 65535')
    : port;
}
