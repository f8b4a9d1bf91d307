/**
 * Sends the same requests to Apache ZooKeeper and to our server, and finds the first answer that differs. One session at
 * a time sends requests, many at once, so that both servers handle all of them in the same order.
 */
import { Xid } from '../../../src/wire/client.ts';
import { ErrorCode } from '../../../src/wire/error-code.ts';
import { Comparison, type Difference } from './compare.ts';
import { Connection } from './connection.ts';
import { type Asked, exceptions } from './exceptions.ts';
import {
  decodeEvent,
  decodeReply,
  type Event,
  encodeTwinRequest,
  type Received,
} from './messages.ts';
import { SESSIONS, type Turn, type TwinRequest } from './requests.ts';

/** Name and password of the super user at both servers. */
export const SUPER = new TextEncoder().encode('super:twins');
/** This session comes after the drawn ones. It sees all nodes, and sets no watch. */
const SUPER_SESSION = SESSIONS;

export interface Found extends Difference {
  readonly request: TwinRequest;
}

export interface Ports {
  readonly theirs: number;
  readonly ours: number;
}

interface Pair {
  readonly theirs: Connection;
  readonly ours: Connection;
  sent: number;
}

/** Nothing was received if the connection was closed before. */
interface Reply {
  /** They arrived before the reply. */
  readonly events: readonly Event[];
  readonly received?: Received;
}

/** Both servers close the connection after these. */
const closing: ReadonlySet<string> = new Set(['unknown', 'notification', 'closeSession']);
const keptPath = /^\/(zookeeper(\/quota|\/config)?)?$/;

export interface Counts {
  requests: number;
  events: number;
  /** For each operation: requests that succeeded at both servers, and all. */
  readonly operations: Map<string, { ok: number; all: number }>;
  /** How often each exception was met. */
  readonly exceptions: Map<string, number>;
}

export const noCounts = (): Counts => ({
  requests: 0,
  events: 0,
  operations: new Map(),
  exceptions: new Map(),
});

export class Twins {
  readonly #ports: Ports;
  readonly #counts: Counts;
  readonly #pairs: Pair[] = [];
  readonly #comparison = new Comparison();

  private constructor(ports: Ports, counts: Counts) {
    this.#ports = ports;
    this.#counts = counts;
  }

  static async open(ports: Ports, counts = noCounts()): Promise<Twins> {
    const twins = new Twins(ports, counts);
    for (let session = 0; session <= SESSIONS; session++) await twins.#openSession(session);
    const body = { type: 0, scheme: 'digest', auth: SUPER };
    await twins.#take({ session: SUPER_SESSION, requests: [{ op: 'auth', body }] });
    return twins;
  }

  async #openSession(session: number): Promise<void> {
    const theirs = await Connection.open(this.#ports.theirs);
    const ours = await Connection.open(this.#ports.ours);
    this.#comparison.addSession(theirs.sessionId, ours.sessionId);
    this.#pairs[session] = { theirs, ours, sent: 0 };
  }

  async #reconnect(session: number): Promise<void> {
    const pair = this.#pairs[session] as Pair;
    const theirs = await pair.theirs.reopen();
    const ours = await pair.ours.reopen();
    this.#pairs[session] = { theirs, ours, sent: 0 };
  }

  /** Takes turns until an answer differs and no exception explains it. */
  async run(turns: readonly Turn[]): Promise<Found | undefined> {
    for (const turn of turns) {
      const { found } = await this.#take(turn);
      if (found !== undefined) return found;
    }
    return await this.#compareEventsOfAll();
  }

  async #take({ session, requests }: Turn): Promise<{
    readonly found?: Found | undefined;
    readonly ours: readonly Reply[];
  }> {
    const [first] = requests;
    if (first === undefined) return { ours: [] };
    if (first.op === 'reconnect') {
      const found = await this.#compareEventsOfAll();
      await this.#reconnect(session);
      return { found, ours: [] };
    }
    const pair = this.#pairs[session] as Pair;
    const before = pair.sent;
    pair.sent += requests.length;
    const ask = async (connection: Connection): Promise<Reply[]> => {
      const { lastSeen } = connection;
      const frames = requests.map((request, index) =>
        encodeTwinRequest(request, before + index + 1, lastSeen),
      );
      const replies = repliesOf(await connection.ask(frames), requests.length);
      return first.op === 'closeSession' ? replies.map(withSortedEvents) : replies;
    };
    const [theirs, ours] = await Promise.all([ask(pair.theirs), ask(pair.ours)]);
    for (const [index, request] of requests.entries()) {
      const [one, other] = [theirs[index] as Reply, ours[index] as Reply];
      const err = other.received?.header.err;
      const found = this.#compare({ request, err }, one, other);
      if (found !== undefined) return { found, ours };
      if (session !== SUPER_SESSION) this.#count(request, one);
    }
    return { found: await this.#finish(session, requests, ours), ours };
  }

  #count({ op }: TwinRequest, { received }: Reply): void {
    this.#counts.requests++;
    const count = this.#counts.operations.get(op) ?? { ok: 0, all: 0 };
    this.#counts.operations.set(op, count);
    count.all++;
    if (received?.header.err === 0) count.ok++;
  }

  /** Checks who closed the connection, and opens it again. */
  async #finish(
    session: number,
    requests: readonly TwinRequest[],
    replies: readonly Reply[],
  ): Promise<Found | undefined> {
    const pair = this.#pairs[session] as Pair;
    const request = requests.at(-1) as TwinRequest;
    const received = replies.at(-1)?.received;
    const err = received?.header.err;
    // A request that is too long gets no answer.
    const isClosing =
      received === undefined || closing.has(request.op) || err === ErrorCode.AuthFailed;
    const closed = isClosing
      ? await Promise.all([pair.theirs.closed(), pair.ours.closed()])
      : [pair.theirs.isClosed, pair.ours.isClosed];
    if (closed.includes(!isClosing)) {
      const [theirs, ours] = closed.map((isClosed) => (isClosed ? 'closed' : 'open'));
      return { operation: request.op, field: 'connection', theirs, ours, request };
    }
    if (request.op === 'closeSession') {
      await this.#openSession(session);
      // Events of other sessions come before the answers to their next requests. Only these have no order.
      return await this.#compareEventsOfAll(true);
    }
    if (isClosing) await this.#reconnect(session);
    return undefined;
  }

  /** Events that no request has brought to light yet. A ping is answered after all events before it. */
  async #compareEventsOfAll(isUnordered = false): Promise<Found | undefined> {
    const request: TwinRequest = { op: 'ping' };
    const ping = [encodeTwinRequest(request, 0, 0n)];
    const ask = async (connection: Connection): Promise<Reply> => {
      const [reply] = repliesOf(await connection.ask(ping), 1) as [Reply];
      return isUnordered ? withSortedEvents(reply) : reply;
    };
    const answers = await Promise.all(
      this.#pairs.map(({ theirs, ours }) => Promise.all([ask(theirs), ask(ours)])),
    );
    for (const [theirs, ours] of answers) {
      const found = this.#compare({ request }, theirs, ours);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  #compare(asked: Asked, theirs: Reply, ours: Reply): Found | undefined {
    const differences = [
      ...this.#compareEvents(theirs.events, ours.events),
      ...this.#compareReplies(asked.request, theirs.received, ours.received),
    ];
    for (const difference of differences) {
      const { operation, field } = difference;
      const name = field === '' ? operation : `${operation}.${field}`;
      const exception = exceptions.find(
        ({ of, fits }) => [name, `*.${field}`].includes(of) && fits(difference, asked),
      );
      if (exception === undefined) return { ...difference, request: asked.request };
      const count = this.#counts.exceptions.get(exception.of) ?? 0;
      this.#counts.exceptions.set(exception.of, count + 1);
    }
    return undefined;
  }

  #compareEvents(theirs: readonly Event[], ours: readonly Event[]): Difference[] {
    const differences: Difference[] = [];
    const add = (one?: Event, other?: Event) =>
      differences.push({ operation: 'event', field: '', theirs: one, ours: other });
    let index = 0;
    for (const event of theirs) {
      const own = ours[index];
      if (own === undefined || keyOf(own) !== keyOf(event)) {
        add(event, undefined);
        continue;
      }
      index++;
      this.#counts.events++;
      differences.push(...this.#comparison.differences('event', event, own));
    }
    for (const own of ours.slice(index)) add(undefined, own);
    return differences;
  }

  #compareReplies({ op }: TwinRequest, theirs?: Received, ours?: Received): Difference[] {
    if (theirs === undefined || ours === undefined) {
      if (theirs === ours) return [];
      return [{ operation: op, field: 'reply', theirs: theirs?.header, ours: ours?.header }];
    }
    const differences = this.#comparison.differences(op, theirs.header, ours.header);
    // Another error says more than the zxid that comes with it.
    if (theirs.header.err !== ours.header.err) return differences.reverse();
    const bodies = [decodeReply(op, theirs), decodeReply(op, ours)] as const;
    return [...differences, ...this.#comparison.differences(op, ...bodies)];
  }

  /** Compares data, stat and ACL of all nodes, and deletes them at both servers. Returns their number, or a difference. */
  async compareTrees(): Promise<number | Found> {
    const paths: string[] = [];
    for (let level = ['/']; level.length > 0;) {
      paths.push(...level);
      const requests = level.flatMap((path): TwinRequest[] => [
        { op: 'getData', body: { path, watch: false } },
        { op: 'getACL', body: { path } },
        { op: 'getChildren', body: { path, watch: false } },
      ]);
      const { found, ours } = await this.#take({ session: SUPER_SESSION, requests });
      if (found !== undefined) return found;
      level = level.flatMap((path, index) => childrenOf(path, ours[3 * index + 2] as Reply));
    }
    const doomed = paths.filter((path) => !keptPath.test(path)).reverse();
    const { found } = await this.#take({
      session: SUPER_SESSION,
      requests: doomed.map((path) => ({ op: 'delete', body: { path, version: -1 } })),
    });
    return found ?? paths.length;
  }

  /**
   * Deletes all nodes at each server by itself. Returns whether the nodes that stay are the same at both, so that other
   * requests can be compared.
   */
  async wipe(): Promise<boolean> {
    const { theirs, ours } = this.#pairs[SUPER_SESSION] as Pair;
    await Promise.all([theirs, ours].map(deleteAll));
    const requests = ['/', '/zookeeper', '/zookeeper/quota', '/zookeeper/config'].flatMap(
      (path): TwinRequest[] => [
        { op: 'getData', body: { path, watch: false } },
        { op: 'getACL', body: { path } },
      ],
    );
    // The zxids may have nothing in common any more.
    const fresh = new Twins(this.#ports, noCounts());
    fresh.#pairs[SUPER_SESSION] = this.#pairs[SUPER_SESSION] as Pair;
    return (await fresh.#take({ session: SUPER_SESSION, requests })).found === undefined;
  }

  /** Ends all sessions, so that nothing of them stays at the servers. */
  async close(): Promise<void> {
    const request = [encodeTwinRequest({ op: 'closeSession' }, 0, 0n)];
    const connections = this.#pairs.flatMap(({ theirs, ours }) => [theirs, ours]);
    await Promise.all(connections.map((connection) => connection.ask(request)));
    for (const connection of connections) connection.destroy();
  }
}

async function deleteAll(connection: Connection): Promise<void> {
  const ask = async (op: 'getChildren' | 'delete', paths: readonly string[]): Promise<Reply[]> => {
    const more = op === 'delete' ? { version: -1 } : { watch: false };
    const frames = paths.map((path) => encodeTwinRequest({ op, body: { path, ...more } }, 1, 0n));
    return repliesOf(await connection.ask(frames), paths.length);
  };
  const paths: string[] = [];
  for (let level = ['/']; level.length > 0;) {
    const replies = await ask('getChildren', level);
    level = level.flatMap((path, index) => childrenOf(path, replies[index] as Reply));
    paths.push(...level);
  }
  await ask('delete', paths.filter((path) => !keptPath.test(path)).reverse());
}

/** For the end of a session, whose ephemerals are deleted in no special order. */
function withSortedEvents(reply: Reply): Reply {
  const events = [...reply.events].sort((one, other) => (keyOf(one) < keyOf(other) ? -1 : 1));
  return { ...reply, events };
}

const keyOf = ({ type, path }: Event): string => `${type} ${path}`;

function childrenOf(path: string, { received }: Reply): string[] {
  if (received?.header.err !== 0) return [];
  const { children } = decodeReply('getChildren', received) as { readonly children: string[] };
  return children.map((name) => (path === '/' ? `/${name}` : `${path}/${name}`));
}

function repliesOf(frames: readonly Received[], count: number): Reply[] {
  const replies: Reply[] = [];
  let events: Event[] = [];
  for (const received of frames) {
    if (received.header.xid === Xid.notification) {
      events.push(decodeEvent(received));
    } else {
      replies.push({ events, received });
      events = [];
    }
  }
  for (; replies.length < count; events = []) replies.push({ events });
  return replies;
}
