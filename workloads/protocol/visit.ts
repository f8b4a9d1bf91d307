/** One conversation with one server over plain sockets, and the two ways in which it can go wrong. */
import type { ConnectionEffect, ConnectionId } from '../../src/base/core.ts';
import { textOfBytes } from '../../src/base/latin1.ts';
import type { Prng } from '../../src/base/prng.ts';
import { StacklessError } from '../../src/base/stackless-error.ts';
import { zk } from '../../src/client/core/zk.ts';
import type { ClusterSpec } from '../../src/harness/plan/plan.ts';
import type { Host, Program } from '../../src/program/program.ts';
import { exchange, type Surroundings } from '../../src/systems/zookeeper/nodes/raw-sockets.ts';

/** No fault explains the answer. */
export class WrongAnswer extends StacklessError {}
/** A fault or another client may explain it. In the final phase the visit is repeated, and must succeed. */
export class Disturbed extends StacklessError {}

export interface Link {
  readonly id: ConnectionId;
  /** Received and not yet read. */
  readonly chunks: Uint8Array[];
  openedMs?: number;
  closedMs?: number;
}

const PATIENCE_MS = 3000;

const show = (value: unknown): string =>
  JSON.stringify(value, (_, part: unknown) => (typeof part === 'bigint' ? `${part}` : part)) ??
  'nothing';

export function expectEqual(
  what: string,
  actual: unknown,
  due: unknown,
  Failure = WrongAnswer,
): void {
  if (show(actual) !== show(due))
    throw new Failure(`${what} was ${show(actual)}, and should be ${show(due)}`);
}

/** For times and counts, which faults and other clients change. */
export function expectBetween(what: string, actual: number, least: number, most: number): void {
  if (actual < least || actual > most)
    throw new Disturbed(`${what} was ${actual}, and should be ${least} to ${most}`);
}

export class Visit {
  readonly cluster: ClusterSpec;
  readonly prng: Prng;
  /** The servers that the client can reach. */
  readonly hosts: readonly Host[];
  #host: Host;
  readonly #links = new Map<ConnectionId, Link>();
  readonly #effects: ConnectionEffect[] = [];
  readonly #firstConnection: number;

  constructor({ cluster, hosts, firstConnection }: Surroundings, host: Host, prng: Prng) {
    this.cluster = cluster;
    this.prng = prng;
    this.hosts = hosts;
    this.#host = host;
    this.#firstConnection = firstConnection;
  }

  /** Real servers may be Apache's, which answer some wrong requests in other ways. */
  get isSimulated(): boolean {
    return this.cluster.hasClientRules === 1;
  }

  /** Later connections go to this server. */
  moveTo(host: Host): void {
    this.#host = host;
  }

  /** Begins to connect. */
  dial(port = this.#host.port): Link {
    const link: Link = {
      id: (this.#firstConnection + 2 * this.#links.size) as ConnectionId,
      chunks: [],
    };
    this.#links.set(link.id, link);
    this.#effects.push({
      type: 'dial',
      connection: link.id,
      host: this.#host.host,
      port,
      timeoutMs: PATIENCE_MS,
    });
    return link;
  }

  *established(link: Link): Program<Link> {
    yield* this.until('accept a connection', () => (link.openedMs ?? link.closedMs) !== undefined);
    if (link.openedMs === undefined) throw new Disturbed('the server refused the connection');
    return link;
  }

  send({ id }: Link, bytes: Uint8Array): void {
    this.#effects.push({ type: 'send', connection: id, bytes });
  }

  control({ id }: Link, type: 'close' | 'pause-reading' | 'resume-reading'): void {
    this.#effects.push({ type, connection: id });
  }

  /** Sends and receives for this time, or until `isDone`. */
  *wait(durationMs: number, isDone = (): boolean => false): Program<void> {
    let now = yield* zk.now();
    const untilMs = now + durationMs;
    while (now < untilMs && !isDone()) {
      const events = yield* exchange(this.#effects.splice(0), untilMs - now);
      now = yield* zk.now();
      for (const event of events) {
        const link = this.#links.get(event.connection);
        if (link === undefined) continue;
        if (event.type === 'bytes-received') link.chunks.push(event.bytes);
        else if (event.type === 'connection-established') link.openedMs = now;
        else if (event.type === 'connection-closed') link.closedMs = now;
      }
    }
  }

  /** `what` follows "the server did not". */
  *until(what: string, isDone: () => boolean, limitMs = PATIENCE_MS): Program<void> {
    yield* this.wait(limitMs, isDone);
    if (!isDone()) throw new Disturbed(`the server did not ${what} within ${limitMs} ms`);
  }

  /** Returns the next bytes of the answer to `what`. */
  *receive(link: Link, what: string): Program<Uint8Array> {
    yield* this.until(
      `answer ${what}`,
      () => link.chunks.length > 0 || link.closedMs !== undefined,
    );
    const chunk = link.chunks.shift();
    if (chunk === undefined)
      throw new Disturbed(`the server closed the connection while ${what} was open`);
    return chunk;
  }

  /** Returns the time at which the server closed the connection. */
  *closed(link: Link, after: string, limitMs?: number): Program<number> {
    yield* this.until(
      `close the connection after ${after}`,
      () => link.closedMs !== undefined,
      limitMs,
    );
    return link.closedMs ?? 0;
  }

  /** Asks a four-letter word. */
  *word(text: string): Program<string> {
    const link = yield* this.established(this.dial());
    this.send(link, new TextEncoder().encode(text));
    yield* this.closed(link, text);
    return link.chunks.map((chunk) => textOfBytes(chunk)).join('');
  }

  *mode(): Program<string> {
    const mode = /^Mode: (\w+)$/m.exec(yield* this.word('srvr'))?.[1];
    if (mode === undefined) throw new Disturbed('the server does not serve');
    return mode;
  }

  *leave(): Program<void> {
    for (const link of this.#links.values())
      if (link.closedMs === undefined) this.control(link, 'close');
    yield* exchange(this.#effects.splice(0), 0);
  }
}
