/** What the harness does to the servers for each action of the model. It is the same for cores, processes and containers. */
import type { Step } from '../../../../spec/kernel/model.ts';
import { cannotTruncate, fromLeader } from '../../../../spec/models/zab/system-links.ts';
import type { State } from '../../../../spec/models/zab/system-state.ts';
import type { FileRequest } from '../../../base/file.ts';
import { perform, type Task } from '../../../base/task.ts';
import type { HeldConnection } from '../../../harness/interfaces/held-network.ts';
import { failureOf } from '../../../harness/interfaces/world-error.ts';
import { ConnectRequest, encodeFrame } from '../../../wire/client.ts';
import { ensembleOf } from '../nodes/cluster.ts';
import { Electorate } from './electorate.ts';
import { type Ensemble, hasReported, type Member, type Waiting } from './ensemble.ts';
import { RETAIN_TIMER } from './held-core.ts';
import { isOfLog } from './held-disk.ts';
import { type LearnerLink, linkOf } from './learner-link.ts';
import { FIRST_TIMEOUT_MS } from './packet-queue.ts';
import { Refusal } from './refusal.ts';

interface Turn extends Step<State> {
  readonly ensemble: Ensemble;
  /** The server that takes the step: the parameter `i`. */
  readonly self: Member;
}

const TO_LEADER = [
  'FollowerInfoReceived',
  'EpochAckReceived',
  'NewLeaderAckReceived',
  'AckReceived',
];
const TO_LEARNER = [
  'EpochKnown',
  'AcceptedEpochSaved',
  'SyncReceived',
  'SnapshotInstalled',
  'NewLeaderReceived',
  'ProposalReceived',
  'CommitReceived',
  'LearnerActivated',
];
/** These steps end when the disk has done its work. An epoch may be saved while the log is being written. */
const SAVES_EPOCH = ['EpochProposed', 'AcceptedEpochSaved', 'CurrentEpochSaved'];
const REPLACES_LOG = ['Truncated', 'SnapshotInstalled'];
/** A follower dials its leader at most so often. */
const DIALS_MAX = 1000;

/** Returns the sender of the packet that the step delivers, or undefined if it delivers none. */
export function senderIn({
  action,
  params,
  before,
}: Step<State>): keyof State['servers'] | undefined {
  const { i, j } = params as Readonly<Record<'i' | 'j', keyof State['servers']>>;
  if (TO_LEADER.includes(action)) return j;
  return TO_LEARNER.includes(action) ? (before.servers[i].leader ?? undefined) : undefined;
}

/** Throws a Refusal if a server does not go along. The caller compares the result with the model. */
export function* carryOut(step: Step<State>, ensemble: Ensemble): Waiting {
  const turn = { ...step, ensemble, self: ensemble.member(step.params.i) };
  switch (step.action) {
    case 'Crash':
      return yield* crash(turn);
    case 'Recovered':
      return yield* recover(turn);
    case 'Elected':
      return yield* elect(turn);
    case 'Connected':
      return yield* connect(turn);
    case 'ProposalSent':
      return yield* write(turn);
    case 'Retained':
      return turn.self.core?.fire(RETAIN_TIMER);
    case 'Partitioned':
      return partition(turn);
    case 'Healed':
      // The harness connects two servers only if the model does.
      return;
    case 'RoleEnded':
      return step.before.servers[turn.self.sid].role === 'leading'
        ? endLeader(turn)
        : endFollower(turn);
    case 'LearnerLost':
      return linkFromLearner(turn).leader.connection.close();
    case 'TxnFlushed':
      return flushLog(turn.self);
    default:
      return deliverAndSave(turn);
  }
}

function deliverAndSave(turn: Turn): void {
  const { action, self } = turn;
  if (action === 'LearnerActivated') linkToLeader(turn).toLeader.isActivated = true;
  if (TO_LEADER.includes(action)) linkFromLearner(turn).toLeader.deliver();
  if (TO_LEARNER.includes(action)) linkToLeader(turn).toLearner.deliver();
  if (SAVES_EPOCH.includes(action)) runDiskUntil(self, action, (request) => !isOfLog(request));
  if (REPLACES_LOG.includes(action)) runDiskUntil(self, action);
}

function linkFromLearner({ ensemble, self, params }: Turn): LearnerLink {
  const link = ensemble.links.findLast(
    ({ leader, learner }) => leader.sid === self.sid && learner.sid === params.j,
  );
  if (link?.leader.connection.state === 'open') return link;
  throw new Refusal(`${self.sid} has closed the connection of ${String(params.j)}`);
}

function linkToLeader({ ensemble, self }: Turn): LearnerLink {
  const link = ensemble.links.findLast(({ learner }) => learner.sid === self.sid);
  if (link?.learner.connection.state === 'open') return link;
  throw new Refusal(`${self.sid} has closed the connection to its leader`);
}

/** A disk that is not held has no requests left. */
function runDiskUntil(
  self: Member,
  act: string,
  fits: (request: FileRequest) => boolean = () => true,
): void {
  while (!hasReported(self, act) && self.core?.disk.completeFirst(fits) !== undefined);
}

/** Makes the group of transactions durable that the log is writing. */
function flushLog({ core, sid }: Member): void {
  for (;;) {
    const request = core?.disk.completeFirst(isOfLog);
    if (request === undefined) throw new Refusal(`${sid} does not flush its log`);
    if (request.kind === 'flush') return;
  }
}

function* resultOf<Result>(task: Task<Result>): Waiting<Result> {
  const results: Result[] = [];
  perform(task, (result) => results.push(result));
  while (results.length === 0) yield;
  return results[0] as Result;
}

function* inject({ ensemble: { world }, self: { node } }: Turn, action: 'kill' | 'start'): Waiting {
  const error = yield* resultOf(failureOf(world.inject({ action, node })));
  if (error !== undefined) throw new Error(`the ${action} of server ${node} failed: ${error}`);
}

function* crash(turn: Turn): Waiting {
  const { ensemble, self } = turn;
  const { node } = self;
  yield* inject(turn, 'kill');
  const { state } = yield* resultOf(ensemble.world.probe({ probe: 'process', node }));
  if (state !== 'dead') throw new Error(`the kill of server ${node} could not be verified`);
  self.isUp = false;
  self.dial?.connection.close();
  self.electorate = new Electorate(node, ensemble.members.length, ensemble.network);
}

function* recover(turn: Turn): Waiting {
  const { self, before, params } = turn;
  const { flushed, phase } = before.servers[self.sid];
  if (self.isUp) return runDiskUntil(self, phase === 'truncated' ? 'Recovered' : 'ElectionStarted');
  self.core?.disk.keep(Number(params.kept) - flushed);
  yield* inject(turn, 'start');
  self.isUp = true;
}

function* elect({ ensemble, self, params }: Turn): Waiting {
  const leader = ensemble.member(params.leader);
  yield* ensemble.until(() => self.electorate.elect(leader.node), `${self.sid} does not vote`);
  if (leader === self) return;
  yield* ensemble.until(
    () => self.dial?.to === leader.node && self.dial.connection.state === 'connecting',
    `${self.sid} does not dial ${leader.sid}`,
  );
}

/** A real server opens a port a moment after its event. */
function* dial(ensemble: Ensemble, { node, sid }: Member, port: string): Waiting<HeldConnection> {
  let connection = ensemble.network.connect(node, port);
  yield* ensemble.until(() => {
    if (connection.state === 'closed') connection = ensemble.network.connect(node, port);
    return connection.state === 'open';
  }, `${sid} does not listen on its ${port} port`);
  return connection;
}

function* connect({ ensemble, self, before }: Turn): Waiting {
  const leader = ensemble.member(before.servers[self.sid].leader);
  const accepted = yield* dial(ensemble, leader, 'quorum');
  const dialled = self.dial?.connection;
  if (dialled?.state !== 'connecting')
    throw new Refusal(`${self.sid} no longer dials ${leader.sid}`);
  // An older connection of the two servers is gone, with all that was on it.
  for (const link of ensemble.links)
    if (link.learner.sid === self.sid && link.leader.sid === leader.sid)
      link.leader.connection.close();
  ensemble.links.push(
    linkOf({ sid: self.sid, connection: dialled }, { sid: leader.sid, connection: accepted }),
  );
  dialled.accept();
}

/** A new client connects. Its session is a transaction like any other. */
function* write({ ensemble, self, before }: Turn): Waiting {
  const request = {
    protocolVersion: 0,
    lastZxidSeen: 0n,
    timeoutMs: FIRST_TIMEOUT_MS + before.used.txns,
    sessionId: 0n,
    password: new Uint8Array(16),
    readOnly: false,
  };
  const connection = yield* dial(ensemble, self, 'client');
  connection.write(encodeFrame((writer) => ConnectRequest.write(writer, request)));
}

/** Nothing arrives any more. The leader notices that at once, and the learner when its role ends. */
function partition({ ensemble, params: { i, j } }: Turn): void {
  for (const { leader, learner, toLearner } of ensemble.links) {
    if (![leader, learner].every(({ sid }) => sid === i || sid === j)) continue;
    leader.connection.close();
    toLearner.lose();
  }
}

/** A core with a held disk hears nothing until it gives up. Any other leader loses its connections, and ends at its next tick. */
function endLeader({ ensemble, self, before }: Turn): void {
  const { core, sid } = self;
  if (core?.disk.isHolding !== true) {
    for (const { leader } of ensemble.links) if (leader.sid === sid) leader.connection.close();
    return;
  }
  const { initLimit, syncLimit } = ensembleOf(ensemble.plan.cluster);
  const timer = before.servers[sid].phase === 'broadcast' ? 'leader/tick' : 'leader/init';
  for (let count = 0; count < 4 * (initLimit + syncLimit); count++) core.fire(timer);
}

function endFollower(turn: Turn): void {
  const { ensemble, self, before } = turn;
  const server = before.servers[self.sid];
  const offered = fromLeader(before, self.sid, 'LEADERINFO')?.epoch ?? Infinity;
  if (cannotTruncate(server)) runDiskUntil(self, 'RoleEnded');
  else if (server.phase === 'connecting') {
    for (
      let count = 0;
      count < DIALS_MAX && self.dial?.connection.state === 'connecting';
      count++
    ) {
      self.dial.connection.close();
      ensemble.collect();
    }
  } else if (offered < server.acceptedEpoch) linkToLeader(turn).toLearner.deliver();
  else linkToLeader(turn).learner.connection.close();
}
