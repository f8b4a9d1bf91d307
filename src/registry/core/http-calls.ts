/** Requests of a core to HTTP servers. Each has a connection of its own. */

import type {
  ConnectionEffect,
  ConnectionEvent,
  ConnectionId,
  Effects,
  TimerEffect,
  TimerEvent,
} from '../../base/core.ts';
import { hostPort } from '../../base/host-port.ts';
import { encodeRequest, HttpReader, type HttpResponse, responseOf } from './http.ts';

/** Where a server listens, and the path below which its API begins. */
export interface HttpBase {
  readonly host: string;
  readonly port: number;
  /** Empty, or begins with `/`. */
  readonly path: string;
}

export interface HttpCall {
  readonly to: HttpBase;
  readonly method: string;
  /** Below the path of the base. */
  readonly target: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly timeoutMs: number;
  /** Undefined if there was no whole answer in time. The request may have had its effect. */
  readonly done: (response: HttpResponse | undefined) => void;
}

type Out = Effects<ConnectionEffect | TimerEffect>;

const TIMER = 'http/';

export class HttpCalls {
  readonly #open = new Map<
    ConnectionId,
    { readonly call: HttpCall; readonly reader: HttpReader }
  >();
  /** Every second even id. The others are free for another part of the same core. */
  #nextId = 2;

  send(call: HttpCall, now: number, effects: Out): void {
    const { host, port } = call.to;
    const connection = this.#nextId as ConnectionId;
    this.#nextId += 4;
    this.#open.set(connection, { call, reader: new HttpReader() });
    effects.push({ type: 'dial', connection, host, port, timeoutMs: call.timeoutMs });
    effects.push({ type: 'set-timer', timer: TIMER + connection, atMs: now + call.timeoutMs });
  }

  /** Returns false if the event belongs to another part of the core. */
  take(event: ConnectionEvent | TimerEvent, effects: Out): boolean {
    if (event.type === 'timer-fired') {
      if (!event.timer.startsWith(TIMER)) return false;
      const connection = Number(event.timer.slice(TIMER.length)) as ConnectionId;
      this.#end(connection, undefined, effects);
      return true;
    }
    const { connection } = event;
    const open = this.#open.get(connection);
    if (open === undefined) return false;
    if (event.type === 'connection-established') {
      const { to, method, target, body, headers } = open.call;
      const host = hostPort(to.host, to.port);
      const bytes = encodeRequest(method, host, to.path + target, body, headers);
      effects.push({ type: 'send', connection, bytes });
    } else if (event.type === 'bytes-received') {
      open.reader.push(event.bytes);
      const response = readResponse(open.reader);
      if (response !== 'incomplete') this.#end(connection, response, effects);
    } else if (event.type === 'connection-closed') {
      this.#end(connection, undefined, effects);
    }
    return true;
  }

  #end(connection: ConnectionId, response: HttpResponse | undefined, effects: Out): void {
    const open = this.#open.get(connection);
    if (open === undefined) return;
    this.#open.delete(connection);
    effects.push({ type: 'cancel-timer', timer: TIMER + connection });
    effects.push({ type: 'close', connection });
    open.call.done(response);
  }
}

function readResponse(reader: HttpReader): HttpResponse | 'incomplete' | undefined {
  try {
    const message = reader.next();
    return message === undefined ? 'incomplete' : responseOf(message);
  } catch {
    return undefined;
  }
}
