/**
 * Experiments on the results of reads while one follower is cut off from the others (claims G3, G6, C3). The
 * runs of workloads check whether histories under all faults obey the contract. These experiments cause a
 * stale read on purpose.
 */

import { zk } from '../client/core/zk.ts';
import type { Program } from '../program/program.ts';
import { type Actor, type Ensemble, linksBetween, type Script, ScriptError } from './ensemble.ts';
import { type Experiment, everywhere } from './experiment.ts';
import type { Observations } from './observations.ts';

const CUTS = 5;
/** Long enough for an answer, but shorter than the sync limit. */
const ATTEMPT_MS = 200;

interface Cut {
  /**
   * A client of the server that is cut off, a client of the other servers, and a client that may use any
   * server.
   */
  readonly lone: Actor;
  readonly rest: Actor;
  readonly roaming: Actor;
  /** Version of the newest write that was acknowledged. */
  readonly written: number;
}

/** Cuts a follower off, writes through the other servers, and looks at its reads. Then heals the cut. */
function* behindCuts(
  ensemble: Ensemble,
  look: (cut: Cut) => Script<void>,
  after: (cut: Cut) => Script<void>,
): Script<void> {
  yield* ensemble.client().ask(zk.create('/g'));
  for (let round = 0; round < CUTS; round++) {
    const leader = yield* ensemble.serving();
    const [node = 1] = ensemble.others(leader);
    const others = ensemble.others(node);
    const lone = ensemble.client([node]);
    const rest = ensemble.client(others);
    const roaming = ensemble.client();
    for (const client of [lone, rest, roaming]) yield* client.ask(zk.sync('/g'));
    yield* ensemble.sever(linksBetween([node], others));
    const { stat } = yield* rest.ask(zk.setData('/g', `${round}`));
    const cut = { lone, rest, roaming, written: stat.version };
    yield* look(cut);
    yield* ensemble.join([node], others);
    yield* ensemble.serving();
    yield* after(cut);
  }
}

function* versionAt(client: Actor): Script<number | undefined> {
  const read = yield* client.attempt(zk.getData('/g'), ATTEMPT_MS);
  return read.ok ? read.value.stat.version : undefined;
}

function* oneImage(ensemble: Ensemble, see: Observations): Script<void> {
  const isForward = 'a session never goes back in time';
  let stale = 0;
  const before = new Map<Actor, number>();
  function* read(client: Actor): Script<number | undefined> {
    const version = yield* versionAt(client);
    if (version === undefined) return undefined;
    see.onlyIf(isForward, version >= (before.get(client) ?? 0));
    before.set(client, version);
    return version;
  }
  yield* behindCuts(
    ensemble,
    function* ({ lone, rest, roaming }) {
      const here = yield* read(lone);
      const there = yield* read(rest);
      yield* read(roaming);
      if (here === undefined || there === undefined) return;
      if (here < there) stale++;
      see.stated('all servers show the same data', here === there);
    },
    function* ({ lone, rest, roaming }) {
      for (const client of [lone, rest, roaming]) yield* read(client);
    },
  );
  if (stale === 0) throw new ScriptError('no read was stale');
  see.note('stale reads', stale);
}

function* ownWriteThenRead(): Program<number> {
  yield* zk.setData('/own', null);
  return (yield* zk.getData('/g')).stat.version;
}

function* currentReads(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/own'));
  let stale = 0;
  yield* behindCuts(
    ensemble,
    function* ({ lone, rest, written }) {
      const version = yield* versionAt(lone);
      if (version === undefined) return;
      if (version < written) stale++;
      see.stated('any read gets what was written last', version >= written);
      const own = yield* rest.attempt(ownWriteThenRead(), ATTEMPT_MS);
      if (own.ok) see.instead('a write of one’s own and then a read do', own.value >= written);
    },
    function* ({ lone, written }) {
      const own = yield* lone.persist(ownWriteThenRead);
      see.instead('a write of one’s own and then a read do', own >= written);
    },
  );
  if (stale === 0) throw new ScriptError('no read was stale');
  see.note('stale reads', stale);
}

/** The cut lasts until the isolated server has stopped serving. */
function* consistentNotAvailable(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/g'));
  for (let round = 0; round < 2; round++) {
    const leader = yield* ensemble.serving();
    // In one round a follower is cut off, in the other the leader.
    const node = round === 0 ? (ensemble.others(leader)[0] ?? leader) : leader;
    const others = ensemble.others(node);
    const lone = ensemble.client([node]);
    const writer = ensemble.client([node]);
    for (const client of [lone, writer]) yield* client.ask(zk.sync('/g'));
    yield* ensemble.sever(linksBetween([node], others));
    const write = writer.start(zk.setData('/g', 'lost'), 4 * ensemble.syncLimitMs);
    const early = yield* versionAt(lone);
    see.stated('the minority answers nothing', early === undefined);
    yield* ensemble.verify(linksBetween([node], others), 'blocked');
    yield* ensemble.serving(others);
    const rest = ensemble.client(others);
    const { stat } = yield* rest.ask(zk.setData('/g', `${round}`));
    const version = yield* versionAt(rest);
    see.onlyIf('the majority serves what was written last', version === stat.version);
    see.onlyIf('the minority acknowledges no write', !(yield* write.ending()).ok);
    const hasGivenUp = yield* ensemble.until(function* () {
      return (yield* ensemble.mode(node)) === 'not-serving';
    });
    see.onlyIf('after its timeouts it says that it does not serve', hasGivenUp);
    see.onlyIf('then it answers no read either', (yield* versionAt(lone)) === undefined);
    yield* ensemble.join([node], others);
  }
}

export const readExperiments: readonly Experiment[] = [
  {
    claim: 'G3',
    title: 'sessions at a server that is cut off for a moment, and at others',
    worlds: everywhere,
    nodes: 3,
    script: oneImage,
  },
  {
    claim: 'G6',
    title: 'reads at a server that is cut off for a moment',
    worlds: everywhere,
    nodes: 3,
    script: currentReads,
  },
  {
    claim: 'C3',
    title: 'both sides of a cut',
    worlds: everywhere,
    nodes: 3,
    script: consistentNotAvailable,
  },
];
