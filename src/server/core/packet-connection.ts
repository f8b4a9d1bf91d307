/**
 * One learner connection as a stream of quorum packets. The leader and the learner both use this class.
 * Sending spends credit, and `bytes-drained` gives it back. Without credit packets wait here. If too many
 * wait, the connection is closed: a learner that cannot keep up is better synchronized anew.
 */
import { ByteQueue } from '../../base/byte-queue.ts';
import type { ConnectionId } from '../../base/core.ts';
import { plainArray } from '../../base/slab.ts';
import {
  encodePacket,
  PACKET_HEADERS_SIZE_BYTES,
  type QuorumPacket,
  tryReadPacket,
} from '../../wire/quorum.ts';
import { maxRecordSizeBytes } from './config.ts';
import type { CoreContext } from './context.ts';

/** A packet, or its bytes if several learners get the same ones. */
type Outgoing = Parameters<typeof encodePacket>[0] | Uint8Array;

const CREDIT_BYTES = 1 << 20;
/**
 * Bound of the waiting packets, including those that wait behind a synchronization. Packets are encoded
 * once for all learners, or when they are sent. So all learners share the bytes of a waiting transaction.
 */
const QUEUE_LIMIT_BYTES = 256 << 20;

/** The snapshot or the transactions that bring a learner up to date. */
interface Synchronization {
  readonly chunks: Iterator<Uint8Array>;
  readonly ended: () => void;
}

export class PacketConnection {
  readonly id: ConnectionId;
  readonly #context: CoreContext;
  readonly #maxPacketSizeBytes: number;
  readonly #waiting: Outgoing[] = [];
  #waitingBytes = 0;
  #inFlightBytes = 0;
  /** The last chunk while nothing else is unread, and where its unread bytes begin. */
  #chunk: Uint8Array | undefined;
  #chunkAt = 0;
  /** Unread bytes of several chunks. */
  readonly #queue = new ByteQueue();
  /** While it is under way, packets wait. */
  #synchronization: Synchronization | undefined;

  constructor(context: CoreContext, id: ConnectionId) {
    this.#context = context;
    this.id = id;
    this.#maxPacketSizeBytes = maxRecordSizeBytes(context.config) + PACKET_HEADERS_SIZE_BYTES;
  }

  /** Sends a packet or lets it wait. False if too much is waiting; the caller then closes the connection. */
  send(packet: Outgoing): boolean {
    if (!this.#isBusy() && this.#hasCredit()) {
      this.#transmit(bytesOf(packet));
      return true;
    }
    this.#waiting.push(packet);
    this.#waitingBytes += sizeOf(packet);
    return this.#waitingBytes <= QUEUE_LIMIT_BYTES;
  }

  /**
   * Sends a packet before the waiting ones, but never in the middle of a synchronization. For heartbeats
   * and acknowledgements, which must not be delayed by megabytes of transactions.
   */
  sendFirst(packet: Outgoing): boolean {
    if (this.#synchronization !== undefined) return this.send(packet);
    this.#transmit(bytesOf(packet));
    return true;
  }

  /** Sends the chunks as fast as credit allows. `ended` is called once, even if `abandon` ends it early. */
  synchronize(chunks: Iterator<Uint8Array>, ended: () => void): void {
    this.#synchronization = { chunks, ended };
    this.#pump();
  }

  /** Drops everything that waits, because the connection is closed. */
  abandon(): void {
    const synchronization = this.#synchronization;
    this.#synchronization = undefined;
    this.#waiting.length = 0;
    synchronization?.ended();
  }

  /** Gives credit back. True if other data was waiting for it: then the other end receives, even if slowly. */
  drained(sizeBytes: number): boolean {
    const hasBacklog = this.#isBusy();
    this.#inFlightBytes -= sizeBytes;
    this.#pump();
    return hasBacklog;
  }

  #hasCredit(): boolean {
    return this.#inFlightBytes < CREDIT_BYTES;
  }
  #isBusy(): boolean {
    return this.#synchronization !== undefined || this.#waiting.length > 0;
  }

  #transmit(bytes: Uint8Array): void {
    this.#inFlightBytes += bytes.length;
    this.#context.send(this.id, bytes);
  }

  #pump(): void {
    while (this.#synchronization !== undefined) {
      if (!this.#hasCredit()) return;
      const { chunks, ended } = this.#synchronization;
      const chunk = chunks.next();
      if (chunk.done === true) {
        this.#synchronization = undefined;
        ended();
      } else {
        this.#transmit(chunk.value);
      }
    }
    let index = 0;
    while (index < this.#waiting.length && this.#hasCredit()) {
      const packet = this.#waiting[index++] as Outgoing;
      this.#waitingBytes -= sizeOf(packet);
      this.#transmit(bytesOf(packet));
    }
    this.#waiting.splice(0, index);
  }

  /** The bytes of the chunk must not change anymore. */
  received(chunk: Uint8Array): void {
    if (this.#chunk !== undefined || this.#queue.sizeBytes > 0) {
      this.input.push(chunk);
      return;
    }
    this.#chunk = plainArray(chunk);
    this.#chunkAt = 0;
  }

  /** Everything that is unread. */
  get input(): ByteQueue {
    if (this.#chunk !== undefined) this.#queue.push(this.#chunk.subarray(this.#chunkAt));
    this.#chunk = undefined;
    return this.#queue;
  }

  /**
   * Passes everything that is unread to `use`, which returns how many bytes it has used. A chunk is not copied for this, unlike
   * by `input`.
   */
  consume(use: (bytes: Uint8Array) => number): void {
    if (this.#chunk === undefined) {
      const { bytes, offset } = this.#queue;
      this.#queue.consume(use(bytes.subarray(offset)));
      return;
    }
    this.#chunkAt += use(this.#chunk.subarray(this.#chunkAt));
    if (this.#chunkAt === this.#chunk.length) this.#chunk = undefined;
  }

  /** The next whole packet; throws MalformedError for bytes that cannot become one. */
  next(): QuorumPacket | undefined {
    return this.#nextOfChunk() ?? this.#nextOfQueue();
  }

  /** Most chunks consist of whole packets. Their data is a part of the chunk, not a copy. */
  #nextOfChunk(): QuorumPacket | undefined {
    if (this.#chunk === undefined) return undefined;
    const read = tryReadPacket(this.#chunk, this.#chunkAt, 'view', this.#maxPacketSizeBytes);
    if (read === undefined) return undefined;
    this.#chunkAt = read.next;
    if (this.#chunkAt === this.#chunk.length) this.#chunk = undefined;
    return read.packet;
  }

  #nextOfQueue(): QuorumPacket | undefined {
    const { bytes, offset } = this.input;
    const read = tryReadPacket(bytes, offset, 'slab', this.#maxPacketSizeBytes);
    if (read === undefined) return undefined;
    this.input.consume(read.next - offset);
    return read.packet;
  }
}

const PACKET_OVERHEAD_BYTES = 100;

function sizeOf(packet: Outgoing): number {
  return (
    PACKET_OVERHEAD_BYTES + ((packet instanceof Uint8Array ? packet : packet.data)?.length ?? 0)
  );
}

function bytesOf(packet: Outgoing): Uint8Array {
  return packet instanceof Uint8Array ? packet : encodePacket(packet);
}
