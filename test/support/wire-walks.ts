/**
 * Random behaviours of the model of ZAB, as a wire tap would record them. A leader's messages wait in its queues
 * before the tap sees them, and are lost if its role ends first. Roles end often, so that many end in discovery.
 */

import { type EnsembleScope, nodeOf } from '../../spec/conform/ensemble-model.ts';
import type { Observation } from '../../spec/conform/observation.ts';
import { showZxid } from '../../spec/conform/reported.ts';
import { Stepper } from '../../spec/kernel/step.ts';
import { putIn } from '../../spec/kernel/value.ts';
import { systemActions } from '../../spec/models/zab/system.ts';
import { withMembers } from '../../spec/models/zab/system-members.ts';
import { initialState, type Message, send, sidsOf } from '../../spec/models/zab/system-state.ts';
import { prngStream } from '../../src/base/prng.ts';

const MANY = Number.POSITIVE_INFINITY;

export function recordedWalk(seed: string, scope: EnsembleScope, steps: number): Observation[] {
  const { commitLogCount: window, members, servers } = scope;
  const prng = prngStream(seed, 'wire-walk');
  const budget = { txns: MANY, epochs: MANY, crashes: MANY, timeouts: MANY, snapshots: MANY };
  const election = prng.pick(['best', 'any']);
  const actions = systemActions({ ...budget, servers, partitions: 0, window, election });
  const stepper = new Stepper({ actions });
  const ends = prng.pick([1, 3, 8]);
  const weights = { Crash: ends, RoleEnded: 2 * ends, SnapshotTaken: 3, ProposalSent: 10 };
  const lagPerMille = prng.pick([0, 300, 700]);
  let state = initialState(servers);
  if (members !== undefined) state = withMembers(state, members);
  const sids = sidsOf(state);
  const connections = new Map();
  let queues = [];
  const seen = [];

  const see = ({ connection, from, to, message }) => {
    const ends = { connection, from: nodeOf(from), to: nodeOf(to) };
    seen.push({ n: seen.length + 1, ...ends, message: message.type, ...fieldsOf(message) });
  };

  for (let step = 0; step < steps; step++) {
    const choices = new Map();
    stepper.forEach(state, (action, params) => {
      choices.set(action, [...(choices.get(action) ?? []), { ...params }]);
    });
    const tickets = [...choices.keys()].flatMap((action) =>
      Array(weights[stepper.names[action]] ?? 30).fill(action),
    );
    const action = prng.pick(tickets);
    const params = prng.pick(choices.get(action));
    const before = state;
    state = stepper.take(action, state, params);
    const from = params.i;
    if (stepper.names[action] === 'Connected') {
      const to = state.servers[from].leader;
      connections.set(from, step);
      see({ connection: step, from, to, message: state.messages[from][to][0] });
    } else {
      for (const to of sids) {
        const was = before.messages[from][to];
        for (const message of state.messages[from][to].slice(was.length)) {
          if (state.servers[from].role !== 'leading') {
            see({ connection: connections.get(from), from, to, message });
            continue;
          }
          queues.push({ connection: connections.get(to), from, to, message });
          state = { ...state, messages: putIn(state.messages, from, to, was) };
        }
      }
    }
    const lagging = new Set(sids.filter(() => prng.chance(lagPerMille)));
    queues = queues.filter((one) => {
      const isOpen = state.servers[one.from].handlers[one.to] !== null;
      if (!isOpen || connections.get(one.to) !== one.connection) return false;
      if (lagging.has(one.to)) return true;
      see(one);
      state = send(state, one.from, one.to, one.message);
      return false;
    });
  }
  return seen;
}

function fieldsOf(message: Message): object {
  switch (message.type) {
    case 'FOLLOWERINFO':
      return { acceptedEpoch: message.epoch };
    case 'ACKEPOCH':
      return { currentEpoch: message.epoch ?? -1, zxid: showZxid(message.zxid) };
    case 'LEADERINFO':
    case 'NEWLEADER':
      return { epoch: message.epoch };
    case 'PROPOSAL': {
      const { value, zxid } = message.txn;
      return { zxid: showZxid(zxid), session: '0x1', cxid: value, op: 'setData' };
    }
    case 'UPTODATE':
      return {};
    default:
      return { zxid: showZxid(message.zxid) };
  }
}

const weighted = (...weights: readonly number[]): EnsembleScope => {
  const voters = weights.map((_, index) => index + 1);
  const groups = [voters.map((node) => [node, weights[node - 1]])];
  return { servers: voters.length, commitLogCount: 2, members: { voters, groups, observers: [] } };
};

export const walkedScopes: readonly EnsembleScope[] = [
  ...[2, 3, 3, 4, 5].map((servers) => ({ servers, commitLogCount: 2 })),
  weighted(2, 1, 1),
  weighted(2, 2, 1, 0),
];
