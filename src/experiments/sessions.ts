/** Experiments on sessions and their ephemeral nodes, watches and locks (claims D4, D12, D13). */

import { zk } from '../client/core/zk.ts';
import { gapIn } from '../harness/interfaces/primitives.ts';
import { formatHex } from '../wire/zxid.ts';
import type { Actor, Ensemble, Script } from './ensemble.ts';
import { type Experiment, everywhere } from './experiment.ts';
import type { Observations } from './observations.ts';

function* isThere(reader: Actor, path: string): Script<boolean> {
  const { stat } = yield* reader.persist(function* () {
    yield* zk.sync('/');
    return yield* zk.exists(path);
  });
  return stat !== null;
}

const EPHEMERALS = ['/e-0', '/e-1', '/e-2'];

function* createEphemerals(client: Actor): Script<void> {
  for (const path of EPHEMERALS) yield* client.ask(zk.create(path, null, { mode: 'ephemeral' }));
}

/** Number of these nodes that exist. */
function* countEphemerals(reader: Actor): Script<number> {
  let count = 0;
  for (const path of EPHEMERALS) if (yield* isThere(reader, path)) count++;
  return count;
}

/** The same client loses its connection, reconnects, and finally crashes. */
function* disconnect(ensemble: Ensemble, see: Observations): Script<void> {
  const all = EPHEMERALS.length;
  const leader = yield* ensemble.serving();
  const [home = 1, elsewhere = 2] = ensemble.others(leader);
  const reader = ensemble.client([leader, elsewhere]);
  const client = ensemble.client([home]);
  yield* createEphemerals(client);
  const { sessionId } = client.session;

  yield* ensemble.inject({ action: 'kill', node: home });
  yield* ensemble.must('the client is disconnected', () => client.session.state === 'disconnected');
  const left = yield* countEphemerals(reader);
  see.stated('ephemerals go when their client disconnects', left === 0);
  see.onlyIf('they stay while the session lives', left === all);

  yield* ensemble.inject({ action: 'start', node: home });
  yield* ensemble.serving();
  yield* client.persist(() => zk.exists('/'));
  const isSame = client.session.sessionId === sessionId;
  see.onlyIf('the same session goes on after a reconnection', isSame);
  see.onlyIf('they stay while the session lives', (yield* countEphemerals(reader)) === all);

  client.drop();
  const haveGone = yield* ensemble.until(function* () {
    return (yield* countEphemerals(reader)) === 0;
  });
  see.onlyIf('they go when their session expires', haveGone);

  const second = ensemble.client();
  yield* createEphemerals(second);
  yield* second.ask(zk.close());
  see.onlyIf('they go when their session is closed', (yield* countEphemerals(reader)) === 0);
}

/** One client finds another server of the quorum. Another client knows only a server that is cut off. */
function* reconnect(ensemble: Ensemble, see: Observations): Script<void> {
  const reader = ensemble.client();
  for (let round = 0; round < 3; round++) {
    const leader = yield* ensemble.serving();
    const moving = ensemble.client();
    const path = `/moving-${round}`;
    const { server } = yield* moving.ask(zk.create(path, null, { mode: 'ephemeral' }));
    if (server === undefined) continue;
    const { sessionId } = moving.session;
    yield* ensemble.inject({ action: 'kill', node: server });
    const { server: next } = yield* moving.persist(() => zk.getData(path));
    const isKept = moving.session.sessionId === sessionId && next !== server;
    see.onlyIf(
      server === leader
        ? 'a session moves to another server when its own, the leader, has crashed'
        : 'a session moves to another server when its own has crashed',
      isKept,
    );
    see.onlyIf('and its ephemerals are kept', yield* isThere(reader, path));
    yield* ensemble.inject({ action: 'start', node: server });
    yield* ensemble.serving();
    yield* moving.ask(zk.close());
  }

  const leader = yield* ensemble.serving();
  const [lone = 1] = ensemble.others(leader);
  const stuck = ensemble.client([lone]);
  yield* stuck.ask(zk.create('/stuck', null, { mode: 'ephemeral' }));
  yield* ensemble.cut([lone], ensemble.others(lone));
  const isLost = yield* ensemble.until(function* () {
    return !(yield* isThere(reader, '/stuck'));
  });
  // The client asked that server repeatedly, all the time.
  see.stated('reconnecting to any server keeps a session', !isLost);
  yield* ensemble.join([lone], ensemble.others(lone));
}

const LIVES = 6;
const SESSIONS = 3;
/** After this many writes every server has a snapshot without the earlier sessions. */
const WRITES = 30;

/** Session ids of every server, over several restarts that all begin at the same time by the server's clock. */
function* sessionIds(ensemble: Ensemble, see: Observations): Script<void> {
  const known = new Set<string>();
  const canSetClocks = gapIn(ensemble.world.primitives, 'set-clock') === undefined;
  const momentMs = ensemble.nowMs();
  yield* ensemble.client().ask(zk.create('/d'));
  for (let life = 0; life < LIVES; life++) {
    yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'kill', node }) as const));
    const offsetMs = Math.round(momentMs - ensemble.nowMs());
    if (canSetClocks) {
      const reset = ensemble.nodes.map(
        (node) => ({ action: 'set-clock', node, offsetMs }) as const,
      );
      yield* ensemble.inject(...reset);
    }
    yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'start', node }) as const));
    yield* ensemble.serving();
    for (const server of ensemble.nodes) {
      for (let index = 0; index < SESSIONS; index++) {
        const client = ensemble.client([server]);
        yield* client.persist(() => zk.exists('/d'));
        const id = formatHex(client.session.sessionId);
        see.stated('a session id was not given out before', !known.has(id));
        known.add(id);
        yield* client.ask(zk.close());
      }
    }
    const writer = ensemble.client();
    for (let write = 0; write < WRITES; write++) yield* writer.ask(zk.setData('/d', `${write}`));
    yield* writer.ask(zk.close());
    yield* ensemble.sleep(ensemble.tickMs);
  }
  see.note('lives of each server', LIVES);
  see.note('clocks set back', canSetClocks ? LIVES : 0);
}

export const sessionExperiments: readonly Experiment[] = [
  {
    claim: 'D4',
    title: 'a client is disconnected, comes back, and crashes',
    worlds: everywhere,
    nodes: 3,
    script: disconnect,
    without: 'ephemerals-outlive-session',
  },
  {
    claim: 'D12',
    title: 'clients whose server has crashed, or is cut off',
    worlds: everywhere,
    nodes: 3,
    script: reconnect,
  },
  {
    claim: 'D13',
    title: 'servers are restarted with clocks set back',
    worlds: everywhere,
    nodes: 3,
    cluster: { snapCount: 10 },
    script: sessionIds,
    without: {
      title: 'session ids come from the clock alone',
      file: 'src/server/core/storage/session-id-file.ts',
      find: 'Math.max(Math.trunc(context.wallMs()), markMs)',
      replace: 'Math.trunc(context.wallMs())',
    },
  },
];
