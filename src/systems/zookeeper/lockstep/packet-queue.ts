/** Cuts one direction of a learner's connection into packets, and names each as the model does. */
import { concatBytes } from '@noble/hashes/utils.js';
import { OpCode } from '../../../wire/client.ts';
import { decode, int } from '../../../wire/jute.ts';
import {
  PacketType,
  packetName,
  type QuorumPacket,
  SNAPSHOT_SIGNATURE,
  tryReadPacket,
} from '../../../wire/quorum.ts';
import { decodeTxn } from '../../../wire/txn.ts';
import { counterOf, epochOf, zxidFrom } from '../../../wire/zxid.ts';

/** Each transaction of the model creates a session. Its timeout is this plus the value, so the wire alone shows the value. */
export const FIRST_TIMEOUT_MS = 10_000_000;

export interface Parcel {
  readonly bytes: Uint8Array;
  /** Undefined for the packet SNAP. The model has one message for it and the snapshot, which is the next parcel. */
  readonly text: string | undefined;
}

const SIGNATURE = new TextEncoder().encode(SNAPSHOT_SIGNATURE);

export class PacketQueue {
  readonly parcels: Parcel[] = [];
  #rest: Uint8Array = new Uint8Array(0);
  /** The text of the snapshot that is arriving. */
  #snapshot: string | undefined;

  /** Throws MalformedError if the bytes are not packets. Pings are dropped, because no timeout needs them. */
  push(chunk: Uint8Array): void {
    this.#rest = concatBytes(this.#rest, chunk);
    while (this.#snapshot === undefined ? this.#cutPacket() : this.#cutSnapshot());
  }

  #cutPacket(): boolean {
    const read = tryReadPacket(this.#rest, 0);
    if (read === undefined) return false;
    const { packet, next } = read;
    const [bytes, text] = [this.#cut(next), textOf(packet)];
    const isSnap = packet.type === PacketType.snap;
    if (isSnap) this.#snapshot = text;
    if (packet.type !== PacketType.ping)
      this.parcels.push({ bytes, text: isSnap ? undefined : text });
    return true;
  }

  #cutSnapshot(): boolean {
    const rest = this.#rest;
    const end = rest.findIndex((_, at) =>
      SIGNATURE.every((byte, more) => rest[at + more] === byte),
    );
    if (end < 0) return false;
    this.parcels.push({ bytes: this.#cut(end + SIGNATURE.length), text: this.#snapshot });
    this.#snapshot = undefined;
    return true;
  }

  #cut(sizeBytes: number): Uint8Array {
    const first = this.#rest.subarray(0, sizeBytes);
    this.#rest = this.#rest.subarray(sizeBytes);
    return first;
  }
}

export function zxidText(zxid: bigint): string {
  return `${epochOf(zxidFrom(zxid))}.${counterOf(zxidFrom(zxid))}`;
}

function textOf({ type, zxid, data }: QuorumPacket): string {
  const name = packetName(type);
  const body = data ?? new Uint8Array(0);
  switch (type) {
    case PacketType.followerInfo:
    case PacketType.leaderInfo:
    case PacketType.newLeader:
      return `${name} ${epochOf(zxidFrom(zxid))}`;
    case PacketType.ackEpoch: {
      const epoch = decode(int, body);
      return `${name} ${epoch === -1 ? 'known' : epoch} ${zxidText(zxid)}`;
    }
    case PacketType.upToDate:
      return name;
    case PacketType.proposal: {
      const { txn } = decodeTxn(body);
      const value = txn.type === OpCode.createSession ? txn.body.timeoutMs - FIRST_TIMEOUT_MS : '?';
      return `${name} ${zxidText(zxid)} = ${value}`;
    }
    default:
      return `${name} ${zxidText(zxid)}`;
  }
}
