/**
 * Experiments on which clients are served: with one leader, isolated leaders, and elections (claims Q5, Q6,
 * Z12).
 */
import { zk } from '../client/core/zk.ts';
import {
  type Actor,
  type Ensemble,
  linksBetween,
  type Mode,
  type Script,
  ScriptError,
} from './ensemble.ts';
import { type Experiment, everywhere, simulated } from './experiment.ts';
import type { Observations } from './observations.ts';

const ROUNDS = 2;
/** Long enough for an answer, but shorter than an election. */
const ATTEMPT_MS = 40;

/** A leader that was paused while another one was elected, and an ensemble that is cut into two halves. */
function* leaders(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/l'));
  for (let round = 0; round < ROUNDS; round++) {
    const old = yield* ensemble.serving();
    const stranded = ensemble.client([old]);
    yield* stranded.ask(zk.exists('/l'));
    yield* ensemble.inject({ action: 'pause', node: old });
    const rest = ensemble.others(old);
    const next = yield* ensemble.serving(rest);
    const write = stranded.start(zk.setData('/l', 'from the old one'));
    const sinceMs = ensemble.nowMs();
    yield* ensemble.inject({ action: 'resume', node: old });
    yield* ensemble.serving();
    const own = ensemble.events.filter(({ atMs, event }) => atMs >= sinceMs && event.node === old);
    const first = own[0]?.event.post.role;
    see.stated('two do not lead at an instant', first !== 'leading');
    const committed = own.filter(({ event }) => event.act === 'ProposalCommitted').length;
    see.onlyIf('a leader that was followed by another commits nothing', committed === 0);
    see.note('leaders that came back', ROUNDS);
    if (next === old) throw new ScriptError('a paused server was elected');
    yield* write.ending();
  }
  yield* halves(ensemble, see);
}

function* halves(ensemble: Ensemble, see: Observations): Script<void> {
  const leader = yield* ensemble.serving();
  const [partner = 1, ...rest] = ensemble.others(leader);
  const side = [leader, partner];
  const clients = [ensemble.client(side), ensemble.client(rest)];
  for (const client of clients) yield* client.ask(zk.exists('/l'));
  yield* ensemble.sever(linksBetween(side, rest));
  const sinceMs = ensemble.nowMs();
  const limitMs = 6 * ensemble.syncLimitMs;
  const writes = clients.map((client) => client.start(zk.setData('/l', 'of a half'), limitMs));
  yield* ensemble.verify(linksBetween(side, rest), 'blocked');
  for (const write of writes) yield* write.ending();
  const committed = ensemble.reported('ProposalCommitted', sinceMs).map(({ event }) => event.node);
  for (const half of [side, rest]) {
    const hasCommitted = committed.some((node) => half.includes(node));
    see.onlyIf('half of the servers commit nothing', !hasCommitted);
  }
  yield* ensemble.join(side, rest);
}

/** A client stays connected to a leader that is cut off from all other servers. */
function* stranded(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/s', 'old'));
  for (let round = 0; round < ROUNDS; round++) {
    const leader = yield* ensemble.serving();
    const rest = ensemble.others(leader);
    const client = ensemble.client([leader]);
    // The read uses another session, because a read waits for the writes of its own session.
    const writer = ensemble.client([leader]);
    for (const one of [client, writer]) yield* one.ask(zk.getData('/s'));
    yield* ensemble.sever(linksBetween([leader], rest));
    const sinceMs = ensemble.nowMs();
    const write = writer.start(zk.setData('/s', 'lost'), 4 * ensemble.syncLimitMs);
    let answered = 0;
    let lastMs = sinceMs;
    for (;;) {
      const read = yield* client.attempt(zk.getData('/s'), 4 * ensemble.syncLimitMs);
      if (!read.ok) break;
      answered++;
      lastMs = ensemble.nowMs();
      yield* ensemble.sleep(ATTEMPT_MS / 2);
    }
    yield* ensemble.verify(linksBetween([leader], rest), 'blocked');
    see.stated('a stranded leader answers reads', answered > 0);
    see.stated('it acknowledges no write', !(yield* write.ending()).ok);
    // In the other worlds the host decides how long a tick takes.
    if (ensemble.world.name === 'simulation') {
      const boundMs = ensemble.syncLimitMs + 2 * ensemble.tickMs;
      see.stated('until the sync limit and two ticks at most', lastMs - sinceMs <= boundMs);
    }
    see.note('reads answered in the last round', answered);
    yield* ensemble.join([leader], rest);
  }
}

function* elections(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/a'));
  for (let round = 0; round < ROUNDS; round++) {
    const leader = yield* ensemble.serving();
    const rest = ensemble.others(leader);
    const client = ensemble.client(rest);
    yield* client.ask(zk.setData('/a', 'before'));
    yield* ensemble.inject({ action: 'kill', node: leader });
    yield* whileNoServerLeads(ensemble, see, client);
    const isServed = (yield* client.attempt(zk.setData('/a', 'after'))).ok;
    see.stated('after the election it serves again', isServed);
    yield* ensemble.inject({ action: 'start', node: leader });
  }
  yield* withoutMajority(ensemble, see);
}

/** Finds the states between two probes: equal at both ends, with too little time to change twice. */
function* whileNoServerLeads(ensemble: Ensemble, see: Observations, client: Actor): Script<void> {
  const noneIs = (modes: ReadonlyMap<number, Mode>, ...wanted: Mode[]) =>
    ![...modes.values()].some((mode) => wanted.includes(mode));
  let before = yield* ensemble.modes();
  while (noneIs(before, 'leader')) {
    const write = yield* client.attempt(zk.setData('/a', 'during'), ATTEMPT_MS);
    const read = yield* client.attempt(zk.getData('/a'), ATTEMPT_MS);
    const after = yield* ensemble.modes();
    if (noneIs(after, 'leader')) {
      see.stated('without a leader no write is served', !write.ok);
      const isElecting = noneIs(before, 'follower') && noneIs(after, 'follower');
      if (isElecting) see.stated('during the election no read is served', !read.ok);
    }
    before = after;
  }
}

const ATTEMPTS = 10;

function* withoutMajority(ensemble: Ensemble, see: Observations): Script<void> {
  const leader = yield* ensemble.serving();
  const dead = [leader, ...ensemble.others(leader)].slice(0, Math.ceil(ensemble.nodes.length / 2));
  const living = ensemble.nodes.filter((node) => !dead.includes(node));
  const client = ensemble.client(living);
  yield* client.ask(zk.setData('/a', 'before'));
  yield* ensemble.inject(...dead.map((node) => ({ action: 'kill', node }) as const));
  // An ensemble that can elect a leader would have done so by now.
  yield* ensemble.sleep(4 * ensemble.syncLimitMs);
  for (let count = 0; count < ATTEMPTS; count++) {
    const write = yield* client.attempt(zk.setData('/a', 'during'), ATTEMPT_MS);
    see.stated('without a majority no write is served', !write.ok);
    const read = yield* client.attempt(zk.getData('/a'), ATTEMPT_MS);
    see.stated('without a majority no read is served', !read.ok);
  }
  for (const node of living) {
    see.stated(
      'a server without a majority says so',
      (yield* ensemble.mode(node)) === 'not-serving',
    );
  }
  yield* ensemble.inject(...dead.map((node) => ({ action: 'start', node }) as const));
  yield* ensemble.serving();
  const again = yield* ensemble.client(living).attempt(zk.setData('/a', 'after'));
  see.stated('with a majority it serves again', again.ok);
}

export const availabilityExperiments: readonly Experiment[] = [
  {
    claim: 'Q5',
    title: 'a leader that was paused while another was elected; two halves',
    worlds: simulated,
    nodes: 4,
    script: leaders,
    without: 'half-is-enough',
  },
  {
    claim: 'Q6',
    title: 'a client of a leader that is cut off from all other servers',
    worlds: everywhere,
    nodes: 3,
    script: stranded,
  },
  {
    claim: 'Z12',
    title: 'requests during elections, and to half of the servers',
    worlds: everywhere,
    nodes: 4,
    script: elections,
    without: 'half-is-enough',
  },
];
