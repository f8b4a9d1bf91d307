/** The cases of watches, and of the recipes that keep a view or a registration up to date. */

import type { Program, WatchFired } from '../../../client/core/program.ts';
import { observeMembers } from '../../../client/core/recipes/group.ts';
import { type Observer, observe, readIfThere } from '../../../client/core/recipes/observe.ts';
import * as service from '../../../client/core/recipes/registration.ts';
import { retried } from '../../../client/core/recipes/retry.ts';
import { type Answer, type Children, toText, type Watched, zk } from '../../../client/core/zk.ts';
import { demand } from '../../../harness/interfaces/search.ts';
import {
  abortable,
  type Bench,
  beats,
  codeOf,
  DIR,
  type Play,
  REQUEST_MAX_BYTES,
} from './bench.ts';
import { BEAT_MS } from './frame-faults.ts';

const NODE = `${DIR}/node`;

const changes = {
  nodeCreated: (data: string) => zk.create(NODE, data),
  nodeDataChanged: (data: string) => zk.setData(NODE, data),
  nodeDeleted: () => zk.delete(NODE),
  nodeChildrenChanged: () => zk.create(`${NODE}/child`),
} satisfies Partial<Record<WatchFired['type'], (data: string) => Program<Answer>>>;

interface Change {
  readonly type: keyof typeof changes;
  /** The data of the node after the change. */
  readonly data: string | undefined;
  zxid?: bigint;
}

const LIFE = ['nodeCreated', 'nodeDataChanged', 'nodeDeleted', 'nodeCreated'] as const;

/** Starts a client that makes one change in each beat. Returns the list of the changes that it has begun. */
function write(bench: Bench, types: readonly Change['type'][], before?: () => void): Change[] {
  const made: Change[] = [];
  bench.start({ name: 'writer' }, function* (self) {
    for (const [index, type] of types.entries()) {
      yield* beats(1);
      before?.();
      const data = type === 'nodeDeleted' ? undefined : `${index}`;
      const change: Change = { type, data };
      made.push(change);
      bench.note(self, `causes ${type}`);
      change.zxid = (yield* changes[type](`${index}`)).zxid;
    }
  });
  return made;
}

const reads = {
  exists: ['nodeCreated', 'nodeDataChanged', 'nodeDeleted'],
  getData: ['nodeDataChanged', 'nodeDeleted'],
  getChildren: ['nodeChildrenChanged', 'nodeDeleted'],
} as const;

/** The client also watches the parent. So one change may have two events, and two requests set the watches again. */
export const oneShotWatch: Play = (bench) => {
  const read = bench.choices.pick(['exists', 'getData', 'getChildren']);
  const type = bench.choices.pick(reads[read]);
  if (type !== 'nodeCreated') bench.ask(zk.create(NODE));
  const made = write(bench, [type]);
  bench.test('watcher');
  bench.start({ name: 'watcher' }, function* () {
    const isOfParent = type === 'nodeCreated' || type === 'nodeDeleted';
    const watches = new Map<Watched<Answer>, string>();
    const parent = yield* retried(zk, () => zk.getChildren(DIR, true));
    watches.set(parent, isOfParent ? `nodeChildrenChanged ${DIR}` : 'no event');
    yield* codeOf(
      retried(zk, function* () {
        watches.set(yield* zk[read](NODE, true), `${type} ${NODE}`);
      }),
    );
    yield* beats(1.5);
    // An event has to come before any reply that shows its change.
    yield* retried(zk, () => zk.exists(DIR));
    for (const [{ watch, zxid }, event] of watches) {
      const fired = yield* zk.awaitWatch(watch, 0);
      const due = (made[0]?.zxid ?? 0n) > zxid ? event : 'no event';
      const got = fired === undefined ? 'no event' : `${fired.type} ${fired.path}`;
      demand(got === due, `Its watch gave ${got} instead of ${due}.`);
    }
  });
  bench.run();
};

/** The server takes each path alone, but not two in one request. */
export const largeWatches: Play = (bench) => {
  const paths = ['a', 'b'].map((letter) => `${DIR}/${letter.repeat(REQUEST_MAX_BYTES / 2)}`);
  bench.test('watcher');
  bench.start({ name: 'watcher' }, function* () {
    const watches: Watched<Answer>[] = [];
    for (const path of paths) watches.push(yield* retried(zk, () => zk.exists(path, true)));
    for (const path of paths) yield* codeOf(retried(zk, () => zk.create(path)));
    for (const { watch } of watches) yield* zk.awaitWatch(watch);
  });
  bench.run();
};

type Report = (data: Uint8Array | null | undefined) => void;

/** The view has to be right before each change, unless a fault is too recent. */
function follow(bench: Bench, program: (report: Report) => Program<void>): void {
  let view: string | null | undefined;
  const compare = (): void => {
    const data = made.at(-1)?.data;
    demand(view === data, `The view has ${view ?? 'no node'} instead of ${data ?? 'no node'}.`);
  };
  const made = write(bench, LIFE, () => bench.isSettled(watcher) && compare());
  bench.test('watcher');
  const watcher = bench.start({ name: 'watcher', renews: true, isEndless: true }, () =>
    program((data) => {
      view = data && toText(data);
      bench.note(watcher, `sees ${view ?? 'no node'}`);
    }),
  );
  bench.run();
  compare();
}

export const watchedNode: Play = (bench) =>
  follow(bench, (report) =>
    observe(zk, () => readIfThere(zk, NODE), { changed: ({ node }) => report(node?.data) }),
  );

/** The confirmations meet the changes, because both come once in each beat. */
export const providers: Play = (bench) => {
  const made = write(bench, ['nodeCreated', 'nodeDeleted']);
  const claims: { readonly count: number; readonly zxid: bigint }[] = [];
  const observer: Observer<Children> = {
    changed: ({ children, zxid }) => void claims.push({ count: children.length, zxid }),
    confirmed: (zxid) => void claims.push({ count: claims.at(-1)?.count ?? 0, zxid }),
  };
  const options = { durationMs: 3 * BEAT_MS, confirmEveryMs: BEAT_MS };
  bench.test('consumer');
  bench.start({ name: 'consumer' }, () =>
    observe(zk, () => zk.getChildren(DIR, true), observer, options),
  );
  bench.run();
  for (const { count, zxid } of claims) {
    const isThere = made.findLast((change) => (change.zxid ?? 0n) <= zxid)?.data !== undefined;
    demand(count === Number(isThere), `The consumer's list was not that of the zxid ${zxid}.`);
  }
};

export const group: Play = (bench) =>
  follow(bench, (report) => observeMembers(zk, DIR, (members) => report(members.get('node'))));

/** Another provider takes the name if it has become free. */
export const registration: Play = (bench) => {
  const withdraws = bench.choices.pick([false, true]);
  const inherited: string[] = [];
  let wasRegistered = false;
  bench.ask(service.register(zk, DIR, 'taken'));
  bench.test('provider');
  const provider = bench.start({ name: 'provider' }, function* () {
    const code = yield* codeOf(service.register(zk, DIR, 'taken'));
    demand(code === 'NodeExists', 'It has taken the name of another session.');
    const registered = yield* service.register(zk, DIR, 'node', 'old');
    wasRegistered = true;
    yield* withdraws ? service.withdraw(zk, registered) : service.register(zk, DIR, 'node', 'new');
    yield* beats(2);
    if (withdraws) yield* service.withdraw(zk, registered);
  });
  const heir = bench.start({ name: 'heir', beat: 1 }, function* () {
    const { stat } = yield* zk.exists(NODE);
    if (stat === null && wasRegistered)
      inherited.push((yield* service.register(zk, DIR, 'node')).path);
  });
  bench.run();
  demand(bench.nodesOf([heir]).length === inherited.length, 'The node of the heir is gone.');
  if (withdraws) bench.demandNoNodes([provider]);
  else if (provider.client.session.state !== 'lost')
    demand(toText(bench.ask(zk.getData(NODE)).data) === 'new', 'The registration has old data.');
};

/** An earlier session still has the name at first, and an operator deletes the node later. */
export const keptRegistration: Play = (bench) => {
  bench.ask(service.register(zk, DIR, 'node'));
  bench.test('provider');
  const provider = bench.start(
    { name: 'provider', renews: true, isEndless: true },
    function* (self) {
      const registered = (): void => bench.note(self, 'is registered');
      yield* abortable(self, service.keepRegistered(zk, DIR, 'node', 'own', registered));
      yield* service.withdrawOwn(zk, NODE);
    },
  );
  bench.start({ name: 'operator', beat: 2 }, function* () {
    const code = yield* codeOf(zk.delete(NODE));
    demand(code === undefined || provider.abort === 'done', 'It saw the provider missing.');
  });
  bench.run();
  if (provider.abort === 'done') bench.demandNoNodes([provider]);
  else demand(bench.nodesOf([provider]).length === 1, 'The provider is not registered.');
};
