/**
 * A TCP proxy in one link. Either direction of its connections can be delayed or cut: bytes, ends and resets of that
 * direction stall here and go on after the join, in order; connections stay. So a cut looks to both ends
 * like a network that has gone silent, not like a peer that has died.
 *
 * A user-space proxy cannot let a connect stall or refuse it for the target: the kernel completes the
 * handshake. So the proxy between peers announces, by one byte, that it has reached the target, and a
 * server that was given a dial map takes the connection for established only then (server/runtime/
 * sockets.ts). While the forward direction is cut the target is not dialled; while the backward
 * direction is cut the announcement stalls.
 */

import { connect, createServer, type Server, type Socket } from 'node:net';
import { type AcknowledgedWrite, type Breaks, PIECE_MS } from '../../interfaces/breaks.ts';
import type { Translate } from '../../interfaces/group.ts';
import type { Fate } from '../../interfaces/service-calls.ts';
import type { ConnectionTap } from '../../messages/wire-tap/wire-tap.ts';
import { DelayLine } from './delay-line.ts';

/** `forward` is from the side that dials to the target. */
export type Direction = 'forward' | 'backward';

/** Bytes that one direction of one connection holds while it is cut; the rest waits in the sender. */
const HELD_LIMIT_BYTES = 64 * 1024;

/** The same while it is delayed. */
const DELAYED_LIMIT_BYTES = 4 << 20;

/** A reset that follows at once might overtake the bytes before it. */
const RESET_AFTER_MS = 5;

const ANNOUNCEMENT = Buffer.from([0x06]);

type Stalled = { readonly kind: 'end' } | { readonly kind: 'reset' };

/** What a reader of the protocol knows about one chunk. */
export interface Passage {
  readonly write: AcknowledgedWrite;
  readonly fate: Fate;
  /** Called when it is passed on. */
  passed(): void;
}

/** Follows one connection. A text in the place of a chunk says how the proxy ends it. */
export type Follower = (direction: Direction, chunk: Buffer | string) => Passage;

/** Takes the place of a follower that runs in another process, and so cannot decide at once. */
export interface Gate {
  /** Calls `go` in the order of its own calls. The end of a direction has no chunk. */
  pass(direction: Direction, chunk: Buffer | undefined, go: (fate: Fate) => void): void;
  closed(): void;
}

/** One direction of one connection. */
interface Pipe {
  readonly source: Socket;
  readonly sink: Socket;
  readonly line: DelayLine;
  held: { readonly chunk: Uint8Array; readonly passage: Passage | undefined }[];
  heldBytes: number;
  stalled: Stalled | undefined;
}

interface Link {
  readonly dialler: Socket;
  target: Socket | undefined;
  pipes: Partial<Record<Direction, Pipe>>;
  readonly follow: Follower | undefined;
  readonly gate: Gate | undefined;
  readonly tap: ConnectionTap | undefined;
  readonly translate: Translate | undefined;
  /** A fault has ended it. Only that end reaches the two sides. */
  isSevered?: true;
  /** Nothing reaches the dialler any more. */
  isSilent?: true;
  /** The requests wait until the follower releases them. */
  isHeld?: boolean;
  /** The fault for which the replies wait. */
  lateBy?: Breaks | undefined;
}

export class LinkProxy {
  #isUsed = false;
  readonly #probeBytes: Uint8Array;
  readonly #server: Server;
  #targetHost: string;
  #targetPort: number;
  readonly #announces: boolean;
  readonly #cut = new Set<Direction>();
  readonly #delaysMs: Record<Direction, number> = { forward: 0, backward: 0 };
  readonly #links = new Set<Link>();
  /** The target's reaction by source port of the dialler; bounded by forgetting the oldest. */
  readonly #endedByPort = new Set<number>();

  #place: [host: string, port: number] = ['', 0];
  readonly #breaks = new Set<Breaks>();
  readonly #follow: ((release: () => void) => Follower) | undefined;
  readonly #gate: ((release: () => void) => Gate) | undefined;
  readonly #tap: (() => ConnectionTap) | undefined;
  readonly #translator: (() => Translate) | undefined;

  /**
   * `announces`: the dialler waits for a byte that says that the target was reached. `tap` receives each
   * connection and all bytes as their sender sent them, even while the link is stalled.
   */
  constructor(
    targetPort: number,
    options: {
      readonly announces: boolean;
      readonly tap?: () => ConnectionTap;
      readonly follow?: (release: () => void) => Follower;
      readonly gate?: ((release: () => void) => Gate) | undefined;
      readonly translator?: (() => Translate) | undefined;
      readonly probeBytes?: Uint8Array | undefined;
      /** Default: loopback. */
      readonly host?: string;
    },
  ) {
    this.#targetHost = options.host ?? '127.0.0.1';
    this.#targetPort = targetPort;
    this.#probeBytes = options.probeBytes ?? new Uint8Array();
    this.#tap = options.tap;
    this.#follow = options.follow;
    this.#gate = options.gate;
    this.#translator = options.translator;
    this.#announces = options.announces;
    // Paused until the target answers, so that no byte is read before there is a place for it.
    this.#server = createServer(
      { allowHalfOpen: true, noDelay: true, pauseOnConnect: true },
      (socket) => this.#accept(socket),
    );
  }

  /** A connection that is not a probe has carried bytes. */
  get isUsed(): boolean {
    return this.#isUsed || [...this.#links].some(onlyListens);
  }

  /** Resolves with the port that stands for the target. */
  open(host = '127.0.0.1', port = 0): Promise<number> {
    return new Promise((opened, failed) => {
      this.#server.removeAllListeners('error').on('error', failed);
      this.#server.listen({ host, port }, () => {
        const address = this.#server.address();
        if (typeof address !== 'object' || address === null)
          return failed(new Error('the proxy has no port'));
        this.#place = [host, address.port];
        opened(address.port);
      });
    });
  }

  /** New connections go to this target. */
  retarget(host: string, port: number): void {
    this.#targetHost = host;
    this.#targetPort = port;
  }

  /** Refuses new connections until `accept`, as a target that is down would. */
  refuse(): void {
    this.#server.close();
  }

  async accept(): Promise<void> {
    if (!this.#server.listening) await this.open(...this.#place);
  }

  close(): void {
    this.refuse();
    for (const { dialler, target } of this.#links) {
      dialler.destroy();
      target?.destroy();
    }
    this.#links.clear();
  }

  /** Bytes, ends and resets of this direction arrive later, in order. 0 ends it. */
  delay(direction: Direction, delayMs: number): void {
    this.#delaysMs[direction] = delayMs;
  }

  cut(direction: Direction): void {
    this.#cut.add(direction);
  }

  join(direction: Direction): void {
    if (!this.#cut.delete(direction)) return;
    for (const link of [...this.#links]) {
      if (direction === 'forward' && link.target === undefined) this.#dial(link);
      const pipe = link.pipes[direction];
      if (pipe !== undefined) this.#release(link, pipe);
    }
  }

  /**
   * The machine of the diallers has lost its power, so the target learns nothing of their end. It gets a reset when it sends something,
   * as from a machine that has started again. Returns the proxy's connections to the target.
   */
  abandon(): { readonly target: Socket; readonly follow: Follower | undefined }[] {
    const open = [...this.#links].filter(
      (link) => link.pipes.forward && !link.isSilent && !link.isSevered,
    );
    return open.map((link) => {
      const target = link.target as Socket;
      link.isSilent = true;
      for (const event of ['data', 'end']) target.once(event, () => reset(target));
      return { target: target.resume(), follow: link.follow };
    });
  }

  /** Disturbs connections until the returned function is called. */
  breakConnections(breaks: Breaks): () => void {
    this.#breaks.add(breaks);
    for (const link of this.#links) {
      const isOpen = link.pipes.forward !== undefined && link.dialler.readyState === 'open';
      if (isOpen && breaks.meets(link, performance.now())) this.#sever(link, breaks);
    }
    return () => {
      this.#breaks.delete(breaks);
      for (const link of this.#links) {
        if (breaks.silences(link)) this.#sever(link, breaks);
        if (link.lateBy === breaks) this.#deliverLate(link);
      }
    };
  }

  /** Returns true if a fault has swallowed the chunk, or has ended the connection in its place. */
  #isTaken(link: Link, pipe: Pipe, chunk: Buffer, write: AcknowledgedWrite, fate: Fate): boolean {
    const { text = '' } = write || {};
    const [isReply, nowMs] = [pipe.sink === link.dialler, performance.now()];
    if (link.isSilent) return true;
    const isSwallowed = [...this.#breaks].some((breaks) => breaks.swallows(link, nowMs));
    if (isSwallowed || fate === 'silence' || fate === 'reset') {
      link.isSilent = true;
      reset(link.target as Socket);
      if (fate === 'reset') reset(link.dialler);
      return true;
    }
    link.isHeld ||= fate === 'hold';
    for (const breaks of this.#breaks) {
      if (breaks.delaysReplies(link, isReply, nowMs)) link.lateBy = breaks;
      else if (link.lateBy === breaks) this.#deliverLate(link);
      if (breaks.silences(link)) {
        breaks.disturb(link);
        return true;
      }
      if (!breaks.takes(link, isReply, nowMs, write)) continue;
      this.#sever(link, breaks, { text, chunk, pipe });
      return true;
    }
    return false;
  }

  #deliverLate(link: Link): void {
    link.lateBy = undefined;
    if (!this.#cut.has('backward')) this.#release(link, link.pipes.backward as Pipe);
  }

  #piecesOf(link: Link, chunk: Buffer): readonly Uint8Array[] {
    for (const breaks of this.#breaks) {
      const pieces = breaks.piecesOf(link, chunk);
      if (pieces !== undefined) return pieces;
    }
    return [chunk];
  }

  #sever(link: Link, breaks: Breaks, lost?: { text: string; chunk: Buffer; pipe: Pipe }): void {
    if (link.isSevered || link.isSilent) return;
    link.isSevered = true;
    const { passedBytes, isOrderly } = breaks.severance(lost?.chunk.length);
    // Bytes that still wait in the proxy are lost, so later ones must not arrive.
    const isNext = lost?.pipe.line.isEmpty === true && lost.pipe.held.length === 0;
    const part = isNext && passedBytes > 0 ? lost.chunk.subarray(0, passedBytes) : undefined;
    if (part !== undefined) lost?.pipe.sink.write(part);
    const where = part ? ` after ${part.length} of ${lost?.chunk.length} bytes` : '';
    link.follow?.('backward', `connection ${isOrderly ? 'closed' : 'reset'}${where}`).passed();
    breaks.disturb(link, lost?.text);
    for (const { sink } of Object.values(link.pipes)) {
      if (isOrderly) sink.end().resume();
      else if (part === undefined || breaks.order.message !== undefined) reset(sink);
      else setTimeout(reset, RESET_AFTER_MS, sink.pause());
    }
  }

  /** True if the target itself ended the connection that was dialled from this port. */
  hasTargetEnded(sourcePort: number): boolean {
    return this.#endedByPort.has(sourcePort);
  }

  #accept(dialler: Socket): void {
    const tap = this.#tap?.();
    const release = (): void => {
      link.isHeld = false;
      if (!this.#cut.has('forward')) this.#release(link, link.pipes.forward as Pipe);
    };
    const follow = this.#follow?.(release);
    const gate = this.#gate?.(release);
    const translate = this.#translator?.();
    const link: Link = { dialler, target: undefined, pipes: {}, follow, gate, tap, translate };
    this.#links.add(link);
    dialler.on('error', () => {});
    dialler.on('close', () => this.#forgetWhenOver(link));
    if (!this.#cut.has('forward')) this.#dial(link);
  }

  #dial(link: Link): void {
    if (link.dialler.destroyed) return;
    const target = connect({
      host: this.#targetHost,
      port: this.#targetPort,
      allowHalfOpen: true,
      noDelay: true,
    });
    link.target = target;
    target.on('close', () => this.#forgetWhenOver(link));
    const refused = (): void => {
      link.dialler.resetAndDestroy();
    };
    target.on('error', refused);
    target.on('connect', () => {
      target.off('error', refused);
      this.#join(link, target);
    });
  }

  #join(link: Link, target: Socket): void {
    const { dialler } = link;
    const sourcePort = dialler.remotePort ?? 0;
    this.#endedByPort.delete(sourcePort);
    const forward = this.#pipe(link, 'forward', dialler, target);
    const backward = this.#pipe(link, 'backward', target, dialler);
    link.pipes = { forward, backward };
    const targetEnded = (): void => {
      this.#endedByPort.add(sourcePort);
      const [oldest] = this.#endedByPort;
      if (this.#endedByPort.size > 1000 && oldest !== undefined) this.#endedByPort.delete(oldest);
    };
    target.on('end', targetEnded);
    target.on('error', targetEnded);
    if (this.#announces) this.#forward(link, 'backward', backward, ANNOUNCEMENT);
    dialler.resume();
  }

  #pipe(link: Link, direction: Direction, source: Socket, sink: Socket): Pipe {
    const line = new DelayLine();
    const pipe: Pipe = { source, sink, line, held: [], heldBytes: 0, stalled: undefined };
    const later = (action: () => void, moreMs = 0): void =>
      line.add(this.#delaysMs[direction] + moreMs, action);
    let delayedBytes = 0;
    const take = (chunk: Buffer, decided?: Fate): void => {
      if (link.isSevered) return reset(source);
      this.#isUsed ||= direction === 'forward' && !chunk.equals(this.#probeBytes);
      link.tap?.bytes(direction, chunk);
      const passage = link.follow?.(direction, chunk);
      if (this.#isTaken(link, pipe, chunk, passage?.write, decided ?? passage?.fate)) return;
      delayedBytes += chunk.length;
      const isFull = delayedBytes >= DELAYED_LIMIT_BYTES;
      if (isFull) source.pause();
      const pieces = this.#piecesOf(link, chunk);
      for (const [index, piece] of pieces.entries()) {
        later(() => {
          delayedBytes -= piece.length;
          const isLast = index === pieces.length - 1;
          if (isFull && isLast) source.resume();
          this.#forward(link, direction, pipe, piece, isLast ? passage : undefined);
        }, index * PIECE_MS);
      }
    };
    source.on('data', (sent: Buffer) => {
      const chunk = link.translate?.(sent, direction === 'forward') ?? sent;
      if (chunk.length === 0) return;
      if (link.gate === undefined) return take(chunk);
      source.pause();
      link.gate.pass(direction, chunk, (fate) => {
        source.resume();
        take(chunk, fate);
      });
    });
    sink.on('drain', () => {
      if (pipe.held.length === 0) source.resume();
    });
    const stall = (stalled: Stalled): void => {
      if (link.isSevered || link.isSilent) return;
      if ([...this.#breaks].some((one) => one.silences(link))) return;
      pipe.stalled = stalled;
      const isHeld = direction === 'forward' && link.isHeld === true;
      if (!this.#cut.has(direction) && !isHeld) this.#release(link, pipe);
    };
    const end = (stalled: Stalled): void => {
      const go = (): void => later(() => stall(stalled));
      if (link.gate === undefined) go();
      else link.gate.pass(direction, undefined, go);
    };
    source.on('end', () => end({ kind: 'end' }));
    source.on('error', () => end({ kind: 'reset' }));
    return pipe;
  }

  #forward(
    link: Link,
    direction: Direction,
    pipe: Pipe,
    chunk: Uint8Array,
    passage?: Passage,
  ): void {
    const { source, sink } = pipe;
    const isLate = direction === 'backward' ? link.lateBy !== undefined : link.isHeld;
    if (this.#cut.has(direction) || isLate || pipe.held.length > 0) {
      pipe.held.push({ chunk, passage });
      pipe.heldBytes += chunk.length;
      if (pipe.heldBytes >= HELD_LIMIT_BYTES) source.pause();
    } else if (sink.writable) {
      passage?.passed();
      if (!sink.write(chunk)) source.pause();
    }
  }

  /** Sends on the bytes that stalled in one direction. */
  #release(link: Link, pipe: Pipe): void {
    const { source, sink, stalled } = pipe;
    for (const { chunk, passage } of sink.writable ? pipe.held : []) {
      passage?.passed();
      sink.write(chunk);
    }
    pipe.held = [];
    pipe.heldBytes = 0;
    if (stalled === undefined) {
      source.resume();
      return;
    }
    if (stalled.kind === 'end') sink.end();
    else {
      reset(sink);
      source.destroy();
    }
    this.#forgetWhenOver(link);
  }

  #forgetWhenOver(link: Link): void {
    const isStalling = Object.values(link.pipes).some(
      (pipe) => pipe.stalled !== undefined && !pipe.sink.writableEnded && !pipe.sink.destroyed,
    );
    if (isStalling) return;
    if (link.dialler.destroyed && (link.target === undefined || link.target.destroyed)) {
      this.#isUsed ||= onlyListens(link);
      this.#links.delete(link);
      link.tap?.closed();
      link.gate?.closed();
    }
  }
}

/** A probe of a link always sends something. */
const onlyListens = ({ dialler, target }: Link): boolean =>
  dialler.bytesRead === 0 && (target?.bytesRead ?? 0) > 0;

/** Node cannot reset a socket during its shutdown, and would leave it open. */
function reset(socket: Socket): void {
  if (socket.destroyed || socket.writableEnded) socket.destroy();
  else socket.resetAndDestroy();
}
