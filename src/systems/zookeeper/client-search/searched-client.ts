/** The real client core, with a connection that delivers one frame at a time. */

import type { ConnectionId } from '../../../base/core.ts';
import { ClientCore } from '../../../client/core/client-core.ts';
import type {
  ClientEffect,
  ClientInput,
  Program,
  ProgramId,
  SessionView,
} from '../../../client/core/program.ts';
import type { SessionObservation } from '../../../client/core/session-observation.ts';
import type { HeldConnection } from '../../../harness/interfaces/held-network.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import type { EventQueue, Scheduled } from '../../../harness/world/simulation/event-queue.ts';
import { Xid } from '../../../wire/client/frames.ts';
import { intAt } from '../../../wire/jute.ts';
import { TappedFrames } from '../case-cluster/tapped-frames.ts';
import { CHROOT } from '../nodes/cluster.ts';
import { type FrameFault, SESSION_MS } from './frame-faults.ts';

/** The wall clocks stand still, so a time that is used twice gives the same id twice. */
export const WALL_MS = 1_800_000_000_000;

export interface ClientSite {
  readonly queue: EventQueue;
  connect(): HeldConnection;
  faultAt?(frame: string, isToClient: boolean): FrameFault | undefined;
  abort?(): void;
  note?(text: string): void;
}

interface Link {
  readonly connection: ConnectionId;
  readonly server: HeldConnection;
  readonly requests: TappedFrames;
  readonly replies: TappedFrames;
  state: 'handshaking' | 'open' | 'silent' | 'closed';
}

export class SearchedClient {
  /** The end of the last outage. */
  backUs = 0;
  readonly #site: ClientSite;
  readonly #core: ClientCore;
  readonly #timers = new Map<string, Scheduled>();
  /** The name of each request, by its xid. */
  readonly #requests = new Map<number, string>();
  #link: Link | undefined;
  #dial: Scheduled | undefined;
  #resumedUs = 0;
  #programs = 0;

  constructor(site: ClientSite) {
    this.#site = site;
    const options = {
      hosts: [{ host: 'server', port: 2181 }],
      sessionTimeoutMs: SESSION_MS,
      seed: 'search',
      // Each watch is set again by a request of its own.
      watchBatchCharacters: 1,
      chroot: CHROOT,
    };
    this.#core = new ClientCore(options, (observation) => this.#observe(observation));
    this.#soon(() => this.#give({ type: 'started' }));
  }

  get session(): SessionView {
    return this.#core.session;
  }

  submit(body: Program<unknown>): void {
    const program = ++this.#programs as ProgramId;
    this.#soon(() => this.#give({ type: 'program-submitted', program, body }));
  }

  /** Cancels the program that was submitted last. */
  cancel(): void {
    this.#give({ type: 'program-cancelled', program: this.#programs as ProgramId });
  }

  /** Takes the frames that the server has sent. */
  collect(): void {
    const link = this.#link;
    if (link === undefined) return;
    for (const bytes of link.server.read()) this.#transmit(link, bytes, true);
    if (link.server.state !== 'closed') return;
    this.#link = undefined;
    this.#soon(() => this.#break(link));
  }

  #observe(observation: SessionObservation): void {
    if (observation.type === 'answered' && observation.answer !== undefined) {
      const { xid, answer } = observation;
      this.#site.note?.(
        `gets ${'code' in answer ? answer.code : 'Ok'} for ${this.#requests.get(xid)}`,
      );
    }
    if (observation.type !== 'requested') return;
    const { xid, request } = observation;
    this.#requests.set(xid, 'path' in request ? `${request.op} ${request.path}` : request.op);
  }

  /** The actions of a paused client wait, and keep their order. */
  #soon(action: () => void, atUs = this.#site.queue.nowUs): Scheduled {
    const { queue } = this.#site;
    const attempt = (): void => {
      if (queue.nowUs < this.#resumedUs) scheduled = queue.at(this.#resumedUs, attempt);
      else action();
    };
    let scheduled = queue.at(atUs, attempt);
    return { cancel: () => scheduled.cancel() };
  }

  #give(input: ClientInput): void {
    const effects: ClientEffect[] = [];
    this.#core.step({ ...input, now: this.#site.queue.nowUs / 1000, wallMs: WALL_MS }, effects);
    for (const effect of effects) this.#carryOut(effect);
  }

  #carryOut(effect: ClientEffect): void {
    const link = this.#link;
    if (effect.type === 'set-timer' || effect.type === 'cancel-timer') {
      const { timer } = effect;
      this.#timers.get(timer)?.cancel();
      const fire = (): void => this.#give({ type: 'timer-fired', timer });
      if (effect.type === 'set-timer')
        this.#timers.set(timer, this.#soon(fire, 1000 * effect.atMs));
    } else if (effect.type === 'dial') {
      this.#dial = this.#soon(() => this.#open(effect.connection), this.backUs);
    } else if (effect.type === 'send' && effect.connection === link?.connection) {
      this.#transmit(link, effect.bytes, false);
    } else if (effect.type === 'close') {
      this.#dial?.cancel();
      if (link !== undefined) this.#soon(() => this.#break(link));
    }
  }

  #open(connection: ConnectionId): void {
    const { state, lastContactMs } = this.session;
    const silentMs = this.#site.queue.nowUs / 1000 - lastContactMs;
    demand(
      state !== 'disconnected' || silentMs <= (4 * SESSION_MS) / 3,
      `The client has kept its session after ${silentMs} ms without contact.`,
    );
    this.#link = {
      connection,
      server: this.#site.connect(),
      requests: new TappedFrames(),
      replies: new TappedFrames(),
      state: 'handshaking',
    };
    this.#give({ type: 'connection-established', connection });
  }

  /** The other end of a silent connection does not see its end either. */
  #break(link: Link): void {
    if (link.state === 'silent' || link.state === 'closed') return;
    link.state = 'closed';
    link.server.close();
    this.#give({ type: 'connection-closed', connection: link.connection, reason: 'reset' });
  }

  #transmit(link: Link, bytes: Uint8Array, isToClient: boolean): void {
    const reader = isToClient ? link.replies : link.requests;
    for (const { frame: body } of reader.take(bytes)) {
      const frame = new Uint8Array(4 + body.length);
      new DataView(frame.buffer).setInt32(0, body.length);
      frame.set(body, 4);
      this.#soon(() => this.#arrive(link, frame, isToClient));
    }
  }

  #arrive(link: Link, frame: Uint8Array, isToClient: boolean): void {
    if (link.state === 'silent' || link.state === 'closed') return;
    const name = this.#nameOf(link, frame, isToClient);
    const { kind, outageMs = 0 } = (name && this.#site.faultAt?.(name, isToClient)) || {};
    if (isToClient) link.state = 'open';
    if (kind !== undefined) this.backUs = this.#site.queue.nowUs + 1000 * outageMs;
    const deliver = (bytes = frame): void =>
      isToClient
        ? this.#give({ type: 'bytes-received', connection: link.connection, bytes })
        : link.server.write(bytes);
    switch (kind) {
      case 'silence':
        link.state = 'silent';
        return;
      case 'pause':
        this.#resumedUs = this.backUs;
        this.#soon(deliver, this.backUs);
        return;
      case 'break-within':
      case 'break-abort':
        deliver(frame.subarray(0, frame.length >> 1));
        this.#break(link);
        if (kind === 'break-abort') this.#site.abort?.();
        return;
      default:
        if (kind === 'abort') this.#site.abort?.();
        deliver();
        if (kind === 'break-after') this.#break(link);
    }
  }

  /** Returns undefined for a ping. Pings have no faults, because their number has no bound. */
  #nameOf({ state }: Link, frame: Uint8Array, isToClient: boolean): string | undefined {
    const xid = intAt(frame, 4);
    if (xid === Xid.ping) return undefined;
    if (xid === Xid.notification) return 'the event of a watch';
    const request = state === 'handshaking' ? 'connect' : (this.#requests.get(xid) ?? 'addAuth');
    return `${isToClient ? 'the reply to' : 'the request'} ${request}`;
  }
}
