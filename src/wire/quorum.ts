/**
 * The learner protocol. Packets stand on the TCP stream without any framing around them:
 *
 *   QuorumPacket = int type · long zxid · buffer data · vector<Id> authinfo
 *
 * After a SNAP packet a raw snapshot stream follows, then the ustring "BenWasHere". Upstream:
 * QuorumPacket, Leader (constants), LearnerInfo.
 */
import { longOf, setLong } from '../base/long.ts';
import { Id } from './client.ts';
import {
  type BufferMemory,
  buffer,
  type Infer,
  int,
  intAt,
  intsOf,
  JUTE_MAX_BUFFER,
  JuteReader,
  JuteWriter,
  long,
  MalformedError,
  nullableVector,
  record,
} from './jute.ts';

export const PacketType = {
  request: 1,
  proposal: 2,
  ack: 3,
  commit: 4,
  ping: 5,
  revalidate: 6,
  sync: 7,
  inform: 8,
  commitAndActivate: 9,
  newLeader: 10,
  followerInfo: 11,
  upToDate: 12,
  diff: 13,
  trunc: 14,
  snap: 15,
  observerInfo: 16,
  leaderInfo: 17,
  ackEpoch: 18,
  informAndActivate: 19,
} as const;
export type PacketName = keyof typeof PacketType;

const packetNames = new Map<number, string>(
  Object.entries(PacketType).map(([name, type]) => [type, name.toUpperCase()] as const),
);
/** `FOLLOWERINFO`, `ACK`, … as the field writes them. */
export function packetName(type: number): string {
  return packetNames.get(type) ?? `PACKET${type}`;
}

const Authinfo = nullableVector(Id);
export const QuorumPacket = record('QuorumPacket', {
  type: int,
  zxid: long,
  data: buffer,
  authinfo: Authinfo,
});
export type QuorumPacket = Infer<typeof QuorumPacket>;
/** Type, zxid and the length of the data. */
const PACKET_HEAD_BYTES = 16;

/** Body of FOLLOWERINFO and OBSERVERINFO. */
export const LearnerInfo = record('LearnerInfo', {
  sid: long,
  protocolVersion: int,
  configVersion: long,
});
export const LEARNER_PROTOCOL_VERSION = 0x10000;
/** The signature behind a snapshot stream. */
export const SNAPSHOT_SIGNATURE = 'BenWasHere';

/** A packet whose empty fields may be left out. */
export type SentPacket = Pick<QuorumPacket, 'type' | 'zxid'> & Partial<QuorumPacket>;

export function writePacket(writer: JuteWriter, packet: SentPacket): void {
  const { type, zxid, data = null, authinfo = null } = packet;
  const at = writer.claim(PACKET_HEAD_BYTES);
  const { view } = writer;
  view.setInt32(at, type);
  setLong(view, at + 4, zxid);
  if (data === null) view.setInt32(at + 12, -1);
  else {
    view.setInt32(at + 12, data.length);
    writer.raw(data);
  }
  if (authinfo === null) writer.int(-1);
  else Authinfo.write(writer, authinfo);
}

export function encodePacket(packet: SentPacket): Uint8Array {
  const writer = new JuteWriter();
  writePacket(writer, packet);
  return writer.finish();
}

/** The most that servers add to a record, identities of the client included. */
export const PACKET_HEADERS_SIZE_BYTES = 4096;
/** Bound of one packet unless `jute.maxbuffer` is set. A request that was accepted from a client must fit, with the headers. */
export const MAX_PACKET_SIZE_BYTES = 2 * JUTE_MAX_BUFFER + PACKET_HEADERS_SIZE_BYTES;

/**
 * Reads one packet at `offset`, or undefined while the bytes for it have not all arrived. Throws
 * MalformedError where more bytes cannot help.
 */
export function tryReadPacket(
  bytes: Uint8Array,
  offset: number,
  buffers: BufferMemory = 'slab',
  maxSizeBytes = MAX_PACKET_SIZE_BYTES,
): { readonly packet: QuorumPacket; readonly next: number } | undefined {
  let at = offset + 12;
  if (at + 4 > bytes.length) return undefined;
  at += 4 + lengthAt(bytes, at, maxSizeBytes);
  if (at + 4 > bytes.length) return undefined;
  const count = lengthAt(bytes, at, maxSizeBytes);
  at += 4;
  for (let index = 0; index < 2 * count; index++) {
    if (at + 4 > bytes.length) return undefined;
    at += 4 + lengthAt(bytes, at, maxSizeBytes);
    if (at - offset > maxSizeBytes) {
      throw new MalformedError('authinfo is too long', { record: 'QuorumPacket', offset: at });
    }
  }
  if (at > bytes.length) return undefined;
  const reader = new JuteReader(bytes, offset, maxSizeBytes, buffers);
  return { packet: QuorumPacket.read(reader), next: reader.offset };
}

function lengthAt(bytes: Uint8Array, at: number, maxSizeBytes: number): number {
  const value = intAt(bytes, at);
  if (value < -1 || value > maxSizeBytes) {
    throw new MalformedError(`length ${value} is out of bounds`, {
      record: 'QuorumPacket',
      offset: at,
    });
  }
  return Math.max(value, 0);
}

/** Identities that are longer than this are not remembered. */
const KNOWN_IDENTITIES_MAX_BYTES = 256;
const noBytes = new Uint8Array(0);

/**
 * Reads the whole packets of one chunk after the other, as `tryReadPacket` does with `view`. It is several times as fast for a
 * packet that has no identities, or those of the packet before.
 */
export class PacketReader {
  readonly #maxSizeBytes: number;
  #bytes: Uint8Array = noBytes;
  #memory: ArrayBufferLike = noBytes.buffer;
  #view: DataView = new DataView(noBytes.buffer);
  /** Where the chunk begins in `#memory`, and its length. Numbers are faster to read than the fields of an array. */
  #start = 0;
  #length = 0;
  /** The first unread byte. */
  #at = 0;
  /** The last identities, their size and their bytes (see `intsOf`). */
  #known: {
    readonly authinfo: QuorumPacket['authinfo'];
    readonly sizeBytes: number;
    readonly ints: readonly number[];
  } = { authinfo: [], sizeBytes: 4, ints: [0] };

  constructor(maxSizeBytes = MAX_PACKET_SIZE_BYTES) {
    this.#maxSizeBytes = maxSizeBytes;
  }

  get isEmpty(): boolean {
    return this.#at === this.#length;
  }
  get unread(): Uint8Array {
    return this.#bytes.subarray(this.#at);
  }

  /** Replaces what is unread. The bytes of the chunk must not change anymore. */
  begin(chunk: Uint8Array): void {
    this.#bytes = chunk;
    this.#memory = chunk.buffer;
    this.#start = chunk.byteOffset;
    this.#length = chunk.length;
    this.#view = new DataView(this.#memory, this.#start, this.#length);
    this.#at = 0;
  }

  skip(sizeBytes: number): void {
    this.#at += sizeBytes;
  }

  /** Undefined if no whole packet is left. Throws MalformedError where more bytes cannot help. */
  next(): QuorumPacket | undefined {
    const view = this.#view;
    const at = this.#at;
    const dataAt = at + PACKET_HEAD_BYTES;
    if (dataAt > this.#length) return undefined;
    const dataLength = view.getInt32(at + 12);
    if (dataLength < -1 || dataLength > this.#maxSizeBytes) return this.#nextOfAnyKind();
    const dataEnd = dataAt + Math.max(dataLength, 0);
    if (dataEnd + 4 > this.#length) return undefined;
    const hasIdentities = view.getInt32(dataEnd) !== -1;
    const end = dataEnd + (hasIdentities ? this.#known.sizeBytes : 4);
    if (hasIdentities && (end - at > this.#maxSizeBytes || !this.#hasKnownAt(dataEnd))) {
      return this.#nextOfAnyKind();
    }
    this.#at = end;
    return {
      type: view.getInt32(at),
      zxid: longOf(view.getInt32(at + 4), view.getInt32(at + 8)),
      data:
        dataLength === -1 ? null : new Uint8Array(this.#memory, this.#start + dataAt, dataLength),
      authinfo: hasIdentities ? this.#known.authinfo : null,
    };
  }

  #hasKnownAt(at: number): boolean {
    const { ints, sizeBytes } = this.#known;
    if (at + sizeBytes > this.#length) return false;
    for (let index = 0; index < ints.length; index++) {
      const int = this.#view.getInt32(at + Math.min(4 * index, sizeBytes - 4));
      if (int !== ints[index]) return false;
    }
    return true;
  }

  #nextOfAnyKind(): QuorumPacket | undefined {
    const read = tryReadPacket(this.#bytes, this.#at, 'view', this.#maxSizeBytes);
    if (read === undefined) return undefined;
    const { packet, next } = read;
    const dataEnd = this.#at + PACKET_HEAD_BYTES + (packet.data?.length ?? 0);
    const sizeBytes = next - dataEnd;
    if (sizeBytes <= KNOWN_IDENTITIES_MAX_BYTES) {
      const ints = intsOf(this.#bytes.subarray(dataEnd, next));
      this.#known = { authinfo: packet.authinfo, sizeBytes, ints };
    }
    this.#at = next;
    return packet;
  }
}

/** Body of the answer to a PING: the sessions whose clients have sent something since the last one. */
export function encodeTouches(touches: Iterable<readonly [bigint, number]>): Uint8Array {
  const writer = new JuteWriter();
  for (const [sessionId, timeoutMs] of touches) {
    writer.long(sessionId);
    writer.int(timeoutMs);
  }
  return writer.finish();
}
export function decodeTouches(bytes: Uint8Array): Array<readonly [bigint, number]> {
  const reader = new JuteReader(bytes);
  const touches: Array<readonly [bigint, number]> = [];
  while (reader.remaining >= 12) touches.push([reader.long(), reader.int()] as const);
  return touches;
}

/** REVALIDATE: the question carries the timeout, the answer one byte. */
export const RevalidateRequest = record('Revalidate', { sessionId: long, timeoutMs: int });

/** REQUEST body: `long sessionId · int cxid · int opType · raw request record`. */
export interface ForwardedRequest {
  readonly sessionId: bigint;
  readonly cxid: number;
  readonly type: number;
  readonly body: Uint8Array;
}
export function encodeForwarded(request: ForwardedRequest): Uint8Array {
  const writer = new JuteWriter();
  writer.long(request.sessionId);
  writer.int(request.cxid);
  writer.int(request.type);
  writer.raw(request.body);
  return writer.finish();
}
export function decodeForwarded(bytes: Uint8Array): ForwardedRequest {
  const reader = new JuteReader(bytes);
  const sessionId = reader.long();
  const cxid = reader.int();
  const type = reader.int();
  return { sessionId, cxid, type, body: bytes.subarray(reader.offset) };
}
