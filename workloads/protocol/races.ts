/** Two sessions, or several programs of one client, use the same nodes at the same time. */

import { zk } from '../../src/client/core/zk.ts';
import type { Program } from '../../src/program/program.ts';
import { PlainTree, type PlainWrite } from '../../src/systems/zookeeper/contract/plain-tree.ts';
import { ROOT } from './fixtures.ts';
import { Guest } from './guest.ts';
import { expectErrors, type RawReply, RawSession, rejectDisturbances } from './raw-session.ts';
import { type RawRequest, request } from './requests.ts';
import { expectEqual, type Visit } from './visit.ts';

const ROUNDS = 3;
const BURSTS = 4;

interface Sent {
  readonly session: RawSession;
  readonly request: RawRequest;
  /** Undefined for the end of the session. */
  readonly write?: PlainWrite;
}

function send(session: RawSession, op: 'create' | 'delete' | 'setData', path: string): Sent {
  const sent = request(op, path, op === 'create' ? { flags: 1 } : {});
  session.send(sent);
  return { session, request: sent, write: { op, path, data: null, flags: 1, version: -1 } };
}

/**
 * Both sessions write the same ephemeral nodes without waiting for answers, and one of them closes meanwhile. Afterwards the other
 * deletes the nodes. Every answer must be that of the model, in the order of the zxids.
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
      for (const op of ops) sent.push(send(session, op, path));
      // Requests on different connections overtake each other otherwise.
      yield* visit.wait(prng.int(1, 3));
    }
    const close = request('closeSession');
    leaving.send(close);
    const answers = yield* answersTo([...sent, { session: leaving, request: close }]);
    answers.push(...(yield* answersTo(paths.map((path) => send(staying, 'delete', path)))));
    const tree = PlainTree.empty();
    tree.load(ROOT, {});
    for (const { session, write, ...answer } of answers.sort((a, b) => Number(a.zxid - b.zxid))) {
      const context = { session: session.id, zxid: Number(answer.zxid), timeMs: 0 };
      if (write === undefined) tree.closeSession(session.id, context.zxid);
      expectErrors(
        answer.request,
        [answer.error],
        [(write && tree.write(write, context).error) ?? 'Ok'],
      );
    }
  }
  yield* staying.close();
}

function* answersTo(sent: readonly Sent[]): Program<(Sent & RawReply)[]> {
  const answers = [];
  for (const one of sent) {
    const reply = yield* one.session.reply();
    rejectDisturbances(one.request, [reply.error]);
    answers.push({ ...one, ...reply });
  }
  return answers;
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
