/**
 * The learner protocol. Packets stand on the TCP stream without any framing around them:
 *
 *   QuorumPacket = int type · long zxid · buffer data · vector<Id> authinfo
 *
 * After a SNAP packet a raw snapshot stream follows, then the ustring "BenWasHere". Upstream:
 * QuorumPacket, Leader (constants), LearnerInfo.
 */
import { longOf } from '../base/long.ts';
import { Id } from './client.ts';
import {
  type BufferMemory,
  buffer,
  type Infer,
  int,
  intAt,
  JUTE_MAX_BUFFER,
  JuteReader,
  JuteWriter,
  long,
  MalformedError,
  nullableVector,
  record,
  tuned,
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
export const QuorumPacket = tuned(
  record('QuorumPacket', { type: int, zxid: long, data: buffer, authinfo: Authinfo }),
  {
    read: (reader) => ({
      type: reader.int(),
      zxid: reader.long(),
      data: reader.buffer(),
      authinfo: Authinfo.read(reader),
    }),
    write: (writer, { type, zxid, data, authinfo }) => {
      writer.int(type);
      writer.long(zxid);
      writer.buffer(data);
      Authinfo.write(writer, authinfo);
    },
  },
);
export type QuorumPacket = Infer<typeof QuorumPacket>;

/** Body of FOLLOWERINFO and OBSERVERINFO. */
export const LearnerInfo = record('LearnerInfo', {
  sid: long,
  protocolVersion: int,
  configVersion: long,
});
export const LEARNER_PROTOCOL_VERSION = 0x10000;
/** The signature behind a snapshot stream. */
export const SNAPSHOT_SIGNATURE = 'BenWasHere';

export function encodePacket(packet: {
  readonly type: number;
  readonly zxid: bigint;
  readonly data?: Uint8Array | null;
  readonly authinfo?: readonly Id[] | null;
}): Uint8Array {
  const writer = new JuteWriter();
  QuorumPacket.write(writer, {
    type: packet.type,
    zxid: packet.zxid,
    data: packet.data ?? null,
    authinfo: packet.authinfo ?? null,
  });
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
  if (buffers === 'view' && intAt(bytes, at) === -1) {
    return { packet: packetWithoutIdentities(bytes, offset, at), next: at + 4 };
  }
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

/** Reads a packet whose authinfo is null, as most are. The caller has checked the length of the data, which ends at `dataEnd`. */
function packetWithoutIdentities(bytes: Uint8Array, start: number, dataEnd: number): QuorumPacket {
  return {
    type: intAt(bytes, start),
    zxid: longOf(intAt(bytes, start + 4), intAt(bytes, start + 8)),
    data: intAt(bytes, start + 12) === -1 ? null : bytes.subarray(start + 16, dataEnd),
    authinfo: null,
  };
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
