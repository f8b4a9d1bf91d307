/**
 * Leader election: clients campaign, the leader records itself and acts, then it resigns or is lost. All clients
 * ask who leads.
 *
 *   f            invoke value   ok value                                 fail
 *   campaign     —              {token, belief, recorded}                LockTimeout, AlreadyHeld
 *   act          string         {token, belief}                          NotHeld, Deposed
 *   resign       —              {token, belief}                          NotHeld, NoNode
 *   act-late     —              {token, isRefused}                       NotHeld
 *   leader       —              {value, mzxid, version}                  no answer
 *   final-read   (key = path)   {value, mzxid, version}
 *   final-children (key = path) {children, cversion, pzxid}
 *
 * The leader's record is the data of `/election`: `<id of its campaign> <token>`. `recorded` is the zxid of that
 * record. The `zxid` of an `act` is that of its write. This write is a multi with a check of the leader's own queue
 * node. So in the order of zxids, no act of a leader may follow the record of the next leader. `act-late` is the act of a
 * client that has resigned, as by a part of its program that has not noticed. It must be refused. `leader` is a quorum
 * read of the record. Tokens and beliefs are those of fenced-lock.ts. All but the last two have the key `election`.
 */

import { ZkError } from '../../src/client/core/program.ts';
import {
  asLeader,
  campaign,
  type Leadership,
  resign,
} from '../../src/client/core/recipes/election.ts';
import { part, zk } from '../../src/client/core/zk.ts';
import {
  type OperationContext,
  type OperationResult,
  onEveryNode,
  type Workload,
} from '../../src/harness/interfaces/workload.ts';
import { mustSucceed } from '../../src/harness/interfaces/workload-goals.ts';
import type { PlanOperation } from '../../src/harness/plan/plan.ts';
import type { Program } from '../../src/program/program.ts';
import { zookeeper } from '../../src/systems/zookeeper/system.ts';
import { formatHex } from '../../src/wire/zxid.ts';
import { beliefOf, type Holding, holdingOf, lastBeliefOf, tokenOf } from '../shared/holding.ts';
import {
  ensureNode,
  ensureSyncNodes,
  finalReads,
  meanings,
  numberParam,
  operationsOf,
  planClients,
  quorumRead,
  readOrFail,
  registerValue,
} from '../shared/operations.ts';
import { electionCheckers } from './checks.ts';

const DIR = '/election';
const STATE = '/election-state';
const KEY = 'election';
const MEMORY = 'leadership';
const RESIGNED = 'resigned leadership';
const GAP_MS = 80;
const CANDIDACY_TIMEOUT_MS = 2500;

function* stand(op: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  if (memory.has(MEMORY)) return { type: 'fail', error: 'AlreadyHeld' };
  const won = yield* campaign(zk, DIR, { id: op.id, timeoutMs: CANDIDACY_TIMEOUT_MS });
  if (won === undefined) return { type: 'fail', error: 'LockTimeout' };
  const holding = yield* holdingOf(won);
  memory.set(MEMORY, holding);
  const recorded = formatHex(won.recorded);
  const value = { token: tokenOf(holding), belief: yield* beliefOf(holding), recorded };
  return { type: 'ok', value, zxid: recorded };
}

function* act(op: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const holding = memory.get(MEMORY) as Holding | undefined;
  if (holding === undefined) return { type: 'fail', error: 'NotHeld' };
  const token = tokenOf(holding);
  try {
    const { zxid } = yield* asLeader(zk, holding.lock, [part.setData(STATE, op.id)]);
    const value = { token, belief: yield* beliefOf(holding) };
    return { type: 'ok', value, zxid: formatHex(zxid) };
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== 'NoNode') throw error;
    memory.delete(MEMORY);
    return { type: 'fail', error: 'Deposed' };
  }
}

function* stepDown(_: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const holding = memory.get(MEMORY) as Holding<Leadership> | undefined;
  if (holding === undefined) return { type: 'fail', error: 'NotHeld' };
  memory.delete(MEMORY);
  const belief = yield* lastBeliefOf(holding);
  const outcome = yield* resign(zk, holding.lock);
  memory.set(RESIGNED, holding);
  const value = { token: tokenOf(holding), belief };
  return outcome === 'released' ? { type: 'ok', value } : { type: 'fail', value, error: 'NoNode' };
}

function* actLate(op: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const holding = memory.get(RESIGNED) as Holding | undefined;
  if (holding === undefined) return { type: 'fail', error: 'NotHeld' };
  try {
    const { zxid } = yield* asLeader(zk, holding.lock, [part.setData(STATE, op.id)]);
    const value = { token: tokenOf(holding), isRefused: false };
    return { type: 'ok', value, zxid: formatHex(zxid) };
  } catch (error) {
    if (!(error instanceof ZkError) || error.code !== 'NoNode') throw error;
    return { type: 'ok', value: { token: tokenOf(holding), isRefused: true } };
  }
}

/** Clients elect a leader, which acts by fenced writes. */
export const election: Workload = {
  name: 'election',
  title: 'Leader election, in which leaders make writes that ZooKeeper itself fences',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: GAP_MS, gapMs: GAP_MS }, ({ prng, more, push }) => {
      while (more()) {
        push({ f: 'campaign', key: KEY });
        for (let acts = prng.int(1, 4); acts > 0; acts--) {
          push({ f: 'act', key: KEY });
          if (prng.chance(300)) push({ f: 'leader', key: KEY });
        }
        push({ f: 'resign', key: KEY });
        push({ f: prng.chance(300) ? 'act-late' : 'leader', key: KEY });
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup(params) {
    yield* ensureNode(DIR);
    yield* ensureNode(STATE);
    yield* ensureSyncNodes(numberParam(params, 'clients'));
  },
  operation: operationsOf('election', {
    campaign: stand,
    act,
    resign: stepDown,
    'act-late': actLate,
    leader: (op, { client }) =>
      readOrFail(function* () {
        const node = yield* quorumRead(DIR, client, op.id);
        return { type: 'ok', value: registerValue(node), zxid: formatHex(node.zxid) };
      }),
  }),
  clients: {
    meaningOf: meanings({ AlreadyHeld: 'idle', NotHeld: 'idle', LockTimeout: 'gave-up' }),
  },
  final: onEveryNode(() => [...finalReads([DIR, STATE]), ...finalReads([DIR], 'final-children')]),
  goals: [mustSucceed('campaign', 'act', 'resign', 'act-late', 'leader')],
  checkers: electionCheckers,
};
