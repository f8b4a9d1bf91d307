/** Options of commands that talk to servers by TLS. */
import { readFileSync } from 'node:fs';
import { type ConnectionOptions, createSecureContext } from 'node:tls';
import { messageOf } from '../../../base/thrown.ts';
import { UsageError } from '../../../jobs/summary/errors.ts';

export const tlsOptions = [
  ['--tls', 'connect with TLS, using the default CA certificates of Node.js'],
  ['--tls-ca <file>', 'connect with TLS, using the CA certificates in this PEM file'],
  ['--tls-cert <file>', 'PEM file with a client certificate, for servers that require one'],
  ['--tls-key <file>', "PEM file with the client's private key; default: the --tls-cert file"],
] as const;

export interface TlsOptions {
  readonly tls?: boolean;
  readonly tlsCa?: string;
  readonly tlsCert?: string;
  readonly tlsKey?: string;
}

/** Undefined without any of the options. */
export function readTls({
  tls,
  tlsCa,
  tlsCert,
  tlsKey,
}: TlsOptions): ConnectionOptions | undefined {
  if (tls === undefined && tlsCa === undefined && tlsCert === undefined && tlsKey === undefined) {
    return undefined;
  }
  if (tlsKey !== undefined && tlsCert === undefined) {
    throw new UsageError({
      code: 'half-a-certificate',
      what: '--tls-key needs --tls-cert.',
      next: 'Give the file with the certificate too.',
    });
  }
  try {
    const options = {
      ...(tlsCa === undefined ? {} : { ca: readFileSync(tlsCa) }),
      ...(tlsCert === undefined
        ? {}
        : { cert: readFileSync(tlsCert), key: readFileSync(tlsKey ?? tlsCert) }),
    };
    createSecureContext(options);
    return options;
  } catch (error) {
    const { reason } = error as { readonly reason?: string };
    throw new UsageError({
      code: 'bad-tls-file',
      what: 'A file for TLS cannot be used.',
      why: `${reason ?? messageOf(error)}.`,
      next: 'Give PEM files. `openssl pkcs12 -in STORE -nodes` converts others, and removes the password of a key.',
    });
  }
}
