/** A client goes beyond each limit of its server. The server must admit all up to the limit, and no more. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { CreateMode, StatResponse } from '../../src/wire/client.ts';
import { formatQuota, limitsPath, statsPath } from '../../src/wire/quota.ts';
import { APART, MISSING } from './fixtures.ts';
import { expectErrors, handshake, RawSession } from './raw-session.ts';
import { bytesOf, request } from './requests.ts';
import { expectBetween, expectEqual, type Link, type Visit } from './visit.ts';

/** Longer than a round trip on the slowest simulated network. */
const ROUND_TRIP_MS = 100;
/** A server refuses it without a transaction. */
const unknownSession = (): Uint8Array => handshake({ sessionId: 1n });

function* dialMany(visit: Visit, count: number): Program<Link[]> {
  const links = Array.from({ length: count }, () => visit.dial());
  for (const link of links) yield* visit.established(link);
  yield* visit.wait(ROUND_TRIP_MS);
  return links;
}

export function* manyConnections(visit: Visit): Program<void> {
  const { maxConnections, maxClientConnections = 0 } = visit.cluster;
  // The count includes the connection that asks for it. The client's own session has a connection from the same address.
  const present = Number(/^Connections: (\d+)/m.exec(yield* visit.word('srvr'))?.[1] ?? 0) - 1;
  const room = maxConnections === undefined ? maxClientConnections - 1 : maxConnections - present;
  const kept = (yield* dialMany(visit, room + 2)).filter(({ closedMs }) => closedMs === undefined);
  expectBetween('the number of connections that the server admitted', kept.length, room, room);
}

export function* manyHandshakes(visit: Visit): Program<void> {
  const { connectionTokens = 0, fillTimeMs = 1 } = visit.cluster;
  const links = yield* dialMany(visit, connectionTokens + 5);
  yield* visit.wait((connectionTokens + 5) * fillTimeMs);
  for (const link of links) visit.send(link, unknownSession());
  for (const link of links) yield* visit.closed(link, 'a handshake for an unknown session');
  const answered = links.filter(({ chunks }) => chunks.length > 0).length;
  expectBetween(
    'the number of handshakes that the server answered at once',
    answered,
    connectionTokens,
    connectionTokens + 1,
  );
  yield* visit.wait(10 * fillTimeMs);
}

/** A write beyond the limit waits, or is refused and has no effect. Clients that arrive meanwhile get a proper handshake. */
export function* manyRequests(visit: Visit): Program<void> {
  const { maxRequests = 0, outstandingLimit = 0, maxWaitMs } = visit.cluster;
  const session = yield* RawSession.open(visit);
  const own = session.path('own');
  yield* session.ask(request('create', own, { flags: CreateMode.ephemeral }));
  const newcomers = yield* dialMany(visit, 3);
  const writes = Array.from({ length: maxRequests + outstandingLimit + 4 }, () =>
    request('setData', own),
  );
  session.send(...writes, request('ping'));
  for (const link of newcomers) visit.send(link, unknownSession());
  const sentMs = yield* zk.now();
  let firstMs: number | undefined;
  let version = 0;
  for (const sent of writes) {
    const { error, body } = yield* session.reply();
    firstMs ??= yield* zk.now();
    if (error === 'ThrottledOp' && maxWaitMs !== undefined) continue;
    expectErrors(sent, [error], ['Ok']);
    expectEqual(`the version after ${sent.name}`, StatResponse.read(body).stat.version, ++version);
  }
  expectErrors(request('ping'), [(yield* session.reply()).error], ['Ok']);
  for (const link of newcomers) yield* new RawSession(visit, link).greeted();
  const { stat } = StatResponse.read(yield* session.ask(request('setData', own)));
  expectEqual(
    `the version of ${own} after ${version + 1} accepted writes`,
    stat.version,
    version + 1,
  );
  yield* session.close();
  // The writes beyond the limit have waited for the commit of the first.
  const isLate = (firstMs ?? 0) - sentMs > ROUND_TRIP_MS + (maxWaitMs ?? Infinity);
  expectBetween(
    'the number of accepted writes',
    version,
    maxRequests,
    isLate ? maxRequests : writes.length,
  );
}

export function* largeRequests(visit: Visit): Program<void> {
  const { largeRequestBytes = 0, maxLargeRequestsBytes = 0 } = visit.cluster;
  const session = yield* RawSession.open(visit);
  const large = request('setData', MISSING, { data: new Uint8Array(largeRequestBytes) });
  const fitting = Array.from(
    { length: Math.floor(maxLargeRequestsBytes / large.body.length) },
    () => large,
  );
  yield* session.askAll(fitting.map((sent) => [sent, 'NoNode']));
  session.send(...fitting, large);
  yield* visit.closed(session.link, 'too many large requests');
  yield* (yield* session.resume()).close();
}

/** A quota without a hard limit only warns. */
export function* softQuota(visit: Visit): Program<void> {
  const session = yield* RawSession.open(visit);
  const path = `${APART}/${session.id}`;
  yield* session.askAll([
    [request('create', path)],
    [request('create', `/zookeeper/quota${path}`)],
    [request('create', limitsPath(path), { data: bytesOf(formatQuota({ count: 1, bytes: 1 })) })],
    [request('create', statsPath(path), { data: bytesOf(formatQuota({})) })],
  ]);
  yield* session.ask(request('create', `${path}/a`, { data: bytesOf('beyond') }));
  yield* session.close();
}
