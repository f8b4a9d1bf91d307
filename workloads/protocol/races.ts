/** Two sessions, or several programs of one client, use the same nodes at the same time. */
import { type Program, zk } from '../../src/client/index.ts';
import { OpCode } from '../../src/wire/client.ts';
import { ROOT } from './fixtures.ts';
import { Guest } from './guest.ts';
import { expectErrors, type RawReply, RawSession } from './raw-session.ts';
import { type RawRequest, request } from './requests.ts';
import { expectEqual, type Visit } from './visit.ts';

const EPHEMERAL = { flags: 1 };
const ROUNDS = 3;
const BURSTS = 4;
const refusals: readonly string[] = ['NoNode', 'NodeExists'];

interface Sent {
  readonly session: RawSession;
  readonly path: string;
  readonly request: RawRequest;
}

/**
 * Both sessions write the same ephemeral nodes without waiting for answers, and one of them closes meanwhile. Afterwards the other
 * must own the nodes that it created last, by the zxids of the answers.
 */
export function* racingSessions(visit: Visit): Program<void> {
  const { prng } = visit;
  const staying = yield* RawSession.open(visit);
  for (let round = 0; round < ROUNDS; round++) {
    const leaving = yield* RawSession.open(visit);
    const paths = [0, 1].map((index) => leaving.path(`raced${index}`));
    const sent: Sent[] = [];
    for (let burst = 0; burst < BURSTS; burst++) {
      const session = burst % 2 === 0 ? leaving : staying;
      const path = prng.pick(paths);
      const ops = prng.pick([['create'], ['delete', 'create'], ['setData'], ['delete']] as const);
      for (const op of ops) {
        const one = request(op, path, op === 'create' ? EPHEMERAL : {});
        sent.push({ session, path, request: one });
        session.send(one);
      }
      // Requests on different connections overtake each other otherwise.
      yield* visit.wait(prng.int(1, 3));
    }
    const close = request('closeSession');
    leaving.send(close);
    const owners = yield* ownersAfter(sent);
    expectErrors(close, [(yield* leaving.reply()).error], ['Ok']);
    yield* staying.askAll(
      paths.map((path) => [
        request('delete', path),
        owners.get(path) === staying ? 'Ok' : 'NoNode',
      ]),
    );
  }
  yield* staying.close();
}

function* ownersAfter(sent: readonly Sent[]): Program<Map<string, RawSession>> {
  const done: (Sent & Pick<RawReply, 'zxid'>)[] = [];
  for (const one of sent) {
    const { error, zxid } = yield* one.session.reply();
    if (refusals.includes(error)) continue;
    expectErrors(one.request, [error], ['Ok']);
    done.push({ ...one, zxid });
  }
  const owners = new Map<string, RawSession>();
  for (const { request: sentRequest, path, session } of done.sort((a, b) =>
    Number(a.zxid - b.zxid),
  )) {
    if (sentRequest.type === OpCode.create) owners.set(path, session);
    else if (sentRequest.type === OpCode.delete) owners.delete(path);
  }
  return owners;
}

const ways = [
  (path: string) => zk.exists(path, true),
  (path: string) => zk.getData(path, true),
  (path: string) => zk.getChildren(path, true),
  (path: string) => zk.addWatch(path, 'persistent'),
  (path: string) => zk.addWatch(path, 'persistentRecursive'),
] as const;

/** Programs watch one node in all ways. Some end or are cancelled, and each of the others must hear of the deletion. */
export function* sharedWatches(visit: Visit): Program<void> {
  const guest = new Guest(visit, {});
  yield* guest.connect();
  yield* guest.run(zk.connected());
  const path = `${ROOT}/${guest.core.session.sessionId}`;
  yield* guest.run(zk.create(path, null, { mode: 'ephemeral' }));
  function* watcher(way: (typeof ways)[number], isWaiting: boolean): Program<string | undefined> {
    const { watch } = yield* way(path);
    if (isWaiting) yield* zk.sync(path);
    return isWaiting ? (yield* zk.awaitWatch(watch)).type : undefined;
  }
  const waiting = [];
  for (const way of visit.prng.shuffle(ways).slice(0, 3)) {
    waiting.push(guest.submit(watcher(way, true)));
    const isCancelled = visit.prng.chance(500);
    const program = guest.submit(watcher(way, isCancelled));
    yield* guest.run(zk.exists(path));
    if (isCancelled) guest.step({ type: 'program-cancelled', program });
  }
  yield* guest.run(zk.delete(path));
  // The answer to a later request follows every event.
  yield* guest.run(zk.exists(path));
  expectEqual(
    "the events of programs of Umpire's client that watched a deleted node",
    waiting.map((program) => guest.resultOf(program)),
    waiting.map(() => 'nodeDeleted'),
  );
  yield* guest.run(zk.close());
}
