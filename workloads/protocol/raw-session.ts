/** A session on a plain socket. It sends no pings and never reconnects. */

import type { Program } from '../../src/program/program.ts';
import {
  ConnectRequest,
  ConnectResponse,
  encodeFrame,
  MultiResponse,
  OpCode,
  RequestHeader,
  readReply,
  WatcherEvent,
  Xid,
} from '../../src/wire/client.ts';
import { type ErrorName, errorName } from '../../src/wire/error-code.ts';
import { FrameReader } from '../../src/wire/frame-reader.ts';
import { decode, type JuteReader } from '../../src/wire/jute.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { ROOT } from './fixtures.ts';
import { login, type RawRequest, request } from './requests.ts';
import { Disturbed, expectEqual, type Link, type Visit } from './visit.ts';

export interface RawReply {
  readonly error: string;
  readonly zxid: bigint;
  readonly body: JuteReader;
}
/** A request, and the error of its answer; default: none. */
export type Case = readonly [RawRequest, ErrorName?];

/** Fewer than any limit beyond which a server of these plans refuses requests. */
const AT_ONCE = 10;
const MAX_FRAME_BYTES = 16 << 20;
const disturbances: readonly string[] = ['SessionExpired', 'SessionMoved', 'ThrottledOp'];

export function handshake(fields: Partial<ConnectRequest> = {}): Uint8Array {
  const usual = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs: 4000,
    sessionId: 0n,
    password: new Uint8Array(16),
  };
  return encodeFrame((writer) => ConnectRequest.write(writer, { ...usual, ...fields }));
}

/** Throws Disturbed for errors that any request may get. */
export function rejectDisturbances({ name }: RawRequest, errors: readonly string[]): void {
  const disturbance = errors.find((error) => disturbances.includes(error));
  if (disturbance !== undefined) throw new Disturbed(`the answer to ${name} was ${disturbance}`);
}

export function expectErrors(
  sent: RawRequest,
  actual: readonly string[],
  due: readonly string[],
): void {
  rejectDisturbances(sent, actual);
  expectEqual(`the answer to ${sent.name}`, actual.join(), due.join());
}

/** The errors of the parts of a multi. */
export const partErrors = (body: JuteReader): string[] =>
  MultiResponse.read(body).map((part) =>
    part.type === OpCode.error ? errorName(part.err) : 'done',
  );

export class RawSession {
  readonly link: Link;
  readonly events: WatcherEvent[] = [];
  granted: ConnectResponse = { protocolVersion: 0, timeoutMs: 0, sessionId: 0n, password: null };
  readonly #visit: Visit;
  readonly #frames = new FrameReader(MAX_FRAME_BYTES);
  readonly #open: { readonly name: string; readonly xid: number }[] = [];
  #xid = 0;

  constructor(visit: Visit, link: Link) {
    this.#visit = visit;
    this.link = link;
  }

  /** Only shakes hands. The server may have refused the session. */
  static *connect(
    visit: Visit,
    fields?: Partial<ConnectRequest>,
    port?: number,
  ): Program<RawSession> {
    const session = new RawSession(visit, yield* visit.established(visit.dial(port)));
    visit.send(session.link, handshake(fields));
    yield* session.greeted();
    return session;
  }

  /** A new session that may send requests, on a server that has the nodes of the setup. */
  static *open(visit: Visit, fields?: Partial<ConnectRequest>, port?: number): Program<RawSession> {
    const session = yield* RawSession.connect(visit, fields, port);
    yield* session.#begin();
    return session;
  }

  /** The same session on a new connection. */
  *resume(): Program<RawSession> {
    const next = yield* RawSession.connect(this.#visit, this.granted);
    expectEqual('the resumed session', next.granted, this.granted, Disturbed);
    next.#xid = this.#xid;
    yield* next.#begin();
    return next;
  }

  *#begin(): Program<void> {
    if (this.#visit.cluster.requiresLogin === 1) yield* this.ask(login('visitor:hello'));
    yield* this.ask(request('sync', ROOT));
  }

  *greeted(): Program<void> {
    this.granted = decode(ConnectResponse, yield* this.#frame('the handshake'));
  }

  get id(): string {
    return formatHex(this.granted.sessionId);
  }

  /** A path that no other session uses. */
  path(name: string): string {
    return `${ROOT}/${this.id}-${name}`;
  }

  send(...requests: readonly RawRequest[]): void {
    for (const { name, type, body } of requests) {
      const xid = type === OpCode.auth ? Xid.auth : type === OpCode.ping ? Xid.ping : ++this.#xid;
      this.#open.push({ name, xid });
      const frame = encodeFrame((writer) => {
        RequestHeader.write(writer, { xid, type });
        writer.raw(body);
      });
      this.#visit.send(this.link, frame);
    }
  }

  *#frame(what: string): Program<Uint8Array> {
    for (;;) {
      const frame = this.#frames.next();
      if (frame !== undefined) return frame;
      this.#frames.push(yield* this.#visit.receive(this.link, what));
    }
  }

  /** The answer to the oldest open request. */
  *reply(): Program<RawReply> {
    const { name = 'no request', xid } = this.#open.shift() ?? {};
    for (;;) {
      const { header, body } = readReply(yield* this.#frame(name));
      if (header.xid !== Xid.notification) {
        expectEqual(`the xid of the answer to ${name}`, header.xid, xid);
        return { error: errorName(header.err), zxid: header.zxid, body };
      }
      this.events.push(WatcherEvent.read(body));
    }
  }

  /** Sends several requests at once, compares their errors, and returns the bodies of their answers. */
  *askAll(cases: readonly Case[]): Program<JuteReader[]> {
    const bodies: JuteReader[] = [];
    for (const [index, [sent, due = 'Ok']] of cases.entries()) {
      if (index % AT_ONCE === 0)
        this.send(...cases.slice(index, index + AT_ONCE).map(([one]) => one));
      const { error, body } = yield* this.reply();
      expectErrors(sent, [error], [due]);
      bodies.push(body);
    }
    return bodies;
  }

  *ask(...one: Case): Program<JuteReader> {
    return (yield* this.askAll([one]))[0] as JuteReader;
  }

  /** A multi whose parts must all succeed. */
  *commit(sent: RawRequest): Program<void> {
    expectErrors(sent, [...new Set(partErrors(yield* this.ask(sent)))], ['done']);
  }

  *close(): Program<void> {
    yield* this.ask(request('closeSession'));
    yield* this.#visit.closed(this.link, 'closeSession');
  }
}
