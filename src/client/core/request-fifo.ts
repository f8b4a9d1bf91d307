/**
 * The requests of one session in the order in which programs made them: those that wait for a connection, and
 * those that were sent and wait for their answers. Servers answer in the same order.
 */
import { Queue } from '../../base/queue.ts';
import { Xid } from '../../wire/client.ts';
import { JUTE_MAX_BUFFER } from '../../wire/jute.ts';
import type { Chroot } from './chroot.ts';
import { TooLargeError, type ZkError, type ZkRequest } from './program.ts';
import { encodeZkRequest, localError, pathOf } from './request-codec.ts';

export interface QueuedRequest {
  readonly token: number;
  readonly request: ZkRequest;
  /** The frame; its xid is set when it is sent. */
  readonly bytes: Uint8Array;
}
/** A request that was sent. `queued` is undefined for the session's own requests, such as setWatches. */
export interface SentRequest {
  readonly xid: number;
  readonly sentMs: number;
  readonly queued: QueuedRequest | undefined;
}
export interface LostRequest extends QueuedRequest {
  readonly error: ZkError;
}

/** Further requests stay queued, where a lost connection leaves their outcome certain. */
const MAX_IN_FLIGHT = 10_000;
const LENGTH_BYTES = 4;
const LAST_XID = 0x7fffffff;
/**
 * Smaller requests are never suspected of being too large, because no server has a jute.maxbuffer below
 * this size.
 */
const SUSPECT_BYTES = 64 * 1024;
/**
 * How many connections in a row must end after the same large request before the client takes the request
 * for the cause.
 */
const SUSPECT_TIMES = 3;

export class RequestFifo {
  readonly #chroot: Chroot;
  readonly #maxSizeBytes: number;
  readonly #queued = new Map<number, QueuedRequest>();
  /** The tokens of the queued requests, and of those that were withdrawn. */
  readonly #order = new Queue<number>();
  #inFlight: SentRequest[] = [];
  #xid = 0;
  /**
   * The size of the largest request after which a server closed the connection, and how many times in a row
   * this happened.
   */
  #suspect = { sizeBytes: 0, times: 0 };

  /** Apache's servers accept `JUTE_MAX_BUFFER` bytes unless their jute.maxbuffer says otherwise. */
  constructor(chroot: Chroot, maxSizeBytes = JUTE_MAX_BUFFER) {
    this.#chroot = chroot;
    this.#maxSizeBytes = maxSizeBytes;
  }

  /** Queues a request, or returns why it cannot be sent. */
  add(token: number, request: ZkRequest): ZkError | undefined {
    const path = pathOf(request);
    const bytes = encodeZkRequest(0, this.#chroot.request(request));
    const sizeBytes = sizeOf(bytes);
    if (sizeBytes > this.#maxSizeBytes) {
      const message = `the request has ${sizeBytes} bytes, and the limit is ${this.#maxSizeBytes} (maxRequestBytes)`;
      return new TooLargeError(message, { path, sizeBytes, limitBytes: this.#maxSizeBytes });
    }
    this.#queued.set(token, { token, request, bytes });
    this.#order.push(token);
    return undefined;
  }

  /** Removes a request that was not sent yet. */
  withdraw(token: number): void {
    this.#queued.delete(token);
  }

  /** Takes the next request to send; undefined if none waits. Identities get no xid of their own. */
  takeNext(now: number): (SentRequest & { readonly queued: QueuedRequest }) | undefined {
    if (this.#inFlight.length >= MAX_IN_FLIGHT) return undefined;
    let queued: QueuedRequest | undefined;
    while (queued === undefined && this.#order.length > 0)
      queued = this.#queued.get(this.#order.shift() as number);
    if (queued === undefined) return undefined;
    this.#queued.delete(queued.token);
    if (queued.request.op === 'addAuth') return { queued, xid: Xid.auth, sentMs: now };
    this.#xid = this.#xid === LAST_XID ? 1 : this.#xid + 1;
    setInt(queued.bytes, LENGTH_BYTES, this.#xid);
    const sent = { queued, xid: this.#xid, sentMs: now };
    this.#inFlight.push(sent);
    return sent;
  }

  /** Notes a request that the session sent for itself. */
  sent(xid: number, now: number): void {
    this.#inFlight.push({ queued: undefined, xid, sentMs: now });
  }

  /** The request that the next answer belongs to. */
  get awaited(): SentRequest | undefined {
    return this.#inFlight[0];
  }

  answered(): void {
    const sent = this.#inFlight.shift();
    if (sent?.queued === undefined || this.#suspect.times === 0) return;
    if (sizeOf(sent.queued.bytes) >= this.#suspect.sizeBytes)
      this.#suspect = { sizeBytes: 0, times: 0 };
  }

  /** Takes what was in flight when its connection ended. `isRefused`: the server closed it. */
  takeLost(isRefused: boolean): readonly LostRequest[] {
    const lost = this.#inFlight.flatMap(({ queued }) => (queued === undefined ? [] : [queued]));
    this.#inFlight = [];
    const largestBytes = Math.max(0, ...lost.map(({ bytes }) => sizeOf(bytes)));
    if (isRefused && largestBytes >= SUSPECT_BYTES) {
      const isSame = largestBytes === this.#suspect.sizeBytes;
      this.#suspect = { sizeBytes: largestBytes, times: isSame ? this.#suspect.times + 1 : 1 };
    }
    return lost.map((queued) => ({ error: this.#lossOf(queued), ...queued }));
  }

  #lossOf({ request, bytes }: QueuedRequest): ZkError {
    const path = pathOf(request);
    const sizeBytes = sizeOf(bytes);
    if (sizeBytes < SUSPECT_BYTES) {
      return localError('ConnectionLoss', 'the connection was lost', path);
    }
    const { sizeBytes: suspectBytes, times } = this.#suspect;
    if (sizeBytes === suspectBytes && times >= SUSPECT_TIMES) {
      const message = `${times} connections in a row were closed behind this request of ${sizeBytes} bytes: it exceeds the server's jute.maxbuffer`;
      return new TooLargeError(message, { path, sizeBytes });
    }
    const hint = "a server closes it where the request exceeds the server's jute.maxbuffer";
    const message = `the connection was lost behind a request of ${sizeBytes} bytes (${hint})`;
    return localError('ConnectionLoss', message, path);
  }

  /** Takes what was never sent, at the end of the session. */
  takeQueued(): readonly QueuedRequest[] {
    const queued = [...this.#queued.values()];
    this.#queued.clear();
    return queued;
  }
}

function setInt(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value >>> 24;
  bytes[at + 1] = value >>> 16;
  bytes[at + 2] = value >>> 8;
  bytes[at + 3] = value;
}

/** As the frame's own length counts. */
function sizeOf(bytes: Uint8Array): number {
  return bytes.length - LENGTH_BYTES;
}
