/**
 * A link: a proxy between one client and all servers, with one port for each server, that has faults on demand. It is a pure
 * core with the events and effects of a server, so it runs on real sockets and in the simulation.
 */
import type { ConnectionEvent, ConnectionId, Core, Effects } from '../../base/core.ts';
import type { CommandAnswer, ServerEffect, ServerEvent } from '../../base/server-core.ts';
import { formatHex } from '../../wire/zxid.ts';
import { Conversation, type DecideLoss } from './conversation.ts';
import { matches, plainOpName, type ReplyMatch, type RequestPart } from './request-match.ts';
import { QUIET_TIMEOUTS, type SeenSession, SessionEnder } from './session-ender.ts';

export interface Endpoint {
  readonly host: string;
  readonly port: number;
}

export interface LinkRoute {
  readonly listen: Endpoint;
  readonly server: Endpoint;
}

/** With `onlySuccess` replies with an error pass. */
export type LossMatch = ReplyMatch & { readonly onlySuccess?: boolean };

/** The argument of `command-asked` is one of these as JSON. */
export type LinkCommand =
  /** `listen` is answered when all ports are open. `keep-replies` withdraws each `lose-reply` that still waits. */
  | { readonly do: 'listen' | 'cut' | 'heal' | 'keep-replies' }
  /** Ends all connections, and is answered with the number of those that had a session, as `ended`. */
  | { readonly do: 'reset' }
  /** Ends a cut, and keeps a delay. */
  | { readonly do: 'join' }
  /** Answered with the number of sessions that may be `live`, and with the number of all `handshakes` so far. */
  | { readonly do: 'count' }
  | { readonly do: 'delay'; readonly ms: number }
  /** Answered with `sessions`, which may be empty. With `afterTimeout` no session ends before a server could expire it. */
  | { readonly do: 'expire'; readonly afterTimeout?: boolean }
  /** Answered with `op`, `path` and `err` when the reply is lost. */
  | ({ readonly do: 'lose-reply' } & LossMatch);

export type AskLink = (command: LinkCommand, done: (answer: CommandAnswer) => void) => void;

interface Pending {
  readonly id: number;
  readonly untilMs: number;
}
type Loss = Pending & { readonly match: LossMatch };
type Expiry = Pending & { readonly enders: readonly SessionEnder[] };
type Out = Effects<ServerEffect>;

const DIAL_MS = 5000;
const EXPIRE_MS = 30_000;
const TIMER = 'link';

export class LinkCore implements Core<ServerEvent, ServerEffect> {
  readonly #routes: readonly LinkRoute[];
  readonly #conversations = new Set<Conversation>();
  readonly #sessions = new Map<bigint, SeenSession>();
  readonly #losses = new Set<Loss>();
  readonly #expiries = new Set<Expiry>();
  readonly #answers: ServerEffect[] = [];
  #opening: { readonly id: number; portsLeft: number } | undefined;
  #isCut = false;
  #delayMs = 0;
  #handshakes = 0;
  #lastDialled = 0;
  #timerMs = Infinity;

  constructor(routes: readonly LinkRoute[]) {
    this.#routes = routes;
  }

  step(event: ServerEvent, effects: Out): void {
    const { now } = event;
    if (event.type === 'command-asked') {
      this.#command(event.id, JSON.parse(event.argument) as LinkCommand, now, effects);
    } else if (event.type === 'timer-fired') this.#timerMs = Infinity;
    else if (event.type === 'listening') this.#listened(undefined);
    else if (event.type === 'listen-failed') this.#listened(event.reason);
    else if ('connection' in event) this.#connectionEvent(event, now);
    for (const expiry of this.#expiries) this.#expire(expiry, event, effects);
    for (const loss of this.#losses) if (now >= loss.untilMs) this.#withdraw(loss);
    for (const conversation of this.#conversations) this.#pass(conversation, now, effects);
    this.#setTimer(now, effects);
    for (const answer of this.#answers.splice(0)) effects.push(answer);
  }

  /** During an expiry the client must not take its session back. */
  get isSilent(): boolean {
    return this.#isCut || this.#expiries.size > 0;
  }

  #answer(id: number, values: Readonly<Record<string, string>> = {}): void {
    this.#answers.push({ type: 'command-answered', id, answer: { ok: true, values } });
  }

  #refuse(id: number, reason: string): void {
    this.#answers.push({ type: 'command-answered', id, answer: { ok: false, reason } });
  }

  #command(id: number, command: LinkCommand, nowMs: number, effects: Out): void {
    switch (command.do) {
      case 'listen':
        this.#opening = { id, portsLeft: this.#routes.length };
        for (const [index, { listen }] of this.#routes.entries()) {
          effects.push({ type: 'listen', listener: `${index}`, ...listen });
        }
        return;
      case 'lose-reply':
        this.#losses.add({ id, match: command, untilMs: nowMs + (command.withinMs ?? Infinity) });
        return;
      case 'expire':
        this.#beginExpiry(id, command.afterTimeout === true, nowMs);
        return;
      case 'count':
        this.#answer(id, { live: `${this.#sessions.size}`, handshakes: `${this.#handshakes}` });
        return;
      case 'reset': {
        const open = [...this.#conversations];
        for (const { toClient } of open) toClient.end(nowMs);
        this.#answer(id, {
          ended: `${open.filter(({ sessionId }) => sessionId !== undefined).length}`,
        });
        return;
      }
      case 'keep-replies':
        for (const loss of this.#losses) this.#withdraw(loss);
        break;
      case 'cut':
      case 'join':
        this.#isCut = command.do === 'cut';
        break;
      case 'delay':
        this.#delayMs = command.ms;
        break;
      case 'heal':
        this.#isCut = false;
        this.#delayMs = 0;
    }
    this.#answer(id);
  }

  #listened(failure: string | undefined): void {
    const opening = this.#opening;
    if (opening === undefined || (failure === undefined && --opening.portsLeft > 0)) return;
    this.#opening = undefined;
    if (failure === undefined) this.#answer(opening.id);
    else this.#refuse(opening.id, `the link cannot open its port: ${failure}`);
  }

  #connectionEvent(event: ConnectionEvent, nowMs: number): void {
    const { connection } = event;
    if (event.type === 'connection-accepted') {
      const ends = { client: connection, upstream: this.#newId(), server: Number(event.listener) };
      const accepted = new Conversation(ends, {
        sessionGranted: (session) => {
          this.#handshakes++;
          this.#sessions.set(session.sessionId, session);
        },
        sessionClosed: (sessionId) => this.#sessions.delete(sessionId),
        requested: (parts) => this.#requested(parts),
      });
      this.#conversations.add(accepted);
      return;
    }
    const conversation = [...this.#conversations].find(
      ({ client, upstream }) => connection === client || connection === upstream,
    );
    if (conversation === undefined) return;
    const { toServer, toClient } = conversation;
    const isClient = connection === conversation.client;
    switch (event.type) {
      case 'connection-established':
        conversation.state = 'open';
        break;
      case 'bytes-received':
        if (isClient) conversation.fromClient(event.bytes, nowMs);
        else conversation.fromServer(event.bytes, nowMs);
        break;
      case 'bytes-drained':
        (isClient ? toClient : toServer).drained(event.sizeBytes);
        break;
      case 'connection-closed':
        // A connection that began and ended during a cut never reaches a server.
        if (conversation.state === 'accepted') this.#conversations.delete(conversation);
        else (isClient ? toServer : toClient).end(nowMs);
    }
  }

  #pass(conversation: Conversation, nowMs: number, effects: Out): void {
    const { client, upstream, toServer, toClient, state } = conversation;
    if (state === 'accepted' && !this.isSilent) {
      conversation.state = 'dialling';
      this.#dial(upstream, conversation.server, effects);
    }
    const untilMs = this.isSilent ? -Infinity : nowMs - this.#delayMs;
    const isOver =
      toClient.pass(untilMs, effects) ||
      toServer.pass(state === 'open' ? untilMs : -Infinity, effects);
    if (!isOver) return;
    this.#conversations.delete(conversation);
    for (const connection of [client, upstream]) effects.push({ type: 'close', connection });
  }

  #newId(): ConnectionId {
    this.#lastDialled += 2;
    return this.#lastDialled as ConnectionId;
  }

  #dial(connection: ConnectionId, server: number, effects: Out): ConnectionId {
    const { host, port } = (this.#routes[server % this.#routes.length] as LinkRoute).server;
    effects.push({ type: 'dial', connection, host, port, timeoutMs: DIAL_MS });
    return connection;
  }

  /** A loss is used up by a reply and not by a request, because the connection may break in between. */
  #requested(parts: readonly RequestPart[]): DecideLoss | undefined {
    const candidates = [...this.#losses].flatMap((loss) => {
      const part = parts.find((one) => matches(loss.match, one));
      return part === undefined ? [] : [{ loss, part }];
    });
    if (candidates.length === 0) return undefined;
    return (err) => {
      const found = candidates.find(
        ({ loss }) => this.#losses.has(loss) && (err === 0 || loss.match.onlySuccess !== true),
      );
      if (found === undefined) return false;
      const { loss, part } = found;
      this.#losses.delete(loss);
      this.#answer(loss.id, { op: plainOpName(part.type), path: part.path, err: `${err}` });
      return true;
    };
  }

  #withdraw(loss: Loss): void {
    this.#losses.delete(loss);
    const { op = 'request', path } = loss.match;
    const wanted = path === undefined ? op : `${op} of ${path}`;
    this.#refuse(loss.id, `no reply was lost, because no ${wanted} was answered in time`);
  }

  #beginExpiry(id: number, afterTimeout: boolean, nowMs: number): void {
    const dial = (server: number, effects: Out): ConnectionId =>
      this.#dial(this.#newId(), server, effects);
    const enders = [...this.#sessions.values()].map(
      (session) => new SessionEnder(session, nowMs + (afterTimeout ? session.timeoutMs : 0), dial),
    );
    const endsMs = enders.map(({ dueMs, session }) => dueMs + QUIET_TIMEOUTS * session.timeoutMs);
    const untilMs = Math.max(nowMs, ...endsMs) + EXPIRE_MS;
    this.#expiries.add({ id, enders, untilMs });
  }

  #expire(expiry: Expiry, event: ServerEvent, effects: Out): void {
    const { id, enders, untilMs } = expiry;
    for (const ender of enders) ender.step(event, effects);
    if (enders.every(({ isDone }) => isDone)) {
      this.#expiries.delete(expiry);
      const ids = enders.map(({ session }) => session.sessionId);
      for (const sessionId of ids) this.#sessions.delete(sessionId);
      for (const { sessionId, toClient } of this.#conversations) {
        if (sessionId !== undefined && ids.includes(sessionId)) toClient.end(event.now);
      }
      this.#answer(id, { sessions: ids.map(formatHex).join(', ') });
    } else if (event.now >= untilMs) {
      this.#expiries.delete(expiry);
      for (const ender of enders) ender.hangUp(effects);
      this.#refuse(id, 'no server ended the session: a majority of the servers has to run');
    }
  }

  #setTimer(nowMs: number, effects: Out): void {
    const pipes = this.isSilent
      ? []
      : [...this.#conversations].flatMap(({ toClient, toServer }) => [toClient, toServer]);
    const times = [
      ...pipes.map(({ sinceMs }) => sinceMs + this.#delayMs),
      ...[...this.#losses, ...this.#expiries].map(({ untilMs }) => untilMs),
      ...[...this.#expiries].flatMap(({ enders }) => enders.map(({ dueMs }) => dueMs)),
    ];
    // Bytes that are overdue wait for a dial, which has its own event.
    const atMs = Math.min(...times.filter((ms) => ms > nowMs));
    if (atMs >= this.#timerMs) return;
    this.#timerMs = atMs;
    effects.push({ type: 'set-timer', timer: TIMER, atMs });
  }
}
