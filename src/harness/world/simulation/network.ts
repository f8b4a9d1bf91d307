/**
 * Simulated TCP. A connection is two sockets and two pipes; a pipe is a FIFO of segments over one directed
 * link with a bounded window of bytes that the receiver has not read yet.
 *
 *   - A cut link loses nothing: its segments stall and go on after the heal at the next retransmission
 *     (200 ms, doubling), as a kernel's would. Connections stay open.
 *   - A killed process resets its connections; a machine without power is silent, and answers with
 *     resets once it is back. Both may end in the middle of a message. Connecting and writing to a paused process
 *     succeeds until its window is full.
 *   - `drained` reports bytes that the window took, so that credit returns only as the receiver reads.
 *   - Chunks are cut at random boundaries, and latencies are drawn from the stream of their link.
 */

import type { Prng, RandomStreams } from '../../../base/prng.ts';
import { copyBytes } from '../../../base/slab.ts';
import { type Breaks, PIECE_MS } from '../../interfaces/breaks.ts';
import type { ReadChunk } from '../../interfaces/group.ts';
import type { FollowCalls } from '../../interfaces/service-calls.ts';
import type { Narration } from '../../messages/narrator.ts';
import type { ConnectionTap } from '../../messages/wire-tap/wire-tap.ts';
import type { EventQueue } from './event-queue.ts';
import type { Gate } from './gate.ts';
import { OutsideAddresses } from './outside-addresses.ts';

/** Why a connection ended. `EOF`: the other end closed it in good order. */
export type CloseCode = 'EOF' | 'ECONNRESET' | 'ECONNREFUSED' | 'EHOSTUNREACH' | 'ETIMEDOUT';

/**
 * The events that a socket reports to its owner. `received` bytes fill the window until the owner calls
 * `consumed`.
 */
export interface SocketOwner {
  established(): void;
  received(bytes: Uint8Array): void;
  drained(sizeBytes: number): void;
  /** `reason` is for people, and `code` for programs. */
  closed(reason: string, code: CloseCode): void;
  /**
   * Present if the owner plays the kernel of a program, and cuts its chunks itself. It gets `ended` for a FIN, and can write until a
   * reset comes. Its close drops the bytes that wait for the window, and is a reset if it has unread ones.
   */
  readonly kernel?: { hasUnread(): boolean; ended(): void };
}

/** Returns undefined to reset the connection. */
export type Accept = (socket: Socket, remote: string) => SocketOwner | undefined;

/** The sockets and listeners of one process. */
export type Held = WeakSet<Socket | Accept>;

/** A machine. Its process may be dead while the machine answers for it. */
export interface Machine {
  readonly name: string;
  readonly address: string;
  isPowered: boolean;
  /** Cut off from all other machines. */
  isUnplugged?: boolean;
  /** Its own system knows that it is cut off, and refuses to connect. */
  isOffline?: boolean;
  /** Its connections to itself take no time, and no fault reaches them. */
  readonly hasLoopback?: boolean;
  /** Replaces the latency of the network for the segments from and to this machine. */
  latencyUs?: readonly [number, number] | undefined;
  /** Called once, when the machine has sent data. */
  onSent?: (() => void) | undefined;
  readonly listeners: Map<number, Accept>;
  /** It holds only segments between two machines that both have one. */
  readonly gate?: Gate | undefined;
  narration?: Narration | undefined;
  /** Present if the network reads the protocol of all connections that the machine accepts. */
  reader?: () => ReadChunk;
}

export interface NetworkOptions {
  readonly queue: EventQueue;
  readonly streams: RandomStreams;
  readonly latencyUs: readonly [number, number];
  readonly splitPerMille: number;
  readonly windowBytes?: number | undefined;
  /** Called for each connection. The tap that it returns receives the bytes that both ends send. */
  readonly tap?:
    | ((dialler: string, acceptor: string, port: number) => ConnectionTap | undefined)
    | undefined;
  readonly watch?: WatchSegment | undefined;
}

/**
 * Follows each segment from one machine to another. A segment is `sent` with the time at which it is due, `stalled`
 * where a cut or a machine without power holds it up, and `arrived` at the end. The object `segment` stays the same.
 */
export type WatchSegment = (
  step: 'sent' | 'stalled' | 'arrived',
  segment: { readonly kind: 'data' | 'accept' | 'fin' | 'reset'; readonly bytes?: Uint8Array },
  link: { readonly from: string; readonly to: string; readonly dueUs: number },
  sender: Socket,
) => void;

interface Data {
  readonly kind: 'data';
  bytes: Uint8Array;
}
type Segment = Data | { readonly kind: 'accept' | 'fin' | 'reset'; readonly isHalfClose?: true };

/** How long after the heal a connection may still be silent, if its link was cut for `cutUs`. */
export function longestBackoffUs(cutUs: number): number {
  return Math.min(cutUs + RETRANSMISSION_US, MAX_BACKOFF_US);
}

const WINDOW_BYTES = 256 * 1024;
const RETRANSMISSION_US = 200_000;
const MAX_BACKOFF_US = 8_000_000;
const SYN_RETRY_US = 1_000_000;
/** As long as Linux repeats a SYN. */
export const CONNECT_TIMEOUT_MS = 127_000;
export const MAX_SOCKETS_PER_MACHINE = 4096;
/** How often a segment that is on its way when its connection breaks arrives in part. */
const PARTIAL_PER_MILLE = 500;

export class Network {
  readonly queue: EventQueue;
  readonly watch: WatchSegment | undefined;
  readonly windowBytes: number;
  readonly outside = new OutsideAddresses();
  readonly #options: NetworkOptions;
  readonly #machines = new Map<string, Machine>();
  /** By the names of both machines. */
  readonly #streams = new Map<string, Map<string, Prng>>();
  readonly #cuts = new Set<string>();
  /** Microseconds that a fault adds to the latency, by link. */
  readonly #delaysUs = new Map<string, number>();
  readonly #sockets = new Set<Socket>();
  readonly #socketCounts = new Map<Machine, number>();
  /** Sockets with segments that wait for a heal. A socket stays here even after its owner is gone. */
  readonly #stalled = new Set<Socket>();
  readonly #breaks: Prng;
  readonly #breaking = new Map<Breaks, (socket: Socket) => boolean>();
  /** The ends whose replies wait for a fault. */
  readonly #late = new Map<Socket, Breaks>();
  readonly #usedLinks = new Map<Machine, Set<Machine>>();
  /** By the link on which the requests travel. */
  readonly #followers = new Map<string, (release: () => void) => FollowCalls>();
  #nextPort = 32768;

  constructor(options: NetworkOptions) {
    this.windowBytes = options.windowBytes ?? WINDOW_BYTES;
    this.#options = options;
    this.#breaks = options.streams.stream('breaks');
    this.queue = options.queue;
    this.watch = options.watch;
  }

  addMachine(machine: Machine): void {
    this.#machines.set(machine.address, machine);
  }

  /** New connections to this further address reach the machine. */
  route(address: string, machine: Machine): void {
    this.#machines.set(address, machine);
  }

  cut(from: string, to: string): void {
    this.#cuts.add(linkName(from, to));
  }

  join(from: string, to: string): void {
    if (!this.#cuts.delete(linkName(from, to))) return;
    for (const socket of this.#stalled) {
      if (socket.machine.name === from && socket.remote.name === to) socket.retransmit();
    }
  }

  /**
   * The machine notices that it has no network, and ends its connections. The other ends do not notice. Bytes that are
   * under way arrive after the machine is connected again.
   */
  unplug(machine: Machine): void {
    const own = [...this.#sockets].filter((socket) => socket.machine === machine);
    for (const socket of own) socket.receivePart();
    machine.isUnplugged = true;
    machine.isOffline = true;
    for (const socket of own) socket.fail('the network is down');
  }

  delay(from: string, to: string, delayUs: number): void {
    if (delayUs === 0) this.#delaysUs.delete(linkName(from, to));
    else this.#delaysUs.set(linkName(from, to), delayUs);
  }

  /** Breaks the connections between a machine and some others, until the returned function is called. */
  breakConnections(own: Machine, isOther: (other: Machine) => boolean, breaks: Breaks): () => void {
    const covers = ({ machine, remote }: Socket): boolean =>
      machine !== remote &&
      (machine === own ? isOther(remote) : remote === own && isOther(machine));
    this.#breaking.set(breaks, covers);
    const open = [...this.#sockets].filter((socket) => socket.dialledPort !== 0 && covers(socket));
    for (const socket of open)
      if (breaks.meets(socket, this.queue.nowUs / 1000)) socket.sever(breaks);
    return () => {
      this.#breaking.delete(breaks);
      for (const socket of open) if (breaks.silences(socket)) socket.sever(breaks);
      for (const [sender, by] of this.#late) if (by === breaks) this.#deliverLate(sender);
    };
  }

  /** `follow` is called for each connection of the node whose protocol the service reads. */
  followCalls(node: Machine, service: Machine, follow: (release: () => void) => FollowCalls): void {
    this.#followers.set(linkName(node.name, service.name), follow);
  }

  /** From now on, all data of this accepted connection passes through `read` just before it arrives. */
  readProtocol(acceptor: Socket, read: ReadChunk): void {
    const { dialler, remote, machine } = acceptor;
    const follow = this.#followers.get(linkName(remote.name, machine.name));
    acceptor.protocol = { read, follow: follow?.(() => dialler.deliverLate()) };
  }

  /** Called before data of this socket arrives. A fault may break the connection in its place. */
  offerToBreaks(sender: Socket, bytes: Uint8Array): void {
    const { dialler } = sender;
    const acceptor = dialler.peer as Socket;
    const isReply = sender !== dialler;
    const reading = acceptor.protocol?.read(bytes, !isReply);
    const fate = reading && acceptor.protocol?.follow?.(reading, !isReply);
    if (fate === 'hold') dialler.hold();
    if (fate === 'reset' || fate === 'silence') dialler.silence();
    if (fate === 'reset') acceptor.silence();
    if (fate !== undefined || this.#breaking.size === 0) return;
    const write = isReply ? reading?.write : undefined;
    const nowMs = this.queue.nowUs / 1000;
    for (const [breaks, covers] of this.#breaking) {
      if (!covers(sender)) continue;
      if (breaks.swallows(dialler, nowMs)) dialler.silence();
      if (breaks.delaysReplies(dialler, isReply, nowMs)) {
        this.#late.set(acceptor, breaks);
        acceptor.late ??= [];
      } else if (this.#late.get(acceptor) === breaks) this.#deliverLate(acceptor);
      if (breaks.takes(dialler, isReply, nowMs, write))
        sender.sever(breaks, bytes, write ? write.text : '');
    }
  }

  #deliverLate(sender: Socket): void {
    this.#late.delete(sender);
    sender.deliverLate();
  }

  /** The fault that swallows everything on this connection. */
  silencerOf({ dialler }: Socket): Breaks | undefined {
    if (this.#breaking.size === 0) return undefined;
    return [...this.#breaking.keys()].find((breaks) => breaks.silences(dialler));
  }

  piecesOf(sender: Socket, bytes: Uint8Array): readonly Uint8Array[] {
    for (const [breaks, covers] of this.#breaking) {
      const pieces = covers(sender) ? breaks.piecesOf(sender.dialler, bytes) : undefined;
      if (pieces !== undefined) return pieces;
    }
    return [bytes];
  }

  /** Connects the machine with all others again. */
  plugIn(machine: Machine): void {
    machine.isUnplugged = false;
    machine.isOffline = false;
    for (const socket of this.#stalled) {
      if (socket.machine === machine || socket.remote === machine) socket.retransmit();
    }
  }

  powerOn(machine: Machine): void {
    machine.isPowered = true;
    for (const socket of this.#stalled) {
      if (socket.remote === machine) socket.retransmit();
    }
  }

  /** The process of a machine ended; its kernel resets what it had open. */
  resetAll(machine: Machine): void {
    for (const socket of this.#release(machine, undefined)) if (!socket.isAbandoned) socket.reset();
  }

  /** The process of a machine exited; its kernel closes what it had open. */
  closeAll(machine: Machine, held?: Held): void {
    for (const socket of this.#release(machine, held)) socket.close();
  }

  /** Removes the listeners of a process, and returns its sockets. Without `held` it has all those of its machine. */
  #release(machine: Machine, held: Held | undefined): Socket[] {
    const isHeld = (one: Socket | Accept): boolean => held?.has(one) ?? true;
    for (const [port, accept] of machine.listeners)
      if (isHeld(accept)) machine.listeners.delete(port);
    return [...this.#sockets].filter((socket) => socket.machine === machine && isHeld(socket));
  }

  /** The machine lost power: its connections become silent. */
  powerOff(machine: Machine): void {
    machine.isPowered = false;
    machine.listeners.clear();
    for (const socket of [...this.#sockets]) {
      if (socket.machine !== machine) continue;
      socket.breakOff();
      this.forget(socket);
    }
  }

  /** Tests whether a single packet sent now arrives within `timeoutUs`. Calls back once. */
  ping(from: Machine, to: Machine, timeoutUs: number, done: (arrived: boolean) => void): void {
    let isAnswered = false;
    const answer = (arrived: boolean): void => {
      if (isAnswered) return;
      isAnswered = true;
      done(arrived);
    };
    this.queue.after(this.latencyUs(from, to), () => {
      if (!this.isCut(from, to)) answer(true);
    });
    this.queue.after(timeoutUs, () => answer(false));
  }

  dial(
    machine: Machine,
    host: string,
    port: number,
    timeoutMs: number,
    owner: SocketOwner,
  ): Socket {
    const target = this.#machines.get(host);
    const socket = new Socket(this, machine, target ?? machine, owner);
    this.#add(socket);
    this.#usedLinks.set(machine, (this.#usedLinks.get(machine) ?? new Set()).add(socket.remote));
    if (target === undefined) {
      this.outside.noteUnknown(host, port);
      this.queue.after(0, () => socket.fail(`unknown host ${host}`, 'EHOSTUNREACH'));
      return socket;
    }
    if (machine.isOffline === true) {
      this.queue.after(0, () => socket.fail('the network is down'));
      return socket;
    }
    this.queue.after(timeoutMs * 1000, () => {
      if (!socket.isOpen)
        socket.fail(`no connection to ${host}:${port} within ${timeoutMs} ms`, 'ETIMEDOUT');
    });
    this.#knock(socket, port, SYN_RETRY_US);
    return socket;
  }

  /** SYN, and again after a back-off until it is answered or the dial has ended. */
  #knock(socket: Socket, port: number, retryUs: number): void {
    const { machine, remote } = socket;
    const again = (): void => {
      this.queue.after(retryUs, () => {
        if (!socket.isEnded) this.#knock(socket, port, 2 * retryUs);
      });
    };
    this.queue.after(this.latencyUs(machine, remote), () => {
      if (socket.isEnded) return;
      // The dialler cannot distinguish a lost SYN from a lost answer.
      const isLost = this.isCut(machine, remote) || this.isCut(remote, machine);
      if (isLost || !remote.isPowered || this.isFull(remote)) {
        again();
        return;
      }
      const accept = remote.listeners.get(port);
      this.outside.noteConnection(port, accept !== undefined);
      this.queue.after(this.latencyUs(remote, machine), () => {
        if (socket.isEnded) return;
        if (accept === undefined) {
          socket.fail(`connection to ${remote.address}:${port} refused`, 'ECONNREFUSED');
          return;
        }
        this.#connect(socket, accept, port);
      });
    });
  }

  /** A full machine accepts no connection. */
  isFull(machine: Machine): boolean {
    return (this.#socketCounts.get(machine) ?? 0) >= MAX_SOCKETS_PER_MACHINE;
  }

  #add(socket: Socket): void {
    this.#sockets.add(socket);
    this.#count(socket.machine, 1);
  }

  #count(machine: Machine, change: number): void {
    this.#socketCounts.set(machine, (this.#socketCounts.get(machine) ?? 0) + change);
  }

  #connect(socket: Socket, accept: Accept, port: number): void {
    const remote = `${socket.machine.address}:${this.#nextPort++}`;
    const other = new Socket(this, socket.remote, socket.machine, undefined);
    this.#add(other);
    socket.pair(other);
    socket.dialledPort = port;
    if (other.machine.reader !== undefined) this.readProtocol(other, other.machine.reader());
    const tap = this.#options.tap?.(socket.machine.name, other.machine.name, port);
    if (tap !== undefined) {
      socket.tap = (bytes) => tap.bytes('forward', bytes);
      other.tap = (bytes) => tap.bytes('backward', bytes);
    }
    other.acceptor = (self) => {
      const isListening = [...other.machine.listeners.values()].includes(accept);
      return isListening ? accept(self, remote) : undefined;
    };
    socket.establish();
  }

  hasMachineAt(address: string): boolean {
    return this.#machines.has(address);
  }

  hasDialled(from: Machine, to: Machine): boolean {
    return this.#usedLinks.get(from)?.has(to) === true;
  }

  retransmissions(): ReadonlyMap<Socket, number> {
    return new Map([...this.#stalled].map((socket) => [socket, socket.backoff().count]));
  }

  stall(socket: Socket, isStalled: boolean): void {
    if (isStalled) this.#stalled.add(socket);
    else this.#stalled.delete(socket);
  }

  forget(socket: Socket): void {
    socket.isAbandoned = true;
    socket.owner = undefined;
    if (this.#sockets.delete(socket)) this.#count(socket.machine, -1);
  }

  isCut(from: Machine, to: Machine): boolean {
    if (from === to && from.hasLoopback === true) return false;
    if (from.isUnplugged === true || to.isUnplugged === true) return true;
    return this.#cuts.size > 0 && this.#cuts.has(linkName(from.name, to.name));
  }

  isBlocked(from: Machine, to: Machine): boolean {
    return !to.isPowered || this.isCut(from, to);
  }

  latencyUs(from: Machine, to: Machine): number {
    if (from === to && from.hasLoopback === true) return 0;
    const [low, high] = from.latencyUs ?? to.latencyUs ?? this.#options.latencyUs;
    const latencyUs = this.stream(from, to).int(low, high);
    if (this.#delaysUs.size === 0) return latencyUs;
    return latencyUs + (this.#delaysUs.get(linkName(from.name, to.name)) ?? 0);
  }

  /** A random place to cut a chunk, or its whole length. */
  splitAt(from: Machine, to: Machine, sizeBytes: number): number {
    const { splitPerMille } = this.#options;
    if (sizeBytes < 2 || splitPerMille === 0) return sizeBytes;
    const stream = this.stream(from, to);
    return stream.chance(splitPerMille) ? stream.int(1, sizeBytes - 1) : sizeBytes;
  }

  /** What arrives of a segment whose connection breaks. Undefined if it has the usual fate. */
  partOf(bytes: Uint8Array): Uint8Array | undefined {
    if (bytes.length < 2 || !this.#breaks.chance(PARTIAL_PER_MILLE)) return undefined;
    return bytes.subarray(0, this.#breaks.int(1, bytes.length - 1));
  }

  stream(from: Machine, to: Machine): Prng {
    let ofMachine = this.#streams.get(from.name);
    if (ofMachine === undefined) {
      ofMachine = new Map();
      this.#streams.set(from.name, ofMachine);
    }
    let stream = ofMachine.get(to.name);
    if (stream === undefined) {
      stream = this.#options.streams.stream(`link/${linkName(from.name, to.name)}`);
      ofMachine.set(to.name, stream);
    }
    return stream;
  }
}

function linkName(from: string, to: string): string {
  return `${from}→${to}`;
}

/** One end of a connection, with the pipe that leads to the other end. */
export class Socket {
  readonly machine: Machine;
  readonly remote: Machine;
  readonly #network: Network;
  owner: SocketOwner | undefined;
  /** Set at the accepting end until the first segment arrives. */
  acceptor: ((self: Socket) => SocketOwner | undefined) | undefined;
  /** Sees what this end sends. */
  tap: ((bytes: Uint8Array) => void) | undefined;
  /** Set at the accepting end, if the protocol is known. */
  protocol: { readonly read: ReadChunk; readonly follow: FollowCalls | undefined } | undefined;
  #peer: Socket | undefined;
  /** 0 at the accepting end. */
  dialledPort = 0;
  isOpen = false;
  /** True if the owner was notified of the end, or has closed the connection. */
  isEnded = false;
  /** This end has no owner any more. The network answers everything that arrives with a reset. */
  isAbandoned = false;
  /** Sent by the owner, not yet taken by the window. */
  readonly #output: Uint8Array[] = [];
  /** Taken by the window, not yet consumed at the other end. */
  #unreadBytes = 0;
  #lastArrivalUs = 0;
  /** The last segment with data, if nothing else was on its way before it. */
  #lastData: Data | undefined;
  readonly #stalled: Segment[] = [];
  #stalledSinceUs = 0;
  #hasFinQueued = false;
  readonly #input: Segment[] = [];
  #isReadingPaused = false;
  /** The fault that has broken the connection. No data arrives from then on. */
  #severedBy: Breaks | undefined;
  /** The write whose reply it has taken, if that is known. */
  #lostWrite = '';
  /** The FIN that this fault has sent in the name of this end. */
  #faultsFin: Segment | undefined;
  /** Nothing that this end sends arrives any more. */
  #isSilent = false;
  /** Present while a fault keeps the data of this end back. */
  late: Segment[] | undefined;
  #isWaiting = false;

  constructor(network: Network, machine: Machine, remote: Machine, owner: SocketOwner | undefined) {
    this.#network = network;
    this.machine = machine;
    this.remote = remote;
    this.owner = owner;
  }

  get network(): Network {
    return this.#network;
  }

  get peer(): Socket | undefined {
    return this.#peer;
  }

  /** True if bytes wait for room in the window. */
  get hasOutput(): boolean {
    return this.#output.length > 0;
  }

  /** The end that stands for the connection. */
  get dialler(): Socket {
    return this.dialledPort === 0 ? (this.#peer as Socket) : this;
  }

  pair(other: Socket): void {
    this.#peer = other;
    other.#peer = this;
  }

  establish(): void {
    this.isOpen = true;
    this.#transmit({ kind: 'accept' });
    this.owner?.established();
    this.pump();
  }

  fail(reason: string, code: CloseCode = 'ECONNRESET'): void {
    if (this.isEnded) return;
    this.isEnded = true;
    const { owner } = this;
    this.#network.forget(this);
    owner?.closed(reason, code);
  }

  /** The bytes leave at the next `pump`. */
  send(bytes: Uint8Array): void {
    if (this.isEnded || bytes.length === 0) return;
    this.#output.push(bytes);
  }

  /** Moves what the window has room for onto the link, as one segment. */
  pump(): void {
    if (!this.isOpen) return;
    const chunks: Uint8Array[] = [];
    let sizeBytes = 0;
    let room = this.#network.windowBytes - this.#unreadBytes;
    while (room > 0) {
      const next = this.#output[0];
      if (next === undefined) break;
      if (next.length > room) {
        chunks.push(next.subarray(0, room));
        this.#output[0] = next.subarray(room);
      } else {
        chunks.push(next);
        this.#output.shift();
      }
      const taken = (chunks.at(-1) as Uint8Array).length;
      room -= taken;
      sizeBytes += taken;
    }
    if (sizeBytes > 0) {
      this.#unreadBytes += sizeBytes;
      const bytes = concat(chunks, sizeBytes);
      this.tap?.(bytes);
      for (const [index, piece] of this.#network.piecesOf(this, bytes).entries()) {
        const data: Data = { kind: 'data', bytes: piece };
        this.#lastData = this.#network.queue.nowUs < this.#lastArrivalUs ? undefined : data;
        this.#transmit(data, index * PIECE_MS * 1000);
      }
      const { onSent } = this.machine;
      if (onSent !== undefined) {
        this.machine.onSent = undefined;
        onSent();
      }
      if (!this.isEnded) this.owner?.drained(sizeBytes);
    }
    if (this.#hasFinQueued && this.#output.length === 0) {
      this.#hasFinQueued = false;
      this.#transmit({ kind: 'fin' });
      this.#network.forget(this);
    }
  }

  /** Ends only this direction. All that was sent must have been drained. */
  shutDown(): void {
    if (!this.isEnded) this.#transmit({ kind: 'fin', isHalfClose: true });
  }

  /** Graceful: what was sent is delivered first. The owner hears nothing more. */
  close(): void {
    const kernel = this.owner?.kernel;
    if (kernel?.hasUnread() === true) this.reset();
    if (kernel !== undefined) this.#output.length = 0;
    if (this.isEnded) {
      this.#network.forget(this);
      return;
    }
    this.isEnded = true;
    this.owner = undefined;
    if (!this.isOpen) {
      this.#network.forget(this);
      return;
    }
    this.#hasFinQueued = true;
    // The owner reads no more. Resume, so that data from the other end does not fill the window for ever.
    this.resume();
    this.pump();
  }

  /** What arrives of the segment on its way if the connection breaks now. */
  #partOnItsWay(): Uint8Array | undefined {
    const { queue } = this.#network;
    if (this.#lastData === undefined || queue.nowUs >= this.#lastArrivalUs) return undefined;
    if (this.#network.isBlocked(this.machine, this.remote)) return undefined;
    return this.#network.partOf(this.#lastData.bytes);
  }

  /** This end breaks, and sends no more data. Its kernel may have sent only the first packets of the last segment. */
  breakOff(): void {
    this.#output.length = 0;
    const part = this.#partOnItsWay();
    if (part !== undefined) (this.#lastData as Data).bytes = part;
  }

  /** This end loses its network. The first packets of the segment that comes may be there already. */
  receivePart(): void {
    const peer = this.#peer;
    if (peer === undefined || this.#isReadingPaused) return;
    const part = peer.#partOnItsWay();
    if (part !== undefined) this.owner?.received(part);
  }

  /** The process died: what it had not handed over is gone, what is on its way arrives, then a reset. */
  reset(): void {
    const wasOpen = this.isOpen;
    if (this.owner?.kernel === undefined) this.breakOff();
    this.isEnded = true;
    this.#output.length = 0;
    this.#network.forget(this);
    if (wasOpen) this.#transmit({ kind: 'reset' });
  }

  /** The network sends a reset or a FIN to both ends. `bytes`: the data of this end that was about to arrive. */
  sever(breaks: Breaks, bytes?: Uint8Array, lostWrite = ''): void {
    const { passedBytes, isOrderly } = breaks.severance(bytes?.length);
    if (bytes !== undefined && passedBytes > 0)
      this.#deliver({ kind: 'data', bytes: bytes.subarray(0, passedBytes) });
    for (const end of [this, this.#peer as Socket]) {
      end.#severedBy = breaks;
      end.#lostWrite = lostWrite;
      end.#faultsFin = isOrderly ? { kind: 'fin' } : undefined;
      end.#transmit(end.#faultsFin ?? { kind: 'reset' });
    }
  }

  /** The other end gets a reset, and this one hears nothing more. */
  silence(): void {
    this.#isSilent = true;
    (this.#peer as Socket).#isSilent = true;
    this.#deliver({ kind: 'reset' });
  }

  /** All that this end sends waits until `deliverLate`, even the end of the connection. */
  hold(): void {
    this.late ??= [];
    this.#isWaiting = true;
  }

  deliverLate(): void {
    this.#isWaiting = false;
    const { late = [] } = this;
    this.late = undefined;
    for (const segment of late) {
      this.#watched('arrived', segment);
      this.#deliver(segment);
    }
  }

  /** Sends a probe of keep-alive, unless data waits for its retransmission. Returns false if no answer comes. */
  keepAlive(): boolean {
    const [network, peer] = [this.#network, this.#peer];
    if (peer === undefined || this.#stalled.length > 0) return true;
    if (network.silencerOf(this) !== undefined) return false;
    if (network.isBlocked(this.machine, this.remote) || network.isCut(this.remote, this.machine))
      return false;
    if (peer.isAbandoned && !peer.isEnded) peer.#transmit({ kind: 'reset' });
    return true;
  }

  pause(): void {
    this.#isReadingPaused = true;
  }

  resume(): void {
    this.#isReadingPaused = false;
    if (this.#input.length === 0) return;
    for (const segment of this.#input.splice(0)) this.#read(segment);
  }

  /** The owner has taken bytes that it received: the other end may send more. */
  consumed(sizeBytes: number): void {
    const peer = this.#peer;
    if (peer === undefined) return;
    peer.#unreadBytes -= sizeBytes;
    if (peer.#output.length === 0) return;
    const delayUs = this.#network.latencyUs(this.machine, this.remote);
    this.#network.queue.after(delayUs, () => peer.pump());
  }

  /** How long its oldest segment has waited for an acknowledgement because of a fault. */
  get stalledUs(): number | undefined {
    return this.#stalled.length === 0
      ? undefined
      : this.#network.queue.nowUs - this.#stalledSinceUs;
  }

  /** How often its stalled segments have been sent again so far, and the time of the next retransmission. */
  backoff(): { readonly count: number; readonly atUs: number } {
    let [count, stepUs] = [0, RETRANSMISSION_US];
    let atUs = this.#stalledSinceUs + stepUs;
    for (; atUs < this.#network.queue.nowUs; count++) {
      stepUs = Math.min(2 * stepUs, MAX_BACKOFF_US);
      atUs += stepUs;
    }
    return { count, atUs };
  }

  /** After a heal: stalled segments go on at the next retransmission after now. */
  retransmit(): void {
    if (this.#stalled.length === 0) return;
    this.#network.queue.at(this.backoff().atUs, () => {
      if (this.#network.isBlocked(this.machine, this.remote)) return;
      this.#network.stall(this, false);
      for (const segment of this.#stalled.splice(0)) this.#arrive(segment);
    });
  }

  #transmit(segment: Segment, laterUs = 0): void {
    const { queue } = this.#network;
    // The data may have arrived before this segment does.
    if (segment !== this.#lastData) this.#lastData = undefined;
    const latencyUs = this.#network.latencyUs(this.machine, this.remote);
    this.#lastArrivalUs = Math.max(this.#lastArrivalUs, queue.nowUs + latencyUs + laterUs);
    this.#watched('sent', segment);
    const travel = (): void => {
      if (this.#isHeld(segment, travel)) return;
      if (this.#stalled.length > 0 || this.#network.isBlocked(this.machine, this.remote)) {
        if (this.#stalled.length === 0) this.#stalledSinceUs = queue.nowUs;
        this.#stalled.push(segment);
        this.#watched('stalled', segment);
        this.#network.stall(this, true);
        return;
      }
      this.#arrive(segment);
    };
    queue.at(this.#lastArrivalUs, travel);
  }

  #isHeld({ kind }: Segment, resume: () => void): boolean {
    const [from, to] = [this.machine.gate, this.remote.gate];
    if (from === undefined || to === undefined) return false;
    return (
      from.holds(kind === 'data' ? 'sent' : undefined, [this], resume) ||
      to.holds(kind === 'data' ? 'received' : undefined, [this], resume)
    );
  }

  #watched(step: Parameters<WatchSegment>[0], segment: Segment): void {
    const { machine, remote } = this;
    const link = { from: machine.name, to: remote.name, dueUs: this.#lastArrivalUs };
    this.#network.watch?.(step, segment, link, this);
  }

  #arrive(segment: Segment): void {
    if (this.#isSilent) return;
    const silencer = this.#network.silencerOf(this);
    if (silencer !== undefined) {
      silencer.disturb(this.dialler);
      return;
    }
    const isData = segment.kind === 'data';
    if (isData && this.#faultsFin !== undefined)
      (this.#peer as Socket).#transmit({ kind: 'reset' });
    else if (isData && this.#severedBy === undefined)
      this.#network.offerToBreaks(this, segment.bytes);
    if (this.#severedBy !== undefined && segment.kind !== 'reset' && segment !== this.#faultsFin)
      return;
    if (this.#isSilent) return;
    if (this.late !== undefined) {
      if (isData || this.#isWaiting) return void this.late.push(segment);
      this.deliverLate();
    }
    this.#watched('arrived', segment);
    this.#deliver(segment);
  }

  #deliver(segment: Segment): void {
    const peer = this.#peer;
    if (peer === undefined) return;
    if (peer.isAbandoned) {
      // A reset is never answered, and neither is the end of a conversation that both have left.
      if (segment.kind !== 'reset' && segment.kind !== 'fin' && !this.isAbandoned) {
        peer.#transmit({ kind: 'reset' });
      }
      return;
    }
    if (segment.kind === 'accept') {
      peer.#accept();
    } else if (segment.kind === 'reset') {
      peer.#input.length = 0;
      peer.#end('reset by the other end', 'ECONNRESET');
    } else if (peer.#isReadingPaused) {
      peer.#input.push(segment);
    } else {
      peer.#read(segment);
    }
  }

  #accept(): void {
    const owner = this.acceptor?.(this);
    this.acceptor = undefined;
    if (owner === undefined) {
      this.reset();
      this.#transmit({ kind: 'reset' });
      return;
    }
    this.owner = owner;
    this.isOpen = true;
  }

  #read(segment: Segment): void {
    if (segment.kind !== 'data') {
      if (this.owner?.kernel !== undefined) {
        if (this.dialledPort !== 0) this.#severedBy?.disturb(this);
        this.owner.kernel.ended();
        return;
      }
      if (segment.isHalfClose === true) this.#transmit({ kind: 'fin' });
      this.#end('closed by the other end', 'EOF');
      return;
    }
    const { bytes } = segment;
    if (this.owner === undefined) {
      this.consumed(bytes.length);
      return;
    }
    const at = this.owner.kernel
      ? bytes.length
      : this.#network.splitAt(this.remote, this.machine, bytes.length);
    this.owner.received(at === bytes.length ? bytes : bytes.subarray(0, at));
    if (at < bytes.length) this.owner?.received(bytes.subarray(at));
  }

  #end(reason: string, code: CloseCode): void {
    const { owner } = this;
    const wasEnded = this.isEnded;
    this.isEnded = true;
    this.#output.length = 0;
    this.#network.forget(this);
    if (wasEnded) return;
    if (this.dialledPort !== 0) this.#severedBy?.disturb(this, this.#lostWrite);
    owner?.closed(reason, code);
  }
}

/** A copy: the bytes are the owner's again once they are drained. */
function concat(chunks: readonly Uint8Array[], sizeBytes: number): Uint8Array {
  if (chunks.length === 1) return copyBytes(chunks[0] as Uint8Array);
  const bytes = new Uint8Array(sizeBytes);
  let offset = 0;
  for (const chunk of chunks) {
    bytes.set(chunk, offset);
    offset += chunk.length;
  }
  return bytes;
}
