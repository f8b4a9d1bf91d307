/** Experiments on recovery and broadcast, from the servers' events and the messages on the wires. */

import { zk } from '../client/core/zk.ts';
import type { TapEvent, TapRecording } from '../systems/zookeeper/nodes/wire-tap/tap-event.ts';
import type { ProtocolAct, ProtocolEvent } from '../wire/protocol-event.ts';
import { formatHex } from '../wire/zxid.ts';
import { type Actor, type Ensemble, linksBetween, type Script, ScriptError } from './ensemble.ts';
import { type Experiment, everywhere, simulated } from './experiment.ts';
import type { Observations } from './observations.ts';

const ROUNDS = 3;

/**
 * Clients write while leaders crash and come back, so that every server is elected, leads and is
 * synchronized.
 */
function* upheaval(ensemble: Ensemble): Script<void> {
  for (let round = 0; round < ROUNDS; round++) {
    const leader = yield* ensemble.serving();
    const client = ensemble.client(ensemble.others(leader));
    yield* client.ask(zk.create(`/before-${round}`));
    yield* ensemble.inject({ action: 'kill', node: leader });
    yield* ensemble.serving(ensemble.others(leader));
    yield* client.persist(() => zk.exists('/'));
    yield* client.ask(zk.create(`/without-${round}`));
    yield* ensemble.inject({ action: 'start', node: leader });
    yield* ensemble.serving();
    yield* client.ask(zk.create(`/after-${round}`));
    yield* client.ask(zk.close());
  }
}

const ROLES = ['looking', 'leading', 'following', 'observing'];

function* roles(ensemble: Ensemble, see: Observations): Script<void> {
  see.owed('a server observes');
  yield* upheaval(ensemble);
  for (const { event } of ensemble.events) {
    see.stated('a server looks, leads, follows or observes', ROLES.includes(event.post.role));
    if (event.post.role === 'observing') see.stated('a server observes', true);
  }
  for (const message of wiresOf(ensemble)) {
    if (message.message !== 'notification') continue;
    see.stated('so do its notifications say', ROLES.includes(message.state));
  }
  for (const role of ROLES) {
    const count = ensemble.events.filter(({ event }) => event.post.role === role).length;
    see.note(`${role}: events`, count);
  }
}

type Phase = 'election' | 'discovery' | 'synchronization' | 'broadcast';
const phases: readonly Phase[] = ['election', 'discovery', 'synchronization', 'broadcast'];

const phaseOf = new Map<ProtocolAct, Phase>([
  ['ElectionStarted', 'election'],
  ['Elected', 'election'],
  ['Connected', 'discovery'],
  ['EpochProposed', 'discovery'],
  ['AcceptedEpochSaved', 'discovery'],
  ['EpochKnown', 'discovery'],
  ['SyncChosen', 'synchronization'],
  ['SyncReceived', 'synchronization'],
  ['NewLeaderReceived', 'synchronization'],
  ['NewLeaderAcked', 'synchronization'],
  ['LearnerActivated', 'broadcast'],
  ['LeaderEstablished', 'broadcast'],
]);

function* recoveryOrder(ensemble: Ensemble, see: Observations): Script<void> {
  yield* upheaval(ensemble);
  const states = new Map<string, number>();
  for (const { event } of ensemble.events) {
    const life = `${event.node}/${event.incarnation}`;
    const from = states.get(life) ?? 0;
    if (event.act === 'ProposalSent' || event.act === 'ProposalCommitted') {
      see.stated('writes are served in the broadcast', phases[from] === 'broadcast');
    }
    const phase = phaseOf.get(event.act);
    // A leader that is already broadcasting also synchronizes servers that join later.
    if (phase === undefined || (event.act === 'SyncChosen' && from === 3)) continue;
    const to = phases.indexOf(phase);
    const isNext = to === from || to === from + 1 || event.act === 'ElectionStarted';
    see.stated('phases follow in their order, or election begins anew', isNext);
    states.set(life, to);
  }
}

/** One proposal that only its leader has, and one that all servers have and none has committed. */
function* skipped(ensemble: Ensemble, see: Observations): Script<void> {
  for (let round = 0; round < 2; round++) {
    yield* neverSent(ensemble, see, `/skipped-${round}`);
    yield* neverAcknowledged(ensemble, see, `/kept-${round}`);
  }
}

function* neverSent(ensemble: Ensemble, see: Observations, path: string): Script<void> {
  const leader = yield* ensemble.serving();
  const rest = ensemble.others(leader);
  const stranded = ensemble.client([leader]);
  yield* stranded.ask(zk.exists('/'));
  const sinceMs = ensemble.nowMs();
  yield* ensemble.sever(linksBetween([leader], rest));
  const write = stranded.start(zk.create(path));
  yield* ensemble.must('the leader has logged the proposal', () => {
    const sent = proposalOf(ensemble, stranded, sinceMs);
    return sent !== undefined && hasFlushed(ensemble, leader, sent);
  });
  yield* ensemble.serving(rest);
  yield* ensemble.verify(linksBetween([leader], rest), 'blocked');
  const client = ensemble.client(rest);
  yield* client.ask(zk.create(`${path}-won`));
  yield* ensemble.join([leader], rest);
  yield* ensemble.serving();
  if ((yield* write.ending()).ok)
    throw new ScriptError('a proposal that only one server had was committed');
  const never = 'what an epoch was established without never comes back';
  yield* lookEverywhere(ensemble, path, (isThere) => see.onlyIf(never, !isThere));
  yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'kill', node }) as const));
  yield* ensemble.inject(...ensemble.nodes.map((node) => ({ action: 'start', node }) as const));
  yield* ensemble.serving();
  yield* lookEverywhere(ensemble, path, (isThere) => see.onlyIf(never, !isThere));
}

function* neverAcknowledged(ensemble: Ensemble, see: Observations, path: string): Script<void> {
  const leader = yield* ensemble.serving();
  const rest = ensemble.others(leader);
  const client = ensemble.client([leader]);
  yield* client.ask(zk.exists('/'));
  const sinceMs = ensemble.nowMs();
  // Proposals arrive, but acknowledgements do not.
  yield* ensemble.sever(rest.map((node) => [node, leader]));
  const write = client.start(zk.create(path));
  yield* ensemble.must('every server has logged the proposal', () => {
    const sent = proposalOf(ensemble, client, sinceMs);
    return sent !== undefined && ensemble.nodes.every((node) => hasFlushed(ensemble, node, sent));
  });
  yield* ensemble.inject({ action: 'kill', node: leader });
  const isCommitted = ensemble.reported('ProposalCommitted', sinceMs).length > 0;
  yield* ensemble.serving(rest);
  const reader = ensemble.client(rest);
  const { stat } = yield* reader.ask(zk.exists(path));
  if (!isCommitted && !(yield* write.ending()).ok) {
    see.stated('what was never committed does not come back', stat === null);
  }
  yield* ensemble.inject({ action: 'start', node: leader });
  yield* ensemble.join([leader], rest);
  yield* ensemble.serving();
}

function proposalOf(ensemble: Ensemble, client: Actor, sinceMs: number): string | undefined {
  const session = formatHex(client.session.sessionId);
  for (const { event } of ensemble.reported('ProposalSent', sinceMs)) {
    if (event.act !== 'ProposalSent' || event.args.session !== session) continue;
    if (event.args.op === 'create2') return event.args.zxid;
  }
  return undefined;
}

function hasFlushed(ensemble: Ensemble, node: number, zxid: string): boolean {
  return ensemble.events.some(
    ({ event }) => event.node === node && event.act === 'TxnFlushed' && event.args.zxid === zxid,
  );
}

function* lookEverywhere(
  ensemble: Ensemble,
  path: string,
  found: (isThere: boolean) => void,
): Script<void> {
  for (const server of ensemble.nodes) {
    const reader = ensemble.client([server]);
    yield* reader.persist(() => zk.sync('/'));
    found((yield* reader.persist(() => zk.exists(path))).stat !== null);
    yield* reader.ask(zk.close());
  }
}

/** A server comes back while clients keep writing. */
function* joining(ensemble: Ensemble, see: Observations): Script<void> {
  yield* ensemble.client().ask(zk.create('/busy'));
  for (let round = 0; round < ROUNDS; round++) {
    const leader = yield* ensemble.serving();
    const [node = 1] = ensemble.others(leader);
    yield* ensemble.inject({ action: 'kill', node });
    const writer = ensemble.client([leader]);
    let isOver = false;
    const writing = writer.start(
      (function* () {
        let count = 0;
        while (!isOver) {
          yield* zk.setData('/busy', `${count++}`);
          yield* zk.sleep(5);
        }
        return count;
      })(),
      600_000,
    );
    yield* ensemble.sleep(2 * ensemble.tickMs);
    const lives = ensemble.events.filter(({ event }) => event.node === node);
    const before = lives.at(-1)?.event.incarnation ?? 0;
    yield* ensemble.inject({ action: 'start', node });
    const own = (): readonly ProtocolEvent[] =>
      ensemble.events
        .map(({ event }) => event)
        .filter((event) => event.node === node && event.incarnation > before);
    const at = (act: ProtocolAct) => own().findIndex((event) => event.act === act);
    yield* ensemble.must('the server takes part', () => {
      return at('ProposalAcked') >= 0;
    });
    yield* ensemble.serving();
    isOver = true;
    if (!(yield* writing.ending()).ok) throw new ScriptError('the writes did not go on');
    const synchronized = at('NewLeaderAcked');
    see.stated('it receives a synchronization first', at('SyncReceived') >= 0);
    see.stated(
      'it acknowledges no proposal before',
      synchronized >= 0 && at('ProposalAcked') > synchronized,
    );
    const sent = ensemble
      .reported('ProposalSent')
      .filter(({ event }) => event.node === leader).length;
    see.note('proposals in the meantime, at least', sent);
    const last = yield* writer.ask(zk.getData('/busy'));
    const reader = ensemble.client([node]);
    yield* reader.ask(zk.sync('/busy'));
    const { stat } = yield* reader.ask(zk.getData('/busy'));
    see.stated('then it has what was written meanwhile', stat.mzxid >= last.stat.mzxid);
  }
}

const OPERATIONS = 10;

/** Follows each request of a client on the wires. */
function* forwarding(ensemble: Ensemble, see: Observations): Script<void> {
  see.owed('an observer answers a read itself');
  see.owed('an observer forwards a write to the leader');
  const leader = yield* ensemble.serving();
  yield* ensemble.client([leader]).ask(zk.create('/f'));
  for (const server of ensemble.nodes) {
    const client = ensemble.client([server]);
    yield* client.ask(zk.sync('/'));
    const isObserver = (yield* ensemble.mode(server)) === 'observer';
    const learner = isObserver ? 'an observer' : 'a follower';
    const session = formatHex(client.session.sessionId);
    const requests = () =>
      wiresOf(ensemble).filter((one) => one.message === 'REQUEST' && one.session === session);
    for (let count = 0; count < OPERATIONS; count++) {
      const before = requests().length;
      const read = yield* client.ask(zk.getData('/f'));
      const hasAsked = requests().length > before;
      if (server === leader) continue;
      see.stated(`${learner} answers a read itself`, !hasAsked && read.server === server);
    }
    for (let count = 0; count < OPERATIONS; count++) {
      const before = requests().length;
      const { stat } = yield* client.ask(zk.setData('/f', `${count}`));
      const forwarded = requests().slice(before);
      if (server === leader) continue;
      const isForwarded =
        forwarded.length === 1 && forwarded[0]?.from === server && forwarded[0].to === leader;
      see.stated(`${learner} forwards a write to the leader`, isForwarded);
      const zxid = formatHex(stat.mzxid);
      const proposers = wiresOf(ensemble).filter(
        (one) => one.message === 'PROPOSAL' && one.zxid === zxid,
      );
      const isProposed = proposers.length > 0 && proposers.every(({ from }) => from === leader);
      see.stated('and the leader proposes it', isProposed);
    }
  }
}

/** The messages that followers send to the new leader before it sends NEWLEADER. */
function* discovery(ensemble: Ensemble, see: Observations): Script<void> {
  yield* upheaval(ensemble);
  const messages = wiresOf(ensemble).filter(({ link }) => link === 'quorum');
  for (const ack of messages) {
    if (ack.message !== 'ACKEPOCH') continue;
    const own = messages.filter(({ connection }) => connection === ack.connection);
    const end = own.findIndex(({ message }) => message === 'NEWLEADER');
    const untilNewLeader = own.slice(0, Math.max(end, own.indexOf(ack) + 1));
    const sent = untilNewLeader.filter(
      ({ from, message }) => from === ack.from && message !== 'opened',
    );
    const isMore = sent.some(({ message }) => message !== 'FOLLOWERINFO' && message !== 'ACKEPOCH');
    see.stated('a follower sends its latest proposals', isMore);
    const last = ensemble.events.findLast(
      ({ event, atMs }) =>
        event.node === ack.from &&
        atMs <= ack.time / 1e6 &&
        (event.act === 'AcceptedEpochSaved' || event.act === 'EpochKnown'),
    );
    if (last === undefined)
      throw new ScriptError('an epoch was acknowledged that was not accepted');
    see.onlyIf('it sends its last zxid', ack.zxid === last.event.post.lastFlushed);
    const { currentEpoch } = last.event.post;
    const isEpoch = ack.currentEpoch === -1 || ack.currentEpoch === currentEpoch;
    see.onlyIf('and its epoch', isEpoch);
  }
}

function* startOfBroadcast(ensemble: Ensemble, see: Observations): Script<void> {
  yield* upheaval(ensemble);
  for (const { event } of ensemble.reported('LeaderEstablished')) {
    if (event.act !== 'LeaderEstablished') continue;
    const { quorum } = event.args;
    const followers = quorum.filter((sid) => sid !== event.node).length;
    see.stated('more than half of the followers', 2 * followers > ensemble.nodes.length - 1);
    see.onlyIf(
      'more than half of the voters, the leader included',
      2 * quorum.length > ensemble.nodes.length && quorum.includes(event.node),
    );
    const acks = ensemble
      .reported('NewLeaderAckReceived')
      .filter(
        ({ event: ack }) =>
          ack.node === event.node && ack.incarnation === event.incarnation && ack.n < event.n,
      );
    const heard = new Set(
      acks.map(({ event: ack }) => (ack.act === 'NewLeaderAckReceived' ? ack.args.from : 0)),
    );
    const areHeard = quorum.every((sid) => sid === event.node || heard.has(sid));
    see.onlyIf('each of them has acknowledged', areHeard);
  }
}

function wiresOf(ensemble: Ensemble): readonly TapEvent[] {
  return (ensemble.wires() as TapRecording).events;
}

export const protocolExperiments: readonly Experiment[] = [
  {
    claim: 'Z1',
    title: 'roles of servers whose leaders crash',
    worlds: simulated,
    nodes: 4,
    cluster: { observers: 1 },
    script: roles,
  },
  {
    claim: 'Z2',
    title: 'phases of servers whose leaders crash',
    worlds: simulated,
    nodes: 3,
    script: recoveryOrder,
  },
  {
    claim: 'Z4',
    title: 'proposals of leaders that are stranded, or crash before they commit',
    worlds: simulated,
    nodes: 3,
    script: skipped,
    without: {
      title: 'a deposed leader keeps a proposal that no other server has',
      file: 'src/server/core/zab/sync-choice.ts',
      find: "return { mode: 'TRUNC', zxid: previous.zxid, send: window.slice(index) };",
      replace: "return { mode: 'DIFF', zxid: max, send: window.slice(index) };",
    },
  },
  {
    claim: 'Z6',
    title: 'a server comes back while writes go on',
    worlds: everywhere,
    nodes: 3,
    script: joining,
  },
  {
    claim: 'Z7',
    title: 'requests of clients of every server, followed on the wires',
    worlds: ['simulation', 'process'],
    nodes: 4,
    cluster: { observers: 1 },
    script: forwarding,
  },
  {
    claim: 'Z13',
    title: 'what followers send before they are synchronized',
    worlds: simulated,
    nodes: 3,
    script: discovery,
  },
  {
    claim: 'Z14',
    title: 'who had acknowledged a leader when it began',
    worlds: simulated,
    nodes: 5,
    script: startOfBroadcast,
  },
];
