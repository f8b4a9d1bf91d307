/**
 * A lock that guards a store outside ZooKeeper. A client acquires the lock, uses the store a few times with
 * pauses between, and releases the lock. Each use carries the fencing token. The store refuses stale tokens:
 * a `store` with a token smaller than one that it has seen, and a `load` with a token smaller than one that
 * has stored.
 *
 *   f                  invoke value   ok value                                 fail
 *   acquire…           —              {token, belief}                          LockTimeout, AlreadyHeld
 *   store, load        {blind}        {token, accepted, highest, belief}       NotHeld, BeliefEnded
 *   release            —              {token, belief}                          NotHeld, NoNode
 *   final-read         (key = path)   {value, mzxid, version}
 *   final-children     (key = path)   {children, cversion, pzxid}
 *
 * `acquire` and `acquire-exclusive` ask for the lock alone. `acquire-shared` shares it with other holders
 * that only load. Tokens are hex: the czxid of the holder's queue node. All but the last two have the
 * workload's name as their key.
 *
 * `belief` is {fromMs, untilMs} on the client's monotonic clock. It begins with the acquisition. It ends
 * when the client must assume that its session may have expired: the session timeout, less a margin, after
 * the client *sent* its last answered message. (The time of the answer does not count.) This belief can be
 * wrong: a follower that is cut off from the leader continues to answer pings until it notices the cut, and
 * these pings never reach the leader.
 *
 * An `ok` release is a proof: its delete found the holder's own node. So the client held the lock from the
 * acquisition until it sent the release, and `belief` has exactly these times there. No fault excuses two
 * proven holds that overlap. No fault excuses a token that the store accepted after a larger one was granted
 * and before the token's own proven release. A `blind` use does not check its belief first, like a client
 * that was paused just before the use. The other uses stop at the end of their belief.
 */

import { acquireLock, type LockMode, releaseLock } from '../../src/client/core/recipes/lock.ts';
import { zk } from '../../src/client/core/zk.ts';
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
  type Draft,
  ensureNode,
  finalReads,
  meanings,
  operationsOf,
  planClients,
} from '../shared/operations.ts';
import { lockCheckers } from './checks.ts';

const STORE = 'fenced-store';
const MEMORY = 'lock';
const GAP_MS = 80;
/** How long to queue before an acquisition gives up and leaves the queue. */
const QUEUE_TIMEOUT_MS = 2500;

export interface FencedLock {
  readonly name: string;
  readonly title: string;
  /** The request for the lock in each kind of acquisition. */
  readonly acquisitions: Readonly<Record<string, LockMode>>;
  /** Goals in addition to the success of each kind of operation. */
  readonly goals?: Workload['goals'];
}

type Use = 'store' | 'load';

export function fencedLock({ name, title, acquisitions, goals = [] }: FencedLock): Workload {
  const dir = `/${name}`;
  const hasShared = Object.values(acquisitions).includes('shared');
  return {
    name,
    title,
    system: zookeeper,
    plan: (params) => ({
      clients: planClients(params, { paceMs: GAP_MS, gapMs: GAP_MS }, (draft) =>
        drawClient(draft, name, acquisitions),
      ),
      workloadParams: { clients: params.concurrency },
    }),
    setup: () => ensureNode(dir),
    operation: operationsOf(name, {
      ...Object.fromEntries(
        Object.entries(acquisitions).map(([f, mode]) => [
          f,
          (op: PlanOperation, context: OperationContext) => acquire(dir, mode, op, context),
        ]),
      ),
      store: (op, context) => use('store', op, context),
      ...(hasShared ? { load: (op, context) => use('load', op, context) } : {}),
      release,
    }),
    clients: {
      services: () => new Map([[STORE, fencedStore()]]),
      meaningOf: meanings({
        AlreadyHeld: 'idle',
        NotHeld: 'idle',
        BeliefEnded: 'idle',
        LockTimeout: 'gave-up',
      }),
    },
    final: onEveryNode(() => [...finalReads([dir]), ...finalReads([dir], 'final-children')]),
    goals: [
      mustSucceed(...Object.keys(acquisitions), 'store', ...(hasShared ? ['load'] : []), 'release'),
      ...goals,
    ],
    checkers: lockCheckers,
  };
}

function drawClient(
  { prng, more, push }: Draft,
  key: string,
  acquisitions: FencedLock['acquisitions'],
): void {
  while (more()) {
    const f = prng.pick(Object.keys(acquisitions));
    push({ f, key });
    for (let uses = prng.int(1, 3); uses > 0; uses--) {
      const value = { blind: prng.chance(250) };
      push({ f: acquisitions[f] === 'shared' ? 'load' : 'store', key, value });
    }
    push({ f: 'release', key });
  }
}

function* acquire(
  dir: string,
  mode: LockMode,
  op: PlanOperation,
  { memory }: OperationContext,
): Program<OperationResult> {
  if (memory.has(MEMORY)) return { type: 'fail', error: 'AlreadyHeld' };
  const lock = yield* acquireLock(zk, dir, { id: op.id, mode, timeoutMs: QUEUE_TIMEOUT_MS });
  if (lock === undefined) return { type: 'fail', error: 'LockTimeout' };
  const holding = yield* holdingOf(lock);
  memory.set(MEMORY, holding);
  const token = tokenOf(holding);
  return { type: 'ok', value: { token, belief: yield* beliefOf(holding) }, zxid: token };
}

function* use(
  kind: Use,
  op: PlanOperation,
  { memory }: OperationContext,
): Program<OperationResult> {
  const holding = memory.get(MEMORY) as Holding | undefined;
  if (holding === undefined) return { type: 'fail', error: 'NotHeld' };
  const isBlind = (op.value as { readonly blind?: boolean } | undefined)?.blind === true;
  const { untilMs } = yield* beliefOf(holding);
  if (!isBlind && (yield* zk.now()) >= untilMs) return { type: 'fail', error: 'BeliefEnded' };
  const token = tokenOf(holding);
  const answer = (yield* zk.external(STORE, { use: kind, token, value: op.id })) as StoreAnswer;
  return { type: 'ok', value: { token, ...answer, belief: yield* beliefOf(holding) } };
}

function* release(_: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const holding = memory.get(MEMORY) as Holding | undefined;
  if (holding === undefined) return { type: 'fail', error: 'NotHeld' };
  // From here on the client acts as if it had lost the lock, even if the delete fails.
  memory.delete(MEMORY);
  const belief = yield* lastBeliefOf(holding);
  const outcome = yield* releaseLock(zk, holding.lock);
  const value = { token: tokenOf(holding), belief };
  return outcome === 'released' ? { type: 'ok', value } : { type: 'fail', value, error: 'NoNode' };
}

interface StoreAnswer {
  readonly accepted: boolean;
  /** The given token if the store accepted it, else the larger token because of which the store refused it. */
  readonly highest: string;
}

/** The store does not use ZooKeeper: it only compares tokens with those that it has seen. */
function fencedStore(): (value: unknown) => StoreAnswer {
  let seen = 0n;
  let stored = 0n;
  return (value) => {
    const { use: kind, token: text } = value as { readonly use: Use; readonly token: string };
    const token = BigInt(text);
    const bound = kind === 'load' ? stored : seen;
    const accepted = token >= bound;
    if (accepted && token > seen) seen = token;
    if (accepted && kind === 'store') stored = token;
    return { accepted, highest: formatHex(accepted ? token : bound) };
  };
}
