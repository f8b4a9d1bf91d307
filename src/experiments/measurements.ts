/**
 * Measurements, each as a comparison within one run: messages on the simulated wires, flushes, and time on
 * simulated networks and disks, where nothing else takes the processor (claims Q7, Z10, Z11, G5, R2).
 */

import type { HeldLock } from '../client/core/recipes/lock.ts';
import { acquireLock, releaseLock } from '../client/core/recipes/lock.ts';
import { zk } from '../client/core/zk.ts';
import type { Program } from '../program/program.ts';
import type { TapRecording } from '../systems/zookeeper/nodes/wire-tap/tap-event.ts';
import { type Ensemble, linksBetween, type Script, ScriptError } from './ensemble.ts';
import type { Observations } from './observations.ts';

export type Readings = Readonly<Record<string, number>>;

export interface Measurement {
  readonly claim: string;
  readonly title: string;
  /** One ensemble for each of these sizes. */
  readonly sizes: readonly number[];
  /** The servers beyond these are observers. Default: all vote. */
  readonly voters?: number;
  readonly script: (ensemble: Ensemble, see: Observations) => Script<Readings>;
  /** Evaluates the readings of all sizes together. */
  readonly conclude?: (readings: ReadonlyMap<number, Readings>, see: Observations) => void;
}

const OPERATIONS = 100;

interface Cost {
  readonly messages: number;
  readonly flushes: number;
  readonly acknowledgements: number;
  readonly latencyMs: number;
  /** Time for the whole simulation, including clients and wires. It does not influence the verdict. */
  readonly processorUs: number;
}

/** The cost of one operation, measured over many operations that one client sends one after another. */
export function* costOf(
  ensemble: Ensemble,
  server: number,
  make: () => Program<unknown>,
): Script<Cost> {
  const client = ensemble.client([server]);
  yield* client.ask(zk.sync('/'));
  // Wait until the messages that the new session itself caused have ended.
  yield* ensemble.sleep(ensemble.tickMs);
  const wiresBefore = messagesOf(ensemble);
  const sinceMs = ensemble.nowMs();
  const processorBefore = processorUs();
  let waitedMs = 0;
  for (let count = 0; count < OPERATIONS; count++) {
    const startMs = ensemble.nowMs();
    yield* client.ask(make());
    waitedMs += ensemble.nowMs() - startMs;
  }
  yield* ensemble.sleep(ensemble.tickMs);
  const commits = ensemble.reported('ProposalCommitted', sinceMs);
  const acks = commits.map(({ event }) =>
    event.act === 'ProposalCommitted' ? event.args.acks.length : 0,
  );
  return {
    messages: (messagesOf(ensemble) - wiresBefore) / OPERATIONS,
    flushes: ensemble.reported('TxnFlushed', sinceMs).length / OPERATIONS,
    acknowledgements: commits.length === 0 ? 0 : Math.min(...acks),
    latencyMs: waitedMs / OPERATIONS,
    processorUs: (processorUs() - processorBefore) / OPERATIONS,
  };
}

function processorUs(): number {
  const { user, system } = process.cpuUsage();
  return user + system;
}

/** Requests, replies and messages between servers, without heartbeats. */
function messagesOf(ensemble: Ensemble): number {
  return (ensemble.wires() as TapRecording).events.filter((event) => {
    if (event.link === 'election' || event.message === 'opened') return false;
    const isPing = (event.message === 'request' || event.message === 'reply') && event.xid === -2;
    return !isPing && event.message !== 'closed';
  }).length;
}

function* writesAndReads(ensemble: Ensemble): Script<Readings> {
  const leader = yield* ensemble.serving();
  yield* ensemble.client().ask(zk.create('/w'));
  const write = yield* costOf(ensemble, leader, () => zk.setData('/w', 'x'));
  const read = yield* costOf(ensemble, leader, () => zk.getData('/w'));
  return { ...named('write', write), ...named('read', read) };
}

function named(prefix: string, cost: Cost): Readings {
  return Object.fromEntries(
    Object.entries(cost).map(([name, value]) => [`${prefix}: ${name}`, value]),
  );
}

const reading = (of: Readings | undefined, name: string): number => of?.[name] ?? Number.NaN;

function slowerWithSize(readings: ReadonlyMap<number, Readings>, see: Observations): void {
  for (const [size, own] of readings) {
    const smaller = readings.get(size - 1);
    if (smaller === undefined) continue;
    const latency = (of: Readings) => reading(of, 'write: latencyMs');
    see.stated('each server more makes writes slower', latency(own) > latency(smaller));
    const messages = (of: Readings) => reading(of, 'write: messages');
    // A proposal, its acknowledgement and its commit.
    see.onlyIf('each server more costs three messages', messages(own) - messages(smaller) === 3);
    const acks = (of: Readings) => reading(of, 'write: acknowledgements');
    if (size % 2 === 0 && size > 2) {
      see.onlyIf(
        'an even size waits for one acknowledgement more',
        acks(own) === acks(smaller) + 1,
      );
    }
    if (size % 2 === 1) see.onlyIf('an odd size waits for as many', acks(own) === acks(smaller));
  }
}

function readsAreCheaper(readings: ReadonlyMap<number, Readings>, see: Observations): void {
  for (const own of readings.values()) {
    for (const name of ['messages', 'flushes', 'latencyMs']) {
      const write = reading(own, `write: ${name}`);
      const read = reading(own, `read: ${name}`);
      see.stated(`a write costs at least twice as many ${name}`, write >= 2 * read && write > 0);
    }
  }
}

/** Kills servers one by one until no server serves. */
function* lossesAndCosts(ensemble: Ensemble): Script<Readings> {
  const readings = yield* writesAndReads(ensemble);
  let lost = 0;
  for (const node of ensemble.nodes.slice(0, -1)) {
    yield* ensemble.inject({ action: 'kill', node });
    yield* ensemble.sleep(4 * ensemble.syncLimitMs);
    const client = ensemble.client(ensemble.nodes.slice(lost + 1));
    const write = yield* client.attempt(zk.setData('/w', 'y'), ensemble.sessionTimeoutMs);
    client.drop();
    if (!write.ok) break;
    lost++;
  }
  return { ...readings, tolerated: lost, readers: ensemble.nodes.length };
}

function oddIsBest(readings: ReadonlyMap<number, Readings>, see: Observations): void {
  for (const [size, even] of readings) {
    const odd = readings.get(size - 1);
    if (size % 2 === 1 || odd === undefined) continue;
    see.stated(
      'an even size has nothing that the odd one below lacks',
      even.readers === odd.readers,
    );
    see.onlyIf('it tolerates no more', even.tolerated === odd.tolerated);
    for (const name of ['messages', 'acknowledgements']) {
      const isMore = reading(even, `write: ${name}`) > reading(odd, `write: ${name}`);
      see.onlyIf(`its writes cost more ${name}`, isMore);
    }
  }
}

const CUTS = 5;
const PACE_MS = 10;

/** The age of answers: reads at a server that is cut off, while clients write through the other servers. */
function* staleness(ensemble: Ensemble, see: Observations): Script<Readings> {
  yield* ensemble.client().ask(zk.create('/t', '0'));
  let oldestMs = 0;
  let stale = 0;
  for (let cut = 0; cut < CUTS; cut++) {
    const leader = yield* ensemble.serving();
    const lone = cut % 2 === 0 ? leader : (ensemble.others(leader)[0] ?? leader);
    const rest = ensemble.others(lone);
    const reader = ensemble.client([lone]);
    const writer = ensemble.client(rest);
    yield* reader.ask(zk.sync('/t'));
    yield* writer.ask(zk.sync('/t'));
    /** When each version was acknowledged. */
    const written = new Map<number, number>();
    let isOver = false;
    const writing = writer.start(
      overwrite(ensemble, written, () => isOver),
      600_000,
    );
    yield* ensemble.sever(linksBetween([lone], rest));
    for (;;) {
      const askedMs = ensemble.nowMs();
      const read = yield* reader.attempt(zk.getData('/t'), ensemble.sessionTimeoutMs);
      if (!read.ok) break;
      const nextMs = written.get(read.value.stat.version + 1);
      if (nextMs !== undefined && nextMs < askedMs) {
        stale++;
        const ageMs = askedMs - nextMs;
        oldestMs = Math.max(oldestMs, ageMs);
        const boundMs = ensemble.syncLimitMs + ensemble.sessionTimeoutMs;
        see.stated('no answer is older than sync limit and session timeout', ageMs <= boundMs);
      }
      yield* ensemble.sleep(PACE_MS);
    }
    isOver = true;
    yield* ensemble.join([lone], rest);
    yield* writing.ending();
  }
  if (stale === 0) throw new ScriptError('no answer was stale');
  return { 'stale answers': stale, 'oldest: ms': Math.round(oldestMs) };
}

function* overwrite(
  ensemble: Ensemble,
  written: Map<number, number>,
  isOver: () => boolean,
): Program<void> {
  while (!isOver()) {
    try {
      const { stat } = yield* zk.setData('/t', 'x');
      written.set(stat.version, ensemble.nowMs());
    } catch {
      yield* zk.connected();
    }
    yield* zk.sleep(PACE_MS);
  }
}

const WAITERS = 8;

/** Compares the recipe with a simple lock in which all clients watch the same node. */
function* herd(ensemble: Ensemble, see: Observations): Script<Readings> {
  yield* ensemble.client().ask(zk.create('/queue'));
  yield* ensemble.client().ask(zk.create('/herd'));
  const predecessor = yield* wokenPerRelease(ensemble, queueing);
  const herded = yield* wokenPerRelease(ensemble, crowding);
  for (const woken of predecessor) {
    see.stated('one waiter is woken by a release', woken === 1);
  }
  for (const [index, woken] of herded.entries()) {
    see.stated('where all watch one node, all are woken', woken === WAITERS - index);
  }
  return {
    waiters: WAITERS,
    'woken by a release': Math.max(...predecessor),
    'woken by a release of the herd': Math.max(...herded),
  };
}

function* queueing(id: string, granted: (release: () => Program<unknown>) => void): Program<void> {
  const lock = (yield* acquireLock(zk, '/queue', { id })) as HeldLock;
  granted(() => releaseLock(zk, lock));
}

/** A client that finds no lock takes it; the others watch it. */
function* crowding(id: string, granted: (release: () => Program<unknown>) => void): Program<void> {
  for (;;) {
    const { stat, watch } = yield* zk.exists('/herd/lock', true);
    if (stat === null) {
      try {
        yield* zk.create('/herd/lock', id, { mode: 'ephemeral' });
        granted(() => zk.delete('/herd/lock'));
        return;
      } catch {
        continue;
      }
    }
    yield* zk.awaitWatch(watch);
  }
}

type Contend = (id: string, granted: (release: () => Program<unknown>) => void) => Program<void>;

/** Number of clients that get a watch event from one release and the grant after it. */
function* wokenPerRelease(ensemble: Ensemble, contend: Contend): Script<number[]> {
  const roused = new Set<number>();
  let release: (() => Program<unknown>) | undefined;
  let holder = 0;
  const clients = Array.from({ length: WAITERS + 1 }, (_, index) =>
    ensemble.client(ensemble.nodes, { onNotified: () => roused.add(index) }),
  );
  for (const [index, client] of clients.entries()) {
    client.start(
      contend(`c${index}`, (given) => {
        release = given;
        holder = index;
      }),
      600_000,
    );
    yield* ensemble.sleep(ensemble.tickMs / 2);
  }
  const woken: number[] = [];
  for (let count = 0; count < WAITERS; count++) {
    yield* ensemble.must('the lock is held', () => {
      return release !== undefined;
    });
    const give = release as unknown as () => Program<unknown>;
    release = undefined;
    roused.clear();
    yield* (clients[holder] as (typeof clients)[number]).ask(give());
    yield* ensemble.sleep(ensemble.tickMs);
    woken.push(roused.size);
  }
  return woken;
}

export const ensembleMeasurements: readonly Measurement[] = [
  {
    claim: 'Q7',
    title: 'losses that are tolerated, and what a write costs',
    sizes: [1, 2, 3, 4, 5, 6],
    script: lossesAndCosts,
    conclude: oddIsBest,
  },
  {
    claim: 'Z10',
    title: 'messages and time of a write',
    sizes: [1, 2, 3, 4, 5, 6, 7],
    script: writesAndReads,
    conclude: slowerWithSize,
  },
  {
    claim: 'Z11',
    title: 'messages, flushes and time of a write and of a read',
    sizes: [3, 5, 7],
    script: writesAndReads,
    conclude: readsAreCheaper,
  },
  {
    claim: 'G5',
    title: 'the age of answers of servers that are cut off',
    sizes: [3],
    script: staleness,
  },
  { claim: 'R2', title: 'clients that a release wakes', sizes: [3], script: herd },
];
