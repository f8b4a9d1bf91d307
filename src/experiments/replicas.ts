/**
 * Experiments on what replicas have in common: atomic updates, and temporary differences (claims G2, B2, B3).
 */

import { ZkError } from '../client/core/program.ts';
import { part, toText, zk } from '../client/core/zk.ts';
import type { Program } from '../program/program.ts';
import { type Ensemble, linksBetween, type Script, ScriptError } from './ensemble.ts';
import { type Experiment, everywhere, real } from './experiment.ts';
import type { Observations } from './observations.ts';

const ROUNDS = 2;
const BATCHES = 30;
/** The time between the first batch and the leader's crash. */
const STRIKE_MS = 60;

type Fate = 'ok' | 'refused' | 'unknown';

/** One of every three batches has a part that fails at its end. */
function* batches(round: number, fates: Map<string, Fate>): Program<void> {
  for (let index = 0; index < BATCHES; index++) {
    const name = `${round}-${index}`;
    const parts = [part.create(`/m/${name}-a`), part.create(`/m/${name}-b`)];
    try {
      yield* zk.multi(index % 3 === 2 ? [...parts, part.check('/nowhere')] : parts);
      fates.set(name, 'ok');
    } catch (error) {
      if (!(error instanceof ZkError)) throw error;
      fates.set(name, error.definite ? 'refused' : 'unknown');
      yield* zk.connected();
    }
  }
}

function* atomicity(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/m'));
  const fates = new Map<string, Fate>();
  for (let round = 0; round < ROUNDS; round++) {
    const leader = yield* ensemble.serving();
    const running = ensemble.client(ensemble.others(leader)).start(batches(round, fates));
    yield* ensemble.sleep(STRIKE_MS);
    yield* ensemble.inject({ action: 'kill', node: leader });
    if (!(yield* running.ending()).ok) throw new ScriptError('the batches did not end');
    yield* ensemble.inject({ action: 'start', node: leader });
  }
  yield* ensemble.serving();
  const lists = yield* childrenEverywhere(ensemble, '/m');
  for (const names of lists) {
    for (const [name, fate] of fates) {
      const found = ['a', 'b'].filter((half) => names.has(`${name}-${half}`)).length;
      see.stated('a multi is there whole or not at all', found !== 1);
      if (fate === 'ok') see.stated('one that was acknowledged is there', found === 2);
      if (fate === 'refused') see.stated('one that failed is not', found === 0);
    }
    const first = lists[0] ?? new Set();
    const isSame = names.size === first.size && [...names].every((name) => first.has(name));
    see.stated('an update is on every server or on none', isSame);
  }
  for (const kind of ['ok', 'refused', 'unknown'] as const) {
    see.note(`${kind} multis`, [...fates.values()].filter((fate) => fate === kind).length);
  }
}

function* childrenEverywhere(ensemble: Ensemble, path: string): Script<ReadonlySet<string>[]> {
  const lists: ReadonlySet<string>[] = [];
  for (const server of ensemble.nodes) {
    const reader = ensemble.client([server]);
    const { children } = yield* reader.persist(function* () {
      yield* zk.sync(path);
      return yield* zk.getChildren(path);
    });
    lists.push(new Set(children));
  }
  return lists;
}

const CUTS = 5;

/** A follower that is cut off for less than the sync limit has old data and still answers. */
function* softState(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/b', '0'));
  const leader = yield* ensemble.serving();
  const [behind = 1] = ensemble.others(leader);
  const rest = ensemble.others(behind);
  const writer = ensemble.client(rest);
  const reader = ensemble.client([behind]);
  let differed = 0;
  for (let cut = 1; cut <= CUTS; cut++) {
    yield* writer.ask(zk.exists('/b'));
    yield* reader.ask(zk.sync('/b'));
    const sinceMs = ensemble.nowMs();
    yield* ensemble.sever(linksBetween([behind], rest));
    const write = yield* writer.attempt(zk.setData('/b', `${cut}`));
    const read = yield* reader.attempt(zk.getData('/b'));
    const late = reader.start(zk.setData('/b', `${cut} late`));
    yield* ensemble.join([behind], rest);
    const ending = yield* late.ending();
    // On a slow host the cut may have been longer than the sync limit. Then the result proves nothing.
    if (ensemble.reported('RoleEnded', sinceMs).length > 0) {
      yield* ensemble.serving();
      continue;
    }
    if (read.ok && toText(read.value.data) === `${cut}`) continue;
    differed++;
    see.stated('a replica that is behind answers', read.ok);
    see.stated('the others take writes meanwhile', write.ok);
    see.stated('a write at the one that is behind is late, not refused', ending.ok);
    yield* reader.ask(zk.sync('/b'));
    const after = yield* reader.ask(zk.getData('/b'));
    see.stated('it catches up', toText(after.data) === `${cut} late`);
  }
  see.note('cuts during which replicas differed', differed);
}

/** Every server misses some writes once, because of a cut, a pause or a crash. */
function* convergence(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/c'));
  let differed = 0;
  for (const [round, behind] of ensemble.nodes.entries()) {
    yield* ensemble.serving();
    const rest = ensemble.others(behind);
    const fault = (['cut', 'pause', 'kill'] as const)[round % 3];
    if (fault === 'cut') yield* ensemble.cut([behind], rest);
    else yield* ensemble.inject({ action: fault === 'pause' ? 'pause' : 'kill', node: behind });
    yield* ensemble.serving(rest);
    const writer = ensemble.client(rest);
    for (let index = 0; index < 5; index++) {
      yield* writer.persist(function* () {
        return yield* zk.create(`/c/${round}-`, `${index}`, { mode: 'persistentSequential' });
      });
    }
    const applied = new Map(
      ensemble.nodes.map((node) => {
        const own = ensemble.events.filter(({ event }) => event.node === node);
        return [node, own.at(-1)?.event.post.lastApplied] as const;
      }),
    );
    if (new Set(applied.values()).size > 1) differed++;
    if (fault === 'cut') yield* ensemble.join([behind], rest);
    else yield* ensemble.inject({ action: fault === 'pause' ? 'resume' : 'start', node: behind });
  }
  if (differed === 0) throw new ScriptError('no replica was ever behind');
  see.note('times that replicas differed', differed);
  yield* ensemble.serving();
  const readers = ensemble.nodes.map((server) => ensemble.client([server]));
  const areEqual = yield* ensemble.until(function* () {
    const seen = new Set<string>();
    for (const reader of readers) {
      const { children } = yield* reader.persist(() => zk.getChildren('/c'));
      seen.add([...children].sort().join());
    }
    return seen.size === 1;
  });
  see.stated('after the faults have stopped, all replicas become equal', areEqual);
  for (const reader of readers) {
    const { children } = yield* reader.persist(() => zk.getChildren('/c'));
    see.stated('each with everything that was acknowledged', children.length >= 5 * readers.length);
  }
}

export const replicaExperiments: readonly Experiment[] = [
  {
    claim: 'G2',
    title: 'multis, some of which fail, while leaders crash',
    worlds: everywhere,
    nodes: 3,
    script: atomicity,
    without: {
      title: 'of a multi that fails the other parts are applied',
      file: 'src/server/core/tree/txn-effect.ts',
      find: 'const failedAt = subs.findIndex((sub) => sub.type === OpCode.error);',
      replace: 'const failedAt = -1;',
    },
  },
  {
    claim: 'B2',
    title: 'a follower that is cut off for a moment',
    worlds: real,
    nodes: 3,
    script: softState,
  },
  {
    claim: 'B3',
    title: 'every server is left behind once, and comes back',
    worlds: real,
    nodes: 3,
    script: convergence,
  },
];
