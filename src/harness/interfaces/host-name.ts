/** A name of the outside world that leads the nodes to one of their services instead. */
import type { HostAndPort } from './node-address.ts';

/** The certificates and the key are PEM. The key is one of ECDSA with P-256. */
export interface Credentials {
  /** The nodes trust it. */
  readonly authority: string;
  readonly certificate: string;
  readonly key: string;
  /** Signs with the key. The same bytes always get the same signature. */
  sign(bytes: Uint8Array): Uint8Array;
}

export interface HostName {
  readonly host: string;
  /** TLS ends at the node's side of its link, so faults and reports see the plain messages. */
  readonly ports: readonly { readonly port: number; readonly isSecure: boolean }[];
  readonly credentials: Credentials;
}

/** One port of a name, for one real node. */
export interface NameRoute {
  readonly name: string;
  /** In the network of the node. */
  readonly at: HostAndPort;
  /** The harness listens here. */
  readonly target: HostAndPort;
}

export const hostsLinesOf = (routes: readonly NameRoute[]): string =>
  [...new Set(routes.map(({ name, at }) => `${at.host} ${name}\n`))].join('');

/** Why a run ends if a node rejects the certificate of this name. */
export const describeDistrust = (host: string): string =>
  `a node rejected Umpire's certificate for ${host}. Let its client trust the file in the variable SSL_CERT_FILE, or give it the \`url\` of the service`;
