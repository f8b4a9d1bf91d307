/**
 * The server's side of TLS 1.3 (RFC 8446) for one simulated connection. OpenSSL cannot do this job: it needs the real event loop, and its
 * random bytes would differ in a replay. This server has one cipher, which all clients offer. It protects nothing.
 */
import {
  createCipheriv,
  createDecipheriv,
  createECDH,
  createHash,
  createHmac,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  X509Certificate,
} from 'node:crypto';
import type { Credentials } from '../../interfaces/host-name.ts';
import { type Parser, StreamParser, type Want } from '../../messages/wire-tap/stream-parser.ts';

export interface TlsEvents {
  /** Bytes for the client. */
  send(bytes: Uint8Array): void;
  /** Plain bytes of the client. */
  receive(bytes: Uint8Array): void;
  /** The client has sent this alert during the handshake. */
  rejected(alert: number): void;
  /** The client needs something that this server lacks. */
  unsupported(what: string): void;
}

const Content = { changeCipherSpec: 20, alert: 21, handshake: 22, data: 23 } as const;
const Message = {
  serverHello: 2,
  extensions: 8,
  certificate: 11,
  verify: 15,
  finished: 20,
} as const;
const Extension = { protocols: 16, versions: 43, keyShare: 51 } as const;
const [TLS_1_2, TLS_1_3] = [0x0303, 0x0304];
const [AES_128_GCM_SHA256, ECDSA_P256_SHA256] = [0x1301, 0x0403];
const CIPHER = 'aes-128-gcm';
const TAG_BYTES = 16;
const RECORD_BYTES = 16_384;
const HTTP = 'http/1.1';
const NOTHING = Buffer.alloc(0);
const ZEROS = Buffer.alloc(32);

/** A TLS connection begins with this byte. */
export const HANDSHAKE_BYTE = Content.handshake;

function number(value: number, sizeBytes: number): Buffer {
  const bytes = Buffer.alloc(sizeBytes);
  bytes.writeUIntBE(value, 0, sizeBytes);
  return bytes;
}

/** The parts behind their length. */
function vector(lengthBytes: number, ...parts: readonly Uint8Array[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([number(body.length, lengthBytes), body]);
}

const extension = (type: number, ...parts: readonly Uint8Array[]): Buffer =>
  Buffer.concat([number(type, 2), vector(2, ...parts)]);

const headerOf = (type: number, sizeBytes: number): Buffer =>
  Buffer.concat([number(type, 1), number(TLS_1_2, 2), number(sizeBytes, 2)]);

const sha256 = (bytes: Uint8Array): Buffer => createHash('sha256').update(bytes).digest();
const hmac = (key: Uint8Array, bytes: Uint8Array): Buffer =>
  createHmac('sha256', key).update(bytes).digest();

/** HKDF-Expand-Label, for at most one block. */
function expand(secret: Buffer, label: string, context: Buffer, sizeBytes = 32): Buffer {
  const name = vector(1, Buffer.from(`tls13 ${label}`));
  const info = Buffer.concat([number(sizeBytes, 2), name, vector(1, context), number(1, 1)]);
  return hmac(secret, info).subarray(0, sizeBytes);
}

const nextSecret = (secret: Buffer, material: Buffer): Buffer =>
  hmac(expand(secret, 'derived', sha256(NOTHING)), material);

/** The protection of one direction. */
class Keys {
  readonly #key: Buffer;
  readonly #iv: Buffer;
  #count = 0n;

  constructor(secret: Buffer) {
    this.#key = expand(secret, 'key', NOTHING, 16);
    this.#iv = expand(secret, 'iv', NOTHING, 12);
  }

  #nextNonce(): Buffer {
    const nonce = Buffer.from(this.#iv);
    nonce.writeBigUInt64BE(nonce.readBigUInt64BE(4) ^ this.#count++, 4);
    return nonce;
  }

  seal(type: number, content: Uint8Array): Buffer {
    const plain = Buffer.concat([content, number(type, 1)]);
    const header = headerOf(Content.data, plain.length + TAG_BYTES);
    const cipher = createCipheriv(CIPHER, this.#key, this.#nextNonce()).setAAD(header);
    return Buffer.concat([header, cipher.update(plain), cipher.final(), cipher.getAuthTag()]);
  }

  open(sealed: Buffer): TlsRecord {
    const decipher = createDecipheriv(CIPHER, this.#key, this.#nextNonce());
    decipher.setAAD(headerOf(Content.data, sealed.length)).setAuthTag(sealed.subarray(-TAG_BYTES));
    const plain = Buffer.concat([
      decipher.update(sealed.subarray(0, -TAG_BYTES)),
      decipher.final(),
    ]);
    const end = plain.findLastIndex((byte) => byte !== 0);
    return { type: plain[end] ?? 0, content: plain.subarray(0, end) };
  }
}

interface TlsRecord {
  readonly type: number;
  readonly content: Buffer;
}

function* readRecord(keys?: Keys): Generator<Want, TlsRecord, Uint8Array> {
  for (;;) {
    const header = Buffer.from(yield { take: 5 });
    const type = header.readUInt8();
    const content = Buffer.from(yield { take: header.readUInt16BE(3) });
    if (type === Content.data && keys !== undefined) return keys.open(content);
    if (type !== Content.changeCipherSpec) return { type, content };
  }
}

/** Reads a list whose entries each have a type and a length of two bytes. */
function entriesOf(list: Buffer): Map<number, Buffer> {
  const entries = new Map<number, Buffer>();
  for (let at = 2; at < list.length; at += 4 + list.readUInt16BE(at + 2))
    entries.set(list.readUInt16BE(at), list.subarray(at + 4, at + 4 + list.readUInt16BE(at + 2)));
  return entries;
}

function parseHello(hello: Buffer): { sessionId: Buffer; extensions: Map<number, Buffer> } {
  const sessionAt = 4 + 2 + 32;
  const ciphersAt = sessionAt + 1 + hello.readUInt8(sessionAt);
  const compressionsAt = ciphersAt + 2 + hello.readUInt16BE(ciphersAt);
  const extensionsAt = compressionsAt + 1 + hello.readUInt8(compressionsAt);
  return {
    sessionId: hello.subarray(sessionAt + 1, ciphersAt),
    extensions: entriesOf(hello.subarray(extensionsAt)),
  };
}

/** The server's key for the exchange is fixed: the prefix of PKCS 8 for X25519, and 32 bytes. */
const EXCHANGE_KEY = Buffer.from(`302e020100300506032b656e04220420${'55'.repeat(32)}`, 'hex');

type Exchange = (clientShare: Buffer) => { share: Buffer; secret: Buffer };

const exchangeByX25519: Exchange = (clientShare) => {
  const privateKey = createPrivateKey({ key: EXCHANGE_KEY, format: 'der', type: 'pkcs8' });
  const key = { kty: 'OKP', crv: 'X25519', x: clientShare.toString('base64url') };
  const secret = diffieHellman({ privateKey, publicKey: createPublicKey({ key, format: 'jwk' }) });
  const { x = '' } = createPublicKey(privateKey).export({ format: 'jwk' });
  return { share: Buffer.from(x, 'base64url'), secret };
};

const exchangeOn =
  (curve: string): Exchange =>
  (clientShare) => {
    const own = createECDH(curve);
    own.setPrivateKey(EXCHANGE_KEY.subarray(-32));
    return { share: own.getPublicKey(), secret: own.computeSecret(clientShare) };
  };

/** By the number of the group. A client usually sends a key only for the group that its host's settings prefer. */
const EXCHANGES = new Map([
  [0x001d, exchangeByX25519],
  [0x0017, exchangeOn('prime256v1')],
  [0x0018, exchangeOn('secp384r1')],
  [0x0019, exchangeOn('secp521r1')],
]);

export class TlsServer {
  readonly #credentials: Credentials;
  readonly #events: TlsEvents;
  readonly #parser: StreamParser;
  readonly #transcript = createHash('sha256');
  #sending: Keys | undefined;

  constructor(credentials: Credentials, events: TlsEvents) {
    this.#credentials = credentials;
    this.#events = events;
    this.#parser = new StreamParser(this.#converse());
  }

  /** Takes bytes of the client. It throws if they are not TLS. */
  push(bytes: Uint8Array): void {
    this.#parser.push(bytes);
  }

  write(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length; at += RECORD_BYTES)
      this.#send(Content.data, bytes.subarray(at, at + RECORD_BYTES));
  }

  /** Sends the alert close_notify. */
  end(): void {
    this.#send(Content.alert, Uint8Array.of(1, 0));
  }

  #send(type: number, content: Uint8Array): void {
    if (this.#sending !== undefined) this.#events.send(this.#sending.seal(type, content));
  }

  #message(type: number, ...parts: readonly Uint8Array[]): Buffer {
    const message = Buffer.concat([number(type, 1), vector(3, ...parts)]);
    this.#transcript.update(message);
    return message;
  }

  #digest(): Buffer {
    return this.#transcript.copy().digest();
  }

  *#converse(): Parser {
    let hello = NOTHING;
    while (hello.length < 4 || hello.length < 4 + hello.readUIntBE(1, 3))
      hello = Buffer.concat([hello, (yield* readRecord()).content]);
    const receiving = this.#respond(hello);
    if (receiving === undefined) return;
    const finished = yield* readRecord(receiving.handshake);
    if (finished.type === Content.alert) return this.#events.rejected(finished.content[1] ?? 0);
    for (;;) {
      const { type, content } = yield* readRecord(receiving.data);
      if (type === Content.alert) return;
      if (type !== Content.data) return this.#events.unsupported('a key update of TLS');
      this.#events.receive(content);
    }
  }

  /** Sends all of the server's handshake, and returns the keys of the client. */
  #respond(clientHello: Buffer): { handshake: Keys; data: Keys } | undefined {
    const { sessionId, extensions } = parseHello(clientHello);
    const shares = entriesOf(extensions.get(Extension.keyShare) ?? NOTHING);
    const [group = 0, clientShare] = [...shares].find(([one]) => EXCHANGES.has(one)) ?? [];
    const exchange = EXCHANGES.get(group);
    const protocols = extensions.get(Extension.protocols);
    if (!clientShare || !exchange || protocols?.includes(HTTP) === false) {
      this.#events.unsupported(
        clientShare ? 'HTTP/2' : 'TLS before version 1.3, or without a key for a usual curve',
      );
      return undefined;
    }
    const { share, secret: shared } = exchange(clientShare);
    this.#transcript.update(clientHello);
    const hello = this.#message(
      Message.serverHello,
      number(TLS_1_2, 2),
      sha256(clientHello),
      vector(1, sessionId),
      number(AES_128_GCM_SHA256, 2),
      number(0, 1),
      vector(
        2,
        extension(Extension.versions, number(TLS_1_3, 2)),
        extension(Extension.keyShare, extension(group, share)),
      ),
    );
    const secret = nextSecret(hmac(ZEROS, ZEROS), shared);
    const ofServer = expand(secret, 's hs traffic', this.#digest());
    const handshake = new Keys(expand(secret, 'c hs traffic', this.#digest()));
    const proof = new Keys(ofServer).seal(Content.handshake, this.#proof(ofServer, protocols));
    this.#events.send(Buffer.concat([headerOf(Content.handshake, hello.length), hello, proof]));
    const master = nextSecret(secret, ZEROS);
    this.#sending = new Keys(expand(master, 's ap traffic', this.#digest()));
    return { handshake, data: new Keys(expand(master, 'c ap traffic', this.#digest())) };
  }

  /** The encrypted messages of the handshake, in their order. */
  #proof(secret: Buffer, protocols: Buffer | undefined): Buffer {
    const chosen = extension(Extension.protocols, vector(2, vector(1, Buffer.from(HTTP))));
    const extensions = this.#message(Message.extensions, vector(2, protocols ? chosen : NOTHING));
    const { raw } = new X509Certificate(this.#credentials.certificate);
    const chain = this.#message(
      Message.certificate,
      vector(1),
      vector(3, vector(3, raw), vector(2)),
    );
    const context = Buffer.from(`${' '.repeat(64)}TLS 1.3, server CertificateVerify\0`);
    const signature = this.#credentials.sign(Buffer.concat([context, this.#digest()]));
    const verify = this.#message(Message.verify, extension(ECDSA_P256_SHA256, signature));
    const code = hmac(expand(secret, 'finished', NOTHING), this.#digest());
    return Buffer.concat([extensions, chain, verify, this.#message(Message.finished, code)]);
  }
}
