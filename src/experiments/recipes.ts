/** Experiments on recipes that are built on znodes (claims R1, R4, R10, R12). */

import type { HeldLock } from '../client/core/recipes/lock.ts';
import { acquireLock, releaseLock } from '../client/core/recipes/lock.ts';
import { put, take } from '../client/core/recipes/queue.ts';
import { register } from '../client/core/recipes/registration.ts';
import { toText, zk } from '../client/core/zk.ts';
import type { Program } from '../program/program.ts';
import { type Ensemble, type Script, ScriptError } from './ensemble.ts';
import { type Experiment, everywhere, real } from './experiment.ts';
import type { Observations } from './observations.ts';

const ROUNDS = 3;

interface StoreWrite {
  readonly fence: string;
  readonly by: string;
}

/** Two stores outside ZooKeeper. One accepts any write; the other refuses a smaller fence than it has seen. */
class Stores {
  lastOfPlain = '';
  #highest = 0n;

  write(kind: 'plain' | 'fenced', { fence, by }: StoreWrite): boolean {
    if (kind === 'plain') {
      this.lastOfPlain = by;
      return true;
    }
    if (BigInt(fence) < this.#highest) return false;
    this.#highest = BigInt(fence);
    return true;
  }
}

/**
 * A holder is paused for longer than its session lives, and then continues. Its remaining writes arrive when
 * another client holds the lock. A separate client sends these late writes here.
 */
function* pausedHolder(ensemble: Ensemble, see: Observations): Script<void> {
  const stores = new Stores();
  for (const kind of ['plain', 'fenced'] as const) {
    ensemble.externals.set(kind, (value) => stores.write(kind, value as StoreWrite));
  }
  const write = (kind: string, { fence }: HeldLock, by: string): Program<unknown> =>
    zk.external(kind, { fence: fence.toString(), by });
  const late = ensemble.client();
  yield* late.ask(zk.create('/lock'));
  for (let round = 0; round < ROUNDS; round++) {
    const paused = ensemble.client();
    const first = yield* lockOf(paused.ask(acquireLock(zk, '/lock', { id: `first-${round}` })));
    const waiting = ensemble.client();
    const running = waiting.start(acquireLock(zk, '/lock', { id: `second-${round}` }));
    yield* ensemble.sleep(ensemble.tickMs);
    see.onlyIf('no other client gets it while the session lives', running.outcome === undefined);
    paused.drop();
    const ended = yield* running.ending();
    if (!ended.ok || ended.value === undefined)
      throw new ScriptError('no client took over the lock');
    const second = ended.value;
    yield* waiting.ask(write('plain', second, 'second'));
    yield* waiting.ask(write('fenced', second, 'second'));
    // The first holder is back and does not know that its session has expired.
    yield* late.ask(write('plain', first, 'first'));
    see.stated('only the holder writes', stores.lastOfPlain === 'second');
    const isTaken = yield* late.ask(write('fenced', first, 'first'));
    see.onlyIf('a store that looks at fences takes no late write', isTaken === false);
    see.onlyIf('fences grow from holder to holder', second.fence > first.fence);
    yield* waiting.ask(releaseLock(zk, second));
  }
}

function* lockOf(asked: Script<HeldLock | undefined>): Script<HeldLock> {
  const lock = yield* asked;
  if (lock === undefined) throw new ScriptError('the lock was not taken');
  return lock;
}

/** Holders crash, together with the server that they were connected to. */
function* crashedHolder(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/lock'));
  for (let round = 0; round < ROUNDS; round++) {
    const holder = ensemble.client();
    // The session has other ephemeral nodes besides the lock.
    yield* holder.ask(zk.create(`/holder-${round}`, null, { mode: 'ephemeral' }));
    const held = yield* lockOf(holder.ask(acquireLock(zk, '/lock', { id: `holder-${round}` })));
    const waiter = ensemble.client();
    const running = waiter.start(acquireLock(zk, '/lock', { id: `waiter-${round}` }));
    yield* ensemble.sleep(ensemble.tickMs);
    see.stated('it is held while the holder lives', running.outcome === undefined);
    holder.drop();
    const ended = yield* running.ending();
    see.stated('a crashed holder’s lock frees itself', ended.ok && ended.value !== undefined);
    const { stat } = yield* waiter.ask(zk.exists(held.path));
    see.stated('its node has gone', stat === null);
    if (ended.ok && ended.value !== undefined) yield* waiter.ask(releaseLock(zk, ended.value));
  }
}

const MEMBERS = 4;
const ITEMS = 12;

/** No client passes the barrier before all have arrived, and none leaves before all have finished. */
function* barrier(member: number, log: (what: string) => void): Program<void> {
  log(`enter ${member}`);
  yield* zk.create(`/barrier/${member}`, null, { mode: 'ephemeral' });
  yield* awaitCount((count) => count === MEMBERS);
  log(`inside ${member}`);
  yield* zk.create(`/barrier-seen/${member}`);
  yield* awaitChildren('/barrier-seen', (count) => count === MEMBERS);
  log(`leave ${member}`);
  yield* zk.delete(`/barrier/${member}`);
  yield* awaitCount((count) => count === 0);
  log(`outside ${member}`);
}

const awaitCount = (isEnough: (count: number) => boolean) => awaitChildren('/barrier', isEnough);

function* awaitChildren(path: string, isEnough: (count: number) => boolean): Program<void> {
  for (;;) {
    const { children, watch } = yield* zk.getChildren(path, true);
    if (isEnough(children.length)) return;
    yield* zk.awaitWatch(watch);
  }
}

/** One client waits for the node in which another will write its address. */
function* meet(path: string): Program<string | null> {
  for (;;) {
    const { stat, watch } = yield* zk.exists(path, true);
    if (stat !== null) return toText((yield* zk.getData(path)).data);
    yield* zk.awaitWatch(watch);
  }
}

function* coordination(ensemble: Ensemble, see: Observations): Script<void> {
  const first = ensemble.client();
  for (const path of ['/barrier', '/barrier-seen', '/queue']) yield* first.ask(zk.create(path));

  const meeting = ensemble.client().start(meet('/rendezvous'));
  yield* ensemble.sleep(ensemble.tickMs);
  see.stated('a rendezvous waits for the other', meeting.outcome === undefined);
  yield* first.ask(zk.create('/rendezvous', 'host:1'));
  const met = yield* meeting.ending();
  see.stated('and learns where it is', met.ok && met.value === 'host:1');

  const log: string[] = [];
  const members = [];
  for (let member = 0; member < MEMBERS; member++) {
    members.push(ensemble.client().start(barrier(member, (what) => log.push(what))));
    yield* ensemble.sleep(10);
  }
  for (const member of members) {
    see.stated('every member passes the barrier', (yield* member.ending()).ok);
  }
  const last = (word: string) => log.findLastIndex((line) => line.startsWith(word));
  const next = (word: string) => log.findIndex((line) => line.startsWith(word));
  see.stated('no member is inside before all have entered', last('enter') < next('inside'));
  see.stated('no member is outside before all leave', last('leave') < next('outside'));

  const taken: string[] = [];
  const consumers = Array.from({ length: 3 }, () =>
    ensemble.client().start(
      (function* () {
        for (;;) {
          const item = yield* take(zk, '/queue', { timeoutMs: 1000 });
          if (item === undefined || taken.length > 2 * ITEMS) return;
          taken.push(toText(item.data) ?? '');
        }
      })(),
    ),
  );
  for (let item = 0; item < ITEMS; item++) yield* first.ask(put(zk, '/queue', `${item}`));
  for (const consumer of consumers) yield* consumer.ending();
  for (let item = 0; item < ITEMS; item++) {
    const count = taken.filter((one) => one === `${item}`).length;
    see.stated('each item of a queue is taken once', count === 1);
  }
}

/** One service hangs and one crashes. Only their clients check whether they work. */
function* faultyServices(ensemble: Ensemble, see: Observations): Script<void> {
  const lives = { stuck: true, crashed: true };
  ensemble.externals.set('stuck', () => (lives.stuck ? 'works' : undefined));
  const viewer = ensemble.client();
  yield* viewer.ask(zk.create('/services'));
  const providers = { stuck: ensemble.client(), crashed: ensemble.client() };
  for (const [name, provider] of Object.entries(providers)) {
    yield* provider.ask(register(zk, '/services', name));
  }
  const works = yield* viewer.ask(zk.external('stuck', 'ping'));
  if (works !== 'works') throw new ScriptError('the service did not work to begin with');
  lives.stuck = false;
  providers.crashed.drop();
  function* listed(): Script<readonly string[]> {
    return (yield* viewer.ask(zk.getChildren('/services'))).children;
  }
  yield* ensemble.must('the crashed one is not listed', function* () {
    return (yield* listed()).length < 2;
  });
  const sessions = 2;
  yield* ensemble.sleep(sessions * ensemble.sessionTimeoutMs);
  const names = yield* listed();
  const hasNoticed = !names.includes('stuck');
  const answer = yield* viewer.ask(zk.external('stuck', 'ping'));
  see.stated('a service that hangs is found out', hasNoticed);
  see.stated('and repaired', answer === 'works');
  see.stated('one that has crashed is repaired', names.includes('crashed'));
  see.instead('the end of a session is noticed', !names.includes('crashed'));
}

export const recipeExperiments: readonly Experiment[] = [
  {
    claim: 'R1',
    title: 'a holder is paused for longer than its session lives',
    worlds: everywhere,
    nodes: 3,
    script: pausedHolder,
  },
  {
    claim: 'R4',
    title: 'holders of a lock crash',
    worlds: everywhere,
    nodes: 3,
    script: crashedHolder,
    without: 'ephemerals-outlive-session',
  },
  {
    claim: 'R10',
    title: 'a rendezvous, a barrier and a queue',
    worlds: everywhere,
    nodes: 3,
    script: coordination,
    without: {
      title: 'an item is taken and left',
      file: 'src/client/core/recipes/queue.ts',
      find: 'const { zxid } = yield* zk.delete(path);',
      replace: 'const { zxid } = yield* zk.exists(path);',
    },
  },
  {
    claim: 'R12',
    title: 'a service that hangs and one that crashes',
    worlds: real,
    nodes: 3,
    script: faultyServices,
  },
];
