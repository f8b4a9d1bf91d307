/** The cases of the recipes that let only some clients go on: locks, elections, semaphores, failover and barriers. */
import type { Program } from '../../../client/core/program.ts';
import * as barrier from '../../../client/core/recipes/barrier.ts';
import { asLeader, campaign, readLeader } from '../../../client/core/recipes/election.ts';
import * as standby from '../../../client/core/recipes/failover.ts';
import {
  acquireLock,
  awaitChange,
  type HeldLock,
  type LockOptions,
  releaseLock,
} from '../../../client/core/recipes/lock.ts';
import { below } from '../../../client/core/recipes/parents.ts';
import { retried } from '../../../client/core/recipes/retry.ts';
import { acquireLease } from '../../../client/core/recipes/semaphore.ts';
import { toBytes, toText, zk } from '../../../client/core/zk.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import { type Actor, abortable, type Bench, beats, codeOf, DIR, type Play } from './bench.ts';
import { BEAT_MS } from './frame-faults.ts';

interface Contender extends LockOptions {
  readonly beat: number;
}

interface Contest {
  readonly contenders: readonly Contender[];
  /** So many clients may hold it at once. Default: 1. */
  readonly max?: number;
  acquire(contender: Contender): Program<HeldLock | undefined>;
  afterRelease?(held: HeldLock): Program<void>;
}

/** Client c gives up while d holds the lock and b waits for c. The order of the names is not that of the queue. */
const contenders: readonly Contender[] = [
  { id: 'd', beat: 0 },
  { id: 'c', beat: 0, timeoutMs: 2 * BEAT_MS },
  { id: 'b', beat: 1 },
  { id: 'a', beat: 2 },
];

function contend(bench: Bench, { contenders, max = 1, acquire, afterRelease }: Contest): void {
  const grants: { actor: Actor; fence: bigint; isShared: boolean; isHeld: boolean }[] = [];
  function* hold(actor: Actor, contender: Contender): Program<void> {
    const { timeoutMs = Infinity, mode } = contender;
    const deadlineMs = bench.nowMs + timeoutMs;
    const held = yield* abortable(actor, acquire(contender));
    if (held === undefined) {
      bench.note(actor, 'gives up');
      demand(actor.abort === 'done' || bench.nowMs >= deadlineMs, 'It gave up before its time.');
      return;
    }
    bench.note(actor, `holds ${held.path}`);
    const grant = { actor, fence: held.fence, isShared: mode === 'shared', isHeld: true };
    // A paused client may learn of its grant after the end of its session.
    const rivals = grants.filter(
      (one) => bench.isAlive(actor) && !(one.isShared && grant.isShared),
    );
    const holders = rivals.filter((one) => one.isHeld && bench.isAlive(one.actor));
    demand(holders.length < max, `It holds beside ${holders.map((one) => one.actor.name)}.`);
    demand(max > 1 || rivals.every(({ fence }) => fence < held.fence), 'Its fence is too low.');
    grants.push(grant);
    yield* beats(3);
    grant.isHeld = false;
    bench.note(actor, 'releases');
    const outcome = yield* abortable(actor, releaseLock(zk, held));
    demand(outcome !== 'gone', 'Its node was gone while its session lived.');
    if (afterRelease !== undefined) yield* afterRelease(held);
  }
  const actors = contenders.map((one) =>
    bench.start({ name: one.id, beat: one.beat }, (self) => hold(self, one)),
  );
  bench.run();
  bench.demandNoNodes(actors);
}

export const lock: Play = (bench) => {
  bench.test('c', 'b');
  const dir = `${DIR}/lock`;
  contend(bench, { contenders, acquire: (one) => below(zk, dir, () => acquireLock(zk, dir, one)) });
};

export const readWriteLock: Play = (bench) => {
  bench.test('b', 'a');
  contend(bench, {
    contenders: contenders.map((one) => ({
      ...one,
      mode: one.id === 'b' ? 'exclusive' : 'shared',
    })),
    acquire: (one) => acquireLock(zk, DIR, { ...one, names: 'kazoo' }),
  });
};

export const semaphore: Play = (bench) => {
  bench.test('c', 'b');
  contend(bench, {
    contenders: [
      { id: 'e', beat: 0 },
      ...contenders.with(1, { id: 'c', beat: 1, timeoutMs: BEAT_MS }),
    ],
    max: 2,
    acquire: (one) => acquireLease(zk, DIR, { ...one, max: 2 }),
  });
};

export const election: Play = (bench) => {
  bench.test('b');
  contend(bench, {
    contenders,
    acquire: (one) => campaign(zk, DIR, one),
    *afterRelease(held) {
      const code = yield* codeOf(retried(zk, () => asLeader(zk, held, [])));
      demand(code === 'NoNode', 'It could still write as the leader after it had resigned.');
      const recorded = readLeader((yield* retried(zk, () => zk.getData(DIR))).data);
      demand((recorded?.fence ?? 0n) >= held.fence, 'It was never recorded as the leader.');
    },
  });
};

/** A client that does not quit ends while it is active, so the next one has to fence it. */
export const failover: Play = (bench) => {
  const quitter = bench.choices.pick(['a', 'b', 'c']);
  const active = new Set<string | null>();
  const quit = new Set<string | null>();
  function* stand(self: Actor): Program<void> {
    const data = toBytes(self.name) as Uint8Array;
    let held = yield* standby.takeActiveLock(zk, DIR, data);
    while (held === undefined) {
      yield* awaitChange(zk, standby.activeLockPath(DIR), undefined);
      held = yield* standby.takeActiveLock(zk, DIR, data);
    }
    const earlier = toText(held.earlier ?? null);
    demand(!quit.has(earlier), `It fences ${earlier}, which has quit.`);
    active.delete(earlier);
    yield* standby.leaveBreadcrumb(zk, held);
    if (!bench.isAlive(self)) return;
    bench.note(self, 'becomes active');
    demand(active.size === 0, `It became active without fencing ${[...active]}.`);
    active.add(self.name);
    yield* beats(3);
    if (self.name === quitter) {
      active.delete(self.name);
      yield* standby.removeBreadcrumb(zk, DIR, data);
      quit.add(self.name);
    }
    yield* codeOf(zk.close());
  }
  bench.test('b');
  for (const [beat, name] of ['a', 'b', 'c'].entries()) bench.start({ name, beat }, stand);
  bench.run();
};

/** A barrier stays closed for so long that the session of a waiting client may expire before. */
const LONG_BEATS = 80;

export const plainBarrier: Play = (bench) => {
  const path = `${DIR}/gate`;
  let isClosed = false;
  bench.test('keeper', 'waiter');
  bench.start({ name: 'keeper', renews: true }, function* () {
    yield* barrier.closeBarrier(zk, path);
    isClosed = true;
    yield* beats(2);
    yield* retried(zk, () => zk.setData(path, 'still closed'));
    yield* beats(LONG_BEATS);
    isClosed = false;
    yield* barrier.openBarrier(zk, path);
  });
  bench.start({ name: 'waiter', beat: 1 }, function* () {
    const wasClosed = isClosed;
    demand(yield* barrier.passBarrier(zk, path), 'It gave up without a time limit.');
    demand(!(wasClosed && isClosed), 'It passed a closed barrier.');
  });
  bench.run();
};

/** The last member comes just before or just after the time limit of the first. */
export const doubleBarrier: Play = (bench) => {
  const PATIENCE_MS = 20_000;
  const firstMs = BEAT_MS * bench.choices.pick([2.5, 1.5]);
  const stages = new Map<Actor, 'entering' | 'absent' | 'inside' | 'leaving'>();
  function* takePart(self: Actor, beat: number): Program<void> {
    const entry = { id: self.name, size: 3, timeoutMs: beat === 0 ? firstMs : PATIENCE_MS };
    stages.set(self, 'entering');
    const hasEntered = yield* abortable(self, barrier.enterDoubleBarrier(zk, DIR, entry));
    if (hasEntered === undefined) return;
    stages.set(self, hasEntered ? 'inside' : 'absent');
    bench.note(self, hasEntered ? 'has entered' : 'gives up');
    if (!hasEntered) return;
    const present = [...stages.values()].filter((stage) => stage !== 'absent');
    demand(present.length === 3, `It entered with ${present.length} of 3 members.`);
    yield* beats(beat === 1 ? LONG_BEATS : 1 + beat);
    stages.set(self, 'leaving');
    if (!(yield* abortable(self, barrier.leaveDoubleBarrier(zk, DIR, { id: self.name })))) return;
    for (const [other, stage] of stages)
      demand(stage !== 'inside' || !bench.isAlive(other), `It left before ${other.name}.`);
  }
  bench.test('a', firstMs > 2 * BEAT_MS ? 'c' : 'b');
  const actors = ['a', 'b', 'c'].map((name, beat) =>
    bench.start({ name, beat }, (self) => takePart(self, beat)),
  );
  bench.run();
  bench.demandNoNodes(actors);
};
