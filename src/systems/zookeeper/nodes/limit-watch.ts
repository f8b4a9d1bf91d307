/**
 * Plans lower limits, so that little data reaches the code at them. A server that passes a low limit comes to no harm, while it would at
 * the real one. So this code measures the effects of each step against the limits, and adds a line to the log for the checker `kept-limits`.
 */
import type { ConnectionId } from '../../../base/core.ts';
import type { FileRequest } from '../../../base/file.ts';
import type { ServerConfig } from '../../../server/core/context/config.ts';
import {
  Listener,
  type ServerEffect,
  type ServerEvent,
} from '../../../server/core/context/seam.ts';
import { type Thresholds, thresholdsOf } from '../../../server/core/context/thresholds.ts';
import { intAt } from '../../../wire/jute.ts';
import type { ProtocolEvent } from '../../../wire/protocol-event.ts';
import { PacketType } from '../../../wire/quorum.ts';
import { LOG_HEADER_SIZE_BYTES, LOG_SEAL_SIZE_BYTES } from '../../../wire/storage.ts';
import { COUNTER_MAX, counterOf, zxidFrom } from '../../../wire/zxid.ts';

export const LIMIT_EXCEEDED = 'a limit is exceeded';

/** These packets overtake the others, and need no credit. */
const OVERTAKING: readonly number[] = [PacketType.ping, PacketType.ack];

/** Each transaction has a header of this size. */
const TXN_MIN_BYTES = 32;

type Limits = Thresholds &
  Required<
    Pick<ServerConfig, 'snapCount' | 'snapSizeLimitBytes' | 'logSizeLimitBytes' | 'txnsPerEpoch'>
  >;

interface Flow {
  readonly kind: 'client' | 'election' | 'quorum';
  inFlightBytes: number;
  sendCount: number;
  isPaused: boolean;
}

export class LimitWatch {
  readonly #config: ServerConfig;
  readonly #limits: Limits;
  readonly #flows = new Map<ConnectionId, Flow>();
  /** By the path of a snapshot that is being written. */
  readonly #unflushedBytes = new Map<string, number>();
  readonly #exceeded = new Set<keyof Limits>();
  /** A snapshot that is written, or sent to a learner, delays the next one. */
  readonly #openSnapshots = new Set<'written' | 'sent'>();
  /** The transactions after this zxid that were applied. The server has counted at least these for its next snapshot. */
  #counted = { after: 0n, count: 0 };
  /** The log that the server has begun last. Its next entry goes to `position`, and `countedBytes` of it count against its limit. */
  #log = { path: '', position: 0, countedBytes: 0 };
  #effects: ServerEffect[] = [];

  constructor(config: ServerConfig) {
    this.#config = config;
    this.#limits = { txnsPerEpoch: COUNTER_MAX, ...config, ...thresholdsOf(config) };
  }

  /** Takes an event with the effects of its step. */
  stepped(event: ServerEvent, effects: ServerEffect[]): void {
    this.#effects = effects;
    if (event.type === 'connection-accepted') {
      const { listener } = event;
      this.#open(
        event.connection,
        listener === Listener.quorum || listener === Listener.election ? listener : 'client',
      );
    } else if (event.type === 'connection-closed') this.#flows.delete(event.connection);
    else if (event.type === 'bytes-drained') {
      const flow = this.#flows.get(event.connection);
      if (flow !== undefined) flow.inFlightBytes -= event.sizeBytes;
    }
    let expiredCount = 0;
    let isOverCredit = false;
    for (const effect of effects) {
      if (effect.type === 'file') this.#request(effect.request);
      else if (effect.type === 'trace' && effect.event.act === 'SessionExpired') expiredCount++;
      else if (effect.type === 'trace') this.#traced(effect.event);
      else if ('connection' in effect) isOverCredit = this.#use(effect) || isOverCredit;
    }
    // Ends of sessions that waited behind a change of the members are reported together, in a step of another kind.
    const isExpiry = event.type === 'timer-fired' && event.timer === 'session/expiry';
    if (isExpiry) this.#measure('expiryBatch', expiredCount, 'sessions expired in one step');
    if (!isOverCredit) return;
    for (const { kind, inFlightBytes, isPaused } of this.#flows.values())
      if (kind === 'client' && !isPaused)
        this.#measure(
          'clientCreditBytes',
          inFlightBytes,
          'bytes were in flight to a client that it went on reading',
        );
  }

  #traced({ act, args, post }: ProtocolEvent): void {
    if (act === 'SnapshotStarted') this.#openSnapshots.clear();
    if (act === 'SnapshotStarted') this.#openSnapshots.add('written');
    else if (act === 'SyncChosen' && args.mode === 'SNAP') this.#openSnapshots.add('sent');
    else if (act === 'SnapshotTaken' || act === 'SnapshotInstalled' || act === 'Recovered') {
      this.#openSnapshots.delete('written');
      this.#counted = { after: BigInt(post.lastLogged), count: 0 };
    } else if (act === 'TxnApplied') {
      const zxid = zxidFrom(BigInt(args.zxid));
      this.#measure('txnsPerEpoch', counterOf(zxid), 'transactions had one epoch');
      const isCounted = zxid > this.#counted.after && zxid <= BigInt(post.lastLogged);
      if (!isCounted || this.#openSnapshots.size > 0) return;
      // The transaction that exceeds a limit begins the snapshot, so it does not count yet.
      const count = this.#counted.count++;
      this.#measure('snapCount', count, 'transactions had begun no snapshot');
      this.#measure(
        'snapSizeLimitBytes',
        count * TXN_MIN_BYTES,
        'bytes or more had begun no snapshot',
      );
    }
  }

  #open(connection: ConnectionId, kind: Flow['kind']): void {
    this.#flows.set(connection, { kind, inFlightBytes: 0, sendCount: 0, isPaused: false });
  }

  /** Returns true if a client's connection has more in flight than its credit. */
  #use(effect: ServerEffect & { readonly connection: ConnectionId }): boolean {
    if (effect.type === 'dial') {
      // After a change of the members, the ports may be others than the configured ones.
      const { servers } = this.#config;
      if (servers.some(({ electionPort }) => electionPort === effect.port))
        this.#open(effect.connection, 'election');
      if (servers.some(({ quorumPort }) => quorumPort === effect.port))
        this.#open(effect.connection, 'quorum');
    }
    const flow = this.#flows.get(effect.connection);
    if (flow === undefined) return false;
    if (effect.type === 'close') this.#flows.delete(effect.connection);
    else if (effect.type === 'send') this.#send(flow, effect.bytes);
    else flow.isPaused = effect.type === 'pause-reading';
    return flow.kind === 'client' && flow.inFlightBytes > this.#limits.clientCreditBytes;
  }

  /** A message needs credit for its first byte. The first one of an election link introduces the server, and needs none. */
  #send(flow: Flow, bytes: Uint8Array): void {
    const what = 'bytes were in flight to another server when it sent more';
    if (flow.kind === 'election' && flow.sendCount++ > 1)
      this.#measure('electionCreditBytes', flow.inFlightBytes, what);
    if (flow.kind === 'quorum' && bytes.length >= 4 && !OVERTAKING.includes(intAt(bytes, 0)))
      this.#measure('peerCreditBytes', flow.inFlightBytes, what);
    flow.inFlightBytes += bytes.length;
  }

  #request(request: FileRequest): void {
    const { kind, path } = request;
    const isSnapshot = path.includes('/snapshot.');
    if (kind === 'flush' || kind === 'create') this.#unflushedBytes.delete(path);
    if (kind === 'rename' && request.to.includes('/log.'))
      this.#log = { path: request.to, position: LOG_HEADER_SIZE_BYTES, countedBytes: 0 };
    if (!('bytes' in request)) return;
    const { length } = request.bytes;
    if (path.includes('/aside.')) this.#measure('copyBytes', length, 'bytes were copied at once');
    else if (path.includes('/log.')) {
      const log = this.#log;
      const offset = kind === 'write-at' ? request.offset : log.position;
      // A recovery writes the end of a log again, and preallocation writes beyond it. Neither adds an entry.
      if (path !== log.path || offset !== log.position) return;
      const sizeBytes = kind === 'write-at' ? length - LOG_SEAL_SIZE_BYTES : length;
      this.#measure('groupBytes', sizeBytes, 'bytes of the log were written for one flush');
      this.#measure(
        'logSizeLimitBytes',
        log.countedBytes,
        'bytes were in a log when it wrote more',
      );
      log.position += sizeBytes;
      // A full group may end inside an entry, whose rest has to go into the same file.
      log.countedBytes = length >= this.#limits.groupBytes ? 0 : log.countedBytes + sizeBytes;
    } else if (isSnapshot) {
      const unflushedBytes = this.#unflushedBytes.get(path) ?? 0;
      this.#measure(
        'snapshotFlushBytes',
        unflushedBytes,
        'bytes of a snapshot were not flushed when it wrote more',
      );
      this.#unflushedBytes.set(path, unflushedBytes + length);
    }
  }

  #measure(name: keyof Limits, value: number, what: string): void {
    const limit = this.#limits[name];
    if (value <= limit || this.#exceeded.has(name)) return;
    this.#exceeded.add(name);
    this.#effects.push({
      type: 'log',
      level: 'warn',
      message: LIMIT_EXCEEDED,
      fields: { name, value, limit, what },
    });
  }
}
