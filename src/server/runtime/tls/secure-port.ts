/**
 * The TLS side of one listening port. It takes each accepted connection, does the handshake, and hands over the
 * decrypted one. If the port also serves clients without TLS, the first byte of a connection decides.
 */
import type { Socket } from 'node:net';
import type { PeerCertificate, SecureContextOptions, Server, TLSSocket } from 'node:tls';
import { nodeTls } from '../late-modules.ts';
import { reasonOf } from './identity.ts';
import type { TlsSettings } from './settings.ts';
import { subjectOf } from './subject.ts';

export interface SecurePortOptions {
  readonly clientAuth: TlsSettings['clientAuth'];
  readonly isPlainAllowed: boolean;
  /** Returns why a trusted certificate is refused. `address` is that of the other side. */
  readonly check?: (certificate: PeerCertificate, address: string) => string | undefined;
  /** The socket may be paused, until its reader resumes it. `subject` is the name in the certificate of the other side. */
  readonly accepted: (socket: Socket, subject?: string) => void;
  readonly refused: (remote: string, why: string) => void;
}

const HANDSHAKE_TIMEOUT_MS = 10_000;
/** Each connection with TLS begins with this byte, and none of ZooKeeper's without does. */
const HANDSHAKE_RECORD = 0x16;

export class SecurePort {
  readonly #options: SecurePortOptions;
  readonly #server: Server;
  readonly #open = new Set<Socket>();
  /**
   * By the address of the other side: why the connection has no TLS yet. Node.js reports each reason but one: if it
   * does not trust a certificate that it requires, it only closes the connection.
   */
  readonly #handshakes = new Map<string, string>();

  constructor(identity: SecureContextOptions, options: SecurePortOptions) {
    this.#options = options;
    const { clientAuth } = options;
    this.#server = nodeTls().createServer({
      ...identity,
      requestCert: clientAuth !== 'none',
      rejectUnauthorized: clientAuth === 'need',
      handshakeTimeout: HANDSHAKE_TIMEOUT_MS,
    });
    this.#server.on('secureConnection', (socket) => this.#secured(socket));
    this.#server.on('tlsClientError', (error, socket) => {
      const remote = remoteOf(socket);
      if (this.#handshakes.has(remote)) this.#handshakes.set(remote, reasonOf(error));
      socket.destroy();
    });
  }

  /** For connections from now on. */
  use(identity: SecureContextOptions): void {
    this.#server.setSecureContext(identity);
  }

  accept(socket: Socket): void {
    this.#open.add(socket);
    socket.once('close', () => this.#open.delete(socket));
    if (this.#options.isPlainAllowed) this.#distinguish(socket);
    else this.#shakeHands(socket);
  }

  /** Ends all connections at once, also those whose handshake is under way. */
  close(): void {
    for (const socket of this.#open) socket.destroy();
  }

  #distinguish(socket: Socket): void {
    const timer = setTimeout(() => socket.destroy(), HANDSHAKE_TIMEOUT_MS);
    const failed = (): void => void socket.destroy();
    socket.once('error', failed);
    socket.once('close', () => clearTimeout(timer));
    socket.once('end', failed);
    socket.once('data', (chunk: Buffer) => {
      clearTimeout(timer);
      socket.pause();
      socket.off('error', failed);
      socket.off('end', failed);
      socket.unshift(chunk);
      if (chunk[0] === HANDSHAKE_RECORD) this.#shakeHands(socket);
      else this.#options.accepted(socket);
    });
  }

  #shakeHands(socket: Socket): void {
    const remote = remoteOf(socket);
    this.#handshakes.set(remote, 'its certificate is not trusted');
    socket.once('close', () => {
      const why = this.#handshakes.get(remote);
      if (why !== undefined) this.#options.refused(remote, why);
      this.#handshakes.delete(remote);
    });
    // A client that leaves during the handshake ends the connection.
    socket.allowHalfOpen = false;
    this.#server.emit('connection', socket);
  }

  #secured(socket: TLSSocket): void {
    const certificate = socket.getPeerX509Certificate();
    if (certificate !== undefined && !socket.authorized) {
      socket.destroy();
      return;
    }
    const why =
      certificate &&
      this.#options.check?.(socket.getPeerCertificate(), plainAddress(socket.remoteAddress));
    if (why !== undefined) {
      this.#handshakes.set(remoteOf(socket), why);
      socket.destroy();
      return;
    }
    let subject: string | undefined;
    try {
      subject = certificate && subjectOf(certificate.raw);
    } catch (error) {
      this.#handshakes.set(remoteOf(socket), `its certificate cannot be read: ${reasonOf(error)}`);
      socket.destroy();
      return;
    }
    this.#handshakes.delete(remoteOf(socket));
    socket.allowHalfOpen = true;
    this.#options.accepted(socket, subject);
  }
}

/** An IPv4 address in its usual form, even on a port for both kinds. */
function plainAddress(address = ''): string {
  return address.replace(/^::ffff:/, '');
}

function remoteOf({ remoteAddress, remotePort }: Socket): string {
  return `${remoteAddress}:${remotePort}`;
}
