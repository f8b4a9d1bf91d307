/**
 * Ids that clients make by themselves: snowflake ids with a leased worker number, and blocks of a counter. Clients give
 * their worker number back often, so that others use it next. The faults that matter are those of the clients:
 * their clocks, and pauses after which a client goes on without its session.
 *
 *   f             invoke value   ok value                                       fail
 *   make-ids      {count}        {maker, ids: texts in the order of making}     refused
 *   give-back     —              {maker}                                        NoWorkerNumber
 *   take-segment  {size}         {first, last}, zxid = the compare-and-set's    refused
 *   final-read (key = path)
 *
 * `maker` names the object that made the ids. A new one begins with each session, and after each `give-back`.
 */

import { ZkError } from '../../src/client/core/program.ts';
import { takeSegment } from '../../src/client/core/recipes/segment.ts';
import { SnowflakeMaker } from '../../src/client/core/recipes/snowflake.ts';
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
import {
  ensureNode,
  finalReads,
  keyOf,
  meanings,
  operationsOf,
  planClients,
} from '../shared/operations.ts';
import { snowflakeCheckers } from './checks.ts';

const WORKERS = '/workers';
const SEGMENTS = '/segments';
const MEMORY = 'maker';
const GAP_MS = 60;
const PACE_MS = 150;
const COUNT = [5, 100] as const;
/** Between two ids. Many different milliseconds are used, so that two makers with one number meet. */
const ID_GAP_MS = [1, 4] as const;

interface Maker {
  readonly name: string;
  readonly ids: SnowflakeMaker;
}

function* makeIds(op: PlanOperation, { memory, prng }: OperationContext): Program<OperationResult> {
  const { count } = op.value as { readonly count: number };
  const known = memory.get(MEMORY) as Maker | undefined;
  const maker = known ?? { name: op.id, ids: new SnowflakeMaker(WORKERS, op.id) };
  memory.set(MEMORY, maker);
  const ids: string[] = [];
  try {
    while (ids.length < count) {
      const id = maker.ids.take(yield* zk.wallClock());
      if (id === undefined) yield* maker.ids.renew(zk);
      else {
        ids.push(String(id));
        yield* zk.sleep(prng.int(...ID_GAP_MS));
      }
    }
  } catch (error) {
    // The ids that were made before have been given.
    if (!(error instanceof ZkError) || ids.length === 0) throw error;
  }
  return { type: 'ok', value: { maker: maker.name, ids } };
}

function* giveBack(_: PlanOperation, { memory }: OperationContext): Program<OperationResult> {
  const maker = memory.get(MEMORY) as Maker | undefined;
  if (maker === undefined) return { type: 'fail', error: 'NoWorkerNumber' };
  // The next ids are those of a new process, which knows nothing of the earlier ones.
  memory.delete(MEMORY);
  yield* maker.ids.release(zk);
  return { type: 'ok', value: { maker: maker.name } };
}

function* takeBlock(op: PlanOperation): Program<OperationResult> {
  const { size } = op.value as { readonly size: number };
  const { first, last, zxid } = yield* takeSegment(zk, keyOf(op), size);
  return { type: 'ok', value: { first, last }, zxid: formatHex(zxid) };
}

/** Clients make unique ids from leased worker numbers or from blocks of a counter. */
export const snowflake: Workload = {
  name: 'snowflake',
  title: 'Ids that clients generate locally, from leased worker numbers or reserved blocks',
  system: zookeeper,
  plan: (params) => ({
    clients: planClients(params, { paceMs: PACE_MS, gapMs: GAP_MS }, ({ prng, more, push }) => {
      while (more()) {
        for (let times = prng.int(1, 2); times > 0; times--) {
          push({ f: 'make-ids', key: WORKERS, value: { count: prng.int(...COUNT) } });
        }
        if (prng.chance(700)) push({ f: 'give-back', key: WORKERS });
        if (prng.chance(300)) {
          push({ f: 'take-segment', key: SEGMENTS, value: { size: prng.int(1, 1000) } });
        }
      }
    }),
    workloadParams: { clients: params.concurrency },
  }),
  *setup() {
    for (const path of [WORKERS, SEGMENTS]) yield* ensureNode(path);
  },
  operation: operationsOf('snowflake', {
    'make-ids': makeIds,
    'give-back': giveBack,
    'take-segment': takeBlock,
  }),
  clients: { meaningOf: meanings({ NoWorkerNumber: 'idle' }) },
  final: onEveryNode(() => finalReads([SEGMENTS])),
  goals: [mustSucceed('make-ids', 'give-back', 'take-segment')],
  checkers: snowflakeCheckers,
};
